"use strict";
// Who answers this page, and how far he is believed. It asks the node that sent it; saved to a disk, it asks the one that its reader names. Once the
// accord's fingerprint is known, a verdict is shown as the nations signed it, whatever the node says, or not at all.

// In the answers of these routes, "verdict" is only an id.
const NAMES_VERDICT = /^\/v1\/(inquiries|match)\b/;

const source = {
  node: "", //              the address of the node that answers; "" is where the page came from
  net: null, //             the network of the founding document with that fingerprint; null: nothing is verified here
  checked: null, //         what truceline observe, on this computer, says that it has verified
  latest: null, //          the largest checkpoint that holds
  checkpoints: new Map(), // those that hold, by their text
  proven: new Map(), //     verdicts that hold, by id
  refused: new Map(), //    why something was not believed, by what it is
  waiting: Promise.resolve(),
  asking: 0,

  at: (path) => source.node + path,

  // get asks a node. Who asks too much at once is told to wait.
  async get(path, node = source.node) {
    while (source.asking > 7) await new Promise((r) => setTimeout(r, 20));
    source.asking++;
    try {
      for (let tries = 1; ; tries++) {
        const r = await fetch(node + path, { headers: { Accept: "application/json, */*" }, signal: AbortSignal.timeout(30_000) })
          .catch((e) => { throw Object.assign(e, { status: 0 }); });
        if (r.status !== 429 || tries > 5) return r;
        await new Promise((done) => setTimeout(done, 2000));
      }
    } finally { source.asking--; }
  },

  async bytes(path, node) {
    const r = await source.get(path, node);
    if (!r.ok) throw Object.assign(new Error(`${path}: ${r.status}`), { status: r.status });
    return new Uint8Array(await r.arrayBuffer());
  },

  // own is a file that belongs to the page. A saved page has it in itself: a node's could put other words to a verdict.
  async own(path) {
    const here = document.getElementById(path);
    return JSON.parse(here ? here.textContent : await source.text(path, ""));
  },

  text: async (path, node) => new TextDecoder().decode(await source.bytes(path, node)),

  // oneLedger says whether the smaller of two checkpoints is the beginning of the larger one. Whoever showed the larger one has the proof.
  async oneLedger(a, b) {
    const [small, large] = a.size < b.size ? [a, b] : [b, a];
    if (small.size === large.size) return verify.equal(small.root, large.root);
    return verify.begins(small, large, await source.text(`/v1/consistency/${small.size}/${large.size}`, large.node));
  },

  // checkpoint verifies one of the node, and that it is of the same ledger as all before it: one at a time, or two could each agree with a third and
  // not with each other.
  checkpoint(note) {
    const next = source.waiting.then(async () => {
      if (source.checkpoints.has(note)) return source.checkpoints.get(note);
      const c = await verify.checkpoint(source.net, note), last = source.latest;
      if (last && !await source.oneLedger(c, last)) throw new Unproven("fork", { a: c.size, b: last.size });
      source.checkpoints.set(note, c);
      if (!last || c.size > last.size) source.latest = c;
      return c;
    });
    source.waiting = next.catch(() => {});
    return next;
  },

  // prove fetches the verdict with an id, and what proves it. check verifies the checkpoint that it is under.
  async prove(id, node, check = source.checkpoint) {
    if (!source.proven.has(id)) {
      const entry = await source.bytes(`/v1/verdicts/${id}/entry`, node), verdict = await verify.verdict(source.net, entry, id);
      const { index } = await verify.proof(entry, await source.text(`/v1/verdicts/${id}/proof`, node), check);
      source.proven.set(id, { verdict, index });
    }
    return source.proven.get(id);
  },

  // view is a node's answer about a verdict with everything in it that can be proven. That another verdict supersedes it is taken from that one.
  async view(answer, id = answer.id) {
    // This accord's keys cannot prove a successor in a later accord, so that remains the node's word.
    const { verdict, index } = await source.prove(id), by = answer.withdrawn_later || answer.superseded_later ? undefined : answer.superseded_by;
    const later = by && (await source.prove(by)).verdict;
    if (later && later.amends !== id) throw new Unproven("superseded");
    const path = `/v1/verdicts/${id}`, exercise = !!verdict.exercise;
    return {
      ...answer, ...(verdict.uncertainty_m && { uncertainty_m: verdict.uncertainty_m }), id, index, verdict, exercise, superseded_by: by,
      status: by ? "SUPERSEDED" : "FINAL", withdrawn: !!later?.withdrawn,
      likelihood: verdict.basis === "inquiry" ? "" : terms.likelihood(verdict.likelihood_ppm),
      links: { entry: `${path}/entry`, proof: `${path}/proof`, policy: "/v1/policy", incident: `/v1/incidents/${verdict.incident}` },
    };
  },

  // believe is what of an answer may be shown. path is what was asked for. Of a list, what does not hold is left out and remembered.
  async believe(answer, path = "") {
    if (!source.net || source.checked) {
      if (answer.checked && /^(localhost|127\..*|\[::1\])$/.test(location.hostname)) source.checked = answer.checked; // truceline observe, on this computer
      if (source.checked && !NAMES_VERDICT.test(path)) for (const v of answer.verdicts || [answer]) if (v.verdict) source.proven.set(v.id, v);
      if (answer.members || source.checked) drawVerification();
      return answer;
    }
    const { accord, name, n, f, quorum } = source.net;
    if (answer.members && answer.node) {
      const said = new Map(answer.members.map((m) => [m.nation, m]));
      return {
        ...answer, name: accord.name, origin: accord.origin, exercise: !!accord.exercise, accord: name, epoch: accord.epoch, n, f, quorum, parties: accord.parties,
        lines: accord.lines, zones: accord.zones || [], clauses: accord.clauses, stretches: accord.stretches, inquiries: accord.inquiries,
        translations: accord.translations, members: accord.members.map((m) => ({ ...said.get(m.nation), nation: m.nation, name: m.name })),
      };
    }
    if (!NAMES_VERDICT.test(path) && answer.verdict) return source.orRefuse(source.view(answer, /^\/v1\/verdicts\/([0-9a-f]{64})$/.exec(path)?.[1]), answer.id);
    if (!answer.verdicts?.[0]?.verdict) return answer;
    const views = await Promise.all(answer.verdicts.map((v) => source.orRefuse(source.view(v), v.id).catch((e) => { if (!(e instanceof Unproven)) throw e; })));
    return { ...answer, verdicts: views.filter(Boolean) };
  },

  // orRefuse remembers why something does not hold. A node that is silent, or fails, proves nothing either way.
  async orRefuse(promise, what) {
    try { return await promise; } catch (e) {
      if (e.status === 0 || e.status >= 500) throw e;
      const why = e instanceof Unproven ? e : new Unproven(e.status ? "withheld" : "encoding");
      source.refused.set(what, why);
      throw why;
    } finally { drawVerification(); }
  },
};
