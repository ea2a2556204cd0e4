"use strict";
// The verifying page's lists, totals and map. They are functions of the reading, so the node cannot change them.

const query = new URLSearchParams(location.search);
const PAGE = Math.max(1, Math.floor(query.get("limit")) || 100); // rows that a list shows at first, and adds at a time

const list = {
  hours: 24, //        the length of the period to verify
  length: PAGE,
  rows: new Map(), //  so that an open row stays open
  views: new Map(), // the node's descriptions of verdicts, by id
  linked: null, //     the verdict in the URL's fragment, or a paragraph that says why it is not shown
};

const allShown = () => [...shown.uncounted, ...shown.period?.verdicts ?? []];

// rowOf returns a verdict's row with its current remarks. `where` separates the rows of the list from the linked one.
function rowOf(item, where = "list") {
  const key = [where, item.id, item.status, item.unsourced].join();
  if (!list.rows.has(key)) list.rows.set(key, verdictRow(item));
  // The status is that at the end of the period, since the node could omit a later verdict unnoticed.
  const since = !item.status && shown.uncounted.find((v) => v.verdict.amends === item.id), row = list.rows.get(key);
  const notes = since ? [el("p", { class: "since corrected" }, `${t("verify.uncounted")}: ${t(statusBy(since.verdict, item.verdict))}`)]
    : corrections(item, list.views.get(item.id));
  const box = row.querySelector(".notes");
  if (box.textContent !== notes.map((n) => n.textContent).join("")) box.replaceChildren(...notes);
  return row;
}

function drawList() {
  const { period, uncounted } = shown, filter = parseFilter(query), focused = document.activeElement;
  const [counted, later] = [period?.verdicts ?? [], uncounted].map((some) => some.filter(filter.matches));
  const [rows, laterRows] = [counted, later].map((some) => some.slice(0, list.length).map((v) => rowOf(v)));
  byId("filter").replaceChildren(el("code", {}, filter.text),
    filter.invalid ? paragraph("verify.filter", { text: filter.invalid }, { class: "problem" }) : "");
  byId("uncounted").hidden = !later.length;
  byId("later").replaceChildren(...laterRows);
  byId("counted").hidden = !period;
  byId("period").textContent = period ? t("verify.period", times(period)) : "";
  byId("list").replaceChildren(...rows.length || !period ? rows : [paragraph(filter.text ? "filter.empty" : "verify.none")]);
  const hasRows = Math.max(counted.length, later.length) > list.length;
  byId("older").hidden = !hasRows && !period?.hasOlder;
  byId("older").onclick = () => {
    list.length += PAGE;
    if (hasRows) return drawList();
    list.hours *= 2;
    updateReading();
  };
  focused.focus({ preventScroll: true });
}

// drawTotals counts the period's standing breaches, whatever the filter, and maps them.
function drawTotals() {
  const { period, checkpoint } = shown;
  const breaches = (period?.verdicts ?? []).filter((v) => !v.status && v.verdict.outcome === "BREACH").map((v) => v.verdict);
  const total = ({ code, name }) => {
    const own = breaches.filter((x) => x.party === code), presumed = own.filter((x) => x.basis === "presumed").length;
    return el("p", {}, name, el("strong", { class: `total ${sideOf(code)}` }, String(own.length)),
      presumed ? t("totals.presumed", { n: presumed }) : "");
  };
  byId("recount").replaceChildren(...!period ? [] : [el("h2", {}, t("verify.recount", times(period))),
    el("div", { class: "links" }, ...network.parties.map(total)), paragraph("verify.recount.note", {}, { class: "quiet" })]);
  const circle = (x, [lat, lon]) => ({ party: partyIndex(x.party), name: "", count: 1, lat, lon, town_lat: 0, town_lon: 0 });
  showMap({
    at: period?.until ?? checkpoint?.time ?? new Date().toISOString(),
    villages: breaches.map((x) => circle(x, latLng(x.position))),
  });
}

// expandID returns the full id for one that a command has shortened. The node only proposes the rest.
async function expandID(short) {
  const id = /^[0-9a-f]{12,32}$/.test(short) && (await source.ifAny(source.json(`/v1/verdicts/${short}`, accords.top)))?.id;
  return isID(id) && id.startsWith(short) ? id : short;
}

// findLinked looks up the verdict in the URL's fragment. It never substitutes another, which could accuse another party.
async function findLinked() {
  const id = location.hash.slice(1).toLowerCase(), problem = (text) => el("p", { class: "problem" }, text);
  if (!id || byId(id)) return null;
  try {
    const full = await expandID(id);
    const found = allShown().find((v) => v.id === full) || isID(full) && await source.orRefuse(reader.find(full), full);
    return found || problem(el("a", { href: `/id/${encodeURIComponent(id)}?lang=${words.code}` }, t("verdict.none.why", { id })));
  } catch (e) {
    return problem(e instanceof Unproven ? whyNot(e) : t("live.silent"));
  }
}

// showLinked shows the linked verdict under its own accord. It extends the period to the verdict, whose status depends
// on all later ones.
async function showLinked() {
  const found = list.linked = await findLinked();
  if (found?.accord && found.accord !== network.accord) return location.replace(accords.link(found.accord, found.id));
  if (found?.accord && !found.isDecided) {
    await source.json(`/v1/verdicts/${found.id}`, shown.node).then((view) => list.views.set(found.id, view), () => {});
    if (reachBack(found.verdict.ledger_time)) updateReading();
  }
  drawLinked();
  drawVerification();
}

function drawLinked() {
  const { linked } = list, inList = linked?.verdict && allShown().find((v) => v.id === linked.id);
  if (!linked?.verdict) return byId("linked").replaceChildren(linked ?? "");
  const isDecided = linked.isDecided || shown.period?.verdicts.includes(inList);
  byId("linked").replaceChildren(Object.assign(rowOf(inList ?? linked, "linked"), { open: true }),
    isDecided ? "" : paragraph("verify.outside", {}, { class: "quiet" }));
}

// reachBack lengthens the period to verify so that it includes a time, and reports whether that was necessary.
function reachBack(time) {
  const hours = Math.min(Math.ceil((Date.parse(shown.period?.until) - Date.parse(time)) / HOUR) + 1, 24 * 366 * 100);
  if (!(hours > list.hours && Date.parse(time) <= Date.parse(shown.period.from))) return false;
  list.hours = hours;
  return true;
}

// askForCorrections collects the corrections that this ledger cannot prove: those under a later accord, and lost
// sources before rules 5.
async function askForCorrections() {
  if (!shown.hasEnded && !network.inquiries) return;
  const path = `/v1/verdicts?outcome=BREACH&limit=${BUNDLE}${shown.hasEnded ? "" : "&basis=inquiry"}`;
  for (const view of (await source.json(path, shown.node)).verdicts) list.views.set(view.id, view);
}
