"use strict";
// The interactive map. It replaces the node's SVG, and draws the same content (report.Overview).

const chart = { view: null, content: null, moved: false };
const centreOf = (village) => positionOf(village.lat, village.lon);
const extentOf = (attack) => [...attack.path ?? [], ...attack.ring ?? []];

// showMap draws content in the element "map". The view follows the content until the reader moves it.
function showMap(content) {
  chart.content = { villages: [], marks: [], arrows: [], attacks: [], notes: [], ...content };
  if (!chart.view) {
    chart.view = new LandMap(byId("map"), drawMap);
    chart.view.leaflet.on("movestart", () => { chart.moved ||= !chart.view.fitting; });
  }
  drawMap();
}

function drawMap() {
  const { view, content } = chart, { villages, marks, arrows, attacks, notes } = content;
  const signs = [...villages.map(centreOf), ...[...marks, ...notes].map((m) => m.position)];
  const shown = content.frame ?? [...signs, ...arrows.flatMap((a) => a.path), ...attacks.flatMap(extentOf)];
  if (!chart.moved) view.show(shown.length ? shown : network.lines.flatMap((l) => l.vertices), 12_000);
  view.keepFree([...signs, ...villages.filter((v) => v.name).map((v) => positionOf(v.town_lat, v.town_lon))]);
  drawLand(view, content, () => {
    drawAttacks(view, attacks);
    for (const a of arrows) drawArrow(view, a);
    drawMarks(view, marks);
    for (const n of notes.filter((n) => n.dead)) drawHalo(view, n);
    drawCircles(view, villages, notes, () => {
      for (const n of notes.filter((n) => n.text)) drawCallout(view, n);
      labelAttacks(view, attacks);
    });
  });
  const isCredited = withoutTags(view.credit).split(/[,\u00a9]/).every((s) => t("map.sources").includes(s.trim()));
  if (!isCredited) byId("map-credit").replaceChildren(...creditNodes(view.credit));
}

function drawArrow(view, { path: positions, likely }) {
  const points = positions.map(view.pixel), [[ax, ay], [x, y]] = points.slice(-2), angle = Math.atan2(y - ay, x - ax);
  const barb = (turn) => [x - 20 * Math.cos(angle + turn), y - 20 * Math.sin(angle + turn)];
  view.svg.append(draw("path", { class: likely ? "arrow likely" : "arrow", d: path(points) }),
    draw("path", { class: "arrow", d: path([barb(0.3), [x, y], barb(-0.3)]) }));
}

// drawAttacks and labelAttacks follow incursiontext.SVG and incursiontext.Label.
function drawAttacks(view, attacks) {
  for (const a of attacks.filter((a) => a.ring).reverse()) {
    view.svg.append(draw("path", { class: `occupied side-${a.party}`, d: path(a.ring.map(view.pixel)) + "Z" }));
  }
  for (const a of attacks.filter((a) => a.path).reverse()) {
    const [from, to] = a.path, [[x, y], [toX, toY]] = a.path.map(view.pixel);
    // On a map of the whole line both ends may be one pixel, so the angle comes from the coordinates.
    const east = (to.lon_e7 - from.lon_e7) * Math.cos(from.lat_e7 / 1e7 * Math.PI / 180);
    const angle = Math.atan2(from.lat_e7 - to.lat_e7, east) * 180 / Math.PI;
    const d = `M-22-5H${Math.max(22, Math.hypot(toX - x, toY - y)) - 14}v-7l14 12l-14 12v-7H-22Z`;
    view.taken.push([x - 22, y - 22, x + 22, y + 22]);
    const transform = `translate(${x} ${y}) rotate(${angle}) scale(1 ${a.grave ? 1 : 0.5})`;
    view.svg.append(draw("path", { class: `incursion side-${a.party}`, d, transform }));
  }
}

function labelAttacks(view, attacks) {
  for (const a of attacks.filter((a) => a.path || a.ring)) {
    const box = L.bounds(extentOf(a).map(view.pixel)), centre = box.getCenter(), size = box.getSize();
    label(view, "named", a.name, [centre.x, centre.y], Math.max(22, size.x / 2, size.y / 2));
  }
}

function drawMarks(view, marks) {
  for (const m of marks) {
    const [x, y] = view.pixel(m.position);
    view.taken.push([x - 7, y - 7, x + 7, y + 7]);
    view.svg.append(draw("circle", { class: "region", cx: x, cy: y, r: m.radius_m * view.scale }),
      draw("circle", { class: `mark side-${m.party}`, cx: x, cy: y, r: 7 }));
  }
  for (const m of new Map(marks.map((m) => [m.label, m])).values()) {
    label(view, "named", m.label, view.pixel(m.position), 8);
  }
}

const largestCircle = (view) => clamp(view.width / 30, 15, 26);
const noteRadius = (view, { dead }) => dead ? largestCircle(view) + Math.min(14, 2 + 2 * Math.sqrt(dead)) : 12;

// drawHalo and drawCallout follow Halo and Callout of package svgmap.
function drawHalo(view, note) {
  const [x, y] = view.pixel(note.position), r = noteRadius(view, note);
  view.taken.push([x - r, y - r, x + r, y + r]);
  view.svg.append(draw("circle", { class: "halo", cx: x, cy: y, r }));
}

function drawCallout(view, note) {
  const at = view.pixel(note.position), outside = !view.inView(...at, 0), r = noteRadius(view, note);
  const eighths = Math.round(Math.atan2(at[1] - view.height / 2, at[0] - view.width / 2) * 4 / Math.PI) & 7;
  const text = outside ? `${"\u2192\u2198\u2193\u2199\u2190\u2196\u2191\u2197"[eighths]} ${note.text}` : note.text;
  const half = Math.min(8 + 3.7 * text.length, view.width / 2 - 4);
  const within = (x, y) => [clamp(x, half + 4, view.width - half - 4), clamp(y, 20, view.height - 20)];
  const [x, y] = outside ? within(...at) : at;
  const plate = Array.from({ length: 16 }, (_, i) => r + 6 + 10 * i)
    .flatMap((gap) => [[0, -gap - 12], [gap + half, 0], [-gap - half, 0], [0, gap + 12]])
    .map(([dx, dy]) => within(x + dx, y + dy)).find(([px, py]) => claim(view, [px - half, py - 12, px + half, py + 12]));
  if (!plate) return;
  const rim = Math.min(1, r / (Math.hypot(plate[0] - x, plate[1] - y) + 1));
  const leader = path([[x + rim * (plate[0] - x), y + rim * (plate[1] - y)], plate]);
  const callout = draw("g", { class: "callout", transform: `translate(${plate})` },
    draw("rect", { x: -half, y: -12, width: 2 * half, height: 24 }), draw("text", { y: 4 }, text));
  callout.onclick = () => view.leaflet.setView(latLng(note.position));
  view.svg.append(outside ? "" : draw("path", { class: "arrow", d: leader }), callout);
}

// drawCircles merges a party's overlapping circles, and moves those of different parties apart, so that the visible
// counts add up. labelFirst places the labels that take precedence over the villages' names.
function drawCircles(view, villages, notes, labelFirst) {
  const circles = [], maxRadius = largestCircle(view), named = new Set([""]);
  for (const v of villages) {
    const [x, y] = view.pixel(centreOf(v));
    const near = circles.find((o) => o.party === v.party && o.origin === v.origin &&
      Math.hypot(o.x - x, o.y - y) < 1.7 * maxRadius);
    if (near) Object.assign(near, { count: near.count + v.count, merged: true }); else circles.push({ ...v, x, y });
  }
  const most = Math.max(10, ...circles.map((o) => o.count));
  circles.forEach((o, i) => {
    o.r = Math.max(10, maxRadius * Math.sqrt(o.count / most));
    const covering = () => circles.slice(0, i).find((p) => Math.hypot(p.x - o.x, p.y - o.y) < p.r + o.r - 2);
    for (const step = covering()?.y > o.y ? -2 : 2; covering();) o.y += step;
    view.taken.push([o.x - o.r, o.y - o.r, o.x + o.r, o.y + o.r]);
  });
  labelFirst();
  for (const o of circles) {
    const town = view.pixel(positionOf(o.town_lat, o.town_lon));
    if (notes.some((n) => n.text?.startsWith(o.name))) named.add(o.name);
    if (!named.has(o.name) && !label(view, "named", o.name, town)) label(view, "named", o.name, [o.x, o.y], o.r);
    named.add(o.name);
    const kind = `count side-${o.party}${o.origin ? " hollow" : ""}`;
    const circle = draw("g", { class: kind, transform: `translate(${o.x} ${o.y})` },
      draw("circle", { r: o.r }), draw("text", { y: 4 }, o.count));
    if (o.link && !o.merged) {
      const target = top === self ? "_self" : "_blank";
      view.svg.append(draw("a", { href: o.link, target, "aria-label": `${o.name}: ${o.count}` }, circle));
    } else {
      view.svg.appendChild(circle).onclick = () => view.leaflet.setView([o.lat, o.lon], view.leaflet.getZoom() + 2);
    }
  }
}
