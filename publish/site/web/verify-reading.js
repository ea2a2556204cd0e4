"use strict";
// A reading is all that the verifying page shows of a ledger. The browser derives it from signed bytes, unless
// truceline observe has done so:
//
//   accord      the accord's terms, in the form of /v1/network
//   trusted     the fingerprint that the reader gave
//   successor   { accord, from }, if the ledger names one; hasEnded once that accord has taken over
//   checkpoint  { signers, size, time }
//   period      { from, until, verdicts, hasOlder }: all verdicts of a period, with their status at its end
//   uncounted   later verdicts, of which the node may have omitted any
//   progress    { n, of }, while truceline observe is still reading the ledger
//   node        the address at which the node comments on the verdicts
//   problem     why truceline observe cannot read the ledger, or its newest part
//
// A verdict is { id, verdict, status, unsourced, place }, and lists are newest first. A status is a message's key.

const earlier = (a, b) => Date.parse(a) < Date.parse(b) ? a : b;

// The statuses of superseded verdicts, by standing.Change.
const statuses = {
  confirmed: "list.confirmed", set_aside: "list.set_aside", replaced: "list.superseded", overturned: "list.overturned",
  withdrawn: "list.withdrawn",
};

// isContested follows standing.IsContested.
function isContested(x) {
  const dissents = x.dissents ?? [], n = dissents.length + (x.attesters?.length ?? 0) + (x.missing?.length ?? 0);
  return x.outcome === "INCONCLUSIVE" && !!x.reasons?.includes("CONTESTED_GROUND") &&
    dissents.filter((d) => d.finding === "BREACH").length > (n + Math.floor((n - 1) / 3)) / 2;
}

// statusBy returns the status that a later verdict gives to a finding. It follows standing.ChangeBy.
function statusBy(later, finding) {
  const wasBreach = finding?.outcome === "BREACH", sameParty = later.party === finding?.party;
  if (later.withdrawn) return statuses.withdrawn;
  if (wasBreach && later.basis === "inquiry" && !sameParty) return statuses.overturned;
  if (wasBreach && isContested(later)) return statuses.set_aside;
  return later.outcome === finding?.outcome && sameParty ? statuses.confirmed : statuses.replaced;
}

// hasFallen reports whether a verdict with the given status no longer states what the nations hold.
const hasFallen = (status) => !!status && status !== statuses.confirmed;

// withStatus gives each verdict its status among the others, and reverses their order. It follows standing.Of.
function withStatus(verdicts, unsourced) {
  const successors = new Map(verdicts.map((v) => [v.verdict.amends, v]));
  // Only the signed summary says so: the incidents from which the tally concluded it need not be public.
  const yields = (x) => x.outcome === "INCONCLUSIVE" && !x.amends && / stands; this does not supersede it\./.test(x.summary);
  return verdicts.map(({ id, verdict }) => {
    let status = yields(verdict) ? "list.standing" : "";
    for (let next = successors.get(id); next; next = successors.get(next.id)) {
      status = statusBy(next.verdict, verdict);
      if (status === statuses.withdrawn || status === statuses.overturned) break;
    }
    return { id, verdict, status, unsourced: !status && !!unsourced?.has(id) };
  }).reverse();
}

// inBrowser verifies a node's ledger.
const inBrowser = {
  async read(hours, progress) {
    const ledger = await accords.chosen(), { accord, name, n, quorum } = ledger.net;
    await ledger.update();
    const period = await ledger.period(hours, progress), c = ledger.latest;
    if (period && !ledger.successor && await ledger.searchForSuccessor(period.until, progress)) {
      return inBrowser.read(hours, progress);
    }
    // A successor's ledger starts before the accord takes over, and its first count says nothing about any period.
    const hasBegun = period && (period.verdicts.length > 0 || Date.parse(period.until.time) > Date.parse(accord.founded));
    return {
      accord: { zones: [], ...accord, accord: name, n, quorum }, trusted: settings.fingerprint, node: ledger.root,
      successor: ledger.successor, hasEnded: accords.hasEnded(ledger),
      checkpoint: c && { signers: c.signers.length, size: c.size, time: c.time },
      period: !hasBegun ? undefined : {
        from: period.from.time ?? earlier(accord.founded, period.until.time), until: period.until.time,
        verdicts: withStatus(period.verdicts, period.unsourced), hasOlder: period.from.verdicts.count > 0 && !period.isShortened,
      },
      uncounted: withStatus(await ledger.uncounted(period?.until)),
    };
  },

  // find returns a verdict of any accord, without a status, or undefined if the node does not know it.
  async find(id) {
    const entry = await source.ifAny(source.bytes(`/v1/verdicts/${id}/entry`, accords.top));
    return entry && accords.prove(id, entry);
  },
};

// byObserve takes the reading from truceline observe, which has read the whole ledger.
const byObserve = {
  held: {},

  item: (v) => ({
    id: v.id, verdict: v.verdict, unsourced: v.unsourced, place: v.place?.names[words.code],
    status: statuses[v.change] ?? (v.standing ? "list.standing" : ""),
  }),

  async read(hours) {
    const { checked, ...accord } = await source.json("/v1/network"), { read, of, until, size } = checked.whole;
    source.refused.clear(); // the program lists what is still wrong
    for (const text of checked.refused ?? []) source.refused.set(text, text);
    const reading = {
      accord: { ...accord, zones: accord.zones ?? [], follows: checked.follows, founded: checked.founded },
      trusted: checked.trusted, node: checked.node, successor: checked.successor, hasEnded: checked.ended,
      problem: checked.problem, uncounted: [],
      checkpoint: checked.size && { signers: checked.signers, size: checked.size, time: checked.signed },
    };
    if (!until) return { ...reading, progress: !checked.problem && { n: read, of } };
    // The period starts on a whole hour, so that its verdicts are loaded again only when the hour or the ledger changes.
    const from = Math.floor(Date.parse(until) / HOUR - hours) * HOUR, key = [from, checked.revision].join();
    if (byObserve.held.key !== key) byObserve.held = { key, ...await byObserve.since(`${accords.top}/accords/${accord.accord}`, from, size) };
    const { start, verdicts, hasOlder } = byObserve.held;
    const isAll = !hasOlder && start <= Date.parse(checked.founded);
    return { ...reading, period: { from: isAll ? earlier(checked.founded, until) : new Date(start).toISOString(), until, verdicts, hasOlder } };
  },

  // since loads the verdicts that were decided after a time, among the ledger's first `size` entries.
  async since(root, start, size) {
    const verdicts = [];
    for (let next = `/v1/verdicts?before=${size}&limit=${BUNDLE}`; next;) {
      const page = await source.json(next, root), within = page.verdicts.filter((v) => Date.parse(v.verdict.ledger_time) >= start);
      verdicts.push(...within.map(byObserve.item));
      if (within.length < page.verdicts.length) return { start, verdicts, hasOlder: true };
      next = page.next;
    }
    return { start, verdicts, hasOlder: false };
  },

  async find(id) {
    const entry = await source.ifAny(source.bytes(`/v1/verdicts/${id}/entry`, accords.top));
    const v = entry && await source.json(`/v1/verdicts/${id}`, accords.top);
    return v && { ...byObserve.item(v), accord: terms.hex(cbor.decode(entry)[1]), isDecided: true };
  },
};

const reader = isLocal ? byObserve : inBrowser;
