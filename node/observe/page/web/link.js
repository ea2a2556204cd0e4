"use strict";
// Opens the verdict, inquiry, incident or consultation whose id is the URL's fragment. An unknown id gives an error,
// since a substitute verdict could accuse another party.

const linked = () => location.hash.slice(1).toLowerCase();
const isID = (s) => /^[0-9a-f]{64}$/.test(s);
let opener = null; // where the reader was when he chose what is shown

// choose opens the item with an id, and focuses the detail panel.
function choose(id) {
  if (!byId("detail").contains(document.activeElement)) opener = document.activeElement;
  if (linked() !== id) history.pushState(null, "", `#${id}`);
  return openLink(true);
}

// goBack returns the focus to the element that opened the detail panel, or else to the item's row.
function goBack() {
  const place = opener?.isConnected && opener !== document.body ? opener : document.querySelector(".rows:not([hidden]) [aria-current]");
  (place ?? byId("list-title")).focus();
}

// openLink shows the item in the fragment, or the newest verdict if there is no fragment. If lead is true, it moves the
// focus there.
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

// find fetches the item with an id, or returns the reason why it cannot.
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
