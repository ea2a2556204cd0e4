"use strict";
// The fingerprint and the addresses that the reader trusts. They never leave the browser.

// stored reads or writes an item of local storage, which a browser may refuse.
function stored(name, value) {
  try { return value ? localStorage.setItem(name, value) : localStorage.getItem(name); } catch { return null; }
}

const settings = JSON.parse(stored("truceline")) ?? {};
const keepSettings = (more) => stored("truceline", JSON.stringify(Object.assign(settings, more)));

// addressOfNode normalizes a typed address, which may be that of the node's verifying page. It returns "" if invalid.
function addressOfNode(typed) {
  try {
    const u = new URL(/^https?:\/\//i.test(typed.trim()) ? typed.trim() : `http://${typed.trim()}`);
    return u.hostname ? u.origin + u.pathname.replace(/(\/verify|\/observer\.html)?\/*$/, "") : "";
  } catch { return ""; }
}

// takeLink reads and removes the settings in the URL's fragment, which browsers never send to a server. It returns them
// if their fingerprint differs from the reader's, which a link must not replace.
function takeLink() {
  const q = new URLSearchParams(location.hash.slice(1));
  if (!q.has("fingerprint")) return undefined;
  history.replaceState(null, "", location.href.split("#")[0]);
  const fingerprint = verify.fingerprint(q.get("fingerprint"));
  if (!fingerprint) return void source.refused.set("link", new Unproven("typo"));
  const addresses = { others: q.getAll("other").map(addressOfNode).filter(Boolean) };
  if (q.has("node")) addresses.node = addressOfNode(q.get("node"));
  if (settings.fingerprint && settings.fingerprint !== fingerprint) return { fingerprint, addresses };
  return void keepSettings({ fingerprint, ...addresses });
}

// checkLink accepts a link with another fingerprint only if that accord precedes or follows the reader's.
async function checkLink({ fingerprint, addresses }) {
  try {
    await accords.find(fingerprint);
    keepSettings({ others: addresses.others });
  } catch {
    source.refused.set("link", new Unproven("link", verify.otherAccord(settings.fingerprint, fingerprint).args));
  }
}
