"use strict";
// The list's filter. It is kept in the URL, under the parameter names of /v1/verdicts, so that readers can link to a
// filtered list. The server applies it.

const FILTERS = ["outcome", "party", "clause", "from", "until", "bbox", "near"];

function readFilter() {
  const q = new URLSearchParams(location.search);
  return new URLSearchParams(FILTERS.flatMap((name) => q.getAll(name).map((value) => [name, value])));
}

// addressOf is the page's address with another filter, and the same language and verdict.
function addressOf(filter) {
  const q = new URLSearchParams(location.search);
  for (const name of FILTERS) q.delete(name);
  for (const [name, value] of Object.entries(filter)) if (value) q.set(name, value);
  return `${location.pathname}${q.size ? `?${q}` : ""}${location.hash}`;
}

// nearOf returns the value of the near parameter for a place and a radius in kilometres.
const nearOf = (p, km) => `${p.lat_e7 / 1e7},${p.lon_e7 / 1e7},${km}`;

// filterBy applies a new filter, and takes the reader to the list.
async function filterBy(filter) {
  history.pushState(null, "", addressOf(filter));
  byId("filter").parentElement.open = false; // what it found lies below it
  await applyFilter();
  await openLink();
  byId("list-title").focus();
}

// applyFilter loads the list for the filter in the URL.
async function applyFilter() {
  const filter = readFilter(), problem = byId("filter-problem");
  Object.assign(state, { filter: String(filter), refused: false });
  if (state.barrages) await group(false); // they are of all verdicts
  byId("by-barrage").parentElement.hidden = !!state.filter;
  clearList();
  for (const a of document.querySelectorAll("[data-file]")) a.href = source.at(`/v1/verdicts.${a.dataset.file}?${new URLSearchParams([...filter, ["lang", words.code]])}`);
  drawFilter(filter);
  problem.hidden = true;
  byId("empty").textContent = t("page.loading");
  try { await loadOlder(); } catch (e) {
    if (e.status !== 400) throw e;
    state.refused = byId("empty").hidden = true;
    problem.hidden = false;
    byId("filter-words").textContent = "";
    problem.textContent = t("filter.refused", { problem: e.message });
  }
}

// drawFilter puts the filter into the form, and into words beside the list.
function drawFilter(filter) {
  const form = byId("filter"), options = (name, all) => form.elements[name].replaceChildren(...all.map(([value, text]) => el("option", { value }, text)));
  const everything = ["", t("filter.all")], at = (name) => filter.get(name) ?? "";
  options("outcome", [everything, ...["BREACH", "NO_BREACH", "INCONCLUSIVE", "WITHDRAWN"].map((o) => [o, t(`outcome.${o}`)])]);
  options("party", [everything, ...state.network.parties.map((p) => [p.code, p.name])]);
  options("clause", [everything, ...state.network.clauses.map((c) => [c.id, `${c.id} ${c.text}`])]);
  const [lat, lon, km] = at("near").split(","), where = at("near") ? t("filter.near", { km, place: `${lat} ${lon}` }) : at("bbox") && t("filter.box");
  options("place", [["", t("filter.anywhere")], ...(where ? [["same", where]] : []), ["map", t("filter.map")],
    ...[1, 5, 20].map((n) => [`${n}`, t("filter.around", { n })])]);
  for (const name of ["outcome", "party", "clause"]) form.elements[name].value = at(name);
  form.elements.place.value = where ? "same" : "";
  for (const name of ["from", "until"]) [form.elements[name].value, form.elements[`${name}-time`].value] = [at(name).slice(0, 10), at(name).slice(11, 16)];
  const chosen = [at("outcome") && t(`outcome.${at("outcome")}`), at("party") && partyName(at("party")), at("clause") && t("detail.clause", { id: at("clause") }),
    at("from") && t("filter.since", { time: moment(at("from")) }), at("until") && t("filter.to", { time: moment(at("until")) }), where];
  byId("filtered").hidden = !state.filter;
  byId("filter-words").textContent = chosen.filter(Boolean).join(" \u00b7 ");
}
const moment = (s) => /^\d{4}-\d\d-\d\d/.test(s) ? `${day(s)} ${s.slice(11).replace("Z", " UTC")}`.trim() : s;

// readForm returns the filter in the form.
function readForm() {
  const { elements: f } = byId("filter"), now = readFilter(), place = f.place.value;
  const time = (name) => f[name].value && f[`${name}-time`].value ? `${f[name].value}T${f[`${name}-time`].value}Z` : f[name].value;
  const where = place === "same" ? { bbox: now.get("bbox"), near: now.get("near") } : place === "map" ? { bbox: shownBox() } : place && state.opened ? { near: nearOf(state.opened.verdict.position, place) } : {};
  return { outcome: f.outcome.value, party: f.party.value, clause: f.clause.value, from: time("from"), until: time("until"), ...where };
}
