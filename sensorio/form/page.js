// The buttons "here" and "now", and the outbox. A report is stored on the phone before it is sent, and removed when the
// node has confirmed it. The node recognizes a report that is sent twice by its id.
"use strict";

const form = document.querySelector("form");
const field = (name) => form.elements.namedItem(name);
const byId = (id) => document.getElementById(id);
const two = (n) => String(n).padStart(2, "0");
const retryMs = 15000;

function note(kind, ...lines) {
  const box = Object.assign(document.createElement("div"), { className: "note " + kind });
  box.append(...lines.map((line) => Object.assign(document.createElement("p"), { textContent: line })));
  return box;
}

function show(...notes) {
  byId("answer").replaceChildren(...notes);
  scrollTo(0, 0);
}

function setOffset(date) {
  const minutes = -date.getTimezoneOffset(), size = Math.abs(minutes);
  field("offset").value = `${minutes < 0 ? "-" : "+"}${two(Math.floor(size / 60))}:${two(size % 60)}`;
}

byId("now").onclick = () => {
  const now = new Date();
  field("date").value = `${now.getFullYear()}-${two(now.getMonth() + 1)}-${two(now.getDate())}`;
  field("from").value = `${two(now.getHours())}:${two(now.getMinutes())}`;
  field("until").value = "";
  setOffset(now);
};
field("date").onchange = () => field("offset").value || setOffset(new Date(field("date").value + "T12:00"));

byId("here").onclick = () => navigator.geolocation.getCurrentPosition(({ coords }) => {
  field("lat").value = coords.latitude.toFixed(6);
  field("lon").value = coords.longitude.toFixed(6);
  field("position_sigma_m").value = Math.min(100000, Math.max(5, Math.ceil(coords.accuracy)));
}, () => show(note("bad", form.dataset.gps)), { enableHighAccuracy: true, timeout: 30000 });
field("lat").oninput = field("lon").oninput = () => field("position_sigma_m").value = "";
byId("here").hidden = byId("now").hidden = false;

const database = new Promise((resolve, reject) => {
  const request = indexedDB.open("outbox", 1);
  request.onupgradeneeded = () => request.result.createObjectStore("reports", { keyPath: "id" });
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

// outbox runs one request on the stored reports, and resolves when it is on disk.
async function outbox(ask) {
  const transaction = (await database).transaction("reports", "readwrite", { durability: "strict" });
  const request = ask(transaction.objectStore("reports"));
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve(request.result);
    transaction.onabort = () => reject(transaction.error);
  });
}

const stored = async () => (await outbox((s) => s.getAll())).filter((r) => r.path === location.pathname);

function newID() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  field("id").value = Array.from(bytes, (b) => b.toString(16).padStart(2, "0")).join("");
}

// clear empties the form for the next report of the same observer.
function clear() {
  for (const name of ["direction", "distance", "count", "weapon", "description", "text", "photo", "from", "until"]) field(name).value = "";
  for (const name of ["what", "fire", "observation", "certainty"]) field(name).forEach((b) => b.checked = false);
  field("source").value = "own";
  byId("far").hidden = true;
  newID();
}

// correct puts a refused report back into the form. It stays stored until it is sent again.
function correct(report) {
  for (const [name, value] of report.entries) {
    if (!(value instanceof File)) {
      field(name).value = value;
    } else if (value.size) {
      const files = new DataTransfer();
      files.items.add(value);
      field(name).files = files.files;
    }
  }
  field("sure").value = report.answer.far ?? "";
  byId("far").hidden = !report.answer.far;
}

async function listOutbox() {
  byId("outbox").replaceChildren(...(await stored()).map((report) => {
    if (!report.answer) return note("", report.title, form.dataset.waiting);
    const box = note("bad", report.title, form.dataset.refused, ...report.answer.problems);
    const button = Object.assign(document.createElement("button"), { textContent: form.dataset.correct });
    button.onclick = () => correct(report);
    if (field("id").value !== report.id) box.append(button);
    return box;
  }));
}

// post returns the node's answer, or nothing if the report is to be sent again later.
async function post(report) {
  const body = new FormData();
  for (const [name, value] of report.entries) body.append(name, value);
  const signal = AbortSignal.timeout(body.get("photo")?.size ? 600000 : 30000);
  try {
    const response = await fetch(location.href, { method: "POST", body, signal, headers: { Accept: "application/json" } });
    if (response.status >= 500 || response.status === 429) return undefined;
    const json = response.headers.get("Content-Type") === "application/json";
    if (json) return await response.json();
    return response.ok ? undefined : { problems: [await response.text()] }; // a login page of a network is no answer
  } catch {
    return undefined;
  }
}

let sending = false;

async function sendAll() {
  if (sending) return;
  sending = true;
  try {
    for (let report; (report = (await stored()).find((r) => !r.answer));) {
      if (!(report.answer = await post(report))) break;
      await outbox((s) => report.answer.kept ? s.delete(report.id) : s.put(report));
      if (report.answer.kept) byId("answer").append(note("good", report.answer.kept));
      else if (!field("what").value) correct(report); // unless the next report is being written
      await listOutbox();
    }
  } finally {
    sending = false;
  }
}

form.onsubmit = async (event) => {
  event.preventDefault();
  const what = form.querySelector("[name=what]:checked").parentElement.textContent;
  const report = {
    id: field("id").value, path: location.pathname, title: `${what}, ${field("from").value}`, entries: [...new FormData(form)],
  };
  try {
    await outbox((s) => s.put(report));
  } catch { // the phone has no storage for this page: the form keeps the report until it has arrived
    const answer = await post(report) ?? { problems: [form.dataset.again] };
    if (answer.kept) clear();
    else correct({ ...report, answer });
    return show(answer.kept ? note("good", answer.kept) : note("bad", form.dataset.refused, ...answer.problems));
  }
  clear();
  show();
  await listOutbox();
  await sendAll();
};

newID(); // the page may be a saved copy
addEventListener("online", sendAll);
setInterval(sendAll, retryMs);
listOutbox().then(sendAll);
navigator.serviceWorker?.register("?script=worker", { scope: location.pathname });
