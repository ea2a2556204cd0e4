"use strict";
// The numbers of the first screen. They are those of /v1/today, unless the page verifies: then it counts the day's
// breaches itself, from verdicts whose proofs it has checked.

const KINDS = {
  drone: ["UAV", "DRONE_STRIKE"], missile: ["MISSILE", "GLIDE_BOMB", "AIRCRAFT"],
  artillery: ["ARTILLERY", "ROCKET_ARTILLERY", "TANK"], mortar: ["MORTAR"], small_arms: ["SMALL_ARMS", "SHOT", "BURST"], other: [],
};
const kindOf = (x) => Object.keys(KINDS).find((k) => KINDS[k].includes(x.class)) ?? "other";
const MOST_VERIFIED = 200; // breaches of a day; a larger count is shown as the node's word

const verifying = () => !!(source.net || source.checked);
const nodesWord = () => verifying() ? [" ", el("span", { class: "tag" }, t("verify.says"))] : [];

// provenVerdicts returns all verdicts that the page has verified, newest act first. A node's filtered list could omit
// one of them, or hide its successor.
function provenVerdicts(read) {
  const views = new Map([...state.verdicts.values(), ...read].map((v) => [v.id, v]));
  const successor = new Map([...source.proven.values()].map(({ verdict: x }) => [x.amends, x]));
  return [...source.proven].map(([id, { verdict }]) => {
    const v = views.get(id), by = successor.get(id);
    return { ...v, id, verdict, withdrawn: !!(by?.withdrawn || v?.withdrawn), gone: !!by || v?.status === "SUPERSEDED" };
  }).sort((a, b) => Date.parse(b.verdict.time) - Date.parse(a.verdict.time));
}

function villagesOf(breaches) {
  const found = new Map();
  for (const { verdict: x, place: { town } = {} } of breaches) {
    const key = [x.party, town?.lat, town?.lon].join(), [lat, lon] = latLng(x.position);
    const v = found.get(key) ?? {
      party: partyIndex(x.party), name: town ? localName(town.local, town.name) : "", count: 0, lat, lon, town_lat: town?.lat, town_lon: town?.lon,
    };
    v.count++;
    found.set(key, Object.assign(v, { lat: v.lat + (lat - v.lat) / v.count, lon: v.lon + (lon - v.lon) / v.count }));
  }
  return [...found.values()].sort((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1));
}

// recount replaces the node's counts and latest verdicts with verified ones.
async function recount(front) {
  const read = sum(front.days.at(-1)) > MOST_VERIFIED ? { verdicts: [], next: true }
    : await ask(`/v1/verdicts?outcome=BREACH&from=${front.day}&limit=${MOST_VERIFIED}`);
  const listed = await Promise.all(front.latest.map((l) => ask(`/v1/verdicts/${l.id}`).catch(() => [])));
  const all = provenVerdicts([...read.verdicts, ...listed.flat()]), said = new Map(front.latest.map((l) => [l.id, l]));
  front.latest = all.filter((v) => !v.verdict.withdrawn && !v.standing && (!v.gone || v.withdrawn)).slice(0, 6).map((v) => ({
    agree: v.verdict.attesters?.length ?? 0, ...said.get(v.id), ...v.verdict, party: v.verdict.party, id: v.id, withdrawn: v.withdrawn,
    place: placeName(v),
  }));
  // On the day of a change of accord the count includes the ledger of the accord before.
  const changed = source.net?.accord.follows && source.net.accord.founded.startsWith(front.day) || source.checked && state.network.epoch > 1;
  if (read.next || changed && sum(front.days.at(-1)) > read.verdicts.length) return Object.assign(front, { unverified: true });
  const breaches = all.filter((v) => !v.gone && v.verdict.outcome === "BREACH" && v.verdict.time.startsWith(front.day));
  const counts = (list) => state.network.parties.map((p) => list.filter((v) => v.verdict.party === p.code).length);
  front.days[front.days.length - 1] = counts(breaches);
  front.kinds = Object.keys(KINDS).map((kind) => ({ kind, counts: counts(breaches.filter((v) => kindOf(v.verdict) === kind)) }))
    .filter((k) => sum(k.counts));
  return Object.assign(front, { villages: villagesOf(breaches) });
}

// readToday returns the first screen for the ledger's day. A cosigned time takes precedence over the node's.
async function readToday() {
  const now = source.latest?.time ?? state.network.node.ledger_time, today = now.slice(0, 10);
  const said = await ask(`/v1/today?lang=${words.code}`).catch((e) => { if (e.status !== 404 || !verifying()) throw e; });
  if (!verifying()) return said;
  const unknown = { day: today, until: now, days: [[0, 0]], latest: [], consultations: [], kinds: [], villages: [] };
  return recount(said?.day === today ? said : unknown);
}

// drawToday draws the first screen anew if it has changed.
async function drawToday() {
  if (document.hidden || !(source.latest?.time ?? state.network?.node.ledger_time)) return;
  const front = await readToday().catch(() => null), text = words.code + JSON.stringify(front);
  if (!front || text === state.frontText) return;
  Object.assign(state, { front, frontText: text, unheard: front.unheard });
  drawFront(front);
  drawMap();
}
