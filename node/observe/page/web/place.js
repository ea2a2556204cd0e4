"use strict";
// Describes a position by the nearest town, the stretch of the contact line, and the distance from the line.

// placeName is the node's name for the place of a verdict, such as "3 km south-west of Novopokrovka". A node of an
// earlier version has none.
const placeName = (v) => v.place?.names?.[words.code] ?? degrees(v.verdict.position);
const localName = (names, latin) => names?.[words.code] ?? (words.code === "ru" && names?.uk || latin);

// fullPlaceName adds the raion and the code of the settlement, since half of all names repeat.
function fullPlaceName(v) {
  const town = v.place?.town, place = placeName(v);
  return town?.raion ? t("place.raion", { place, raion: localName(town.local_raion, town.raion), code: town.code }) : place;
}

// besideLines returns a position's distance along and from the lines in force at a time, in km, or null without a line.
// It measures as treaty/along.go does, so that both name the same stretch.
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

// placeInWords describes the position of a verdict's act.
function placeInWords(v) {
  const x = v.verdict, place = fullPlaceName(v), line = besideLines(x.position, Date.parse(x.time));
  if (!line) return place;
  const km = words.tenths.format(line.away), within = (s) => line.along >= (s.from_mm || 0) / 1e6 && line.along < s.to_mm / 1e6;
  const stretch = state.network.stretches?.find(within);
  return stretch ? t("place.stretch", { place, stretch: stretch.name, km }) : t("place.line", { place, km });
}
