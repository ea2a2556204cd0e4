"use strict";
// The list of verdicts, newest first. It can have thousands of rows, so each update touches only the affected rows.

const SOME = 50; // rows that are drawn without a pause in which the reader can act
const pause = () => new Promise((r) => setTimeout(r));
const rows = new Map(), supersededBy = new Map(); // both by the verdict's id

function rowOf(v, fresh) {
  const x = v.verdict, superseded = v.status === "SUPERSEDED";
  const tag = superseded ? t(replacedKey(v)) : v.withdrawn_later ? `${t("list.withdrawn")}?`
    : v.superseded_later ? `${t("list.superseded")}?` : v.standing ? t("list.standing") : "";
  return el("li", { class: `${superseded ? "superseded" : ""}${fresh ? " fresh" : ""}` },
    el("a", { href: `#${v.id}`, "aria-current": v.id === state.chosen && "true" },
      el("span", { class: "item-head" }, icon(x, superseded), el("span", { class: `word ${x.outcome}` }, outcome(x)),
        tag && el("span", { class: "tag" }, tag), el("span", { class: "when" }, clock(x.time))),
      el("span", { class: "item-sub" }, whatOf(x) + (x.clause ? ` \u00b7 ${t("detail.clause", { id: x.clause })}` : "") + ` \u00b7 ${placeName(v)}` +
        (x.withdrawn ? "" : ` \u00b7 ${basisText(x)}`))));
}

// placeOf returns the position of a ledger index in the list, by binary search.
function placeOf(index) {
  let low = 0, high = state.newest.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (state.newest[middle].index > index) low = middle + 1; else high = middle;
  }
  return low;
}

// insert adds a row. Rows are grouped in chunks, so that the browser can skip the layout of those off screen.
function insert(row, at) {
  const newer = rows.get(state.newest[at - 1]?.id), older = rows.get(state.newest[at + 1]?.id), part = (older ?? newer)?.parentElement;
  if (part && (newer && older || part.children.length < SOME)) part.insertBefore(row, older ?? null);
  else if (older) part.before(el("ol", {}, row));
  else byId("list").append(el("ol", {}, row));
}

// take adds a verdict to the list, or updates it.
function take(v, fresh) {
  supersede(v);
  const by = supersededBy.get(v.id);
  if (by) Object.assign(v, { status: "SUPERSEDED", superseded_by: by.id, withdrawn: !!by.verdict.withdrawn });
  const known = state.verdicts.get(v.id), at = placeOf(v.index);
  state.verdicts.set(v.id, v);
  state.newest.splice(at, known ? 1 : 0, v);
  if (known && known.status === v.status && known.standing === v.standing) return;
  const row = rowOf(v, fresh), old = rows.get(v.id), focused = old?.contains(document.activeElement);
  if (old) old.replaceWith(row); else insert(row, at);
  rows.set(v.id, row);
  if (focused) row.firstChild.focus({ preventScroll: true });
}

// supersede marks a verdict's predecessor as superseded, in the list and in the detail panel.
function supersede(by) {
  const id = by.verdict.amends, old = state.verdicts.get(id);
  if (!id || supersededBy.has(id)) return;
  supersededBy.set(id, by);
  if (old && old.status !== "SUPERSEDED") take({ ...old });
  if (id === state.chosen && state.opened.status !== "SUPERSEDED") openLink();
}

// arrive queues a verdict that has just become FINAL.
const arrived = [];
function arrive(v) {
  arrived.push(v);
  soon(takeArrived); soon(drawMap); soon(regroup); soon(drawToday);
  if (v.verdict.inquiry) soon(drawInquiries);
}
const regroup = () => state.barrages && group(true);

// takeArrived adds the queued verdicts to the list. With a filter, it asks the server which ones match.
async function takeArrived() {
  while (arrived.length) {
    for (const v of arrived.splice(0, SOME)) if (state.filter) supersede(v); else take(v, true);
    await pause();
  }
  if (state.filter) await catchUp(); else drawCount();
}

// soon schedules f, and merges repeated calls during a burst of verdicts.
const awaited = new Set();
function soon(f) {
  if (!awaited.size) setTimeout(async () => {
    const all = [...awaited];
    awaited.clear();
    for (const g of all) try { await g(); } catch { live(false, t("live.stale")); }
  }, 300);
  awaited.add(f);
}

const listPath = () => "/v1/verdicts" + (state.filter && `?${state.filter}`);

// loadPage adds a page of the list, if the list has not been emptied for another filter meanwhile.
async function loadPage(at) {
  const list = state.newest, page = await ask(at);
  for (let i = 0; i < page.verdicts.length && list === state.newest; i += SOME) {
    page.verdicts.slice(i, i + SOME).forEach((v) => take(v));
    await pause();
  }
  return list === state.newest ? page : null;
}

// loadOlder appends the next page, or loads the first. It ignores calls while that page is loading.
async function loadOlder() {
  const at = state.next || listPath();
  if (state.loading === at) return;
  state.loading = at;
  try {
    const page = await loadPage(at);
    if (!page) return;
    state.next = page.next || "";
  } finally { if (state.loading === at) state.loading = ""; }
  drawCount(); soon(drawMap);
}

// catchUp loads all verdicts that are newer than the list. state.gap marks where it must reach, since live verdicts may
// arrive meanwhile.
async function catchUp() {
  if (state.refused) return;
  const known = state.gap ?? state.newest[0]?.index;
  if (known === undefined) return loadOlder();
  state.gap = known;
  for (let at = listPath(); at;) {
    const page = await loadPage(at);
    if (!page) return;
    at = page.verdicts.at(-1)?.index > known ? page.next : "";
  }
  state.gap = undefined;
  drawCount(); soon(drawMap);
}

// clearList empties the list for another filter.
function clearList() {
  Object.assign(state, { verdicts: new Map(), newest: [], next: "", loading: "", gap: undefined });
  rows.clear();
  byId("list").replaceChildren();
}

function drawCount() {
  const n = state.barrages ? state.barrages.verdicts : state.newest.length, none = state.barrages ? "barrages.empty" : state.filter ? "filter.empty" : "list.empty";
  byId("count").textContent = !n ? "" : state.next && !state.barrages ? t("list.newest", { n }) : `${n}`;
  byId("empty").hidden = n > 0;
  byId("empty").textContent = t(none);
  byId("older").hidden = !state.next || !!state.barrages;
}

// drawChosen moves the highlight to the row of the open verdict.
function drawChosen(was) {
  rows.get(was)?.firstChild.removeAttribute("aria-current");
  rows.get(state.chosen)?.firstChild.setAttribute("aria-current", "true");
  if (state.barrages) drawBarrages();
}
