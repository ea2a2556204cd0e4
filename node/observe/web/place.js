"use strict";
// Where a place is, in words: by the nearest town, the stretch of the contact line, and how far from the line.

// nearTown says "6 km west of Donetsk"; without a town within 100 km a place's degrees.
function nearTown(p) {
  const km = 111.319, lat = p.lat_e7 / 1e7, lon = p.lon_e7 / 1e7, east = km * Math.cos(lat * Math.PI / 180);
  let best = { far: 100 };
  for (const [name, , x, y] of base.towns) {
    const dx = (lon - x / 1e5) * east, dy = (lat - y / 1e5) * km, far = Math.hypot(dx, dy);
    if (far < best.far) best = { far, name, eighth: Math.round(Math.atan2(dx, dy) * 4 / Math.PI) + 8 };
  }
  if (!best.name) return degrees(p);
  if (best.far < 1.5) return t("place.near", { town: best.name });
  const direction = t(`compass.${["N", "NE", "E", "SE", "S", "SW", "W", "NW"][best.eighth % 8]}`);
  return t("place.from", { km: String(Math.round(best.far)), direction, town: best.name });
}

// besideLines is how far along the lines in force at a time a place lies, and how far from them, in km; null without a line. It measures as
// nodes do (treaty/along.go), so that both name one stretch.
function besideLines(p, at) {
  let best = null, before = 0;
  for (const { from, until, vertices, border_of } of state.network.lines || []) {
    if (border_of || at < Date.parse(from) || until && at >= Date.parse(until)) continue;
    for (let i = 1; i < vertices.length; i++) {
      const a = vertices[i - 1], x = a.lat_e7 / 1e7 * Math.PI / 180;
      const north = 111.13295 - 0.55982 * Math.cos(2 * x) + 0.00118 * Math.cos(4 * x), east = 111.41284 * Math.cos(x) - 0.0935 * Math.cos(3 * x);
      const [[bx, by], [px, py]] = [vertices[i], p].map((q) => [(q.lon_e7 - a.lon_e7) / 1e7 * east, (q.lat_e7 - a.lat_e7) / 1e7 * north]);
      const long = Math.hypot(bx, by), part = long && clamp((px * bx + py * by) / long / long, 0, 1), away = Math.hypot(px - part * bx, py - part * by);
      if (!best || away < best.away) best = { along: before + part * long, away };
      before += long;
    }
  }
  return best;
}

// placeInWords is where a verdict's act was.
function placeInWords(x) {
  const place = nearTown(x.position), line = besideLines(x.position, Date.parse(x.time));
  if (!line) return place;
  const km = words.tenths.format(line.away), within = (s) => line.along >= (s.from_mm || 0) / 1e6 && line.along < s.to_mm / 1e6;
  const stretch = state.network.stretches?.find(within);
  return stretch ? t("place.stretch", { place, stretch: stretch.id, km }) : t("place.line", { place, km });
}
