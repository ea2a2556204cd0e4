"use strict";
// A Leaflet map with the node's vector tiles, and an SVG layer above it for the line, the zones and the signs.

const clamp = (v, low, high) => Math.min(high, Math.max(low, v));
const latLng = (p) => [p.lat_e7 / 1e7, p.lon_e7 / 1e7];
const positionOf = (lat, lon) => ({ lat_e7: Math.round(lat * 1e7), lon_e7: Math.round(lon * 1e7) });
const INK = { land: "#f5f4ef", water: "#c6dcec", river: "#a5c6df", road: "#dcd8cc", border: "#b3adbd", name: "#5d6168" };

// tileStyle is one pale style for the Protomaps and the OpenMapTiles schema. A layer that a file lacks draws nothing.
function tileStyle(isFree) {
  const { PolygonSymbolizer, LineSymbolizer, OffsetTextSymbolizer, CircleSymbolizer, GroupSymbolizer } = protomapsL;
  const rule = (layers, symbolizer, filter) => layers.map((dataLayer) => ({ dataLayer, symbolizer, filter }));
  const kind = ({ props: p }) => p.kind ?? p["pmap:kind"] ?? p.class;
  const isArea = (_, f) => f.geomType === 3, isLine = (_, f) => f.geomType === 2;
  const isState = (_, f) => kind(f) === "country" || f.props.admin_level <= 2;
  const isDisputed = (_, f) => [true, 1, "true", "yes"].includes(f.props.disputed) || kind(f) === "unrecognized_country";
  const isMain = (_, f) => ["highway", "major_road", "motorway", "trunk", "primary"].includes(kind(f));
  const isTown = (_, f) => ["locality", "city", "town", "village"].includes(kind(f));
  const isLarge = ({ props: p }) => p.population >= 10_000 || p.class === "city";
  const cyrillic = { uk: ["name:uk", "name"], ru: ["name:ru", "name:uk", "name"] }[words.code];
  const name = (font, fill) => new OffsetTextSymbolizer({
    labelProps: cyrillic ?? ["name:en", "name:latin", "name"], font, fill, stroke: INK.land, width: 2, offsetX: 5, offsetY: 3,
  });
  const dot = new CircleSymbolizer({ radius: 2, fill: "#8b8e94" });
  // A name is left out where the layer above has a sign.
  const town = (text) => ({
    place(layout, geometry, feature) {
      const labels = new GroupSymbolizer([dot, text]).place(layout, geometry, feature);
      if (!labels?.length || !isFree(layout.zoom, geometry[0][0])) return undefined;
      const { minX, minY, maxX, maxY } = labels[0].bboxes[0];
      labels[0].bboxes[0] = { minX: minX - 14, minY: minY - 9, maxX: maxX + 14, maxY: maxY + 9 };
      return labels;
    },
  });
  const bySize = (a, b) => (b.population ?? 0) - (a.population ?? 0) || (a.rank ?? 0) - (b.rank ?? 0);
  const names = (symbolizer, filter) => rule(["places", "place"], symbolizer, filter).map((r) => ({ ...r, sort: bySize }));
  return {
    backgroundColor: INK.land,
    paintRules: [
      ...rule(["water"], new PolygonSymbolizer({ fill: INK.water }), isArea),
      ...rule(["water", "waterway"], new LineSymbolizer({ color: INK.river, width: 1.3 }), isLine),
      ...rule(["buildings", "building"], new PolygonSymbolizer({ fill: "#e6e3da" }), isArea),
      ...rule(["boundaries", "boundary"], new LineSymbolizer({ color: "#e0ded8", width: 0.8 }), (z, f) => !isState(z, f)),
      ...rule(["roads", "transportation"], new LineSymbolizer({ color: INK.road, width: (z, f) => isMain(z, f) ? 2 : 0.8 })),
      ...rule(["boundaries", "boundary"], new LineSymbolizer({ color: INK.border, width: 1 }), (z, f) => isState(z, f) && !isDisputed(z, f)),
      ...rule(["boundaries", "boundary"], new LineSymbolizer({ color: INK.land, dashColor: INK.border, dash: [2, 4] }), isDisputed),
    ],
    labelRules: [
      ...names(town(name("600 13px system-ui, sans-serif", "#1b1d22")), (z, f) => isTown(z, f) && isLarge(f)),
      ...names(town(name("12px system-ui, sans-serif", INK.name)), (z, f) => isTown(z, f) && !isLarge(f)),
    ],
  };
}

// readBase returns the node's tiles if they cover the line, or else its GeoJSON map, or else nothing.
let baseRead;
const readBase = () => baseRead ??= (async () => {
  try {
    const url = new URL(source.at("/web/basemap.pmtiles"), location.href).href;
    const { p: file } = new protomapsL.PmtilesSource(url, true), h = await file.getHeader();
    const bounds = L.latLngBounds([h.minLat, h.minLon], [h.maxLat, h.maxLon]);
    if (network.lines.some((l) => l.vertices.some((p) => bounds.contains(latLng(p))))) {
      const { attribution = "" } = await file.getMetadata();
      return { file, minDataZoom: h.minZoom, maxDataZoom: h.maxZoom, credit: String(attribution) };
    }
  } catch { /* the node has no tiles */ }
  try { return await (await source.get("/web/basemap.json")).json(); } catch { return {}; }
})();

const withoutTags = (html) => html.replace(/<[^>]*>/g, "").replaceAll("&copy;", "\u00a9").replaceAll("&amp;", "&");

// creditNodes returns a map's attribution as text and web links, which licences may require. It drops all other markup.
const creditNodes = (html) => html.split(/(<a\s[^>]*>.*?<\/a>)/i).map((part) => {
  const address = /^<a\s[^>]*href=["'](https?:\/\/[^"']+)/i.exec(part)?.[1];
  return address ? el("a", { href: withoutTags(address), rel: "noreferrer" }, withoutTags(part)) : withoutTags(part);
});

// shapeLayer draws a shape of /web/basemap.json.
function shapeLayer([kind, , area, steps]) {
  const places = [];
  for (let i = 0, lon = 0, lat = 0; i < steps.length; i += 2) places.push([(lat += steps[i + 1]) / 1e5, (lon += steps[i]) / 1e5]);
  const color = { water: INK.river, border: INK.border }[kind] ?? INK.road;
  return L[area ? "polygon" : "polyline"](places,
    { className: `base ${kind}`, color, weight: 1.3, fill: area && kind === "water", fillOpacity: 0.6, interactive: false });
}

class LandMap {
  towns = []; // of a GeoJSON map
  credit = "";
  signs = []; // places that the tiles' names keep away from

  // paint is called whenever the map has moved.
  constructor(element, paint) {
    element.replaceChildren();
    this.leaflet = L.map(element, {
      attributionControl: false, zoomControl: false, zoomAnimation: false, fadeAnimation: false, minZoom: 3, maxZoom: 18,
      zoomSnap: 0.25, // whole levels could halve the size of what the map shows
      scrollWheelZoom: false, dragging: !L.Browser.mobile, // one finger scrolls the page, and two move the map
    }).setView([0, 0], 3);
    L.control.zoom({ position: "topright", zoomInTitle: t("map.in"), zoomOutTitle: t("map.out") }).addTo(this.leaflet);
    L.control.scale({ imperial: false }).addTo(this.leaflet);
    this.svg = element.appendChild(draw("svg", { class: "land over" }));
    this.leaflet.on("move", () => this.fitting || paint());
    new ResizeObserver(() => { this.quietly(() => this.leaflet.invalidateSize()); paint(); }).observe(element);
    readBase().then((base) => {
      if (base.file) {
        this.quietly(() => this.leaflet.setMinZoom(Math.max(3, base.minDataZoom + 1))); // a tile is drawn one level above its own
        const style = tileStyle((zoom, point) => this.isFree(zoom, point));
        style.devicePixelRatio = Math.max(2, devicePixelRatio); // names stay sharp between two zoom levels
        this.tiles = protomapsL.leafletLayer({ url: base.file, maxDataZoom: base.maxDataZoom, ...style }).addTo(this.leaflet);
      }
      for (const shape of base.shapes ?? []) shapeLayer(shape).addTo(this.leaflet);
      Object.assign(this, { towns: base.towns ?? [], credit: base.credit ?? "" });
      paint();
    });
  }

  get width() { return this.leaflet.getSize().x; }
  get height() { return this.leaflet.getSize().y; }
  // scale is in pixels per metre.
  get scale() { return 256 * 2 ** this.leaflet.getZoom() / 40_075_017 / Math.cos(this.leaflet.getCenter().lat * Math.PI / 180); }

  pixel = (p) => {
    const { x, y } = this.leaflet.latLngToContainerPoint(latLng(p));
    return [x, y];
  };

  inView = (x, y, room = 20) => x > -room && y > -room && x < this.width + room && y < this.height + room;

  // quietly moves the map without a call of paint.
  quietly(move) {
    this.fitting = true;
    try { move(); } finally { this.fitting = false; }
  }

  // show fits places into the map, which is then at least minWidthM wide.
  show(places, minWidthM) {
    if (!places.length) return;
    const bounds = L.latLngBounds(places.map(latLng));
    bounds.extend(bounds.getCenter().toBounds(minWidthM));
    const zoom = this.leaflet.getBoundsZoom(bounds, false, L.point(88, 104));
    const maxZoom = zoom % 1 === 0.5 ? zoom - 0.25 : zoom; // between two levels the tiles' names would be too small
    this.quietly(() => this.leaflet.fitBounds(bounds, { animate: false, maxZoom }));
  }

  isFree(zoom, { x, y }) {
    return !this.signs.some((p) => {
      const sign = this.leaflet.project(latLng(p), zoom);
      return Math.abs(sign.x - x) < 70 && Math.abs(sign.y - y) < 30;
    });
  }

  keepFree(signs) {
    if (JSON.stringify(signs) === JSON.stringify(this.signs)) return;
    this.signs = signs;
    this.tiles?.clearLayout();
    this.tiles?.rerenderTiles();
  }
}
