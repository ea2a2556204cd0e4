"use strict";
// The fingerprint and the addresses that the reader trusts. They never leave the browser.

// stored reads or writes an item of local storage, which a browser may refuse.
function stored(name, value) {
  try { return value ? localStorage.setItem(name, value) : localStorage.getItem(name); } catch { return null; }
}

const settings = JSON.parse(stored("truceline")) ?? {};
const keepSettings = (more) => stored("truceline", JSON.stringify(Object.assign(settings, more)));

// addressOfNode normalizes a typed address. It returns "" for an invalid one.
function addressOfNode(typed) {
  try {
    const u = new URL(/^https?:\/\//i.test(typed.trim()) ? typed.trim() : `http://${typed.trim()}`);
    return u.hostname ? u.origin + u.pathname.replace(/\/+$/, "") : "";
  } catch { return ""; }
}

// takeLink reads and removes the settings in the URL's fragment, which browsers never send to a server.
async function takeLink() {
  const q = new URLSearchParams(location.hash.slice(1)), trusted = settings.fingerprint;
  if (!q.has("fingerprint")) return;
  history.replaceState(null, "", location.href.split("#")[0]);
  const fingerprint = verify.fingerprint(q.get("fingerprint"));
  if (!fingerprint) return source.refused.set("link", new Unproven("typo"));
  if (!trusted) keepSettings({ fingerprint });
  if (!saved && fingerprint !== document.body.dataset.accord) await leaveFor(fingerprint);
  if (trusted && trusted !== fingerprint) { // a link must not replace the fingerprint that the reader trusts
    const args = { got: fingerprint.slice(0, 16), wanted: trusted.slice(0, 16) };
    return source.refused.set("link", new Unproven("link", args));
  }
  if (q.has("node")) keepSettings({ node: addressOfNode(q.get("node")) });
  keepSettings({ others: q.getAll("other").map(addressOfNode).filter(Boolean) });
}

// leaveFor opens the page of another accord. It returns only if the node does not have that accord.
async function leaveFor(accord) {
  const root = `${source.top}/accords/${accord}`;
  if (!(await source.get("/v1/founding", root).catch(() => ({}))).ok) return;
  location.replace(`${root}/verify${location.search}`);
  await new Promise(() => {});
}

// verifyAccord verifies the page's accord, which must have the reader's fingerprint or precede the accord that does.
async function verifyAccord() {
  let known = settings.fingerprint;
  while (!saved && source.top !== source.node && known && known !== document.body.dataset.accord) {
    const founding = await source.bytes(`/accords/${known}/v1/founding`, source.top);
    known = (await verify.founding(founding, known)).accord.follows;
  }
  return verify.founding(await source.bytes("/v1/founding"), known || settings.fingerprint);
}

// verifyGrowth compares the node's checkpoint with the largest that this browser has seen: a ledger never shrinks.
async function verifyGrowth() {
  const name = `truceline ${source.net.name}`;
  if (stored(name)) await source.checkpoint(stored(name)).catch(() => {}); // a damaged item proves nothing
  const answer = await source.get("/checkpoint");
  if (answer.status === 404 && !source.latest) return; // nothing is final yet
  if (!answer.ok) throw Object.assign(new Error("checkpoint"), { status: answer.status });
  const last = source.latest, now = await source.checkpoint(await answer.text());
  if (last && now.size < last.size) throw new Unproven("older", { a: now.size, b: last.size });
  stored(name, now.note);
}

// openSource verifies the accord and the checkpoint, if the reader's settings and browser allow it.
async function openSource() {
  source.able = await verify.possible();
  if (saved) source.node = settings.node ?? "";
  if (!source.able || !settings.fingerprint || !source.node) return;
  source.net = await source.orRefuse(verifyAccord(), "founding");
  await source.orRefuse(verifyGrowth(), "checkpoint");
}
