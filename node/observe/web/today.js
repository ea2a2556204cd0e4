"use strict";
// What a reader wants to know first, in sentences above the map. A node sends them with the page (node/observe/report/today.go); here they are
// made again from what was verified, and as time goes on. Of verdicts that do not hold nothing is said: the box on verification names them.

const COUNTED = 100; // breaches that are read for it

// standingBreaches are the latest ones. A node that is asked for breaches alone can leave out one that the page has verified already, or keep
// silent about what supersedes one.
async function standingBreaches() {
  const read = await ask(`/v1/verdicts?outcome=BREACH&limit=${COUNTED}`), proven = [...source.proven].map(([id, { verdict }]) => ({ id, verdict }));
  const gone = new Set(proven.map((v) => v.verdict.amends)), found = new Map();
  for (const v of [...proven, ...read.verdicts]) if (v.verdict.outcome === "BREACH" && v.status !== "SUPERSEDED") found.set(v.id, v);
  for (const v of read.verdicts) if (v.status === "SUPERSEDED") found.delete(v.id);
  return { all: [...found.values()].filter((v) => !gone.has(v.id)).sort((a, b) => a.verdict.time < b.verdict.time ? 1 : -1), more: read.next && read.verdicts.at(-1) };
}

// countsOf compares a day with the one before.
function countsOf({ all, more }, today) {
  const yesterday = new Date(Date.parse(today) - 864e5).toISOString().slice(0, 10), on = (date) => all.filter((v) => v.verdict.time.startsWith(date));
  const found = on(today), before = on(yesterday).length;
  if (more && more.verdict.time.slice(0, 10) >= yesterday) return t("today.many", { n: found.length + before, day: day(yesterday) });
  const who = state.network.parties.map((p) => t("barrages.count", { what: p.name, n: found.filter((v) => v.verdict.party === p.code).length }));
  return t(found.length ? "today.counts.by" : "today.counts", { day: day(today), n: found.length, before, who: who.join(", ") });
}

// sureOf says how sure the nations are, who says something else, and how many had not answered.
function sureOf(x) {
  const others = (x.dissents || []).map((d) => memberName(d.nation)).join(", ") || t("none");
  return `${t("today.sure", { word: t(`likelihood.${terms.likelihood(x.likelihood_ppm)}`), percent: percent(x.likelihood_ppm), n: x.attesters.length, of: state.network.n })} ${
    t("today.others", { nations: others, silent: (x.missing || []).length })}`;
}

// consultingWords say what the governments do, and until when they can.
function consultingWords(c) {
  const key = { OPEN: "today.consultation.open", AFFIRMED: "today.consultation.affirmed" }[c.state] ?? "today.consultation", affirmed = c.answers.filter((a) => a.stance === "affirm");
  const until = c.full_deadline ? `${day(c.full_deadline)} ${c.full_deadline.slice(11, 16)}` : t("consultation.passed");
  const leaving = c.counted?.leaving || 0, a = (c.counted?.affirm ?? affirmed.length) - leaving;
  return t(key, { party: partyName(c.party), state: t(`state.${c.state}`), a, needed: c.to_affirm, until }) +
    (leaving ? ` ${t("consultation.held", { n: leaving })}` : "");
}

// heardWords say in how much of the latest day that the nations speak of fire would have been found.
const heard = { date: "", classes: [] };
async function heardWords(now) {
  const date = new Date(Date.parse(now.slice(0, 10)) - 2 * 864e5).toISOString().slice(0, 10);
  if (heard.date !== date || !heard.classes.length) Object.assign(heard, { date, classes: (await ask(`/v1/coverage/${date}`).catch(() => ({}))).classes || [] });
  const said = heard.classes.filter((c) => c.nations && c.hours.length);
  const parts = said.map(({ hours }) => Math.floor(100 * hours.reduce((sum, h) => sum + h, 0) / (24 * hours.length)));
  return parts.length ? t("today.heard", { day: day(date), part: Math.min(...parts) }) : t("today.heard.none");
}

// drawToday asks for itself, since a reader's filter may leave breaches out of the list. Days are those of the ledger's time, in UTC; what the
// nations signed says it better than the node.
async function drawToday() {
  const now = source.latest?.time ?? state.network?.node.ledger_time;
  if (document.hidden || !now) return;
  let read, covered;
  try { [read, covered] = await Promise.all([standingBreaches(), heardWords(now)]); } catch { return; }
  const [last] = read.all, today = now.slice(0, 10), consulting = (state.consulting || []).filter((c) => ["OPEN", "AFFIRMED", "STANDING_DOWN"].includes(c.state));
  const said = () => source.net || source.checked ? [" ", el("span", { class: "tag" }, t("verify.says"))] : [];
  const at = ({ time: s }) => `${day(s)} ${s.slice(11, 16)}`;
  byId("today").hidden = false;
  byId("today").replaceChildren(
    el("p", {}, el("strong", {}, countsOf(read, today)), " ", el("a", { href: `/report/${today}?lang=${words.code}` }, t("today.report"))),
    ...(last ? [el("p", {}, verdictLink(last.id, t("today.last", { party: partyName(last.verdict.party), what: t(`class.${last.verdict.class}`), place: placeInWords(last.verdict), time: at(last.verdict) }))),
      el("p", {}, sureOf(last.verdict))] : []),
    ...consulting.map((c) => el("p", {}, el("a", { href: `#${c.id}` }, consultingWords(c)), ...said())),
    ...(consulting.length ? [] : [el("p", {}, t("today.consultation.none"), ...said())]),
    el("p", {}, covered, ...said()));
}
