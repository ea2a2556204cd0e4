"use strict";
// What the address names after its #: a verdict, inquiry, incident or consultation, by its id. Only that is opened. A link that names nothing
// says so: another verdict in its place could accuse another party.

const linked = () => location.hash.slice(1).toLowerCase();
const isID = (s) => /^[0-9a-f]{64}$/.test(s);
let opener = null; // where the reader was when he chose what is shown

// choose opens what an id names, as a link to it does, and leads to its text.
function choose(id) {
  if (!byId("detail").contains(document.activeElement)) opener = document.activeElement;
  if (linked() !== id) history.pushState(null, "", `#${id}`);
  return openLink(true);
}

// goBack leads to where the reader chose what is shown, or else to its row in the list.
function goBack() {
  const place = opener?.isConnected && opener !== document.body ? opener : document.querySelector(".rows:not([hidden]) [aria-current]");
  (place ?? byId("list-title")).focus();
}

// openLink shows what the address names; if it names nothing, the newest verdict of the list. lead: somebody has just asked for it.
async function openLink(lead) {
  const id = linked(), was = state.chosen;
  if (id && byId(id)) return; // a place in the page
  const found = id ? await find(id) : { verdict: state.newest[0] };
  if (id !== linked()) return; // another was chosen meanwhile
  state.opened = found.verdict ?? null;
  state.chosen = found.verdict?.id ?? "";
  if (found.verdict) drawDetail(); else if (found.incident) drawIncident(found.incident); else if (found.consultation) drawConsultation(found.consultation);
  else if (found.inquiry) drawInquiry(found.inquiry);
  else if (id) drawNothing(found.why, found.args); else drawText(t("detail.choose"), el("p", { class: "quiet" }, t("detail.hint")));
  drawChosen(was); drawMap();
  if (!lead) return;
  const title = byId("detail-title"), { top } = title.getBoundingClientRect();
  title.focus({ preventScroll: true });
  if (top < 0 || top > innerHeight / 2) title.scrollIntoView();
}

// find asks for what has an id, or says why there is nothing to show.
async function find(id) {
  if (!isID(id)) return { why: "link.damaged", args: { text: id.slice(0, 80), n: id.length } };
  try {
    // An inquiry into an area also stands in for the incident of its verdict, so it is looked up first.
    for (const [kind, at] of [["verdict", "verdicts"], ["inquiry", "inquiries"], ["incident", "incidents"], ["consultation", "consultations"]]) {
      const there = (kind === "verdict" && state.verdicts.get(id)) || await ask(`/v1/${at}/${id}`).catch((e) => { if (e.status !== 404) throw e; });
      if (there) return { [kind]: there };
    }
    return { why: "link.unknown", args: { id } };
  } catch (e) { return e instanceof Unproven ? { why: `verify.${e.reason}`, args: e.args } : { why: "link.silent" }; }
}

document.addEventListener("click", (e) => {
  const a = e.target.closest?.("a[href^='#']");
  if (!a || e.button || e.ctrlKey || e.metaKey || e.shiftKey || e.altKey) return;
  const to = a.hash.slice(1);
  if (isID(to)) choose(to); else Object.assign(byId(to), { tabIndex: -1 }).focus();
  e.preventDefault(); // the address names what is open, also after a leap within the page
});
