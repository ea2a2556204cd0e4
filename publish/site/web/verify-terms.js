"use strict";
// Converts signed CBOR to the JSON of /v1, by the schemas that tables.go derives from the signed types.

const terms = (() => {
  const refuse = () => { throw new Unproven("encoding"); };
  const bytes = (v) => v instanceof Uint8Array ? v : refuse();
  const hex = (v) => Array.from(bytes(v), (b) => b.toString(16).padStart(2, "0")).join("");
  const unhex = (s) => Uint8Array.from(s.match(/../g), (b) => parseInt(b, 16));
  // time formats nanoseconds since 1970 as RFC 3339, without trailing zeros.
  const time = (v) => {
    const ns = BigInt(v), second = 1_000_000_000n, rest = (ns % second + second) % second;
    const part = rest ? "." + String(rest).padStart(9, "0").replace(/0+$/, "") : "";
    return new Date(Number((ns - rest) / 1_000_000n)).toISOString().replace(/\.000Z$/, part + "Z");
  };
  const formats = { hash: hex, time, bytes: (v) => btoa(String.fromCharCode(...bytes(v))) };

  function convert({ format, names, item, fields, open }, v) {
    if (format) return formats[format](v);
    if (names) return Number.isInteger(v) && names[v] || refuse();
    // A list of enumerated values is a byte string, with one byte for each value.
    if (item) return Array.from(item.names ? bytes(v) : Array.isArray(v) ? v : refuse(), (x) => convert(item, x));
    if (!fields) return v;
    if (!(v instanceof Map) || !open && fields.filter((f) => v.has(f.key)).length < v.size) refuse();
    const out = {};
    for (const f of fields) {
      if (v.has(f.key)) out[f.name] = convert(f, v.get(f.key));
      else if (!f.optional) refuse();
      else if ("default" in f) out[f.name] = f.default;
    }
    return out;
  }

  return { hex, unhex, read: (type, v) => convert(tables[type], v) };
})();
