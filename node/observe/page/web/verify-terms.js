"use strict";
// Converts signed CBOR (treaty/treaty.cddl) to the JSON of /v1.

const terms = (() => {
  const refuse = () => { throw new Unproven("encoding"); };
  const same = (v) => v;
  const list = (of) => (v) => Array.isArray(v) ? v.map(of) : refuse();
  const word = (names) => (n) => names[n] || refuse();
  // A list of enumerated values is a byte string, with one byte for each value.
  const words = (names) => (v) => v instanceof Uint8Array ? Array.from(v, word(names)) : refuse();
  const hex = (v) => v instanceof Uint8Array ? Array.from(v, (b) => b.toString(16).padStart(2, "0")).join("") : refuse();
  const unhex = (s) => Uint8Array.from(s.match(/../g), (b) => parseInt(b, 16));
  // some decodes the given keys of a map, and ignores the others. The name of a required field starts with "!".
  const some = (fields) => (map) => {
    if (!(map instanceof Map)) refuse();
    const out = {};
    for (const [k, [name, read = same]] of Object.entries(fields)) {
      if (map.has(Number(k))) out[name.replace("!", "")] = read(map.get(Number(k)));
      else if (name[0] === "!") refuse();
    }
    return out;
  };
  // record also rejects unknown keys, because such a key could change what a ledger's entry means.
  const record = (fields) => (map) => {
    const out = some(fields)(map);
    return Object.keys(out).length === map.size ? out : refuse();
  };
  // time formats nanoseconds since 1970 as RFC 3339, without trailing zeros.
  const time = (v) => {
    const ns = BigInt(v), second = 1_000_000_000n, rest = (ns % second + second) % second;
    const part = rest ? "." + String(rest).padStart(9, "0").replace(/0+$/, "") : "";
    return new Date(Number((ns - rest) / 1_000_000n)).toISOString().replace(/\.000Z$/, part + "Z");
  };

  const modality = { 2: "radar", 3: "lidar", 4: "camera", 5: "seismic", 6: "acoustic", 8: "passive_rf", 9: "human", 32: "satellite", 33: "infrasound", 34: "weapon_radar" };
  const finding = ["", "BREACH", "NO_BREACH", "INCONCLUSIVE"];
  const eventClass = ["", "UNDETERMINED", "EXPLOSION", "LAUNCH", "IMPACT", "PROJECTILE_IN_FLIGHT", "BURST", "SHOT", "MUZZLE_FLASH", "ILLUMINATION", "VEHICLE", "UAV",
    "THERMAL_ANOMALY", "PERSON", "OTHER", "ARTILLERY", "MORTAR", "ROCKET_ARTILLERY", "SMALL_ARMS", "QUARRY_BLAST", "THUNDER", "TANK", "MISSILE", "DRONE_STRIKE",
    "AIRCRAFT", "GLIDE_BOMB"];
  const reason = ["", "CLOSE_TO_LINE", "SINGLE_NATION", "NOT_F_RESILIENT", "CLASS_AMBIGUOUS", "LOW_COVERAGE", "EXCEPTION_CLAIMED", "MIRROR_SOLUTION", "NEAR_THRESHOLD",
    "NOT_FIRE", "OUTSIDE_ZONES", "NOT_CONFIRMED", "DEADLINE", "NO_QUORUM", "NOT_INDEPENDENT", "ONE_MODALITY", "NOT_REAL", "OPERATOR", "POOR_FIT", "QUIET_COVERAGE",
    "BELOW_LIKELIHOOD", "OWNER_UNKNOWN", "MAY_BE_RETURNING", "NOT_WATCHED", "AIR_DEFENCE", "CONTESTED_GROUND"];
  const act = ["", "fire", "presence", "movement", "flight", "crossing", "passage", "strike", "incursion", "occupation", "interference"];
  const flightKind = ["", "small_drone", "winged_drone", "missile", "glide_bomb", "aircraft", "drone", "munition", "unknown"];

  const position = record({ 1: ["!lat_e7"], 2: ["!lon_e7"], 3: ["hae_mm"] });
  const flight = record({
    1: ["!act", word(act)], 2: ["!kind", word(flightKind)], 3: ["came_from"], 4: ["towards"], 5: ["path", list(position)], 6: ["passage", hex],
    7: ["candidates", list(hex)],
  });
  const signedIncursion = record({
    1: ["!came_from"], 2: ["vehicles"], 3: ["armoured"], 4: ["people"], 5: ["depth_m"], 6: ["major"], 7: ["light"],
    8: ["!counted_at", time], 9: ["returned_at", time],
  });
  const incursion = (map) => ({ vehicles: 0, armoured: 0, people: 0, depth_m: 0, major: false, ...signedIncursion(map) });
  const occupation = record({ 1: ["!exhibit", hex], 2: ["!ring", list(position)], 3: ["!area_m2"] });
  const signedVerdict = record({
    1: ["!incident", hex], 2: ["amends", hex], 3: ["!outcome", word(finding)], 4: ["party"], 5: ["clause"], 6: ["!class", word(eventClass)], 7: ["!time", time],
    8: ["!position", position], 9: ["!likelihood_ppm"], 10: ["!confidence", word(["", "low", "moderate", "high"])], 11: ["!attesters"],
    12: ["!dissents", list(record({ 1: ["!nation"], 2: ["!finding", word(finding)], 3: ["party"] }))], 13: ["!missing"], 14: ["!independent"],
    15: ["!modalities", words(modality)], 16: ["!resilience"], 17: ["!reasons", words(reason)], 18: ["!ledger_time", time], 19: ["exercise"], 20: ["!summary"], 21: ["withdrawn"],
    22: ["earlier_accord", hex], 23: ["flight", flight], 24: ["witnesses"], 25: ["uncertainty_m"], 26: ["case", hex],
    27: ["basis", word(["", "presumed", "inquiry"])], 28: ["ground"], 29: ["inquiry", hex], 30: ["counts_at", time],
    31: ["incursion", incursion], 32: ["occupation", occupation], 33: ["ended_at", time], 34: ["interference"],
  });
  const verdict = (map) => ({ basis: "measured", ...signedVerdict(map) });

  const runningCount = record({ 1: ["!count"], 2: ["!hash"] });
  const hourlyCount = record({ 1: ["!verdicts", runningCount], 2: ["!others", runningCount], 3: ["!time", time], 4: ["exercise"] });
  const successor = record({
    1: ["!accord", hex], 2: ["!from", time], 3: ["!supporters"], 4: ["!ledger_time", time], 5: ["exercise"], 6: ["!summary"],
  });

  // The fingerprint fixes every byte of an accord, so the page reads only what it shows or verifies with.
  const accord = some({
    1: ["!name"], 2: ["!origin"], 3: ["!epoch"], 4: ["exercise"], 5: ["!founded", time],
    6: ["!members", list(some({ 1: ["!nation"], 3: ["!keys", list(some({ 1: ["!role"], 2: ["!kind"], 3: ["!public"] }))] }))],
    7: ["!parties", list(some({ 1: ["!code"], 2: ["!name"] }))],
    8: ["!lines", list(some({ 1: ["!from", time], 2: ["until", time], 3: ["!sigma_mm"], 4: ["!vertices", list(position)], 5: ["border_of"] }))],
    9: ["zones", list(some({
      1: ["!id"], 2: ["!name"], 3: ["!kind", word(["", "withdrawal", "exercise", "buffer", "disengagement", "protected"])], 4: ["party"], 5: ["!from", time], 6: ["until", time],
      7: ["ring", list(position)], 8: ["band", some({ 1: ["from_mm"], 2: ["!to_mm"] })],
    }))],
    10: ["!clauses", list(some({ 1: ["!id"], 2: ["!text"] }))],
    11: ["!policy", some({ 13: ["rules"] })], 17: ["follows", hex],
    19: ["translations", list(some({ 1: ["!language"], 2: ["!of"], 3: ["!id"], 4: ["!text"] }))],
    20: ["inquiries", some({})],
  });

  return { hex, unhex, verdict, hourlyCount, successor, accord };
})();
