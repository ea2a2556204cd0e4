"use strict";
// The accord's geography, which every map shows: the contact line, the parties' sides and the zones.

const path = (points) => points.map(([x, y], i) => `${i ? "L" : "M"}${x.toFixed(1)} ${y.toFixed(1)}`).join("");
const inForceAt = (at, list) => (list ?? []).filter((x) => Date.parse(x.from) <= at && !(Date.parse(x.until) <= at));

function zoneText(z) {
  const args = { name: z.name, kind: t(`zone.${z.kind}`), from: (z.band?.from_mm ?? 0) / 1e6, to: z.band?.to_mm / 1e6 };
  const zone = t(z.band ? "map.band" : "map.zone", args);
  return z.party ? t("map.binds", { zone, party: partyName(z.party) }) : zone;
}

// besideLine returns the point of a line that is nearest to a point of the map, with the line's direction there.
function besideLine(view, points, [px, py]) {
  let best = null;
  for (let i = 1; i < points.length; i++) {
    const [ax, ay] = points[i - 1], [bx, by] = points[i], dx = bx - ax, dy = by - ay, square = dx * dx + dy * dy;
    if (!square) continue;
    const u = clamp(((px - ax) * dx + (py - ay) * dy) / square, 0, 1),
      x = ax + u * dx, y = ay + u * dy, off = Math.hypot(x - px, y - py), d = Math.sqrt(square);
    if (!best || off < best.off) best = { off, x, y, dx: dx / d, dy: dy / d };
  }
  return best && view.inView(best.x, best.y, 0) ? best : null;
}

// leftOf returns a polygon for the land to the left of a line. It extends both ends far beyond the map, and joins them
// with an arc.
function leftOf(view, points) {
  const far = 4e6 * view.scale + 1e4, [a, b] = points, [y, z] = points.slice(-2), round = 2 * Math.PI;
  // North is up. The arc runs anticlockwise from the line's end to its start.
  const end = Math.atan2(y[1] - z[1], z[0] - y[0]), start = Math.atan2(b[1] - a[1], a[0] - b[0]),
    turn = ((start - end) % round + round) % round || round;
  const on = ([x, y], angle) => [x + far * Math.cos(angle), y - far * Math.sin(angle)], arc = [on(z, end)];
  for (let i = 1; i < 32; i++) arc.push(on([view.width / 2, view.height / 2], end + turn * i / 32));
  return [...points, ...arc, on(a, start)];
}

// strip draws a band along a line. A band that binds one party lies on that party's side.
function strip(view, points, z, id) {
  const width = (mm) => (mm / 500 * view.scale).toFixed(1), d = path(points),
    all = { x: 0, y: 0, width: view.width, height: view.height };
  const inner = draw("mask", { id: `inner-${id}`, maskUnits: "userSpaceOnUse", ...all },
    draw("rect", { ...all, fill: "white" }));
  if (z.band.from_mm) {
    inner.append(draw("path", {
      d, fill: "none", stroke: "black", "stroke-width": width(z.band.from_mm),
        "stroke-linejoin": "round", "stroke-linecap": "round",
    }));
  }
  const band = draw("path", { class: `strip ${sideOf(z.party)}`, d, "stroke-width": width(z.band.to_mm) },
    draw("title", {}, zoneText(z)));
  const g = draw("g", { mask: `url(#inner-${id})` }, inner, band);
  if (z.party) {
    const outline = leftOf(view, z.party === network.parties[0].code ? points : points.slice().reverse());
    g.append(draw("clipPath", { id: `side-${id}` }, draw("path", { d: path(outline) + "Z" })));
    band.setAttribute("clip-path", `url(#side-${id})`);
  }
  return g;
}

// claim reserves a box for a name, if it is on the map and free.
function claim(view, box) {
  const hits = (o) => box[2] > o[0] && box[0] < o[2] && box[3] > o[1] && box[1] < o[3];
  if (box[0] < 0 || box[1] < 0 || box[2] > view.width || box[3] > view.height || view.taken.some(hits)) return false;
  return view.taken.push(box);
}

// label writes a name beside a dot, or beside a circle of a radius, if there is room.
function label(view, kind, name, [x, y], radius = 0) {
  const width = 8.2 * name.length, gap = radius + 6;
  const at = [[gap, 4], [-gap - width, 4], [-width / 2, -gap - 3], [-width / 2, gap + 12]]
    .find(([dx, dy]) => claim(view, [x + dx, y + dy - 12, x + dx + width, y + dy + 3]));
  if (!at) return false;
  view.svg.append(draw("g", { class: kind, transform: `translate(${x} ${y})` },
    radius ? "" : draw("circle", { r: 2.2 }), draw("text", { x: at[0], y: at[1] }, name)));
  return true;
}

// sides writes each party's name on its side of a line.
function sides(view, line, points) {
  const m = besideLine(view, points, [view.width * 0.2, view.height / 2]);
  for (const [i, party] of m ? network.parties.entries() : []) {
    if (line.border_of && line.border_of !== party.code) continue;
    const text = `${party.code} \u00b7 ${party.name}`, half = text.length * 5.5, sign = i ? -1 : 1;
    for (const away of [0.22, 0.3, 0.14].map((part) => part * view.height)) {
      // On the map y grows southward: left of the direction of travel is (dy, -dx).
      const x = clamp(m.x + m.dy * sign * (half + away), half + 8, view.width - half - 8),
        y = clamp(m.y - m.dx * sign * away, 56, view.height - 44);
      if (!claim(view, [x - half, y - 14, x + half, y + 4])) continue;
      view.svg.append(draw("rect", { class: "plate", x: x - half, y: y - 14, width: 2 * half, height: 19, rx: 3 }));
      view.svg.append(draw("text", { class: `party side-${i}`, x, y, "text-anchor": "middle" }, text));
      break;
    }
  }
}

// drawLand redraws a map's overlay. drawSigns runs before the labels are placed, so that they avoid its markers.
function drawLand(view, { at, hatched }, drawSigns) {
  const { svg } = view, lines = inForceAt(Date.parse(at), network.lines);
  const zones = inForceAt(Date.parse(at), network.zones);
  const points = lines.map((l) => L.LineUtil.simplify(l.vertices.map((p) => L.point(view.pixel(p))),
    0.5).map(({ x, y }) => [x, y]));
  svg.replaceChildren();
  view.taken = [[view.width - 50, 0, view.width, 80], [0, view.height - 28, 110, view.height]]; // the controls
  lines.forEach((l, k) => {
    const bands = l.border_of || points[k].length < 2 ? [] : zones.filter((z) => z.band), d = path(points[k]);
    svg.append(...bands.map((z, i) => strip(view, points[k], z, `${svg.parentElement.id}-${i}-${k}`)),
      draw("path", { class: "band", d, "stroke-width": (l.sigma_mm / 250 * view.scale).toFixed(1) },
        draw("title", {}, t("map.uncertain", { m: Math.round(l.sigma_mm / 1000) }))),
      draw("path", { class: "contact", d }));
  });
  const rings = zones.filter((z) => z.ring).map((z) => [z.ring.map(view.pixel), z]);
  for (const [ring, z] of rings) {
    svg.append(draw("path", { class: `zone ${sideOf(z.party)}`, d: path(ring) + "Z" }, draw("title", {}, zoneText(z))));
  }
  for (const part of hatched ?? []) svg.append(draw("path", { class: "unheard", d: path(part.map(view.pixel)) }));
  if (network.exercise) {
    const width = 20 + 11 * t("exercise").length;
    claim(view, [0, 0, width + 10, 36]);
    svg.append(draw("g", { class: "stamp" }, draw("rect", { x: 10, y: 10, width, height: 24, rx: 3 }),
      draw("text", { x: 20, y: 27 }, t("exercise"))));
  }
  drawSigns();
  lines.forEach((l, k) => sides(view, l, points[k]));
  const centre = (ring) => [0, 1].map((i) => ring.reduce((sum, p) => sum + p[i], 0) / ring.length);
  for (const [ring, z] of rings) label(view, "town", t("map.zone.label", { name: z.name }), centre(ring), 1);
  for (const [name, , lon, lat] of view.towns) {
    const at = view.pixel({ lat_e7: lat * 100, lon_e7: lon * 100 });
    if (view.inView(...at, 0)) label(view, "town", name, at);
  }
}
