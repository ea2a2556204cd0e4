"use strict";
// The panel that shows the state of verification, and the remedy if it is off or has failed.

const saved = "saved" in document.documentElement.dataset; // the page is a file that the reader has (truceline observe page)

// The fingerprint and addresses that the reader has entered. They never leave the browser.
const given = {
  read() {
    try { return JSON.parse(localStorage.getItem("truceline")) || {}; } catch { return {}; }
  },
  keep(more) {
    try { localStorage.setItem("truceline", JSON.stringify({ ...given.read(), ...more })); } catch { /* this browser keeps nothing: it is asked for again */ }
    Object.assign(given.now, more);
  },
  now: {},
};

// Each accord before the one in force has a page of its own. source.earlier is the fingerprint of that accord on its
// page.
source.earlier = /^\/accords\/([0-9a-f]{64})\//.exec(location.pathname)?.[1];
const inForce = () => source.get("/v1/network", "").then((r) => r.json()).then((n) => n.accord).catch(() => "");

// pageOf redirects to the page of the earlier accord with a fingerprint. It returns only if there is no such page.
async function pageOf(fingerprint) {
  const at = `/accords/${fingerprint}`;
  if (saved || fingerprint === (source.earlier || await inForce()) || !(await source.get(`${at}/v1/founding`, "").catch(() => ({}))).ok) return;
  location.replace(`${at}/${location.search}`);
  await new Promise(() => {});
}

// accordHere verifies this page's accord, which must have the reader's fingerprint or precede the accord that does.
async function accordHere(fingerprint) {
  let known = fingerprint;
  while (source.earlier && known && known !== source.earlier) {
    known = (await verify.founding(await source.bytes(`/accords/${known}/v1/founding`, ""), known)).accord.follows;
  }
  return verify.founding(await source.bytes("/v1/founding"), known || fingerprint);
}

// tellEarlier says that the accord of this page is not in force any more.
async function tellEarlier() {
  const now = source.earlier && await inForce();
  if (now && now !== source.earlier) document.querySelector("main").before(el("p", { class: "problem" }, el("a", { href: "/" }, t("accord.earlier"))));
}

// takeLink reads and removes the settings in the URL's fragment, which browsers never send to a server.
async function takeLink() {
  const q = new URLSearchParams(location.hash.slice(1)), fingerprint = verify.fingerprint(q.get("fingerprint") || "");
  if (!q.has("fingerprint")) return;
  history.replaceState(null, "", location.pathname + location.search);
  const { fingerprint: wanted } = given.now;
  if (!fingerprint) return source.refused.set("link", new Unproven("typo"));
  if (!wanted) given.keep({ fingerprint });
  await pageOf(fingerprint);
  // A link must not replace the fingerprint that the reader trusts.
  if (wanted && wanted !== fingerprint) return source.refused.set("link", new Unproven("link", { got: fingerprint.slice(0, 16), wanted: wanted.slice(0, 16) }));
  given.keep({ fingerprint, ...(q.has("node") ? { node: addressOfNode(q.get("node")) } : {}), others: q.getAll("other").map(addressOfNode).filter(Boolean) });
}

// addressOfNode normalizes a typed address. It returns "" for an invalid one.
function addressOfNode(typed) {
  try {
    const u = new URL(/^https?:\/\//i.test(typed.trim()) ? typed.trim() : `http://${typed.trim()}`);
    return u.hostname ? u.origin + u.pathname.replace(/\/+$/, "") : "";
  } catch { return ""; }
}

// openSource resolves when the page may load its data. It never resolves if the reader wants verification and that
// fails.
async function openSource() {
  given.now = given.read();
  await takeLink();
  const { fingerprint, node } = given.now, main = document.querySelector("main");
  source.able = await verify.possible();
  if (saved) source.node = node || "";
  else if (source.earlier) source.node = location.href.split("/", 5).join("/");
  if (source.node || saved) for (const a of document.querySelectorAll("a[href^='/']")) a.href = source.at(a.getAttribute("href"));
  if (!saved && (!fingerprint || !source.able)) return;
  main.hidden = true;
  byId("today").classList.add("waiting"); // what the node has sent with the page is not verified
  while (source.able && fingerprint && (node || !saved)) {
    try {
      source.net = await source.orRefuse(accordHere(fingerprint), "founding");
      await source.orRefuse(remembered(), "checkpoint");
      source.silent = main.hidden = false;
      return drawVerification();
    } catch (e) {
      if (e instanceof Unproven) break;
      source.silent = true;
      drawVerification();
      await new Promise((r) => setTimeout(r, 5000));
    }
  }
  drawVerification();
  await new Promise(() => {}); // the reader gives something else, and the page loads again
}

// remembered checks the node against the largest checkpoint that this browser has seen, since a ledger never shrinks.
async function remembered() {
  const name = `truceline ${source.net.name}`;
  let before = null;
  try { before = localStorage.getItem(name); } catch { /* nothing is kept here */ }
  if (before) await source.checkpoint(before).catch(() => {}); // of no use any more
  const answer = await source.get("/checkpoint");
  if (answer.status === 404 && !source.latest) return; // nothing is final yet
  if (!answer.ok) throw Object.assign(new Error("checkpoint"), { status: answer.status });
  const last = source.latest, now = await source.checkpoint(await answer.text());
  if (last && now.size < last.size) throw new Unproven("older", { a: now.size, b: last.size });
  try { localStorage.setItem(name, now.note); } catch { /* nothing is kept here */ }
}

const said = (key, args, attrs = {}) => el("p", attrs, t(`verify.${key}`, args));
const whyNot = (e) => t(`verify.${e.reason}`, e.args);

// drawVerification updates the panel's title and findings, but leaves its forms untouched.
function drawVerification() {
  if (!words.plural) return; // there are no words yet
  const panel = byId("verification") || makePanel(), { net, latest, refused, checked } = source, any = net || checked;
  const bad = refused.size > 0 || checked?.refused?.length > 0, n = source.proven.size;
  const read = checked?.whole, all = read?.until ? { n: read.verdicts, until: read.until } : whole.proven;
  const found = bad ? "bad" : !any ? "off" : !all ? "genuine" : whole.recent(all.until) ? "whole" : "stale";
  const reading = found === "genuine" && read?.of > 0;
  const title = source.silent ? t("live.silent") : reading ? t("verify.reading", { n: read.read, of: read.of }) : t(`verify.${found === "off" && saved ? "begin" : found}`, all ? { n: all.n, until: clock(all.until) } : { n });
  const look = `verification ${found}`;
  if (panel.className !== look) {
    panel.className = look;
    panel.open = bad || saved && !net; // where there is something to read or to do
    for (const form of panel.querySelectorAll("details")) form.open = !net;
  }
  const status = panel.querySelector("[role=status]");
  if (status.textContent !== title) status.textContent = title;
  const reasons = [...refused].slice(-20).map(([what, e]) => el("li", {}, /^[0-9a-f]{64}$/.test(what) ? `${what.slice(0, 12)}: ` : "", whyNot(e)));
  panel.children[1].replaceChildren(...[reasons.length && el("ul", { class: "problem" }, ...reasons), ...(checked ? drawChecked(checked) : []),
    latest && !checked && said("facts", { a: latest.signers.length, of: net.n, n: latest.size, time: clock(latest.time) }), any && said("word", {}, { class: "quiet" })].filter(Boolean));
  if (any && state.network && !panel.querySelector(".compare")) panel.children[1].after(comparison());
  for (const title of any ? ["network-title", "consultations-title", "inquiries-title", "note"] : []) {
    if (!byId(title).querySelector(".tag")) byId(title).append(" ", el("span", { class: "tag" }, t("verify.says")));
  }
}

function makePanel() {
  const save = el("p", {}, el("a", { href: "/observer.html", download: "truceline-observer.html" }, t("verify.save")));
  const panel = el("details", { id: "verification" }, el("summary", {}, el("span", { role: "status" })), el("div"));
  if (source.checked) { /* there is nothing to do */ } else if (!source.able) panel.append(said(isSecureContext ? "old" : "plain"), el("pre", { tabindex: "0" }, `truceline observe --from ${source.node || location.origin} --policy founding.cbor`), save);
  else panel.append(el("details", {}, el("summary", {}, t("verify.fingerprint")), fingerprintForm()), ...(saved ? [] : [said("own", {}, { class: "quiet" }), save]));
  byId("front-proof").replaceChildren(panel);
  if (byId("today").hidden) byId("today").classList.add("waiting");
  byId("today").hidden = false;
  return panel;
}

function fingerprintForm() {
  const { fingerprint = "", node = "" } = given.now;
  const field = (name, attrs) => el("label", {}, t(`verify.${name}`), el("input", { name, autocomplete: "off", spellcheck: "false", ...attrs }));
  const problem = el("p", { class: "problem", role: "alert", hidden: "" });
  const form = el("form", {}, said("how"), saved ? field("node", { value: node, placeholder: "https://", inputmode: "url" }) : "",
    field("fingerprint", { value: fingerprint.replace(/.{4}(?=.)/g, "$& ") }), problem, el("button", {}, t("verify.start")));
  form.addEventListener("submit", (e) => {
    e.preventDefault();
    const typed = form.elements.fingerprint.value, now = { fingerprint: verify.fingerprint(typed), node: saved ? addressOfNode(form.elements.node.value) : "" };
    const wrong = !now.fingerprint && (typed.trim() || saved) ? "verify.typo" : saved && !now.node ? "verify.noaddress" : "";
    problem.hidden = !wrong;
    problem.textContent = wrong && t(wrong);
    if (wrong) return;
    given.keep(now);
    location.reload();
  });
  return form;
}

// drawChecked shows the findings of truceline observe, when it serves this page on the reader's computer.
const drawChecked = (c) => [...(c.refused || []).map((text) => el("p", { class: "problem", lang: "en" }, text)),
  el("p", {}, t("verify.local", { node: c.node })), ...(c.size ? [said("facts", { a: c.signers, of: c.nations, n: c.size, time: clock(c.signed) })] : [])];
