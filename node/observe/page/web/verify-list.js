"use strict";
// The list of verified verdicts. The browser writes it from the signed bytes, so it shows no text of the node's
// except place names.

const MAX_RECOUNTED = 200; // breaches of a day
const FILTER_NAME = /^(party|clause|outcome|from|until|bbox|near|basis|origin|limit)=/;
const list = {
  verdicts: new Map(), // by id
  rows: new Map(), //     by id and status, so that an open row stays open
  next: "",
  filter: location.search.slice(1).split("&").filter((pair) => FILTER_NAME.test(pair)).join("&"),
};
const newestFirst = () => [...list.verdicts.values()].sort((a, b) => b.index - a.index);

// successors maps ids to the verified verdicts that supersede them, whether or not the node admits it.
const successors = () => new Map([...source.proven.values()].map(({ verdict }) => [verdict.amends, verdict]));

function statusKey(v, successor) {
  if (successor?.withdrawn || v.withdrawn) return "list.withdrawn";
  if (successor || v.status === "SUPERSEDED") return "list.superseded";
  return v.standing ? "list.standing" : "";
}

// groundKey returns the message for an occupation, interference or an incursion, or "". It follows attacks.Name.
function groundKey(x) {
  if (x.occupation) return "role.occupation";
  if (x.interference) return "role.interference";
  if (!x.incursion) return "";
  return x.incursion.major && x.outcome !== "NO_BREACH" ? "attack.major" : "role.incursion";
}

// blastKey returns the message for a blast that is not shown to be fire, or "". It follows events.IsBlast.
function blastKey(x) {
  const small = ["SMALL_ARMS", "SHOT", "BURST"].includes(x.class);
  const heavy = ["ARTILLERY", "MORTAR", "ROCKET_ARTILLERY", "TANK", "MISSILE", "LAUNCH", "IMPACT"].includes(x.class);
  const cleared = x.outcome === "NO_BREACH" && (x.basis === "inquiry" || x.reasons?.includes("AIR_DEFENCE"));
  if (x.flight || x.incursion || x.outcome === "BREACH" || cleared || x.modalities?.includes("weapon_radar")) return "";
  return small ? "class.bang" : heavy ? "class.blast" : "";
}

function verdictRow(v, status) {
  const x = v.verdict, later = v.withdrawn_later ?? v.superseded_later, lang = `?lang=${words.code}`;
  const defence = x.outcome === "NO_BREACH" && x.reasons?.includes("AIR_DEFENCE") && "class.defence";
  const blast = blastKey(x), ground = groundKey(x), what = t(ground || blast || defence || `class.${x.class}`);
  const clause = network.clauses.find((c) => c.id === x.clause);
  const facts = [clock(x.time), x.outcome === "INCONCLUSIVE" && !blast && !ground ? t("list.possible", { what }) : what,
    v.place?.names?.[words.code], !x.withdrawn && t(`basis.${x.basis ?? "measured"}`)];
  const heading = x.incursion && x.basis !== "inquiry" ? t("status.incursion") : outcome(x);
  const title = el("summary", {}, el(status ? "s" : "strong", {}, heading), " ",
    status || later ? el("span", { class: "tag" }, status ? t(status) : `${t("list.superseded")}?`) : "",
    el("small", {}, facts.filter(Boolean).join(" \u00b7 ")),
    v.unsourced ? el("span", { class: "corrected" }, t("corrected.unsourced")) : "");
  const laterLink = later && el("a", { href: `/accords/${later.accord}/verdict/${later.verdict}${lang}` },
    t(v.withdrawn_later ? "detail.withdrawn.later" : "detail.superseded.later"), " ", later.verdict.slice(0, 12));
  const agreed = x.attesters?.length >= network.quorum;
  return el("details", { "data-id": v.id }, title, later ? el("p", { class: "problem" }, laterLink) : "",
    agreed ? paragraph("agreement", { a: x.attesters.length, of: network.n }) : "",
    clause ? el("p", {}, `${t("detail.clause", { id: clause.id })}: `, clause.text) : "",
    ...(!x.incursion && x.reasons || []).map((r) => paragraph(`reason.${r}`)),
    el("blockquote", { lang: "en" }, x.summary),
    v.unsourced ? paragraph("corrected.unsourced", {}, { class: "corrected" }) : "",
    blast ? paragraph("blast.note") : "",
    el("p", { class: "links" }, el("a", { href: `/verdict/${v.id}${lang}` }, t("verdict.title"),
      " ", v.id.slice(0, 12)),
      ...["entry", "proof"].map((file) => el("a", { href: v.links[file] }, t(`detail.${file}`)))));
}

function drawList() {
  const superseding = successors(), focused = document.activeElement;
  const rows = newestFirst().map((v) => {
    const status = statusKey(v, superseding.get(v.id)), key = v.id + status;
    if (!list.rows.has(key)) list.rows.set(key, verdictRow(v, status));
    return list.rows.get(key);
  });
  byId("list").replaceChildren(...rows.length ? rows : [paragraph(list.filter ? "filter.empty" : "list.empty")]);
  byId("older").hidden = !list.next;
  focused.focus({ preventScroll: true });
}

async function loadPage(path) {
  const page = await ask(path);
  for (const v of page.verdicts) list.verdicts.set(v.id, v);
  return page;
}

// catchUp loads the first page, and then every page down to the newest verdict of its last complete run.
async function catchUp() {
  const known = list.loadedThrough;
  let page = await loadPage(`/v1/verdicts?${list.filter}`);
  const newest = page.verdicts[0]?.index;
  if (known === undefined) list.next = page.next;
  while (page.next && page.verdicts.at(-1)?.index > known) page = await loadPage(page.next);
  list.loadedThrough = newest;
  drawList();
}

// recount counts the day's breaches among all verified verdicts, since the node's filtered list could omit one.
async function recount() {
  const now = source.latest?.time ?? source.checked?.signed, today = now?.slice(0, 10);
  if (!now) return;
  const page = await ask(`/v1/verdicts?outcome=BREACH&from=${today}&limit=${MAX_RECOUNTED}`);
  const superseding = successors();
  const breaches = [...source.proven].filter(([id, v]) => !superseding.has(id) && v.status !== "SUPERSEDED")
    .map(([, v]) => v.verdict).filter((x) => x.outcome === "BREACH" && x.time.startsWith(today));
  const total = ({ code, name }) => {
    const own = breaches.filter((x) => x.party === code), presumed = own.filter((x) => x.basis === "presumed").length;
    return el("p", {}, name, el("strong", { class: `total ${sideOf(code)}` },
      (page.next ? "\u2265 " : "") + own.length),
      presumed ? t("totals.presumed", { n: presumed }) : "");
  };
  byId("recount").replaceChildren(el("h2", {}, t("verify.recount", { day: day(today) })),
    el("div", { class: "links" }, ...network.parties.map(total)), paragraph("verify.recount.note", {},
      { class: "quiet" }));
  const circle = (x, [lat, lon]) =>
    ({ party: partyIndex(x.party), name: "", count: 1, lat, lon, town_lat: 0, town_lon: 0 });
  showMap({ at: network.node.ledger_time ?? now,
    villages: breaches.map((x) => circle(x, latLng(x.position))) });
}

// showLinked shows the verdict in the URL's fragment. It never substitutes another, which could accuse another party.
async function showLinked() {
  const id = location.hash.slice(1).toLowerCase(), show = (...nodes) => byId("linked").replaceChildren(...nodes);
  if (!id || byId(id)) return show();
  try {
    const v = isID(id) ? await ask(`/v1/verdicts/${id}`) : await Promise.reject({ status: 404 });
    show(Object.assign(verdictRow(v, statusKey(v, successors().get(id))), { open: true }));
  } catch (e) {
    const unknown = el("a", { href: `/id/${encodeURIComponent(id)}?lang=${words.code}` },
      t("verdict.none.why", { id }));
    show(el("p", { class: "problem" },
      e instanceof Unproven ? whyNot(e) : e.status === 404 ? unknown : t("live.silent")));
  }
}

async function openList() {
  byId("verified").hidden = false;
  showMap({ at: new Date().toISOString() });
  byId("filter").textContent = decodeURIComponent(list.filter);
  byId("older").onclick = throttle(0, async () => {
    list.next = (await loadPage(list.next)).next;
    drawList();
  });
  await showLinked();
  await catchUp();
  await recount();
  addEventListener("hashchange", showLinked);
  const update = throttle(2000, () => catchUp().then(recount).then(showLinked));
  listen(update);
}
