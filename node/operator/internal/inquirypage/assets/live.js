// Keeps the page up to date without disturbing what the officer is typing. An element with data-live is replaced when
// that attribute's value changes on the node or, if the value is empty, when its HTML does.

import { fileURL, loadPage } from "./api.js";
import { replace } from "./update.js";

const refreshMs = 3000;
const photographs = new Map();
let shown = versions(document);
let requested = 0;
let applied = 0;

function versions(page) {
  const parts = [...page.querySelectorAll("[data-live]")];
  return new Map(parts.map((part) => [part.id, part.dataset.live || part.outerHTML]));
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

// An event's id changes with its findings, so the page takes an address that lasts.
function keepAddress() {
  if (document.body.dataset.address) history.replaceState(null, "", document.body.dataset.address);
}

export async function refresh() {
  const number = ++requested;
  const page = await loadPage(location.pathname + location.search).catch(() => null);
  if (number < applied) return;
  applied = number;
  const isProblem = (parts) => parts.get("main").startsWith("problem");
  const failed = !page || isProblem(versions(page)) && !isProblem(shown) && !document.forms.signIn;
  document.getElementById("stale").hidden = !failed;
  if (failed) return;
  const latest = versions(page);
  const who = ({ body }) => `${body.dataset.officer}/${body.dataset.role}`;
  if (who(page) !== who(document)) { // nothing of one officer's page stays for another
    document.body.replaceWith(document.importNode(page.body, true));
    shown = latest;
    keepAddress();
  }
  for (const [id, version] of latest) {
    const old = document.getElementById(id);
    if (old && version !== shown.get(id) && !replace(old, document.importNode(page.getElementById(id), true))) {
      latest.set(id, shown.get(id)); // the next refresh tries again
    }
  }
  shown = latest;
  document.querySelectorAll("img[data-file]:not([src])").forEach(showPhotograph);
  document.title = page.title;
}

// The sign-in form is not polled, because a revoked credential would fill the audit log.
async function poll() {
  if (!document.hidden && !document.forms.signIn) await refresh();
  setTimeout(poll, refreshMs);
}

// A tab that was hidden or is restored, or beside which another has signed in or out, asks the node at once.
const tabs = new BroadcastChannel("officer");
const { officer } = document.body.dataset;
const isOwnAddress = !location.pathname.endsWith("/sign-in");
tabs.onmessage = ({ data }) => isOwnAddress && data !== document.body.dataset.officer && refresh();
tabs.postMessage(officer);
addEventListener("pageshow", ({ persisted }) => persisted && isOwnAddress && refresh());
document.addEventListener("visibilitychange", () => !document.hidden && !document.forms.signIn && refresh());
keepAddress();
poll();
