"use strict";
// The filters of /v1/verdicts, applied to verified verdicts. They follow view.ParseFilter and index.Filter.

// originOf follows events.OriginOf.
function originOf(x) {
  if (x.withdrawn) return "";
  if (x.incursion) return x.incursion.came_from;
  if (x.flight) return x.flight.came_from ?? (x.flight.towards ? "outside" : "");
  return x.basis === "measured" && !groundKey(x) && tables.fire.includes(x.class) ? x.party : "";
}

// filters maps a parameter to a function that turns its value into a test of a verdict, or into false if it is invalid.
const filters = (() => {
  const numbers = (text, n) => {
    const all = text.split(",").map((s) => s.trim() ? Number(s) : NaN);
    return all.length === n && all.every(Number.isFinite) && all;
  };
  const isDay = (s) => /^\d{4}-\d\d-\d\d$/.test(s);
  const instant = (s) => isDay(s) || /^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/.test(s) ? Date.parse(s) : NaN;
  const isParty = (code) => partyIndex(code) >= 0;
  const radians = (degrees) => degrees * Math.PI / 180;
  return {
    party: (code) => isParty(code) && ((x) => x.party === code),
    origin: (code) => (isParty(code) || code === "outside") && ((x) => originOf(x) === code),
    clause: (id) => network.clauses.some((c) => c.id === id) && ((x) => x.clause === id || !!x.clause?.startsWith(`${id}.`)),
    outcome: (found) => ["WITHDRAWN", ...Object.values(tables.outcomes)].includes(found) &&
      ((x) => found === (x.withdrawn ? "WITHDRAWN" : x.outcome)),
    basis: (basis) => Object.values(tables.bases).includes(basis) && ((x) => x.basis === basis && !x.withdrawn),
    from: (s) => !isNaN(instant(s)) && ((x) => Date.parse(x.time) >= instant(s)),
    until: (s) => !isNaN(instant(s)) && ((x) => Date.parse(x.time) < instant(s) + (isDay(s) ? 24 * HOUR : 0)),
    bbox: (s) => numbers(s, 4) && ((x) => {
      const [west, south, east, north] = numbers(s, 4), [lat, lon] = latLng(x.position);
      return lat >= south && lat <= north && (west <= east ? lon >= west && lon <= east : lon >= west || lon <= east);
    }),
    near: (s) => numbers(s, 3) && ((x) => {
      const [a, b, km] = numbers(s, 3), [lat, lon] = latLng(x.position);
      const h = Math.sin(radians(lat - a) / 2) ** 2 + Math.cos(radians(lat)) * Math.cos(radians(a)) * Math.sin(radians(lon - b) / 2) ** 2;
      return 2 * 6371.009 * Math.asin(Math.sqrt(Math.min(1, h))) <= km;
    }),
  };
})();

// parseFilter returns the filter in a query. `invalid` names the parameters that it cannot apply: a misspelt party
// would otherwise match nothing, and seem innocent.
function parseFilter(query) {
  const parts = [...new URLSearchParams(query)].filter(([name]) => Object.hasOwn(filters, name))
    .map(([name, value]) => ({ text: `${name}=${value}`, test: filters[name](value) }));
  const describe = (some) => some.map((p) => p.text).join("&"), valid = parts.filter((p) => p.test);
  return {
    text: describe(valid), invalid: describe(parts.filter((p) => !p.test)),
    matches: ({ verdict }) => valid.every((p) => p.test(verdict)),
  };
}
