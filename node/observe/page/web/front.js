"use strict";
// The first screen. A node sends it with the page (node/observe/report/front.html); this draws the same, and a test
// compares the two.

const sum = ([a, b]) => a + b;
const spaced = (...parts) => parts.flatMap((p, i) => i ? [" ", p] : [p]);

function longDate(key, date) {
  const [y, m, d] = date.slice(0, 10).split("-");
  return t(key, { d: Number(d), month: t("months").split(",")[m - 1], y });
}

const harmWords = (x, infix = "") => ["killed", "hurt"].filter((k) => x[k]).map((k) => t(`front.${infix}${k}`, { n: x[k] }));

function frontLead(f) {
  const n = sum(f.days.at(-1)), before = f.days.slice(0, -1).map(sum), harm = harmWords(f).join(" ");
  const key = !n ? "front.headline.none" : n > 1 && before[0] && before.every((b) => b < n) ? "front.headline.most" : "front.headline";
  const towns = [...new Set(f.villages.map((v) => v.name).filter(Boolean))].slice(0, 3).join(", ");
  const story = [towns && t("front.where", { towns }), f.undecided && t("report.inconclusive.n", { n: f.undecided }),
    before.length && t("front.before", { n: before.at(-1) })].filter(Boolean).join(" ");
  return [el("p", { class: "dateline" }, t("front.when", { day: longDate("date.long", f.day), time: f.until.slice(11, 16) })),
    el("h2", { class: "headline" }, t(key, { n }), ...f.unverified ? nodesWord() : []),
    el("p", { class: "story" }, ...harm ? [el("strong", {}, harm), " "] : [], story)];
}

function frontCounts(f) {
  const most = Math.max(1, ...f.kinds.flatMap((k) => k.counts));
  const head = (p, i) => el("th", { scope: "col" }, ...spaced(el("span", { class: `badge side-${i}` }, p.code), el("bdi", {}, p.name),
    el("strong", { class: `total side-${i}` }, String(f.kinds.reduce((all, k) => all + k.counts[i], 0)))));
  const cell = (n, i) => el("td", {}, draw("svg", { class: `side-${i}`, width: Math.ceil(100 * n / most), height: 11, "aria-hidden": "true" },
    draw("rect", { width: "100%", height: 11 })), String(n));
  return [el("table", {}, el("thead", {}, el("tr", {}, el("th", { scope: "col" }, t("front.whom")), ...state.network.parties.map(head))),
    el("tbody", {}, ...f.kinds.map((k) => el("tr", {}, el("th", { scope: "row" }, t(`kind.${k.kind}`)), ...k.counts.map(cell)))))];
}

function frontDays(f) {
  if (f.days.length < 2) return [];
  const most = Math.max(1, ...f.days.map(sum));
  const bar = (d, i) => {
    const [h0, h1] = d.map((n) => Math.ceil(130 * n / most)), top = 150 - h0 - h1;
    const date = new Date(Date.parse(f.day) + (i + 1 - f.days.length) * 864e5).toISOString();
    return draw("g", { transform: `translate(${34 * i})` },
      draw("rect", { class: "side-0", y: 150 - h0, width: 26, height: h0 }), draw("rect", { class: "side-1", y: top, width: 26, height: h1 }),
      draw("text", { x: 13, y: top, dy: -5, "text-anchor": "middle" }, sum(d)), draw("text", { y: 167 }, i % 5 ? "" : longDate("date.short", date)));
  };
  return [el("h3", {}, t("front.days"), ...nodesWord()),
    draw("svg", { viewBox: "0 0 470 170", role: "img", "aria-label": `${t("front.days")}: ${f.days.map(sum).join(" ")}` },
      ...f.days.map(bar), draw("path", { d: "M0 150.5H470" }))];
}

const ballotStatus = (b) => b.state === "OPEN" && b.deadline ? t("front.due", { time: `${day(b.deadline)} ${b.deadline.slice(11, 16)}` })
  : t("front.state", { state: t(`state.${b.state}`) });
const question = (b) => t("front.question", { party: partyName(b.party) });
const frontBrief = (b) => el("a", { href: "#front-ballots" },
  ...spaced(el("strong", {}, question(b)), t("front.brief", { a: b.yes, needed: b.needed }), ballotStatus(b)), ...nodesWord());

function frontBallot(b) {
  const of = state.network.n, party = partyName(b.party), tally = { yes: b.yes, open: Math.max(0, of - b.yes - b.no), no: b.no };
  const boxes = Object.entries(tally).flatMap(([answer, n]) => Array(clamp(n, 0, of)).fill(answer));
  return el("div", { class: "ballot" },
    el("div", {}, el("p", { class: "status" }, ballotStatus(b), ...nodesWord()), el("h3", {}, question(b)),
      el("p", {}, t(b.state === "AFFIRMED" ? "today.consultation.affirmed" : "front.follows", { party, a: b.yes, needed: b.needed, of }) +
        (b.leaving ? ` ${t("consultation.held", { n: b.leaving })}` : "")),
      b.reply ? el("p", { class: "reply" }, t("front.reply", { party, text: b.reply })) : ""),
    el("div", {}, el("p", { class: "needed" }, t("front.needed", { needed: b.needed })),
      el("div", { class: "boxes", "aria-hidden": "true" }, ...boxes.map((box, i) => el("span", { class: i === b.needed ? `${box} beyond` : box }))),
      el("p", { class: "tally" }, ...spaced(...Object.entries(tally).map(([answer, n]) => el("span", {}, t(`front.${answer}`, { n }))))),
      el("p", {}, el("a", { href: `#${b.id}` }, t("front.said")))));
}

function frontVerdict(l, today) {
  const what = t(`class.${l.class}`), named = partyIndex(l.party) >= 0, void_ = l.withdrawn || l.outcome === "NO_BREACH";
  const title = named ? capital(t("front.by", { what, party: partyName(l.party) })) : t("front.finding", { finding: t(`outcome.${l.outcome}`), what });
  const likely = l.outcome === "INCONCLUSIVE" || l.basis === "inquiry" ? "" : `${capital(t(`likelihood.${terms.likelihood(l.likelihood_ppm)}`))} \u00b7 `;
  const sure = [`${basisText(l)} \u00b7 ${likely}` + t("front.agree", { a: l.agree, of: state.network.n }),
    ...["unsure", "disagree"].filter((k) => l[k]).map((k) => t(`front.${k}`, { n: l[k] }))].join("; ");
  const harm = harmWords(l, "tag.").join(", ");
  return el("li", {}, el("a", { href: `#${l.id}` }, ...spaced(
    el("span", { class: "clock" }, l.time.startsWith(today) ? l.time.slice(11, 16) : longDate("date.short", l.time)),
    el("span", { class: `badge ${sideOf(void_ ? "" : l.party)}` }, void_ ? "\u2013" : named ? l.party : "?"),
    el("span", { class: "what" }, l.withdrawn ? el("s", {}, title) : title, ...harm ? [" ", el("small", {}, harm)] : []),
    el("span", { class: "where" }, capital(l.place)), el("span", { class: "sure" }, l.withdrawn ? t("front.withdrawn") : sure))));
}

function frontAbout({ unheard: u }) {
  const all = u ? t(u.km ? "front.all.gaps" : "front.all.heard", { day: longDate("date.long", u.day), km: u.km }) : t("today.heard.none");
  return [el("h3", {}, t("front.all")), el("p", {}, all, ...nodesWord()),
    el("h3", {}, t("front.who")), el("p", {}, t("front.who.text", { of: state.network.n, needed: state.network.quorum }))];
}

function frontLegend() {
  const key = (name, ...signs) => el("li", {}, ...signs.map((s) => el("span", { class: s })), " ", t(`front.legend.${name}`));
  return [el("ul", {}, key("circles", "dot side-0", "dot side-1"), key("line", "key line"), key("zone", "key band"), key("unheard", "key hatched"))];
}

// drawCircles draws the counts. One party's circles that would cover each other become one, so that they still add up.
function drawCircles(map) {
  const all = [];
  for (const v of state.front.villages) {
    const [x, y] = map.pixel(positionOf(v.lat, v.lon)), near = all.find((o) => o.party === v.party && Math.hypot(o.x - x, o.y - y) < 30);
    if (near) near.count += v.count; else all.push({ ...v, x, y });
  }
  const most = Math.max(30, ...all.map((o) => o.count)), named = new Set([""]);
  for (const o of all) {
    o.r = Math.max(9, Math.min(26, map.width / 22) * Math.sqrt(o.count / most));
    map.taken.push([o.x - o.r, o.y - o.r, o.x + o.r, o.y + o.r]);
  }
  for (const o of all) {
    if (!named.has(o.name) && (label(map, "named", o.name, map.pixel(positionOf(o.town_lat, o.town_lon))) || label(map, "named", o.name, [o.x, o.y], o.r))) named.add(o.name);
    map.svg.append(draw("g", { class: `count side-${o.party}`, transform: `translate(${o.x} ${o.y})` }, draw("circle", { r: o.r }), draw("text", { y: 4 }, o.count)));
  }
}

const overview = { map: null, moved: false };
function drawOverview() {
  if (!overview.map) {
    overview.map = new LandMap(byId("front-map"), drawOverview, { scrollWheelZoom: false, dragging: !L.Browser.mobile });
    overview.map.leaflet.on("movestart", () => { overview.moved ||= !overview.map.fitting; });
  }
  const { map } = overview, { villages } = state.front, circles = villages.map((v) => positionOf(v.lat, v.lon));
  if (!overview.moved) map.show(circles.length ? circles : wholeLine(), 20_000);
  map.keepFree([...circles, ...villages.filter((v) => v.name).map((v) => positionOf(v.town_lat, v.town_lon))]);
  drawLand(map, () => drawCircles(map));
  const credit = t("map.sources"), more = withoutTags(map.credit).split(/[,\u00a9]/).some((part) => !credit.includes(part.trim()));
  byId("front-credit").replaceChildren(credit, ...more ? [" ", ...creditNodes(map.credit)] : []);
}

function drawFront(f) {
  const latest = f.latest.map((l) => frontVerdict(l, f.day)), focused = document.activeElement.closest(".front a")?.hash;
  const parts = {
    lead: frontLead(f), brief: f.consultations.map(frontBrief), counts: frontCounts(f), legend: frontLegend(),
    ballots: f.consultations.map(frontBallot), days: frontDays(f), about: frontAbout(f),
    latest: [el("h3", {}, t("front.latest")), el("ol", {}, ...latest.length ? latest : [el("li", { class: "none" }, t("none.yet"))])],
  };
  for (const [name, children] of Object.entries(parts)) byId(`front-${name}`).replaceChildren(...children);
  Object.assign(byId("today"), { hidden: false, className: "" });
  if (focused) [...byId("today").querySelectorAll("a")].find((a) => a.hash === focused)?.focus({ preventScroll: true });
  drawOverview();
}
