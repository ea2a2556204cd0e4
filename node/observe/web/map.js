"use strict";
// The land on the map: towns, rivers and borders, the contact line, and the accord's zones.

const path = (points) => points.map(([x, y], i) => `${i ? "L" : "M"}${x.toFixed(1)} ${y.toFixed(1)}`).join("");

// thin drops vertices that fall on the same pixel: a published line has thousands.
function thin(points) {
  let last = points[0];
  return points.filter((p, i) => {
    if (i && i < points.length - 1 && Math.abs(p[0] - last[0]) + Math.abs(p[1] - last[1]) < 1) return false;
    last = p;
    return true;
  });
}

// stretches are those of a line that come so near to the map, each with its length up to there, where dashes go on.
function stretches(points, room) {
  const out = [];
  let now = null, length = 0;
  for (let i = 1; i < points.length; i++) {
    const [ax, ay] = points[i - 1], [bx, by] = points[i];
    if (Math.max(ax, bx) > -room && Math.max(ay, by) > -room && Math.min(ax, bx) < view.width + room && Math.min(ay, by) < view.height + room) {
      if (!now) out.push(now = { before: length, points: [points[i - 1]] });
      now.points.push(points[i]);
    } else now = null;
    length += Math.hypot(bx - ax, by - ay);
  }
  return out;
}

// besideLine is the place on a line nearest to a point of the map, with the line's direction there.
function besideLine(points, [px, py]) {
  let best = null;
  for (let i = 1; i < points.length; i++) {
    const [ax, ay] = points[i - 1], [bx, by] = points[i], dx = bx - ax, dy = by - ay, square = dx * dx + dy * dy;
    if (!square) continue;
    const u = clamp(((px - ax) * dx + (py - ay) * dy) / square, 0, 1), x = ax + u * dx, y = ay + u * dy, off = Math.hypot(x - px, y - py), d = Math.sqrt(square);
    if (!best || off < best.off) best = { off, x, y, dx: dx / d, dy: dy / d };
  }
  return best && inView(best.x, best.y, 0) ? best : null;
}

// leftOf is the outline of everything on the left of a line, far beyond the map: the line, drawn on straight at both ends, and an arc around the
// land on its left.
function leftOf(points) {
  const far = 4e6 * view.scale + 1e4, [a, b] = points, [y, z] = points.slice(-2), round = 2 * Math.PI;
  // Angles are those of a map with north up; the arc runs against the clock from where the line leaves to where it came from.
  const end = Math.atan2(y[1] - z[1], z[0] - y[0]), start = Math.atan2(b[1] - a[1], a[0] - b[0]), turn = ((start - end) % round + round) % round || round;
  const on = ([x, y], angle) => [x + far * Math.cos(angle), y - far * Math.sin(angle)], arc = [on(z, end)];
  for (let i = 1; i < 32; i++) arc.push(on([view.width / 2, view.height / 2], end + turn * i / 32));
  return [...points, ...arc, on(a, start)];
}

// strip draws a band along a line. One that binds a party lies on that party's side: there its weapons stand.
function strip(points, z, id) {
  const pixels = (mm) => mm / 1000 * view.scale, d = stretches(points, pixels(z.band.to_mm)).map((s) => path(s.points)).join(""), all = { x: 0, y: 0, width: view.width, height: view.height };
  if (!d) return "";
  const inner = draw("mask", { id: `inner-${id}`, maskUnits: "userSpaceOnUse", ...all }, draw("rect", { ...all, fill: "white" }));
  if (z.band.from_mm) inner.append(draw("path", { d, fill: "none", stroke: "black", "stroke-width": (2 * pixels(z.band.from_mm)).toFixed(1), "stroke-linejoin": "round", "stroke-linecap": "round" }));
  const band = draw("path", { class: "strip", d, "stroke-width": (2 * pixels(z.band.to_mm)).toFixed(1) }, draw("title", {}, bandText(z)));
  const g = draw("g", { mask: `url(#inner-${id})` }, inner, band);
  if (z.party) {
    const left = z.party === state.network.parties[0].code;
    g.append(draw("clipPath", { id: `side-${id}` }, draw("path", { d: path(leftOf(left ? points : points.slice().reverse())) + "Z" })));
    band.setAttribute("clip-path", `url(#side-${id})`);
  }
  return g;
}

// base are the towns, rivers and borders that the node gives; without them the map shows the rest.
const base = { credit: "", towns: [], shapes: [] };
async function loadBase() {
  try { Object.assign(base, await (await source.get("/web/basemap.json")).json()); } catch { return; }
  for (const s of base.shapes) {
    let lon = 0, lat = 0;
    s.places = [];
    for (let i = 0, steps = s[3]; i < steps.length; i += 2) s.places.push([(lon += steps[i]) / 1e5, (lat += steps[i + 1]) / 1e5]);
  }
  byId("map-credit").textContent = base.credit && t("map.credit", { credit: base.credit });
  drawMap();
  drawToday(); // it names towns
}

function drawBase(svg) {
  const found = new Map();
  for (const s of base.shapes) {
    const kind = `${s[0]}${s[2] ? " area" : ""}`, points = thin(s.places.map(([lon, lat]) => [across(lon), down(lat)]));
    const near = s[2] ? [{ points }] : stretches(points, 20);
    found.set(kind, (found.get(kind) ?? "") + near.map((n) => path(n.points) + (s[2] ? "Z" : "")).join(""));
  }
  for (const [kind, d] of found) if (d) svg.append(draw("path", { class: `base ${kind}`, d }));
}

// labels puts names on the map where they have room, those first that come first.
function labels(svg) {
  const taken = [], out = draw("g");
  return {
    out,
    put(x, y, text, attrs, ...more) {
      const half = text.length * 4.2 + 4, middle = attrs["text-anchor"] === "start" ? x + half : x, box = [middle - half, y - 14, middle + half, y + 5];
      if (box[0] < 0 || box[1] < 0 || box[2] > view.width || box[3] > view.height) return;
      if (taken.some((o) => box[2] > o[0] && box[0] < o[2] && box[3] > o[1] && box[1] < o[3])) return;
      taken.push(box);
      out.append(...more, draw("text", { ...attrs, x: x.toFixed(1), y: y.toFixed(1) }, text));
    },
  };
}

function drawMap() {
  const n = state.network, svg = byId("map"), { width, height } = svg.getBoundingClientRect();
  if (!n || !width) return;
  const focused = svg.contains(document.activeElement) && document.activeElement.dataset.id;
  const now = (list) => (list || []).filter((x) => !x.until), lines = now(n.lines), zones = now(n.zones), all = newestFirst();
  if (state.opened && state.chosen !== view.following && !byThen(state.opened)) view.until = Infinity;
  drawTime(all);
  const shown = all.filter(byThen);
  const land = lines.flatMap((l) => l.vertices).concat(zones.flatMap((z) => z.ring || []));
  Object.assign(view, { width, height, level: land.reduce((sum, p) => sum + p.lat_e7 / 1e7, 0) / (land.length || 1) });
  const wanted = state.opened?.verdict.position, places = shown.map((v) => v.verdict.position);
  if (state.fit || !view.scale) show(state.fit === "line" || !places.length ? places.concat(land) : places);
  else if (state.chosen !== view.following && wanted && !inView(...pixel(wanted))) Object.assign(view, { lat: wanted.lat_e7 / 1e7, lon: wanted.lon_e7 / 1e7 });
  view.following = state.chosen;
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  svg.replaceChildren();
  drawBase(svg);
  const names = labels();
  lines.forEach((l, k) => {
    const points = thin(l.vertices.map(pixel));
    zones.filter((z) => z.band && !l.border_of).forEach((z, i) => svg.append(strip(points, z, `${i}-${k}`)));
    const band = Math.max(6, 4 * l.sigma_mm / 1000 * view.scale), title = () => draw("title", {}, t("map.uncertain", { m: Math.round(l.sigma_mm / 1000) }));
    for (const s of stretches(points, band)) {
      const d = path(s.points);
      svg.append(draw("path", { class: "band", d, "stroke-width": band.toFixed(1) }, title()), draw("path", { class: "contact", d, "stroke-dashoffset": (s.before % 15).toFixed(1) }));
    }
    // On the map y grows southward: left of the direction of travel is (dy, -dx).
    const m = besideLine(points, [width * 0.3, height / 2]);
    if (m) for (const [i, sign] of [[0, 1], [1, -1]]) {
      if (l.border_of && l.border_of !== n.parties[i].code) continue;
      const text = `${n.parties[i].code} \u00b7 ${n.parties[i].name}`, half = text.length * 5 + 8;
      names.put(clamp(m.x + m.dy * sign * (half * Math.abs(m.dy) + 30), half, width - half), clamp(m.y - m.dx * sign * 42 + 5, 20, height - 44), text, { class: "side" });
    }
  });
  for (const z of zones.filter((z) => z.ring)) {
    const ring = z.ring.map(pixel), text = t("map.zone", { name: z.name, kind: t(`zone.${z.kind}`) });
    svg.append(draw("path", { class: "zone", d: path(ring) + "Z" }, draw("title", {}, text)));
    names.put(...[0, 1].map((i) => ring.reduce((sum, p) => sum + p[i], 0) / ring.length), text, { class: "zone-name" });
  }
  for (const [name, , lon, lat] of base.towns) {
    const x = across(lon / 1e5), y = down(lat / 1e5);
    if (inView(x, y, 0)) names.put(x + 7, y + 4, name, { class: "town", "text-anchor": "start" }, draw("circle", { class: "town", cx: x.toFixed(1), cy: y.toFixed(1), r: 3 }));
  }
  svg.append(names.out, scaleBar());
  drawSigns(shown, focused);
  drawPlaces();
}

function scaleBar() {
  const raw = Math.min(150, view.width / 4) / view.scale, step = 10 ** Math.floor(Math.log10(raw)), metres = [5, 2, 1].map((k) => k * step).find((k) => k <= raw) || step;
  const x = 14, y = view.height - 14, w = metres * view.scale;
  return draw("g", {}, draw("path", { class: "scale", d: `M${x} ${y - 6}V${y}H${x + w}V${y - 6}` }),
    draw("text", { x: x + w + 8, y: y + 1 }, metres >= 1000 ? `${metres / 1000} km` : `${metres} m`),
    draw("text", { x: view.width - 30, y: 24 }, "N \u2191"));
}

// drawPlaces writes where the middle of the map is, and the pointer.
function drawPlaces() {
  const word = (name, x, y) => t(name, { place: degrees(placeAt(x, y)) });
  byId("map-middle").textContent = word("map.middle", view.width / 2, view.height / 2);
  byId("map-pointer").textContent = view.pointer ? word("map.pointer", ...view.pointer) : "";
}

function drawLegend() {
  const sign = (o, party, text, superseded) => el("li", {}, icon({ outcome: o, party }, superseded), text);
  byId("legend").replaceChildren(...state.network.parties.map((p) => sign("BREACH", p.code, t("outcome.by", { party: p.name }))),
    sign("NO_BREACH", "", t("outcome.NO_BREACH")), sign("INCONCLUSIVE", "", t("outcome.INCONCLUSIVE")), sign("INCONCLUSIVE", "", t("map.struck"), true),
    el("li", {}, t("map.dashed")), el("li", {}, t("map.circle")),
    ...(state.network.zones || []).filter((z) => !z.until && z.band).map((z) => el("li", {}, t("map.strip", { zone: bandText(z) }))));
}
