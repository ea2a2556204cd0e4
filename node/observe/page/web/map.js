"use strict";
// The map of verdicts. It follows the list until the reader moves it.

let view = null; // a LandMap
const timeline = { until: Infinity, following: "" };

// shownBox returns the visible area as a bbox parameter: west, south, east, north.
function shownBox() {
  const low = view.placeAt(0, view.height), high = view.placeAt(view.width, 0);
  return [low.lon_e7, low.lat_e7, high.lon_e7, high.lat_e7].map((e7) => (e7 / 1e7).toFixed(4)).join(",");
}

// fit lets the map follow the verdicts or the line; "" leaves it where it is.
function fit(how) {
  state.fit = how;
  byId("fit-line").setAttribute("aria-pressed", how === "line");
  byId("fit-verdicts").setAttribute("aria-pressed", how === "verdicts");
  drawMap();
}

function drawMap() {
  if (!view?.width) return;
  const focused = view.svg.contains(document.activeElement) && document.activeElement.dataset.id, all = newestFirst();
  if (state.opened && state.chosen !== timeline.following && !byThen(state.opened)) timeline.until = Infinity;
  drawTime(all);
  const shown = all.filter(byThen), wanted = state.opened?.verdict.position, places = shown.map((v) => v.verdict.position);
  if (state.fit) view.show(state.fit === "line" || !places.length ? places.concat(wholeLine()) : places, 12_000);
  else if (state.chosen !== timeline.following && wanted && !view.inView(...view.pixel(wanted))) {
    view.quietly(() => view.leaflet.panTo(latLng(wanted), { animate: false }));
  }
  timeline.following = state.chosen;
  drawLand(view, () => drawSigns(shown, focused));
  byId("map-middle").textContent = t("map.middle", { place: degrees(view.placeAt(view.width / 2, view.height / 2)) });
  if (!byId("map-credit").textContent) byId("map-credit").replaceChildren(...creditNodes(view.credit));
}

function openMap() {
  view = new LandMap(byId("map"), drawMap);
  view.leaflet.on("movestart", () => view.fitting || fit(""));
  view.leaflet.on("mousemove mouseout", ({ type, containerPoint: p }) => {
    byId("map-pointer").textContent = type === "mouseout" ? "" : t("map.pointer", { place: degrees(view.placeAt(p.x, p.y)) });
  });
  byId("map").addEventListener("keydown", (e) => e.key === "0" && !e.ctrlKey && !e.metaKey && fit("verdicts"));
  byId("fit-line").addEventListener("click", () => fit("line"));
  byId("fit-verdicts").addEventListener("click", () => fit("verdicts"));
  openTime();
}

function drawLegend() {
  const sign = (o, party, text, superseded) => el("li", {}, icon({ outcome: o, party }, superseded), text);
  byId("legend").replaceChildren(...state.network.parties.map((p) => sign("BREACH", p.code, t("outcome.by", { party: p.name }))),
    sign("NO_BREACH", "", t("outcome.NO_BREACH")), sign("INCONCLUSIVE", "", t("outcome.INCONCLUSIVE")), sign("INCONCLUSIVE", "", t("map.struck"), true),
    el("li", {}, t("map.circle")),
    ...(state.network.zones || []).filter((z) => !z.until && z.band).map((z) => el("li", {}, t("map.strip", { zone: bandText(z) }))));
}
