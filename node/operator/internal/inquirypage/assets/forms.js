// Turns the officer's forms into requests. Each form runs the action that has its name.
// A form that needs this script has method="dialog", so that the browser does not send it before the script has loaded.

import { fileURL, loadPage, post, SignedOut, upload } from "./api.js";
import { restoreDraft } from "./drafts.js";
import { refresh } from "./live.js";
import { sign } from "./signing.js";
import { tell } from "./update.js";

const texts = document.getElementById("main").dataset;
const inquiry = `v1/inquiries/${location.pathname.split("/").pop()}`;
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

async function signInInquiry(form, path, body, earlier) {
  const receipt = await sign(form, `${inquiry}/${path}`, body, earlier);
  return [receipt.final ? texts.signed : texts.pending, ...receipt.notes ?? []].join(" ");
}

// signDetermination asks for a confirmation, which names the nation's determination that this one would replace.
function signDetermination(form, body, conclusion) {
  const { textContent, dataset: { record = "" } } = document.getElementById("earlier");
  return confirm([texts.confirm, ...conclusion, textContent.trim()].join("\n")) &&
    signInInquiry(form, "determinations", { ...body, ...overlaps() }, record);
}

// overlaps returns the officer's answers on whether other verdicts and inquiries concern the same act.
function overlaps() {
  const answers = { same_act: [], other_act: [] };
  for (const { value, dataset } of document.querySelectorAll("[data-overlap]")) answers[value]?.push(dataset.overlap);
  return answers;
}

// readPage is like loadPage, but throws the problem that the page reports.
async function readPage(address) {
  const page = await loadPage(address);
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
    await sign(form, `review/${location.pathname.split("/").pop()}`, new URLSearchParams(fields));
    return texts.decided;
  },

  async notice(form) {
    const { notice, earlier, end } = form.dataset;
    const lines = [form.querySelector("button"), ...form.closest("article").querySelectorAll("[data-confirm]")];
    if (!confirm(lines.map((line) => line.textContent).join("\n\n"))) return "";
    await sign(form, `review/notices/${notice}`, { end: end !== undefined }, earlier);
    return `${lines[1].textContent}. ${texts.noticeSigned}`;
  },

  async request(form, { question, verdict, event, place, radius, from, until }) {
    const seen = document.getElementById("scope").dataset;
    if (verdict && seen.query !== scopeQuery(form)) return showScope(form);
    const subject = verdict
      ? { verdict: seen.verdict, event: Boolean(event) }
      : { area: { centre: position(place), radius_m: Math.round(radius * 1000) }, from: utc(from), until: utc(until) };
    const receipt = await sign(form, "v1/inquiries", { question, ...subject });
    if (!receipt.final) return texts.pending;
    location.assign(receipt.inquiry + location.search);
    return texts.signed;
  },

  join: (form) => signInInquiry(form, "join", undefined, ""),

  async addExhibit(form, { kind, producer, time, place, custody, original }) {
    const message = await signInInquiry(form, "exhibits", {
      ...uploaded, kind, producer, from: utc(time), position: position(place), derived_from: all(form, "originals"),
      held_by: custody?.split("\n"), original: Boolean(original),
    });
    form.reset();
    form.elements.details.disabled = true;
    return message;
  },

  retract: (form, { reason }) => signInInquiry(form, "retractions", { exhibit: form.dataset.exhibit, reason }),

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
      ...fields, time: utc(time), position: position(place), exhibits: all(form, "exhibits"),
      occupied, polygon: polygon && Number(polygon), ended_at: utc(ended),
    };
    const conclusion = ["finding", "party", "clause", "ground"].filter((name) => values(form)[name])
      .map((name) => form.elements[name].selectedOptions[0].text);
    return signDetermination(form, body, conclusion);
  },

  adopt: (form) => signDetermination(form, { adopt: form.dataset.record }, [form.dataset.conclusion]),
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

async function run(form, action) {
  const controls = form.querySelectorAll("button, [type=file]");
  const focused = document.activeElement;
  tell(form, "");
  form.dataset.busy = "";
  for (const control of controls) control.disabled = true;
  let signedOut = false;
  try {
    const message = await action(form, values(form));
    if (message) {
      delete form.dataset.edited;
      form.dataset.done = "";
    }
    tell(form, message || "");
  } catch (error) {
    signedOut = error instanceof SignedOut;
    tell(form, signedOut ? texts.signedOut : error.message, true);
  }
  await refresh();
  if (signedOut && !form.isConnected && !document.getElementById("wrong")) {
    const note = Object.assign(document.createElement("p"), { id: "wrong", className: "problem", role: "alert" });
    document.getElementById("main").prepend(Object.assign(note, { textContent: texts.signedOut }));
  }
  delete form.dataset.busy;
  delete form.dataset.doubtful;
  for (const control of controls) control.disabled = false;
  if (document.activeElement === document.body) { // a control loses the focus when it is disabled or removed
    const output = Object.assign(form.querySelector("output"), { tabIndex: -1 });
    (focused.isConnected ? focused : output).focus();
  }
}

document.addEventListener("submit", (event) => {
  const action = actions[event.target.getAttribute("name")];
  if (!action) return; // the browser itself signs in and out
  event.preventDefault();
  if (!event.target.classList.contains("retired")) run(event.target, action);
});

// noteEdit marks a form as edited, and checks the length of a text. The limit is in bytes, unlike maxlength.
function noteEdit(field) {
  const { form } = field;
  form.dataset.edited = "";
  delete form.dataset.done;
  if (field.type !== "textarea") return;
  const bytes = new Blob([field.value.trim()]).size;
  const problem = bytes > Number(texts.maxText) ? `${texts.tooLong} ${bytes} / ${texts.maxText}` : "";
  if (problem || field.validity.customError) tell(form, problem, true);
  field.setCustomValidity(problem);
}

document.addEventListener("input", ({ target, target: { form, name } }) => {
  if (form) noteEdit(target);
  // An incomplete id is no error yet. Submitting the form reports it.
  if (name === "verdict" || name === "event") showScope(form).catch(() => {});
});

document.addEventListener("change", ({ target, target: { form, type } }) => {
  if (!form) return;
  noteEdit(target);
  if (type === "file") run(form, describeFile);
  for (const part of form.querySelectorAll("[data-when]")) {
    const [name, value] = part.dataset.when.split("=");
    part.disabled = form.elements[name].value !== value;
  }
});

restoreDraft();
