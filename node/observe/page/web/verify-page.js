"use strict";
// The state of verification, and the remedy if it is off or has failed.

const paragraph = (key, args, attrs = {}) => el("p", attrs, t(key, args));
const whyNot = (e) => t(`verify.${e.reason}`, e.args);
const isID = (s) => /^[0-9a-f]{64}$/.test(s);

// verificationState returns the name and the text of the present state.
function verificationState() {
  const { net, refused, checked } = source, read = checked?.whole;
  const complete = read?.until ? { n: read.verdicts, until: read.until } : whole.proven;
  if (refused.size || checked?.refused?.length) return ["bad", t("verify.bad")];
  if (!net && !checked) return ["off", t(byId("verifier") ? "verify.begin" : "verify.off")];
  if (!byId("verifier")) return ["genuine", t("verify.claims", { n: checked ? 1 : source.proven.size })];
  if (complete) {
    const name = whole.recent(complete.until) ? "whole" : "stale";
    return [name, t(`verify.${name}`, { n: complete.n, until: clock(complete.until) })];
  }
  if (read?.of) return ["genuine", t("verify.reading", { n: read.read, of: read.of })];
  return ["genuine", t("verify.genuine", { n: source.proven.size })];
}

function drawVerification() {
  const panel = byId("verification"), { net, latest, refused, checked } = source, [name, text] = verificationState();
  if (!panel) return;
  const status = panel.querySelector("[role=status]");
  panel.className = name;
  if (status.textContent !== text) status.textContent = text;
  const lines = [...refused].slice(-20)
    .map(([id, e]) => el("p", {}, isID(id) ? `${id.slice(0, 12)}: ` : "", whyNot(e)));
  lines.push(...(checked?.refused ?? []).map((reason) => el("p", { lang: "en" }, reason)));
  const facts = (a, of, n, time) => lines.push(paragraph("verify.facts", { a, of, n, time: clock(time) }));
  if (checked) lines.push(paragraph("verify.local", { node: checked.node }));
  if (checked?.size) facts(checked.signers, checked.nations, checked.size, checked.signed);
  else if (latest && byId("verifier")) facts(latest.signers.length, net.n, latest.size, latest.time);
  panel.lastElementChild.replaceChildren(...lines);
}

// settingsForm returns the form for the fingerprint, or advice if this browser cannot verify.
function settingsForm() {
  if (!source.able) {
    return el("div", { class: "problem" }, paragraph(isSecureContext ? "verify.old" : "verify.plain"),
      el("pre", {}, `truceline observe --from ${source.node || "URL"} --policy founding.cbor`));
  }
  const field = (name, value = "") =>
    el("label", {}, t(`verify.${name}`), el("input", { name, value, autocomplete: "off", spellcheck: "false" }));
  const problem = el("p", { class: "problem", role: "alert", hidden: "" });
  const form = el("form", {}, saved ? field("node", settings.node) : "",
    field("fingerprint", settings.fingerprint?.replace(/.{4}(?=.)/g, "$& ")), el("button", {}, t("verify.start")));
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

// startVerifier runs the page that shows verified verdicts only.
async function startVerifier() {
  await takeLink();
  const isLocal = "local" in document.body.dataset; // truceline observe verifies
  source.able = await verify.possible();
  byId("verifier").replaceChildren(isLocal ? "" : settingsForm());
  if (!isLocal) await openSource();
  drawVerification();
  if (!source.net && !isLocal) return;
  await readNetwork();
  byId("name").textContent = network.name;
  byId("exercise").hidden = !network.exercise;
  if (saved) byId("name").parentElement.href = source.at(`/?lang=${words.code}`);
  await openList();
  byId("verifier").append(comparison());
  whole.watch();
  setInterval(throttle(0, readNetwork), isLocal ? 5000 : 60_000); // truceline observe reports in this answer
}

// verifyClaims compares the findings that a page of the node states with the signed verdicts.
function verifyClaims() {
  const check = async ({ verdict: id, claim }) => {
    const { verdict: v } = await source.prove(id);
    if (claim !== [v.outcome, v.party, v.basis].join()) throw new Unproven("damaged");
  };
  const claims = source.net ? [...document.querySelectorAll("[data-verdict]")] : [];
  return Promise.allSettled(claims.map((e) => source.orRefuse(check(e.dataset), e.dataset.verdict)));
}
