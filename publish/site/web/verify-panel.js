"use strict";
// The panel that states what is verified, or the remedy if verification is off or has failed.

const paragraph = (key, args, attrs = {}) => el("p", attrs, t(key, args));
const whyNot = (e) => t(`verify.${e.reason}`, e.args);
const isID = (s) => typeof s === "string" && /^[0-9a-f]{64}$/.test(s);
const times = ({ from, until }) => ({ from: clock(from), until: clock(until) });

let shown = null; // the last complete reading (verify-reading.js)
const work = {
  isOn: false, //       the reader's settings and browser allow verification
  progress: null, //    { n, of }, while entries are being checked
  failure: null, //     the error of the last reading, if the node did not answer
  claims: new Set(), // on the site's other pages, the findings that are verified
};

// isStale reports whether a later hourly count must exist. An old count stays genuine for ever, so a node could replay
// one, or deny that there is any, to hide all that came later.
function isStale({ accord, period, checkpoint, successor }) {
  const now = Math.max(Date.now(), checkpoint ? Date.parse(checkpoint.time) : 0);
  // A replaced ledger goes on counting during the period for late evidence.
  const end = successor ? Date.parse(successor.from) : Infinity, due = now < end + tables.lateEvidenceMs ? now : end;
  return (!!period || accord.policy?.rules >= 1) && due - Date.parse(period?.until ?? accord.founded) > 75 * 60_000;
}

// isReadersMistake reports whether a failure is more likely the reader's, who typed a fingerprint and an address.
const isReadersMistake = ([what, e]) => what === "link" || what === "ledger" && ["accord", "nonode"].includes(e.reason);

// verificationState returns the name and the text of the present state.
function verificationState() {
  if (source.refused.size) return ["bad", t([...source.refused].every(isReadersMistake) ? "verify.check" : "verify.bad")];
  if (work.failure) return ["silent", t("verify.silent")];
  if (!work.isOn) return ["off", t(byId("verifier") ? "verify.begin" : "verify.off")];
  if (!byId("verifier")) return ["genuine", t("verify.claims", { n: work.claims.size })];
  if (shown?.problem && !shown.period) return ["silent", t("verify.silent")];
  // A reader who names no accord wants the one in force, and the node has not provided it.
  if (shown?.hasEnded && !accords.pinned) return ["stale", t("verify.stale", { until: clock(shown.successor.from) })];
  if (shown && (shown.problem || isStale(shown))) return ["stale", t("verify.stale", { until: clock(shown.period?.until ?? shown.accord.founded) })];
  if (shown?.period) {
    return [shown.hasEnded ? "ended" : "whole", t("verify.whole", { n: shown.period.verdicts.length, ...times(shown.period) })];
  }
  if (shown && !isLocal) return ["genuine", t("verify.genuine", { n: shown.uncounted.length })];
  return ["reading", t("page.loading")];
}

function drawVerification() {
  const panel = byId("verification"), [name, text] = verificationState(), { progress, failure } = work;
  if (!panel) return;
  const status = panel.querySelector("[role=status]");
  panel.className = name;
  if (isLocal && byId("verifier")) byId("live").hidden = ["bad", "silent", "stale"].includes(name);
  if (status.textContent !== text) status.textContent = text;
  const lines = [...source.refused].slice(-20).map(([id, e]) =>
    e instanceof Unproven ? el("p", {}, isID(id.slice(0, 64)) ? `${id.slice(0, 12)}: ` : "", whyNot(e)) : el("p", { lang: "en" }, e));
  if (progress?.of) {
    const bar = el("progress", { value: progress.n, max: progress.of });
    lines.push(el("p", {}, el("label", {}, t("verify.reading", progress), " ", bar)));
  }
  if (typeof failure?.said === "string") lines.push(said(failure.said.slice(0, 300)));
  if (shown?.period && shown.uncounted.length) {
    lines.push(el("p", { class: "since" }, el("b", {}, `${t("verify.uncounted")}: ${shown.uncounted.length}`)));
  }
  if (shown?.problem) lines.push(el("p", { lang: "en" }, shown.problem));
  if (shown && isLocal) lines.push(paragraph("verify.local", { node: shown.node }));
  const c = shown?.checkpoint;
  if (c) lines.push(paragraph("verify.facts", { a: c.signers, of: network.n, n: c.size, time: clock(c.time) }));
  panel.lastElementChild.replaceChildren(...lines);
}

// accordNotices says how the shown accord relates to the reader's, and links its neighbours.
function accordNotices() {
  const { accord: { accord, follows, founded }, trusted, successor, hasEnded } = shown, short = (name) => name.slice(0, 16);
  const linked = (key, name, time) => el("p", { class: "corrected" },
    el("a", { href: accords.link(name) }, t(key, { accord: short(name), time: clock(time) })));
  return [
    accord !== trusted && paragraph("verify.followed", { accord: short(accord), wanted: short(trusted) }),
    follows && linked("verify.earlier", follows, founded),
    successor && linked(hasEnded ? "verify.ended" : "verify.later", successor.accord, successor.from),
  ].filter(Boolean);
}

// claimedSuccessor returns the node's claim that an accord is in force which this ledger does not name. That is true
// after a handover, when the ledger had lost its quorum.
async function claimedSuccessor() {
  if (shown.successor || verificationState()[0] !== "stale") return [];
  const { accord } = await source.json("/v1/network", withoutAccord(shown.node));
  return isID(accord) && accord !== network.accord ? [said(t("verify.unlinked", { accord: accord.slice(0, 16) }))] : [];
}

// settingsForm returns the form for the fingerprint, or advice if this browser cannot verify.
function settingsForm(isAble) {
  if (!isAble) {
    return el("div", { class: "problem" }, paragraph(isSecureContext ? "verify.old" : "verify.plain"),
      el("pre", {}, `truceline observe --from ${source.node || "URL"} --policy founding.cbor`));
  }
  const field = (name, value = "") =>
    el("label", {}, t(`verify.${name}`), el("input", { name, value, autocomplete: "off", spellcheck: "false" }));
  const problem = el("p", { class: "problem", role: "alert", hidden: "" });
  const form = el("form", {}, saved ? field("node", settings.node) : "",
    field("fingerprint", verify.grouped(settings.fingerprint ?? "")), el("button", {}, t("verify.start")));
  form.addEventListener("submit", (e) => {
    e.preventDefault();
    const typed = form.elements.fingerprint.value, fingerprint = verify.fingerprint(typed);
    const node = saved ? addressOfNode(form.elements.node.value) : "";
    const error = !fingerprint && (typed.trim() || saved) ? "verify.typo" : saved && !node ? "verify.noaddress" : "";
    if (error) return Object.assign(problem, { hidden: false, textContent: t(error) });
    keepSettings({ fingerprint, node });
    location.reload();
  });
  return el("div", {}, paragraph("verify.how"), form, problem);
}
