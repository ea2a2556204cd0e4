"use strict";
// The verdicts' markers. Overlapping markers are clustered, so that ten thousand verdicts need only a few dozen.

const APART = 38; // pixels

// crowds clusters overlapping verdicts at the position of the newest. Superseded verdicts come last.
function crowds(verdicts) {
  const found = new Map(), out = [];
  for (const v of verdicts) {
    const [x, y] = view.pixel(v.verdict.position), i = Math.floor(x / APART), k = Math.floor(y / APART);
    let near = null;
    for (let a = i - 1; a <= i + 1 && !near; a++) for (let b = k - 1; b <= k + 1 && !near; b++) {
      const c = found.get(a * 1e6 + b);
      if (c && Math.hypot(c.x - x, c.y - y) < APART) near = c;
    }
    if (near) near.all.push(v); else { const c = { x, y, all: [v] }; found.set(i * 1e6 + k, c); out.push(c); }
  }
  for (const c of out) {
    const standing = c.all.filter((v) => v.status !== "SUPERSEDED");
    c.standing = standing.length ? standing : c.all.slice(0, 1);
    c.chosen = c.all.some((v) => v.id === state.chosen);
    c.first = c.all.find((v) => v.id === state.chosen) ?? c.standing[0];
  }
  return out;
}

// signOf returns the marker of one verdict, or a cluster's count within a ring of its outcomes.
function signOf(c) {
  const x = c.x.toFixed(1), y = c.y.toFixed(1), n = c.standing.length;
  if (n === 1) return mark(x, y, c.first.verdict, c.first.status === "SUPERSEDED");
  const g = draw("g", { class: "mark many", transform: `translate(${x} ${y})` }, draw("circle", { class: "halo", r: 21 }), draw("circle", { class: "disc", r: 15 }));
  let from = 0;
  for (const found of ["BREACH", "INCONCLUSIVE", "NO_BREACH"]) {
    const part = 100 * c.standing.filter((v) => v.verdict.outcome === found).length / n;
    if (part) g.append(draw("circle", { class: `part ${found}`, r: 15, pathLength: 100, "stroke-dasharray": `${part} ${100 - part}`, "stroke-dashoffset": -from }));
    from += part;
  }
  g.append(draw("text", { class: "letter", y: 5 }, n > 999 ? `${Math.floor(n / 1000)}k` : `${n}`));
  return g;
}

function labelOf(c) {
  const v = c.first, what = outcome(v.verdict), at = clock(v.verdict.time), one = v.status === "SUPERSEDED" ? t(`${replacedKey(v)}.at`, { what, time: at }) : `${what}, ${at}`;
  if (c.standing.length === 1) return v.uncertainty_m ? `${one}, ${t("map.region", { m: v.uncertainty_m })}` : one;
  const counts = new Map();
  for (const s of c.standing) counts.set(outcome(s.verdict), (counts.get(outcome(s.verdict)) ?? 0) + 1);
  return `${t("map.many", { n: c.standing.length })}: ${[...counts].map(([name, n]) => t("barrages.count", { what: name, n })).join(", ")}`;
}

// press opens a verdict or zooms in on a cluster. If its verdicts share one position, each press opens the next.
function press(c) {
  if (c.standing.length === 1) return choose(c.first.id);
  const places = c.standing.map((v) => v.verdict.position), [xs, ys] = [0, 1].map((i) => places.map((p) => view.pixel(p)[i]));
  const wide = (ps) => ps.reduce((most, p) => Math.max(most, p), -Infinity) - ps.reduce((least, p) => Math.min(least, p), Infinity);
  if (Math.hypot(wide(xs), wide(ys)) * 2 ** (view.leaflet.getMaxZoom() - view.leaflet.getZoom()) > APART) {
    view.show(places, 100);
    return fit("");
  }
  choose(c.standing[(c.standing.findIndex((v) => v.id === state.chosen) + 1) % c.standing.length].id);
}

// flightPath is the path of a passage or a strike, with an arrowhead at its end.
function flightPath(x) {
  if (!x.flight?.path) return [];
  const points = x.flight.path.map(view.pixel), [[ax, ay], [bx, by]] = points.slice(-2), angle = Math.atan2(by - ay, bx - ax);
  const barb = (turn) => [bx - 9 * Math.cos(angle + turn), by - 9 * Math.sin(angle + turn)];
  return [draw("path", { class: `flight ${x.outcome}`, d: path(points) + path([barb(0.45), [bx, by], barb(-0.45)]) }, draw("title", {}, t("flight.path")))];
}

// drawSigns draws the markers with the newest on top, and restores the focus.
function drawSigns(verdicts, focused) {
  const signs = draw("g"), regions = draw("g");
  for (const c of crowds(verdicts).reverse()) {
    const far = (c.first.uncertainty_m || 0) * view.scale;
    if ((c.standing.length === 1 || c.chosen) && far > 8 && view.inView(c.x, c.y, far)) {
      const [x, y] = view.pixel(c.first.verdict.position);
      regions.append(draw("circle", { class: `region ${c.first.verdict.outcome}`, cx: x.toFixed(1), cy: y.toFixed(1), r: far.toFixed(1) }));
    }
    if (c.chosen || c.standing.length === 1 && view.inView(c.x, c.y)) regions.append(...flightPath(c.first.verdict));
    if (!view.inView(c.x, c.y)) continue;
    const g = signOf(c), label = labelOf(c);
    for (const [k, v] of Object.entries({ tabindex: "0", role: "button", "aria-label": label })) g.setAttribute(k, v);
    g.dataset.id = c.first.id;
    g.classList.toggle("chosen", c.chosen);
    g.append(draw("title", {}, label));
    g.addEventListener("click", () => view.leaflet.dragging.moved() || press(c));
    g.addEventListener("keydown", (e) => { if (e.key === "Enter" || e.key === " ") { e.preventDefault(); press(c); } });
    view.taken.push([c.x - 18, c.y - 18, c.x + 18, c.y + 18]);
    signs.append(g);
  }
  view.svg.append(regions, signs);
  if (focused) (signs.querySelector(`[data-id="${focused}"]`) ?? byId("map")).focus({ preventScroll: true });
}
