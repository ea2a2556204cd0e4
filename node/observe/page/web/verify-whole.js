"use strict";
// Verifies that the node withholds no verdict. From rules 1, the ledger has an hourly count of its verdicts, with a
// hash of their ids (treaty.HourlyCount). Under rules 0, only truceline observe can tell, by reading the whole
// ledger.

const whole = {
  proven: null, // { n, until }: in the day before this ledger time there are n verdicts, and the node shows them

  // check compares the node's list with the hourly counts of at least the last day.
  async check() {
    if (!source.net || source.checked || !(source.net.accord.policy.get(13) >= 1)) return;
    const r = await source.get("/v1/complete?hours=24");
    if (r.status === 404) return; // no hour has begun yet
    if (!r.ok) throw Object.assign(new Error("complete"), { status: r.status });
    const answer = await r.json(), until = await whole.count(answer.until);
    const from = answer.from ? await whole.count(answer.from) : { verdicts: verify.none, others: verify.none };
    const bytes = (id) => Uint8Array.from(id.match(/../g), (b) => parseInt(b, 16));
    const others = await Promise.all(answer.others.map((e) => verify.id(whole.raw(e))));
    if (!await verify.follows(from.verdicts, until.verdicts, answer.verdicts.map(bytes)) || !await verify.follows(from.others, until.others, others)) throw new Unproven("count");
    if (from.time && Date.parse(until.time) - Date.parse(from.time) < 86_400_000) throw new Unproven("count"); // it was asked for a whole day
    await whole.shown(answer);
    whole.proven = { n: answer.verdicts.length, until: until.time };
  },

  // recent reports whether a proof of completeness is new enough for the green tick. An old count stays genuine for
  // ever, so a node could replay one to hide all that came later. The ledger counts hourly; watch asks every 10
  // minutes.
  recent(until) {
    const now = Math.max(Date.now(), source.latest ? Date.parse(source.latest.time) : 0);
    return now - Date.parse(until) <= 75 * 60_000;
  },

  raw: (base64) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0)),

  async count(c) {
    const entry = whole.raw(c.entry);
    await verify.proof(entry, c.proof, source.checkpoint);
    return verify.hourlyCount(source.net, entry);
  },

  // shown reports each counted verdict that the list omits. It skips a filtered list, and verdicts older than the
  // loaded pages.
  async shown(answer) {
    if (list.filter) return;
    const missing = () => {
      const listed = newestFirst()
        .filter((v) => v.index < answer.until.index && v.index > (answer.from?.index ?? -1)).length;
      return answer.verdicts.slice(list.next ? -listed || answer.verdicts.length : 0)
        .filter((id) => !list.verdicts.has(id) && !source.refused.has(id));
    };
    if (missing().length) await catchUp(); // they may have come since
    for (const id of missing()) source.refused.set(id, new Unproven("kept"));
  },

  // watch checks now, and whenever an hour may have been counted since.
  async watch() {
    try {
      await source.orRefuse(whole.check(), "count");
    } catch { whole.proven = null; }
    drawVerification();
    setTimeout(whole.watch, 10 * 60_000);
  },
};
