"use strict";
// Fetches and verifies the page's data. The source is the node that served the page or, for a saved page, the node that
// the reader names. Once the accord's fingerprint is known, only verified verdicts are shown.

const pageRoot = document.baseURI.replace(/\/[^/]*$/, "");

const source = {
  node: pageRoot, //        the address of the node that answers
  top: pageRoot.replace(/\/accords\/\w+$/, ""), // the same, for the accord in force
  net: null, //             the verified founding document; null if this browser verifies nothing
  checked: null, //         the report of truceline observe, if it serves this page
  latest: null, //          the largest verified checkpoint
  checkpoints: new Map(), // verified checkpoints, by their text
  proven: new Map(), //     verified verdicts, by id
  refused: new Map(), //    failures of verification, by subject
  waiting: Promise.resolve(),
  asking: 0,
  queued: [], //            wakes the requests that wait for their turn

  at: (path) => source.node + path,

  // get fetches a path from a node. It limits concurrent requests, and retries after HTTP 429.
  async get(path, node = source.node) {
    while (source.asking > 7) await new Promise((wake) => source.queued.push(wake));
    source.asking++;
    try {
      for (let tries = 1; ; tries++) {
        const r = await fetch(node + path, { headers: { Accept: "application/json, */*" }, signal: AbortSignal.timeout(30_000) })
          .catch((e) => { throw Object.assign(e, { status: 0 }); });
        if (r.status !== 429 || tries > 5) return r;
        await sleep(2000);
      }
    } finally {
      source.asking--;
      source.queued.pop()?.(); // the newest first, so that a verdict's proof follows its entry
    }
  },

  async bytes(path, node) {
    const r = await source.get(path, node);
    if (!r.ok) throw Object.assign(new Error(`${path}: ${r.status}`), { status: r.status });
    return new Uint8Array(await r.arrayBuffer());
  },

  // own loads one of the page's files. A saved page embeds them, since a node's copy could reword a verdict.
  async own(path) {
    const here = document.getElementById(path);
    return JSON.parse(here ? here.textContent : await source.text(path));
  },

  text: async (path, node) => new TextDecoder().decode(await source.bytes(path, node)),

  // oneLedger reports whether the larger of two checkpoints extends the smaller. The larger one's node supplies the
  // proof.
  async oneLedger(a, b) {
    const [small, large] = a.size < b.size ? [a, b] : [b, a];
    if (small.size === large.size) return verify.equal(small.root, large.root);
    return verify.begins(small, large, await source.text(`/v1/consistency/${small.size}/${large.size}`, large.node));
  },

  // checkpoint verifies a checkpoint and its consistency with all earlier ones. Calls are serialized, or two
  // checkpoints could each agree with a third but not with each other.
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

  // prove fetches and verifies the verdict with an id. check verifies the proof's checkpoint.
  async prove(id, node, check = source.checkpoint) {
    if (!source.proven.has(id)) {
      const entry = await source.bytes(`/v1/verdicts/${id}/entry`, node), verdict = await verify.verdict(source.net, entry, id);
      const { index } = await verify.proof(entry, await source.text(`/v1/verdicts/${id}/proof`, node), check);
      source.proven.set(id, { verdict, index });
    }
    return source.proven.get(id);
  },

  // view replaces the provable fields of a node's answer with verified values. It also verifies any successor.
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

  // believe returns the part of the answer to path that may be shown. It drops and records unverifiable items of a
  // list.
  async believe(answer, path = "") {
    if (!source.net || source.checked) {
      if (answer.checked && /^(localhost|127\..*|\[::1\])$/.test(location.hostname)) source.checked = answer.checked; // truceline observe, on this computer
      if (source.checked) for (const v of answer.verdicts || [answer]) if (v.verdict) source.proven.set(v.id, v);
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
    if (answer.verdict) return source.orRefuse(source.view(answer, /^\/v1\/verdicts\/([0-9a-f]{64})$/.exec(path)?.[1]), answer.id);
    if (!answer.verdicts?.[0]?.verdict) return answer;
    const views = await Promise.all(answer.verdicts.map((v) => source.orRefuse(source.view(v), v.id).catch((e) => { if (!(e instanceof Unproven)) throw e; })));
    return { ...answer, verdicts: views.filter(Boolean) };
  },

  // orRefuse records why a verification failed. A network or server error proves nothing, and is not recorded.
  async orRefuse(promise, what) {
    try { return await promise; } catch (e) {
      if (e.status === 0 || e.status >= 500) throw e;
      const why = e instanceof Unproven ? e : new Unproven(e.status ? "withheld" : "encoding");
      source.refused.set(what, why);
      throw why;
    } finally { drawVerification(); }
  },
};

// ask returns the part of a JSON answer that may be shown.
async function ask(path) {
  const r = await source.get(path);
  if (r.ok) return source.believe(await r.json(), path);
  const { error } = await r.json().catch(() => ({}));
  throw Object.assign(new Error(error || `${path}: ${r.status}`), { status: r.status });
}
