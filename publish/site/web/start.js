"use strict";
// Adds the map, live updates and verification to a page that the node has rendered.

// followFragment opens the page that the URL's fragment names, and reports whether there is one.
function followFragment() {
  const fragment = location.hash.slice(1), lang = `?lang=${words.code}`, id = fragment.replace("consultation-", "");
  const page = fragment.includes("fingerprint=") ? `verify${location.search}${location.hash}`
    : /^[0-9a-f]{8}/i.test(id) && `id/${encodeURIComponent(id.toLowerCase())}${lang}`;
  if (page) location.replace(source.at(`/${page}`));
  return !!page;
}

const partsOf = (page) => [...page.querySelector("main").children];
const rendered = partsOf(document).map((e) => e.outerHTML);

// refresh replaces the parts of the page that have changed, except one in which the reader types or selects.
async function refresh() {
  if (document.hidden) return;
  const page = new DOMParser().parseFromString(await source.text("", location.href), "text/html");
  const parts = partsOf(document), selection = getSelection();
  if (page.body.dataset.accord !== document.body.dataset.accord || partsOf(page).length !== parts.length) {
    return location.reload();
  }
  document.title = page.title;
  partsOf(page).forEach((fresh, i) => {
    const old = parts[i], map = fresh.querySelector("#map");
    const inUse = old.querySelector(":focus-visible") || !selection.isCollapsed && selection.containsNode(old, true);
    if (inUse || fresh.outerHTML === rendered[i]) return;
    rendered[i] = fresh.outerHTML;
    if (map) {
      old.querySelector("figcaption").replaceWith(fresh.querySelector("figcaption"));
      return showMap(JSON.parse(map.dataset.content));
    }
    old.querySelectorAll("details")
      .forEach((d, k) => fresh.querySelectorAll("details")[k]?.toggleAttribute("open", d.open));
    old.replaceWith(fresh);
  });
  showLive("open", "live.on");
  await verifyClaims();
}

async function startPage() {
  if (byId("map")) {
    useNetwork(await source.json("/v1/network"));
    showMap(JSON.parse(byId("map").dataset.content));
  }
  await verifyClaims();
  if (!byId("live")) return;
  const update = throttle(3000, refresh);
  showLive("open", "live.on");
  setInterval(update, pollMs);
  document.addEventListener("visibilitychange", update);
}

async function start() {
  try {
    await readWords();
    await (byId("verifier") ? startVerifier() : startPage());
  } catch (e) {
    if (e.status === undefined) throw e;
    setTimeout(start, 5000);
  }
}

if (byId("verifier")) {
  addEventListener("hashchange", () => location.hash.includes("fingerprint=") && location.reload());
  start();
} else if (!followFragment()) {
  addEventListener("hashchange", followFragment);
  start();
}
