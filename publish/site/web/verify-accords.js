"use strict";
// The accords that the reader's fingerprint vouches for. A founding document names its predecessor, and a ledger names
// its successor, so trust extends in both directions.

const accords = {
  top: "", //           the node's address, without an accord
  pinned: undefined, // the accord that the address names; otherwise the page shows the accord in force
  ledgers: new Map(), // by fingerprint

  // locate sets the node's address.
  locate(address) {
    const named = /\/accords\/([0-9a-f]{64})$/.exec(address)?.[1];
    accords.top = withoutAccord(address);
    accords.pinned = saved && verify.fingerprint(query.get("accord") ?? "") || named;
  },

  // open returns the ledger of a trusted fingerprint.
  open(name) {
    if (!accords.ledgers.has(name)) {
      const opening = Ledger.open(name, accords.top);
      accords.ledgers.set(name, opening);
      opening.catch(() => accords.ledgers.delete(name));
    }
    return accords.ledgers.get(name);
  },

  // ifServed is like open, but returns undefined if the node does not have the accord: its nation may not be a member.
  ifServed: (name) => accords.open(name).catch((e) => { if (e.reason !== "accord") throw e; }),

  // find returns the ledger of the reader's accord, of a successor or of a predecessor.
  async find(name) {
    const trusted = await accords.open(settings.fingerprint);
    for (const step of [async (l) => (await l.askForSuccessor())?.accord, (l) => l.net.accord.follows]) {
      for (let l = trusted, next; l; l = (next = await step(l)) && await accords.ifServed(next)) {
        if (l.net.name === name) return l;
      }
    }
    throw verify.otherAccord(settings.fingerprint, name);
  },

  hasEnded: (ledger) => !!ledger.successor && ledger.now() >= Date.parse(ledger.successor.from),

  // chosen returns the ledger to show: the pinned accord's, or else the last that has taken over and that the node has.
  async chosen() {
    let ledger = await accords.find(accords.pinned ?? settings.fingerprint);
    for (;;) {
      await ledger.askForSuccessor();
      const next = !accords.pinned && accords.hasEnded(ledger) && await accords.ifServed(ledger.successor.accord);
      if (!next) return ledger;
      ledger = next;
    }
  },

  // prove verifies a verdict under the accord that its entry names.
  async prove(id, entry) {
    entry ??= await source.bytes(`/v1/verdicts/${id}/entry`, accords.top);
    const ledger = await accords.find(await verify.accordOf(entry, id));
    return { ...await ledger.prove(entry), accord: ledger.net.name };
  },

  // link returns the address of this page for an accord.
  link(name, id = "") {
    const page = saved ? `${location.href.split(/[?#]/)[0]}?accord=${name}&` : `${accords.top}/accords/${name}/verify?`;
    return `${page}lang=${words.code}${id && `#${id}`}`;
  },
};
