"use strict";
// The list of verdicts, grouped by barrage.

// drawBarrages draws one row for each barrage. Unattributed events are counted separately.
function drawBarrages() {
  const list = byId("barrages"), { barrages } = state.barrages, held = list.contains(document.activeElement) ? document.activeElement.hash : "";
  const numbers = (ns) => words.either.format(ns.map((n) => `#${n}`));
  list.firstElementChild.replaceChildren(...barrages.map((b) => {
    const first = b.verdicts[0], from = b.first.slice(11, 19), to = b.last.slice(11, 19), found = b.breaches ? "BREACH" : b.no_breaches ? "NO_BREACH" : "INCONCLUSIVE";
    const part = (n, what) => n && t("barrages.count", { what: outcome(what), n });
    const parts = [part(b.breaches, { outcome: "BREACH", party: b.party }), part(b.no_breaches, { outcome: "NO_BREACH" }), part(b.inconclusive, { outcome: "INCONCLUSIVE" })];
    const rounds = t(b.rounds.least < b.rounds.most ? "barrages.range" : "barrages.rounds", { least: b.rounds.least, n: b.rounds.most });
    return el("li", {}, el("a", { href: `#${first}`, "aria-current": b.verdicts.includes(state.chosen) ? "true" : undefined },
      el("span", { class: "item-head" }, icon({ outcome: found, party: b.party }, false),
        el("span", { class: `word ${found}` }, `#${b.number} ${t(`class.${b.class}`)}, ${rounds}`),
        el("span", { class: "when" }, from === to ? from : t("barrages.span", { from, to }))),
      el("span", { class: "item-sub" }, parts.filter(Boolean).join(" \u00b7 ")),
      el("span", { class: "item-sub" }, `${day(b.first)} UTC` + (b.per_minute ? ` \u00b7 ${t("barrages.rate", { rate: b.per_minute })}` : "")),
      b.landed_at ? el("span", { class: "item-sub" }, t("barrages.landed", { numbers: numbers(b.landed_at) })) : "",
      b.landing_of ? el("span", { class: "item-sub" }, t("barrages.landing", { numbers: numbers(b.landing_of) })) : ""));
  }));
  if (held) list.querySelector(`[href="${held}"]`)?.focus();
}

// group switches between the two lists.
async function group(on) {
  try { state.barrages = on ? await ask("/v1/barrages") : null; } catch { return live(false, t("live.silent")); }
  byId("by-barrage").setAttribute("aria-pressed", on);
  byId("one-by-one").setAttribute("aria-pressed", !on);
  byId("list").hidden = on;
  byId("barrages").hidden = byId("note").hidden = !on;
  if (on) drawBarrages();
  drawCount();
}
