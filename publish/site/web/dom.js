"use strict";
// Helpers that build DOM nodes. Outside text is never parsed as HTML.

const SVG = "http://www.w3.org/2000/svg";
const byId = (id) => document.getElementById(id);

// isolate keeps the direction marks in a text from reordering the text around it, as internal/messages does.
function isolate(s) {
  if (typeof s !== "string" || !/\p{Bidi_Control}/u.test(s)) return s;
  let open = 1;
  const inner = s.replace(/[\u2066-\u2069\n\r\u2029\u0085]/g, (c) => {
    if (c === "\u2069") return open > 1 && open-- ? c : "";
    return c >= "\u2066" && open++ ? c : " ";
  });
  return `\u2068${inner}${"\u2069".repeat(open)}`;
}

function el(name, attrs = {}, ...children) {
  const e = document.createElement(name);
  for (const [k, v] of Object.entries(attrs)) {
    if (v !== undefined && v !== false) e.setAttribute(k, k === "href" && v[0] === "/" ? source.at(v) : v);
  }
  e.append(...children.length > 1 ? children.map(isolate) : children);
  return e;
}

function draw(name, attrs = {}, ...children) {
  const e = document.createElementNS(SVG, name);
  for (const [k, v] of Object.entries(attrs)) e.setAttribute(k, v);
  e.append(...children);
  return e;
}

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
