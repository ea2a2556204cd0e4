"use strict";
// Where fire would have been found on a day, and whether any was. It never says which hours, and never that it was quiet.

// coveredRow says of pieces of the line in a row what the day's report says of them.
function coveredRow(r) {
  const what = r.verdicts ? t("report.coverage.found", { n: r.verdicts }) : r.hours ? t("report.coverage.none", { hours: r.hours }) : t("report.coverage.noclaim");
  const dense = r.too_dense_hours ? `; ${t("report.coverage.dense", { hours: r.too_dense_hours })}` : "";
  return el("li", {}, `${t("report.coverage.km", { from: r.from_km, to: r.to_km })} \u00b7 ${t(`class.${r.class}`)}: ${what}${dense}`);
}

// drawCoverage shows a day. The nations speak of it a day after its end; a saved page may ask an older node, which knows nothing of it.
async function drawCoverage() {
  const choice = byId("coverage-day"), now = state.network?.node.ledger_time;
  if (!now) return;
  const last = new Date(Date.parse(now) - 2 * 86_400_000).toISOString().slice(0, 10);
  choice.max = last;
  choice.value ||= last;
  let c;
  try { c = await ask(`/v1/coverage/${choice.value}`); } catch { /* it is told below */ }
  byId("coverage-note").textContent = c ? t("report.coverage.note", { honest: c.found_percent, liars: c.found_percent_despite_liars }) : t("report.coverage.later");
  byId("coverage-rows").replaceChildren(...(c?.rows || []).map(coveredRow));
}
