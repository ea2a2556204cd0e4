"use strict";
// Starts the page, and fetches its data from /v1.

async function ask(at) {
  const r = await source.get(at);
  if (r.ok) return source.believe(await r.json(), at);
  const { error } = await r.json().catch(() => ({}));
  throw Object.assign(new Error(error || `${at}: ${r.status}`), { status: r.status });
}

async function refreshNetwork() {
  const before = state.network;
  try { state.network = translated(await ask("/v1/network")); } catch { return silent(); }
  if (before && before.accord !== state.network.accord) return location.reload(); // another accord has another ledger
  drawNetwork();
}

function live(on, text) {
  const e = byId("live");
  e.className = "live " + (on ? "on" : "off");
  if (e.textContent !== text) e.textContent = text;
}

const silent = () => live(false, t("live.silent"));

// moved applies a change of URL through the browser's history or address bar.
async function moved() {
  if (location.hash.includes("fingerprint=")) return location.reload(); // a link of another kind: openSource reads it
  const inText = byId("detail").parentElement.contains(document.activeElement);
  if (state.filter !== String(readFilter())) await applyFilter().catch(silent);
  await openLink();
  if (inText && linked()) byId("detail-title").focus({ preventScroll: true }); else if (inText) goBack();
}

async function start() {
  try { await readWords(); } catch { return setTimeout(start, 5000); }
  await openSource();
  await refreshNetwork();
  if (!state.network) return setTimeout(start, 5000);
  tellEarlier();
  drawLegend();
  openMap();
  openMatch();
  drawToday();
  byId("one-by-one").addEventListener("click", () => group(false));
  byId("by-barrage").addEventListener("click", () => group(true));
  byId("older").addEventListener("click", () => loadOlder().catch(silent));
  byId("back").addEventListener("click", goBack);
  byId("filter").addEventListener("submit", (e) => { e.preventDefault(); filterBy(readForm()).catch(silent); });
  byId("unfilter").addEventListener("click", () => filterBy({}).catch(silent));
  addEventListener("popstate", moved);
  await applyFilter().catch(silent);
  await openLink(isID(linked()));
  listen();
  whole.watch();
  drawConsultations().then(drawToday);
  byId("coverage-day").addEventListener("change", drawCoverage);
  drawCoverage();
  drawInquiries();
  setInterval(drawInquiries, 30_000);
  setInterval(() => document.hidden || refreshNetwork(), 5000);
  setInterval(() => drawConsultations().then(drawToday), 30_000);
}
start();
