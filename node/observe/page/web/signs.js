"use strict";
// The markers of verdicts, shared by the map, its legend and the list.

// mark draws a verdict's marker. Shape and letter repeat the meaning of the colour.
function mark(x, y, v, superseded) {
  const g = draw("g", { class: `mark ${v.outcome} ${sideOf(v.party)}${superseded ? " superseded" : ""}`, transform: `translate(${x} ${y})` });
  g.append(draw("circle", { class: "halo", r: 18 }));
  if (v.outcome === "BREACH") {
    g.append(draw("path", { class: "shape", d: "M0 -14 L14 0 L0 14 L-14 0 Z" }), draw("text", { class: "letter", y: 5 }, v.party.slice(0, 2)));
  } else if (v.outcome === "NO_BREACH") {
    g.append(draw("circle", { class: "shape", r: 8 }));
  } else {
    g.append(draw("rect", { class: "shape", x: -11, y: -11, width: 22, height: 22, rx: 3 }), draw("text", { class: "letter", y: 5 }, "?"));
  }
  if (superseded) g.append(draw("path", { class: "strike", d: "M-14 10 L14 -10" }));
  return g;
}

const icon = (v, superseded) => draw("svg", { viewBox: "-19 -19 38 38", "aria-hidden": "true" }, mark(0, 0, v, superseded));
