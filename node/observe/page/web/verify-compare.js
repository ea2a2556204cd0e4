"use strict";
// Compares two nations' nodes. An inclusion proof cannot reveal a withheld verdict, but a second node can.

// compare queries another node, and describes where the two agree and differ.
async function compare(other) {
  source.net ??= await verify.founding(await source.bytes("/v1/founding"), network.accord); // under truceline observe
  const theirs = { ...await verify.checkpoint(source.net, await source.text("/checkpoint", other)), node: other };
  const ours = await source.checkpoint(await source.text("/checkpoint")), least = Math.min(ours.size, theirs.size);
  if (!await source.oneLedger(ours, theirs)) return [[t("verify.fork", { a: ours.size, b: theirs.size }), true]];
  const said = [[t("verify.same", { n: least }), false]];
  const lists = await Promise.all([source.node, other].map(async (node) => JSON.parse(await source.text("/v1/verdicts?limit=100", node)).verdicts));
  const from = Math.max(...lists.map((l) => l.length < 100 ? 0 : l.at(-1).index));
  for (const [i, node, name] of [[0, other, source.node], [1, source.node, other]]) {
    for (const v of lists[1 - i]) {
      if (v.index < from || v.index >= least || lists[i].some((x) => x.id === v.id)) continue;
      const { verdict } = await source.prove(v.id, node, (note) => verify.checkpoint(source.net, note));
      said.push([t("verify.hidden", { node: name, what: `${outcome(verdict)}, ${clock(verdict.time)}` }), true]);
    }
  }
  if (said.length === 1) said.push([t("verify.alike"), false]);
  return said;
}

// comparison returns the form, with suggested addresses from the reader's link and the node.
function comparison() {
  const field = el("input", { type: "text", inputmode: "url", placeholder: "https://", autocomplete: "off", spellcheck: "false", "aria-label": t("verify.other") });
  const answer = el("div", { role: "status" });
  const ask = async (address) => {
    if (!address) return answer.replaceChildren(el("p", { class: "problem" }, t("verify.noaddress")));
    answer.replaceChildren(el("p", {}, t("page.loading")));
    const said = await compare(address).catch((e) => [[e instanceof Unproven ? t(`verify.${e.reason}`, e.args) : t("live.silent"), true]]);
    answer.replaceChildren(el("h4", {}, address), ...said.map(([text, bad]) => el("p", { class: bad ? "problem" : undefined }, text)));
  };
  const known = new Map((settings.others || []).map((address) => [address, address]));
  for (const m of network.members || []) if (m.observe) known.set(m.observe, `${m.name}: ${m.observe}`);
  const form = el("form", { class: "compare" }, el("h3", {}, t("verify.compare")),
    el("div", { class: "links" }, ...[...known].map(([address, name]) => {
      const b = el("button", { type: "button" }, name);
      b.addEventListener("click", () => ask(address));
      return b;
    })),
    field, el("button", {}, t("verify.ask")));
  form.addEventListener("submit", (e) => { e.preventDefault(); ask(addressOfNode(field.value)); });
  return el("div", {}, form, answer);
}
