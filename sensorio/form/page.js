// The buttons "here" and "now", and the outbox. A report is stored on the phone before it is sent, and removed when the
// node has confirmed it. The node recognizes a report that is sent twice by its id.
//
// The script must run in Safari 14 and Chrome 80. Where it fails, the browser sends the form as plain HTML.
"use strict";

const form = document.querySelector("form");
const field = (name) => form.elements.namedItem(name);
const byId = (id) => document.getElementById(id);
const two = (n) => String(n).padStart(2, "0");
const retryMs = 15000;
const storageTimeoutMs = 5000;
const positionLifeMs = 120000; // an older position needs confirmation

function setChildren(id, children) {
  byId(id).textContent = "";
  byId(id).append(...children);
}

function note(kind, ...lines) {
  const box = Object.assign(document.createElement("div"), { className: "note " + kind });
  box.append(...lines.map((line) => Object.assign(document.createElement("p"), { textContent: line })));
  return box;
}

function show(...notes) {
  setChildren("answer", notes);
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
  if (usesPhonePosition && !field("lat").value) locate();
};
field("date").onchange = () => field("offset").value || setOffset(new Date(field("date").value + "T12:00"));

let positionAt = Date.now(); // when the position was last measured, typed or confirmed
let usesPhonePosition = false;

function askToConfirmPosition(ask) {
  Object.assign(byId("same"), { required: ask, checked: false });
  byId("same").parentElement.hidden = !ask;
}

function positionGiven() {
  positionAt = Date.now();
  usesPhonePosition = field("position_sigma_m").value !== "";
  // Without coordinates the node would use the configured place of the observer's post.
  if (usesPhonePosition) field("lat").required = field("lon").required = true;
  askToConfirmPosition(false);
}

function forgetPhonePosition() {
  if (field("position_sigma_m").value) field("lat").value = field("lon").value = field("position_sigma_m").value = "";
}

function locate() {
  forgetPhonePosition();
  const before = field("lat").value;
  navigator.geolocation.getCurrentPosition(({ coords }) => {
    if (!usesPhonePosition && field("lat").value !== before) return; // the observer has typed one meanwhile
    field("lat").value = coords.latitude.toFixed(6);
    field("lon").value = coords.longitude.toFixed(6);
    field("position_sigma_m").value = Math.min(100000, Math.max(5, Math.ceil(coords.accuracy)));
    positionGiven();
  }, () => show(note("bad", form.dataset.gps)), { enableHighAccuracy: true, timeout: 30000 });
}

byId("here").onclick = locate;
byId("same").onchange = () => positionAt = Date.now();
field("lat").oninput = field("lon").oninput = () => {
  field("position_sigma_m").value = "";
  positionGiven();
};
byId("here").hidden = byId("now").hidden = false;

const database = new Promise((resolve, reject) => {
  const request = indexedDB.open("outbox", 1);
  request.onupgradeneeded = () => request.result.createObjectStore("reports", { keyPath: "id" });
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
  setTimeout(() => reject(new Error("the storage does not open")), storageTimeoutMs);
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
  restoredPhoto = undefined;
  byId("far").hidden = true;
  forgetPhonePosition();
  askToConfirmPosition(field("lat").value !== "");
  newID();
}

let restoredPhoto; // of the report that is being corrected; older browsers cannot put it back into its field

// correct puts a refused report back into the form. It stays stored until it is sent again.
function correct(report) {
  restoredPhoto = undefined;
  for (const [name, value] of report.entries) {
    if (!(value instanceof File)) {
      field(name).value = value;
    } else if (value.size) {
      try {
        const files = new DataTransfer();
        files.items.add(value);
        field(name).files = files.files;
      } catch {
        restoredPhoto = value;
      }
    }
  }
  positionGiven();
  field("sure").value = report.answer.far ?? "";
  byId("far").hidden = !report.answer.far;
}

async function listOutbox() {
  setChildren("outbox", (await stored()).map((report) => {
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
  const timeout = new AbortController(), signal = timeout.signal;
  setTimeout(() => timeout.abort(), body.get("photo")?.size ? 600000 : 30000);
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

// accept stores the form's report, or else sends it at once. It reports whether the outbox has it.
async function accept() {
  const entries = [...new FormData(form)].filter(([, value]) => !(value instanceof File) || value.size);
  if (restoredPhoto && !field("photo").value) entries.push(["photo", restoredPhoto]);
  const what = form.querySelector("[name=what]:checked").parentElement.textContent;
  const report = {
    id: field("id").value, path: location.pathname, title: `${what}, ${field("from").value}`, entries,
  };
  try {
    await outbox((s) => s.put(report));
  } catch { // the phone has no storage for this page: the form keeps the report until it has arrived
    const answer = await post(report) ?? { problems: [form.dataset.again] };
    if (answer.kept) clear();
    else correct({ ...report, answer });
    show(answer.kept ? note("good", answer.kept) : note("bad", form.dataset.refused, ...answer.problems));
    return false;
  }
  show();
  await listOutbox();
  clear();
  return true;
}

form.onsubmit = (event) => {
  if (field("lat").value && Math.abs(Date.now() - positionAt) > positionLifeMs) {
    event.preventDefault();
    askToConfirmPosition(true);
    form.reportValidity();
  } else if (window.fetch && window.AbortController) {
    event.preventDefault();
    accept().then((inOutbox) => inOutbox && sendAll(), () => form.submit());
  }
};

// The receipt of the previous report must not pass for that of a report which the browser holds back.
form.addEventListener("invalid", () => document.querySelectorAll(".note.good").forEach((n) => n.remove()), true);

newID(); // the page may be a saved copy
addEventListener("online", sendAll);
setInterval(sendAll, retryMs);
listOutbox().then(sendAll);
navigator.serviceWorker?.register("?script=worker", { scope: location.pathname });
