// Keeps the page up to date without disturbing what the officer is typing. An element with data-live is replaced when
// that attribute's value changes on the node or, if the value is empty, when its HTML does.

import { fileURL, loadPage } from "./api.js";
import { authorization, session, token } from "./session.js";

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
  const focused = old.contains(document.activeElement) && document.activeElement.href;
  if (old.id !== "main") {
    for (const box of fresh.querySelectorAll("[type=checkbox]")) box.checked = checked.includes(box.value);
  }
  old.replaceWith(fresh);
  [...fresh.querySelectorAll("a")].find((link) => link.href === focused)?.focus();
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

// A media element cannot send the token itself.
async function showRecording(element) {
  const response = await fetch(element.dataset.recording, { headers: authorization() });
  if (response.ok) element.src = URL.createObjectURL(await response.blob());
}

export async function refresh() {
  const number = ++requested;
  const page = await loadPage(location.pathname + location.search).catch(() => null);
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
  document.querySelectorAll("[data-recording]:not([src])").forEach(showRecording);
  for (const name of document.querySelectorAll("[name=officer]:not(:focus)")) {
    name.value ||= sessionStorage.getItem("officer") ?? "";
  }
  document.title = page.title;
  document.getElementById("sign-out").hidden = !token();
}

async function poll() {
  // Polling with a refused token would fill the audit log.
  if (requested === 0 || !document.hidden && !document.forms.signIn) await refresh();
  setTimeout(poll, refreshMs);
}

// An officer who has signed in should not see the sign-in form while the page loads.
if (token() && document.forms.signIn) document.getElementById("main").hidden = true;
session.addEventListener("change", refresh);
poll();
