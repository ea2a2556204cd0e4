"use strict";
// A day's coverage: where fire would have been detected, and whether any was. It never names hours or claims quiet.

// coveredRow describes adjacent pieces of the line, in the words of the daily report.
function coveredRow(r) {
  const what = r.verdicts ? t("report.coverage.found", { n: r.verdicts }) : r.hours ? t("report.coverage.none", { hours: r.hours }) : t("report.coverage.noclaim");
  const dense = r.too_dense_hours ? `; ${t("report.coverage.dense", { hours: r.too_dense_hours })}` : "";
  return el("li", {}, `${t("report.coverage.km", { from: r.from_km, to: r.to_km })} \u00b7 ${t(`class.${r.class}`)}: ${what}${dense}`);
}

// drawCoverage shows the selected day. Nations report one day after it ends, and older nodes lack this route.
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
