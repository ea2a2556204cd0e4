// Turns the officer's forms into requests. Each form runs the action that has its name.
// A form that needs this script has method="dialog", so that the browser does not send it before the script has loaded.

import { fileURL, loadPage, post, SignedOut, Unanswered, upload } from "./api.js";
import { lastSigned, refresh, updates } from "./live.js";
import { tell } from "./update.js";

const texts = document.getElementById("main").dataset;
const inquiry = `inquiries/${location.pathname.split("/").pop()}`;
let uploaded;

// utc reads a datetime-local field as UTC, whatever the browser's zone.
const utc = (text) => text && new Date(`${text}Z`).toISOString();

// position reads "48.01, 37.80" or "48,01 37,80". A lone "48,01" is refused, since it may be one number.
function position(text) {
  if (!text) return undefined;
  const match = /^(-?\d+\.\d+),(-?\d+\.\d+)$/.exec(text) ??
    /^(-?\d+(?:[.,]\d+)?)(?:,?\s+|\s*;\s*)(-?\d+(?:[.,]\d+)?)$/.exec(text);
  if (!match) throw new Error(texts.badPlace);
  const [lat, lon] = match.slice(1).map((degrees) => Math.round(Number(degrees.replace(",", ".")) * 1e7));
  if (Math.abs(lat) > 90e7 || Math.abs(lon) > 180e7) throw new Error(texts.badPlace);
  return { lat_e7: lat, lon_e7: lon };
}

const all = (form, name) => new FormData(form).getAll(name);

// values returns a form's fields that are enabled and not empty.
function values(form) {
  const fields = [...new FormData(form)].map(([name, value]) => [name, value.trim?.().replace(/\r\n?|[\v\f]/g, "\n").replaceAll("\t", " ")]);
  return Object.fromEntries(fields.filter(([, value]) => value));
}

async function sign(path, body) {
  const receipt = await post(`${inquiry}/${path}`, body);
  return [receipt.final ? texts.signed : texts.pending, ...receipt.notes ?? []].join(" ");
}

// overlaps returns the officer's answers on whether other verdicts and inquiries concern the same act.
function overlaps() {
  const answers = { same_act: [], other_act: [] };
  for (const { value, dataset } of document.querySelectorAll("[data-overlap]")) answers[value]?.push(dataset.overlap);
  return answers;
}

// readPage is like loadPage, but throws the problem that the page reports.
async function readPage(address, options) {
  const page = await loadPage(address, options);
  const problem = page.getElementById("wrong");
  if (problem) throw new Error(problem.textContent);
  return page;
}

function scopeQuery(form) {
  const { verdict = "", event } = values(form);
  return `?${new URLSearchParams({ verdict, event: Boolean(event), lang: document.documentElement.lang })}`;
}

// showScope shows the verdict that the officer has named, and what a request would cover.
async function showScope(form) {
  const query = scopeQuery(form);
  const old = document.getElementById("scope");
  old.replaceChildren();
  delete old.dataset.query;
  const scope = (await readPage(query)).getElementById("scope");
  if (query !== scopeQuery(form)) return; // the officer has typed on
  scope.dataset.query = query;
  document.getElementById("scope").replaceWith(scope);
}

// An action may return a message for the officer.
const actions = {
  async review(form, fields) {
    await readPage(form.action, { method: "POST", body: new URLSearchParams(fields) });
    return texts.decided;
  },

  async request(form, { question, verdict, event, place, radius, from, until }) {
    const seen = document.getElementById("scope").dataset;
    if (verdict && seen.query !== scopeQuery(form)) return showScope(form);
    const subject = verdict
      ? { verdict: seen.verdict, event: Boolean(event) }
      : { area: { centre: position(place), radius_m: Math.round(radius * 1000) }, from: utc(from), until: utc(until) };
    const receipt = await post("inquiries", { question, ...subject });
    if (!receipt.final) return texts.pending;
    location.assign(receipt.inquiry + location.search);
    return texts.signed;
  },

  join: () => sign("join"),

  async addExhibit(form, { kind, producer, time, place, custody, original }) {
    const message = await sign("exhibits", {
      ...uploaded, kind, producer, from: utc(time), position: position(place), derived_from: all(form, "originals"),
      held_by: custody?.split("\n"), original: Boolean(original),
    });
    form.reset();
    form.elements.details.disabled = true;
    return message;
  },

  retract: ({ dataset }, { reason }) => sign("retractions", { exhibit: dataset.exhibit, reason }),

  async fetchFiles(form) {
    const states = await post(`${inquiry}/fetch`, { exhibits: all(form, "exhibits") });
    const failed = states.find((state) => state.problem);
    if (failed) throw new Error(failed.problem);
  },

  async download(form) {
    const link = document.createElement("a");
    link.href = await fileURL(form.dataset.file, "application/octet-stream");
    link.download = form.dataset.name;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  },

  determine(form, { time, place, ground, ended, ...fields }) {
    const [occupied, polygon] = ground?.split("/") ?? [];
    const body = {
      ...fields, ...overlaps(), time: utc(time), position: position(place), exhibits: all(form, "exhibits"),
      occupied, polygon: polygon && Number(polygon), ended_at: utc(ended),
    };
    const conclusion = ["finding", "party", "clause", "ground"].filter((name) => values(form)[name])
      .map((name) => form.elements[name].selectedOptions[0].text);
    return confirm([texts.confirm, ...conclusion].join("\n")) && sign("determinations", body);
  },

  adopt({ dataset }) {
    const body = { adopt: dataset.record, ...overlaps() };
    return confirm(`${texts.confirm}\n${dataset.conclusion}`) && sign("determinations", body);
  },
};

// describeFile uploads the chosen file, and shows what it discloses before the officer can file it.
async function describeFile(form) {
  const { file: chooser, details, kind, producer, time, place } = form.elements;
  const [file] = chooser.files;
  const progress = form.querySelector("progress");
  details.disabled = true;
  if (!file) return;
  if (file.size > Number(form.dataset.limit)) throw new Error(form.dataset.tooLarge);
  progress.hidden = false;
  const { sha256, description, lines } = await upload(file, (share) => { progress.value = share; })
    .finally(() => { progress.hidden = true; });
  uploaded = { sha256, name: file.name };
  form.querySelector("pre").textContent = lines.join("\n");
  kind.value = description.kind ?? "";
  producer.value = description.producer ?? "";
  time.value = place.value = "";
  for (const field of [kind, producer, time, place]) {
    field.classList.toggle("missing", description.missing?.includes(field.name) ?? false);
  }
  details.disabled = false;
}

// The actions that sign nothing.
const harmless = [actions.fetchFiles, actions.download, describeFile];

// awaitOutcome tells the officer what became of an act that the node did not answer. `before` lists the nation's acts
// that the page showed until then. It watches until the act appears, or the form is sent again.
function awaitOutcome(form, before) {
  const kind = form.getAttribute("name");
  const doubt = form.dataset.doubtful = String(performance.now());
  tell(form, texts.unanswered, true);
  updates.addEventListener("page", function look() {
    const { acts, unsettled } = lastSigned();
    const done = acts.some((act) => act.startsWith(`${kind}:`) && !before.includes(act));
    if (done || form.dataset.doubtful !== doubt) updates.removeEventListener("page", look);
    if (form.dataset.doubtful !== doubt) return;
    if (!done) return tell(form, unsettled ? texts.unanswered : texts.unsigned, true);
    delete form.dataset.edited;
    tell(form, kind === "review" ? texts.decided : texts.signed);
  });
}

async function run(form, action) {
  const controls = form.querySelectorAll("button, [type=file]");
  const { acts } = lastSigned();
  tell(form, "");
  delete form.dataset.doubtful;
  form.dataset.busy = "";
  for (const control of controls) control.disabled = true;
  let signedOut = false;
  try {
    const message = await action(form, values(form));
    if (message) delete form.dataset.edited;
    tell(form, message || "");
  } catch (error) {
    signedOut = error instanceof SignedOut;
    if (error instanceof Unanswered && !harmless.includes(action)) awaitOutcome(form, acts);
    else tell(form, signedOut ? texts.signedOut : error.message, true);
  }
  await refresh();
  if (signedOut && !form.isConnected && !document.getElementById("wrong")) {
    const note = Object.assign(document.createElement("p"), { id: "wrong", className: "problem", role: "alert" });
    document.getElementById("main").prepend(Object.assign(note, { textContent: texts.signedOut }));
  }
  delete form.dataset.busy;
  for (const control of controls) control.disabled = false;
}

document.addEventListener("submit", (event) => {
  const action = actions[event.target.getAttribute("name")];
  if (!action) return; // the browser itself signs in and out
  event.preventDefault();
  if (!event.target.classList.contains("retired")) run(event.target, action);
});

document.addEventListener("input", ({ target: { form, name } }) => {
  if (form) form.dataset.edited = "";
  // An incomplete id is no error yet. Submitting the form reports it.
  if (name === "verdict" || name === "event") showScope(form).catch(() => {});
});

document.addEventListener("change", ({ target: { form, type } }) => {
  if (!form) return;
  form.dataset.edited = "";
  if (type === "file") run(form, describeFile);
  for (const part of form.querySelectorAll("[data-when]")) {
    const [name, value] = part.dataset.when.split("=");
    part.disabled = form.elements[name].value !== value;
  }
});
