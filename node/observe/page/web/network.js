"use strict";
// The network and the node that answers.

function drawNetwork() {
  const n = state.network, d = n.node, away = n.members.filter((m) => !m.connected);
  document.title = `${n.exercise ? t("exercise") + ": " : ""}${n.name} - ${t("page.title")}`;
  byId("name").textContent = n.name;
  byId("exercise").hidden = !n.exercise;
  const margin = d.margin < 0 ? t("network.margin.short", { n: -d.margin }) : d.margin === 0 ? t("network.margin.none") : t("network.margin.left", { n: d.margin });
  const withheld = n.publish === "findings"; // a public log does not tell which nations are silent
  const running = withheld ? [["network.connected", t("network.withheld")]]
    : [["network.connected", t("network.of", { a: n.members.length - away.length, of: n.n })], ["network.margin", margin], ["network.height", d.height], ["network.final", d.final_size]];
  const facts = [["network.node", memberName(d.nation)], ["network.nations", t("network.quorum", { of: n.n, q: n.quorum, f: n.f })], ...running,
    ["network.shown", d.cosigned_size], ["network.time", clock(d.ledger_time)], ["network.accord", n.accord.slice(0, 12)]];
  if (d.equivocators?.length) facts.push(["network.equivocators", d.equivocators.join(", ")]);
  if (d.contradicting?.length) facts.push(["network.contradicting", d.contradicting.join(", ")]);
  const convicted = n.members.filter((m) => m.misbehaviour);
  if (convicted.length) facts.push(["network.convicted", convicted.map((m) => `${m.name} (${m.misbehaviour})`).join(", ")]);
  byId("facts").replaceChildren(...facts.flatMap(([k, v]) => [el("dt", {}, t(k)), el("dd", {}, typeof v === "number" ? words.numbers.format(v) : v)]));
  byId("members").replaceChildren(...n.members.map((m) => withheld ? el("li", {}, m.name) : el("li", { class: m.connected ? undefined : "away" }, m.connected ? `\u2713 ${m.name}` : `\u2717 ${t("network.missing", { nation: m.name })}`)));
  byId("report").hidden = !d.ledger_time;
  if (d.ledger_time) byId("report").href = source.at(`/report/${d.ledger_time.slice(0, 10)}?lang=${words.code}`);
  byId("nations").hash = byId("consultations").hidden ? "network-title" : "consultations-title";
  byId("problem").hidden = !d.problem;
  byId("problem").textContent = d.problem ? t("network.problem", { problem: d.problem }) : "";
}
