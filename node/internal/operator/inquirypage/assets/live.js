// Keeps the page up to date without disturbing what the officer is typing. An element with data-live is replaced when
// that attribute's value changes on the node or, if the value is empty, when its HTML does.

import { authorization, fileURL } from "./api.js";

const refreshMs = 3000;
const photographs = new Map();
let shown = versions(document);
let requested = 0;
let applied = 0;

function versions(page) {
  const parts = [...page.querySelectorAll("[data-live]")];
  return new Map(parts.map((part) => [part.id, part.dataset.live || part.outerHTML]));
}

function replace(old, fresh) {
  const checked = [...old.querySelectorAll("input:checked")].map((box) => box.value);
  for (const box of fresh.querySelectorAll("[type=checkbox]")) box.checked = checked.includes(box.value);
  old.replaceWith(fresh);
}

async function showPhotograph(image) {
  const { file, type } = image.dataset;
  if (!photographs.has(file)) photographs.set(file, fileURL(file, type));
  const link = image.parentElement;
  image.onerror = () => { // most browsers cannot decode HEIC or TIFF
    link.hidden = true;
    link.nextElementSibling.hidden = false;
  };
  try {
    link.href = image.src = await photographs.get(file);
  } catch {
    photographs.delete(file); // the next refresh tries again
  }
}

async function load() {
  const response = await fetch(location.pathname + location.search, { headers: authorization() });
  return response.ok ? new DOMParser().parseFromString(await response.text(), "text/html") : null;
}

export async function refresh() {
  const number = ++requested;
  const page = await load().catch(() => null);
  if (number < applied) return;
  applied = number;
  const failed = !page || (shown.get("main") === "case" && versions(page).get("main").startsWith("problem"));
  document.getElementById("stale").hidden = !failed;
  if (failed) return;
  const latest = versions(page);
  for (const [id, version] of latest) {
    const old = document.getElementById(id);
    if (old && version !== shown.get(id)) replace(old, document.importNode(page.getElementById(id), true));
  }
  shown = latest;
  document.querySelectorAll("img[data-file]:not([src])").forEach(showPhotograph);
}

async function poll() {
  if (!document.hidden || requested === 0) await refresh();
  setTimeout(poll, refreshMs);
}

poll();
