"use strict";
// The map's time slider hides events after the selected quarter-hour. At its end, it shows all, including new ones.

const QUARTER = 900_000;
const byThen = (v) => Date.parse(v.verdict.time) < timeline.until;

// drawTime fits the slider to the verdicts that the page has.
function drawTime(verdicts) {
  const slider = byId("map-time"), quarters = verdicts.map((v) => Math.floor(Date.parse(v.verdict.time) / QUARTER) + 1);
  const [first, last] = [Math.min, Math.max].map((f) => quarters.reduce((a, b) => f(a, b), quarters[0]));
  slider.parentElement.hidden = !(first < last);
  Object.assign(slider, { min: first, max: last, value: Math.min(timeline.until / QUARTER, last) });
  const until = new Date(slider.value * QUARTER).toISOString(), text = t("filter.to", { time: `${day(until)} ${until.slice(11, 16)} UTC` });
  slider.setAttribute("aria-valuetext", text);
  byId("map-until").textContent = text;
}

// openTime connects the slider. The map does not move while the slider does.
function openTime() {
  byId("map-time").addEventListener("input", ({ target: s }) => {
    timeline.until = s.value === s.max ? Infinity : s.value * QUARTER;
    fit("");
  });
}
