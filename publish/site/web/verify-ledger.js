"use strict";
// Reads one accord's ledger from a node. Every result consists of signed bytes: the node only delivers them.

const MAX_COUNTED = 20_000; //  verdicts in a period; a period with more is shortened
const MAX_UNCOUNTED = 2000; //  verdicts since the last hourly count, of which each needs its own proof
const BUNDLE = tables.bundle;
const HOUR = 3600_000;

// The start of a ledger, in the form of an hourly count.
const NO_COUNT = { index: -1, verdicts: verify.none, others: verify.none };

class Ledger {
  latest = null; //            the largest verified checkpoint
  successor = null; //         { accord, from }, if the ledger is known to name one
  #checkpoints = new Map(); // the last verified checkpoints, by their text
  #waiting = Promise.resolve();
  #period = null;
  #uncounted = [];

  // net is the verified founding document, and root the address of the accord on a node.
  constructor(net, root) {
    this.net = net;
    this.root = root;
  }

  // open verifies a node's founding document against a trusted fingerprint. It prefers the accord's own address on the
  // node, which a change of accord does not move.
  static open(name, node) {
    const at = async (root) => new Ledger(await verify.founding(await source.bytes("/v1/founding", root), name), root);
    return at(`${withoutAccord(node)}/accords/${name}`).catch((e) => {
      if (e.status !== 404) throw e;
      return source.ifAny(at(withoutAccord(node)));
    }).then((ledger) => ledger ?? Promise.reject(new Unproven("nonode", { node: withoutAccord(node) })));
  }

  // now is the later of the reader's time and the nations'.
  now() { return Math.max(Date.now(), this.latest ? Date.parse(this.latest.time) : 0); }

  // extends reports whether the larger of two checkpoints extends the smaller. The larger one's node supplies the proof.
  static async extends(a, b) {
    const [small, large] = a.size < b.size ? [a, b] : [b, a];
    if (small.size === large.size) return verify.equal(small.root, large.root);
    return verify.begins(small, large, await source.text(`/v1/consistency/${small.size}/${large.size}`, large.node));
  }

  // checkpoint verifies a checkpoint and its consistency with all earlier ones. Calls are serialized, or two
  // checkpoints could each agree with a third but not with each other.
  checkpoint = (note) => {
    const next = this.#waiting.then(async () => {
      if (this.#checkpoints.has(note)) return this.#checkpoints.get(note);
      const c = { ...await verify.checkpoint(this.net, note), node: this.root }, last = this.latest;
      if (last && !await Ledger.extends(c, last)) throw new Unproven("fork", { a: c.size, b: last.size });
      if (this.#checkpoints.size > 16) this.#checkpoints.clear();
      this.#checkpoints.set(note, c);
      if (!last || c.size > last.size) this.latest = c;
      return c;
    });
    this.#waiting = next.catch(() => {});
    return next;
  };

  // update compares the node's checkpoint with the largest that this browser has seen: a ledger never shrinks.
  async update() {
    const name = `truceline ${this.net.name}`;
    if (!this.latest && stored(name)) await this.checkpoint(stored(name)).catch(() => {}); // a damaged item proves nothing
    const last = this.latest, request = source.text("/checkpoint", this.root);
    const note = await (last ? request : source.ifAny(request));
    if (note === undefined) return; // nothing is final yet
    const now = await this.checkpoint(note);
    if (last && now.size < last.size) throw new Unproven("older", { a: now.size, b: last.size });
    stored(name, now.note);
  }

  async #read(entry) {
    return { id: terms.hex(await verify.id(entry)), verdict: verify.verdict(this.net, entry) };
  }

  // prove verifies that an entry is a verdict of the ledger.
  async prove(entry) {
    const read = await this.#read(entry);
    await verify.proof(entry, await source.text(`/v1/verdicts/${read.id}/proof`, this.root), this.checkpoint);
    return read;
  }

  async #bundle(kind, from, before) {
    const bundle = await source.ifAny(source.json(`/v1/entries/${kind}?from=${from}&before=${before}`, this.root));
    if (!bundle) throw new Unproven("count");
    return bundle;
  }

  // #between returns as many entries of a kind as two counts differ by. The caller compares them with the counts' hashes.
  async #between(kind, from, until, progress) {
    const all = [], of = until[kind].count - from[kind].count;
    for (let next = from.index + 1; all.length < of;) {
      progress({ n: all.length, of });
      const { entries } = await this.#bundle(kind, next, until.index);
      if (!entries.length) throw new Unproven("count");
      all.push(...entries.map((e) => verify.base64(e.entry)));
      next = entries.at(-1).index + 1;
    }
    return all;
  }

  static async #requireAll(from, until, ids) {
    if (!await verify.follows(from, until, await Promise.all(ids))) throw new Unproven("count");
  }

  async #count({ entry: written, proof }) {
    const entry = verify.base64(written), { index } = await verify.proof(entry, proof, this.checkpoint);
    const count = verify.hourlyCount(this.net, entry);
    return { ...count, time: count.ledger_time, index };
  }

  // #counts returns the last hourly count, one that is at least so many hours older, and the entries between them that
  // are not verdicts. An old count stays genuine, so the browser remembers the last one and refuses any before it.
  async #counts(hours) {
    const answer = await source.ifAny(source.json(`/v1/complete?hours=${hours}&verdicts=0`, this.root));
    const name = `truceline counted ${this.net.name}`, seen = this.#period?.until.index ?? Number(stored(name) ?? -1);
    if (!answer && seen >= 0) throw new Unproven("count");
    if (!answer) return undefined; // the ledger may have only just begun
    const hadCheckpoint = !!this.latest;
    const until = await this.#count(answer.until), from = answer.from ? await this.#count(answer.from) : NO_COUNT;
    if (!hadCheckpoint) await this.update(); // the count's proof shows that there is one
    const isTooShort = from !== NO_COUNT && Date.parse(until.time) - Date.parse(from.time) < hours * HOUR;
    if (isTooShort || until.index < seen) throw new Unproven("count");
    stored(name, String(until.index));
    if (until.verdicts.count - from.verdicts.count > MAX_COUNTED && hours > 1) {
      const shorter = await this.#counts(Math.floor(hours / 2));
      return shorter && { ...shorter, isShortened: true };
    }
    const others = answer.others.map(verify.base64);
    await Ledger.#requireAll(from.others, until.others, others.map((e) => verify.id(e)));
    return { from, until, others };
  }

  // period returns all verdicts between two hourly counts (treaty.HourlyCount), oldest first, and the ids of those that
  // have lost their sources. It returns undefined if there is no count, as under rules 0.
  async period(hours, progress) {
    const counts = this.net.accord.policy.rules >= 1 && await this.#counts(hours), last = this.#period;
    if (!counts) return undefined;
    const { from, until } = counts;
    if (last?.from.index === from.index && last.until.index === until.index) return { ...last, ...counts };
    const overlaps = last && last.from.index <= from.index && from.index <= last.until.index;
    const known = overlaps ? last.verdicts.slice(from.verdicts.count - last.from.verdicts.count) : [];
    const entries = await this.#between("verdicts", overlaps ? last.until : from, until, progress);
    const ids = await Promise.all(entries.map((e) => verify.id(e)));
    await Ledger.#requireAll(from.verdicts, until.verdicts, [...known.map((v) => terms.unhex(v.id)), ...ids]);
    const read = entries.map((e, i) => ({ id: terms.hex(ids[i]), verdict: verify.verdict(this.net, e) }));
    this.#period = {
      from, until, verdicts: [...known, ...read], unsourced: new Set(counts.others.map((e) => verify.lostSources(this.net, e))),
    };
    return { ...this.#period, ...counts };
  }

  // newest returns the newest verdicts with an index in [from, end), newest first. Each has a proof, but the node may
  // omit any.
  async newest(from, end, most) {
    const found = [];
    for (let before = end, more = true; more && from < before && found.length < most;) {
      const { entries, checkpoint } = await this.#bundle("latest", from, before), c = await this.checkpoint(checkpoint);
      if (c.size < end) throw new Unproven("older", { a: c.size, b: end });
      const proven = await Promise.all(entries.map(async ({ index, entry: written, path }) => {
        const entry = verify.base64(written);
        await verify.included(entry, index, path, c);
        return { ...await this.#read(entry), index };
      }));
      for (const v of proven) {
        if (v.index < from || v.index >= before) throw new Unproven("encoding");
        found.push(v);
        before = v.index;
      }
      more = entries.length === BUNDLE;
    }
    return found;
  }

  // uncounted returns the newest verdicts after a count, oldest first.
  async uncounted({ index: after } = NO_COUNT) {
    const known = this.#uncounted.filter((v) => v.index > after);
    const found = await this.newest((known.at(-1)?.index ?? after) + 1, this.latest?.size ?? 0, MAX_UNCOUNTED);
    // A ledger writes its first count as soon as its time begins to run, and so before any verdict.
    if (found.length && after < 0 && this.net.accord.policy.rules >= 1) throw new Unproven("count");
    return this.#uncounted = [...known, ...found.reverse()].slice(-MAX_UNCOUNTED);
  }

  // askForSuccessor returns the ledger's successor, if the node admits one.
  async askForSuccessor() {
    const entry = !this.successor && await source.ifAny(source.bytes("/v1/successor/entry", this.root));
    if (entry) {
      await verify.proof(entry, await source.text("/v1/successor/proof", this.root), this.checkpoint);
      this.successor = verify.successor(this.net, entry) || null;
    }
    return this.successor;
  }

  // searchForSuccessor looks for a successor among all entries that a count covers. A replaced accord goes on counting
  // for a month, so a node that denied the successor could show a green tick on a ledger that gets no more breaches.
  // The browser remembers how far it has searched.
  async searchForSuccessor(until, progress) {
    const name = `truceline searched ${this.net.name}`, seen = JSON.parse(stored(name));
    const from = seen ? { index: seen.index, others: { count: seen.count, hash: seen.hash } } : NO_COUNT;
    if (from.index >= until.index) return null;
    const entries = await this.#between("others", from, until, progress), { count, hash } = until.others;
    await Ledger.#requireAll(from.others, until.others, entries.map((e) => verify.id(e)));
    this.successor = entries.map((e) => verify.successor(this.net, e)).find(Boolean) ?? null;
    if (!this.successor) stored(name, JSON.stringify({ index: until.index, count, hash }));
    return this.successor;
  }
}
