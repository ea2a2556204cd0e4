"use strict";
// The browser's version of truceline verdict verify. It derives trust in a verdict from the accord's fingerprint, by
// signatures and hashes alone, and makes no requests.

const verify = (() => {
  const utf8 = new TextEncoder();
  const equal = (a, b) => a.length === b.length && a.every((x, i) => x === b[i]);
  const hash = async (...parts) => {
    const all = new Uint8Array(parts.reduce((n, p) => n + p.length, 0));
    parts.reduce((at, p) => (all.set(p, at), at + p.length), 0);
    return new Uint8Array(await crypto.subtle.digest("SHA-256", all));
  };
  const signed = async (key, signature, message) => {
    const k = await crypto.subtle.importKey("raw", key, "Ed25519", false, ["verify"]);
    return crypto.subtle.verify("Ed25519", k, signature, message);
  };
  const base64 = (s) => {
    let b;
    try { b = atob(s); } catch { throw new Unproven("encoding"); }
    if (btoa(b) !== s) throw new Unproven("encoding");
    const bytes = new Uint8Array(b.length);
    for (let i = 0; i < b.length; i++) bytes[i] = b.charCodeAt(i);
    return bytes;
  };

  // possible reports whether Ed25519 is available. Browsers offer it only to pages from HTTPS, localhost or a file.
  async function possible() {
    try { return !!await crypto.subtle.importKey("raw", new Uint8Array(32), "Ed25519", false, ["verify"]); } catch { return false; }
  }

  // fingerprint parses 64 hexadecimal characters or the equivalent sixteen words, in any grouping. It returns ""
  // otherwise.
  function fingerprint(typed) {
    const s = typed.toLowerCase().replace(/[^a-z0-9]/g, "");
    if (/^[0-9a-f]{64}$/.test(s)) return s;
    if (!/^([bdfghjklmnprstvz][aiou][bdfghjklmnprstvz][aiou][bdfghjklmnprstvz]){16}$/.test(s)) return "";
    return s.match(/.{5}/g).map((w) => {
      const n = [..."bdfghjklmnprstvz"], v = [..."aiou"];
      return ((((n.indexOf(w[0]) * 4 + v.indexOf(w[1])) * 16 + n.indexOf(w[2])) * 4 + v.indexOf(w[3])) * 16 + n.indexOf(w[4])).toString(16).padStart(4, "0");
    }).join("");
  }

  // otherAccord returns the failure for two different fingerprints. It quotes them at least up to their first difference.
  function otherAccord(wanted, got) {
    const length = Math.max(16, 4 + 4 * Math.floor([...wanted].findIndex((c, i) => c !== got[i]) / 4));
    return new Unproven("accord", { wanted: grouped(wanted.slice(0, length)), got: grouped(got.slice(0, length)) });
  }

  const grouped = (name) => name.replace(/.{4}(?=.)/g, "$& ");

  // founding checks a founding document: its accord has the fingerprint, and every member nation signed it. It returns
  // the network.
  async function founding(bytes, wanted) {
    const doc = cbor.decode(bytes), raw = doc instanceof Map && doc.get(1), signatures = doc instanceof Map && doc.get(2);
    if (!(raw instanceof Uint8Array) || !Array.isArray(signatures) || doc.size !== 2) throw new Unproven("encoding");
    const digest = await hash(raw), name = terms.hex(digest);
    if (name !== wanted) throw otherAccord(wanted, name);
    const accord = terms.read("accord", cbor.decode(raw)), n = accord.members.length, f = Math.floor((n - 1) / 3);
    const key = (m, role) => base64(m.keys.find((k) => k.role === role && k.kind === "ed25519").public);
    const missing = new Set(accord.members.map((m) => m.nation));
    for (const s of signatures) {
      const nation = await consent(s, digest, accord, key);
      if (!missing.delete(nation)) throw new Unproven("founding", { nation });
    }
    if (missing.size) throw new Unproven("founding", { nation: [...missing].join(", ") });
    const cosigners = new Map(accord.members.map((m) => [`${m.nation.toLowerCase()}.${accord.origin}`, { nation: m.nation, key: key(m, "cosign") }]));
    const origin = accord.policy.rules >= 2 ? `${accord.origin}/${name}` : accord.origin;
    return { accord, digest, name, origin, n, f, quorum: Math.floor((n + f) / 2) + 1, cosigners };
  }

  // consent verifies one signature of the accord (COSE_Sign1), and returns its nation.
  async function consent(s, digest, accord, key) {
    const parts = s instanceof Uint8Array && s[0] === 0xd2 ? cbor.decode(s.subarray(1)) : [];
    const [head, open, payload, signature] = parts;
    if (parts.length !== 4 || !(head instanceof Uint8Array && payload instanceof Uint8Array && signature instanceof Uint8Array) || open.size !== 0) throw new Unproven("encoding");
    const h = cbor.decode(head), nation = h.get(15)?.get(1), member = accord.members.find((m) => m.nation === nation);
    const good = member && h.get(1) === -8 && h.get(3) === "application/vnd.truceline.accord-signature-v1+cbor" && equal(h.get(-65537), digest) &&
      h.get(-65538) === accord.epoch && equal(cbor.decode(payload).get(1), digest) &&
      await signed(key(member, "treaty"), signature, new Uint8Array([0x84, 0x6a, ...utf8.encode("Signature1"), ...cbor.string(head), 0x40, ...cbor.string(payload)]));
    if (!good) throw new Unproven("founding", { nation: member ? nation : "?" });
    return nation;
  }

  // checkpoint verifies that a quorum cosigned a checkpoint (C2SP tlog-checkpoint). It ignores the log's own signature,
  // whose key is public.
  async function checkpoint(net, note) {
    const [body, lines, more] = note.split("\n\n"), [origin, size, root, extension] = body.split("\n");
    if (!lines || more !== undefined || extension !== undefined || !/^[1-9]\d{0,15}$/.test(size)) throw new Unproven("encoding");
    if (origin !== net.origin) throw new Unproven("origin");
    const times = new Map();
    for (const line of lines.trimEnd().split("\n")) {
      const [dash, name, signature] = line.split(" "), by = net.cosigners.get(name);
      if (dash !== "\u2014" || !by) continue;
      const b = base64(signature), time = b.length === 76 ? new DataView(b.buffer).getBigUint64(4) : 0n; // after 4 bytes that name the key
      if (time && await signed(by.key, b.subarray(12), utf8.encode(`cosignature/v1\ntime ${time}\n${body}\n`))) times.set(by.nation, Number(time));
    }
    if (times.size < net.quorum) throw new Unproven("quorum", { a: times.size, needed: net.quorum, of: net.n });
    const rising = [...times.values()].sort((a, b) => a - b);
    // The time is the lower median of the cosignatures, which liars cannot move outside the honest nations' range.
    return { size: Number(size), root: base64(root), note, signers: [...times.keys()].sort(), time: new Date(rising[Math.floor((rising.length - 1) / 2)] * 1000).toISOString().replace(".000Z", "Z") };
  }

  const node = (left, right) => hash([1], left, right);
  const split = (size) => { let k = 1; while (2 * k < size) k *= 2; return k; }; // the left part of a Merkle tree (RFC 6962)

  // rootWith computes a tree's root from a leaf, its index and its inclusion proof.
  async function rootWith(leaf, index, size, path) {
    if (size === 1 || !path.length) {
      if (size !== 1 || path.length) throw new Unproven("proof");
      return leaf;
    }
    const k = split(size), last = path.at(-1), rest = path.slice(0, -1);
    return index < k ? node(await rootWith(leaf, index, k, rest), last) : node(last, await rootWith(leaf, index - k, size - k, rest));
  }

  // included checks that a path of hashes in base64 leads from an entry to a checkpoint's root.
  async function included(entry, index, path, c) {
    if (!Number.isSafeInteger(index) || index < 0 || path.length > 63) throw new Unproven("encoding");
    if (index >= c.size || !equal(await rootWith(await hash([0], entry), index, c.size, path.map(base64)), c.root)) throw new Unproven("proof");
  }

  // proof checks that an entry is in the ledger (C2SP tlog-proof), under a checkpoint that a quorum cosigned. check
  // verifies that checkpoint.
  async function proof(entry, written, check) {
    const cut = written.indexOf("\n\n"), [kind, index, ...path] = written.slice(0, cut).split("\n"), at = /^index (0|[1-9]\d{0,15})$/.exec(index);
    if (cut < 0 || kind !== "c2sp.org/tlog-proof@v1" || !at) throw new Unproven("encoding");
    const c = await check(written.slice(cut + 2));
    await included(entry, Number(at[1]), path, c);
    return { index: Number(at[1]), checkpoint: c };
  }

  // begins checks a consistency proof (GET /v1/consistency): the larger ledger begins with the smaller one.
  async function begins(smaller, larger, written) {
    const [root, ...path] = written.trimEnd().split("\n").map(base64);
    const both = async (size, of, path, whole) => { // the roots of the first size leaves and of all
      if (size === of) {
        if (path.length !== (whole ? 0 : 1)) throw new Unproven("proof");
        return whole ? [root, root] : [path[0], path[0]];
      }
      if (!path.length) throw new Unproven("proof");
      const k = split(of), last = path.at(-1), rest = path.slice(0, -1);
      if (size <= k) {
        const [a, b] = await both(size, k, rest, whole);
        return [a, await node(b, last)];
      }
      const [a, b] = await both(size - k, of - k, rest, false);
      return [await node(last, a), await node(last, b)];
    };
    const [a, b] = await both(smaller.size, larger.size, path, true);
    if (!equal(a, root) || !equal(b, larger.root)) throw new Unproven("proof");
    return equal(root, smaller.root);
  }

  const typeOf = (kind) => `application/vnd.truceline.${kind}-v1+cbor`;

  // isKind reports whether a ledger entry begins like one of this kind, as treaty.IsVerdict does.
  const isKind = (entry, kind) => equal(entry.subarray(3, 3 + typeOf(kind).length), utf8.encode(typeOf(kind)));

  function envelope(entry, kind) {
    const parts = cbor.decode(entry), [type, accord, epoch, body] = Array.isArray(parts) ? parts : [];
    if (parts.length !== 4 || type !== typeOf(kind)) throw new Unproven("kind");
    return { accord, epoch, body };
  }

  // derived reads a ledger entry of this kind and network.
  function derived(net, entry, kind) {
    const { accord, epoch, body } = envelope(entry, kind);
    if (!equal(accord, net.digest) || epoch !== net.accord.epoch) throw new Unproven("origin");
    return body;
  }

  // accordOf returns the fingerprint of the accord that an entry names. The entry must be the verdict with this id.
  async function accordOf(entry, id) {
    if (terms.hex(await hash(entry)) !== id) throw new Unproven("damaged");
    return terms.hex(envelope(entry, "verdict").accord);
  }

  const verdict = (net, entry) => terms.read("verdict", derived(net, entry, "verdict"));
  const hourlyCount = (net, entry) => terms.read("hourlyCount", derived(net, entry, "hourly-count"));

  // successor returns the accord that an entry names as the next one, if it is of that kind.
  const successor = (net, entry) => isKind(entry, "successor") && terms.read("successor", derived(net, entry, "successor"));

  // lostSources returns the id of the breach that has lost its sources, if an entry says so (treaty.Inquiry).
  function lostSources(net, entry) {
    const inquiry = isKind(entry, "inquiry") && terms.read("inquiry", derived(net, entry, "inquiry"));
    return inquiry.unsourced && inquiry.verdict;
  }

  const none = { count: 0, hash: "0".repeat(64) };

  // follows reports whether exactly these ids lead from one running count to a later one.
  async function follows(from, until, ids) {
    let sum = terms.unhex(from.hash);
    for (const id of ids) sum = await hash(sum, id);
    return from.count + ids.length === until.count && terms.hex(sum) === until.hash;
  }

  return {
    possible, fingerprint, grouped, otherAccord, founding, checkpoint, included, proof, begins, accordOf, verdict,
    hourlyCount, successor, lostSources, none, follows, id: hash, equal, base64,
  };
})();
