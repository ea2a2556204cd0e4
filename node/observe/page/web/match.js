"use strict";
// The answer to one allegation. truceline verdict match answers whole lists, from a verified ledger.

const RESULTS = {
  confirmed: "match.confirmed", "attributed to the other party": "match.other", "seen but undecided": "match.undecided",
  "not found": "match.none", "fire in range": "match.inrange", "ambiguous place": "match.ambiguous",
};

async function matchAnswer({ place, day: date, time: at, kind, party }) {
  const asked = { place: place.value, time: at.value ? `${date.value}T${at.value}Z` : date.value, kind: kind.value, party: party.value };
  const m = await ask(`/v1/match?${new URLSearchParams(Object.entries(asked).filter(([, value]) => value))}`);
  const link = async (id) => {
    const v = await ask(`/v1/verdicts/${id}`);
    return verdictLink(id, `${outcome(v.verdict)}, ${whatOf(v.verdict)}, ${placeName(v)}, ${clock(v.verdict.time)}`);
  };
  return [
    el("p", {}, el("strong", {}, t(RESULTS[m.result])), " ", m.verdict ? await link(m.verdict) : "", ...nodesWord()),
    m.caveat ? el("p", {}, t(`match.caveat.${m.caveat}`)) : "",
    m.places ? el("p", {}, t("match.places", { towns: m.places.join("; ") })) : "",
    m.notes ? el("p", { class: "quiet", lang: "en" }, m.notes.join("; ")) : "",
    m.fire_in_range && m.fire_in_range !== m.verdict ? el("p", {}, t("match.range"), " ", await link(m.fire_in_range)) : "",
    el("p", { class: "quiet" }, m.covered_hours === undefined ? t("match.uncovered") : t("match.covered", { hours: m.covered_hours }))];
}

function openMatch() {
  const form = byId("match"), { kind, party } = form.elements, any = () => new Option(t("filter.all"), "");
  kind.replaceChildren(any(), ...Object.keys(KINDS).map((k) => new Option(t(`kind.${k}`), k)));
  party.replaceChildren(any(), ...state.network.parties.map((p) => new Option(p.name, p.code)));
  form.addEventListener("submit", async (e) => {
    e.preventDefault();
    const refused = (error) => [el("p", { class: "problem" }, t("filter.refused", { problem: error.message }))];
    byId("match-answer").replaceChildren(...await matchAnswer(form.elements).catch(refused));
  });
}
