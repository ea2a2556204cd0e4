"use strict";
// The page's shared state, and the formatting of names, places and numbers.

// state.newest holds the listed verdicts by descending ledger index, and state.verdicts holds them by id. state.opened
// is the verdict in the detail panel, which need not be listed, and state.chosen is its id.
const state = { network: null, verdicts: new Map(), newest: [], next: "", filter: "", opened: null, chosen: "", fit: "verdicts", barrages: null };

const partyName = (code) => (state.network?.parties.find((p) => p.code === code) || { name: code }).name;
const partyIndex = (code) => state.network.parties.findIndex((p) => p.code === code);
const sideOf = (code) => partyIndex(code) < 0 ? "side-none" : `side-${partyIndex(code)}`;
const capital = (s) => s.charAt(0).toLocaleUpperCase(words.code) + s.slice(1);
const memberName = (code) => (state.network?.members?.find((m) => m.nation === code) || { name: code }).name;
const clauseText = (id) => state.network?.clauses.find((c) => c.id === id)?.text;
// Coordinates and percentages are truncated, as in the signed summary. Coordinates have one format in all languages, so
// that readers can paste them into a map.
const degree = (e7, plus, minus) => `${(Math.trunc(Math.abs(e7) / 100) / 1e5).toFixed(5)} ${e7 < 0 ? minus : plus}`;
const degrees = (p) => `${degree(p.lat_e7, "N", "S")} ${degree(p.lon_e7, "E", "W")}`;
const percent = (ppm) => words.tenths.format(Math.trunc(ppm / 1000) / 10) + " %";
const bound = (z, text) => z.party ? t("map.binds", { zone: text, party: partyName(z.party) }) : text;
const bandText = (z) => bound(z, t("map.band", { name: z.name, kind: t(`zone.${z.kind}`), from: (z.band.from_mm || 0) / 1e6, to: z.band.to_mm / 1e6 }));
function outcome({ outcome: found, withdrawn, finding = withdrawn ? "WITHDRAWN" : found, party, basis }) {
  const key = finding !== "BREACH" || !party ? `outcome.${finding}` : basis === "presumed" ? "outcome.presumed" : "outcome.by";
  const text = t(key, { party: partyName(party) });
  return basis === "inquiry" ? t("outcome.inquiry", { finding: text }) : text;
}
// basisText says whether a verdict was measured, presumed or determined by inquiry. Older nodes send no basis.
const basisText = (x) => t(`basis.${x.basis ?? "measured"}`);
// newestFirst are the verdicts that the map shows: those of the list, and the chosen one.
const newestFirst = () => !state.opened || state.verdicts.has(state.chosen) ? state.newest : [...state.newest, state.opened].sort((a, b) => b.index - a.index);
// replacedKey is the message for a verdict that another one has replaced.
const replacedKey = (v) => v.withdrawn ? "list.withdrawn" : "list.superseded";
// whatOf names the class of a verdict's event, which an INCONCLUSIVE qualifies as possible.
function whatOf(x) {
  if (x.class === "UNDETERMINED") return t("detail.class.unknown");
  const what = t(`class.${x.class}`);
  return x.outcome === "INCONCLUSIVE" ? t("list.possible", { what }) : capital(what);
}

// translated returns the network with the accord's names and clauses in the reader's language, as far as it has them.
function translated(n) {
  const texts = new Map((n.translations || []).filter((x) => x.language === words.code).map((x) => [`${x.of} ${x.id}`, x.text]));
  const all = (of, key, field) => (n[of] || []).map((x) => ({ ...x, [field]: texts.get(`${of} ${x[key]}`) ?? x[field] ?? x[key] }));
  return {
    ...n, parties: all("parties", "code", "name"), zones: all("zones", "id", "name"), clauses: all("clauses", "id", "text"),
    stretches: all("stretches", "id", "name"),
  };
}
