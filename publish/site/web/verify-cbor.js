"use strict";
// Deterministic CBOR (RFC 8949 4.2.1): shortest integers, definite lengths, ascending map keys, no floats. Like the
// nodes, this decoder rejects all else, so that signed bytes have only one meaning.

const cbor = {
  // decode reads bytes that hold one item. Maps become Map, byte strings Uint8Array; integers beyond 2^53, such as
  // times, BigInt.
  decode(bytes) {
    const r = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), at: 0 };
    const item = cbor.item(r, 0);
    if (r.at !== bytes.length) throw new Unproven("encoding");
    return item;
  },

  // head reads an item's type and number.
  head(r) {
    if (r.at >= r.bytes.length) throw new Unproven("encoding");
    const first = r.bytes[r.at++], type = first >> 5, info = first & 31;
    if (info < 24) return [type, info];
    const size = 1 << (info - 24);
    if (info > 27 || r.at + size > r.bytes.length) throw new Unproven("encoding");
    const n = [(i) => r.view.getUint8(i), (i) => r.view.getUint16(i), (i) => r.view.getUint32(i), (i) => r.view.getBigUint64(i)][info - 24](r.at);
    r.at += size;
    if (n < [24, 1 << 8, 1 << 16, 2 ** 32][info - 24]) throw new Unproven("encoding");
    return [type, n];
  },

  item(r, depth) {
    const start = r.at, [type, n] = cbor.head(r), most = BigInt(Number.MAX_SAFE_INTEGER);
    const part = () => {
      if (n > r.bytes.length - r.at) throw new Unproven("encoding");
      return r.bytes.subarray(r.at, r.at += Number(n));
    };
    if (depth > 16 || type > 3 && type < 6 && n > r.bytes.length) throw new Unproven("encoding");
    switch (type) {
      case 0: return n <= most ? Number(n) : n;
      case 1: return n < most ? -1 - Number(n) : -1n - BigInt(n);
      case 2: return part();
      case 3:
        try { return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(part()); } catch { throw new Unproven("encoding"); }
      case 4: return Array.from({ length: Number(n) }, () => cbor.item(r, depth + 1));
      case 5: {
        const map = new Map();
        let last = null;
        for (let i = 0; i < n; i++) {
          const from = r.at, name = cbor.item(r, depth + 1), key = r.bytes.subarray(from, r.at);
          if (last && cbor.compare(last, key) >= 0) throw new Unproven("encoding");
          last = key;
          map.set(name, cbor.item(r, depth + 1));
        }
        return map;
      }
    }
    if (r.bytes[start] === 0xf5) return true; // false is written as nothing at all
    throw new Unproven("encoding");
  },

  compare(a, b) {
    for (let i = 0; i < Math.min(a.length, b.length); i++) if (a[i] !== b[i]) return a[i] - b[i];
    return a.length - b.length;
  },

  // string encodes a byte string, for the input of a signature.
  string(bytes) {
    const n = bytes.length;
    const head = n < 24 ? [0x40 | n] : n < 256 ? [0x58, n] : n < 65536 ? [0x59, n >> 8, n & 255] : [0x5a, n >>> 24, n >> 16 & 255, n >> 8 & 255, n & 255];
    return [...head, ...bytes];
  },
};

// Unproven is a failure of verification. Its text is the message verify.REASON, filled with args.
class Unproven extends Error {
  constructor(reason, args = {}) {
    super(`verify.${reason} ${JSON.stringify(args)}`);
    this.reason = reason;
    this.args = args;
  }
}
