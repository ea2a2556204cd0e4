"use strict";
// Compares two nations' nodes. An inclusion proof cannot reveal a withheld verdict, but a second node can.

const COMPARED = 500; // the newest verdicts

// compare queries another node, and describes where the two agree and differ.
async function compare(other) {
  const name = network.accord, ours = await Ledger.open(name, shown.node), theirs = await Ledger.open(name, other);
  const [a, b] = await Promise.all([ours, theirs].map(async (l) => l.checkpoint(await source.text("/checkpoint", l.root))));
  if (!await Ledger.extends(a, b)) return [[t("verify.fork", { a: a.size, b: b.size }), true]];
  const least = Math.min(a.size, b.size), found = [[t("verify.same", { n: least }), false]];
  const lists = await Promise.all([ours, theirs].map((l) => l.newest(0, least, COMPARED)));
  const from = Math.max(...lists.map((l) => l.length < COMPARED ? 0 : l.at(-1).index));
  for (const [i, node] of [withoutAccord(shown.node), other].entries()) {
    for (const { verdict } of lists[1 - i].filter((v) => v.index >= from && !lists[i].some((x) => x.id === v.id))) {
      found.push([t("verify.hidden", { node, what: `${outcome(verdict)}, ${clock(verdict.time)}` }), true]);
    }
  }
  if (found.length === 1) found.push([t("verify.alike"), false]);
  return found;
}

// comparison returns the form, with the addresses from the reader's link. A lying node would suggest an accomplice.
function comparison() {
  const field = el("input", { type: "text", inputmode: "url", placeholder: "https://", autocomplete: "off", spellcheck: "false", "aria-label": t("verify.other") });
  const answer = el("div", { role: "status" });
  const ask = async (address) => {
    if (!address) return answer.replaceChildren(el("p", { class: "problem" }, t("verify.noaddress")));
    answer.replaceChildren(el("p", {}, t("page.loading")));
    const found = await compare(address).catch((e) => [[source.reason(e) ? whyNot(source.reason(e)) : t("live.silent"), true]]);
    answer.replaceChildren(el("h4", {}, address), ...found.map(([text, bad]) => el("p", { class: bad ? "problem" : undefined }, text)));
  };
  const form = el("form", { class: "compare" }, el("h3", {}, t("verify.compare")),
    el("div", { class: "links" }, ...(settings.others ?? []).map((address) => {
      const b = el("button", { type: "button" }, address);
      b.addEventListener("click", () => ask(address));
      return b;
    })),
    field, el("button", {}, t("verify.ask")));
  form.addEventListener("submit", (e) => { e.preventDefault(); ask(addressOfNode(field.value)); });
  return el("div", {}, form, answer);
}
