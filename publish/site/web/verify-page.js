"use strict";
// Runs the verifying page, and checks the verdicts that the site's other pages state.

// show replaces all that the page shows with a new reading.
function show(reading) {
  const isFirst = !shown;
  if (!isFirst && reading.accord.accord !== network.accord) return location.reload(); // the map has another line
  shown = reading;
  if (!isLocal) source.node = reading.node;
  useNetwork(reading.accord);
  byId("name").textContent = network.name;
  byId("exercise")?.toggleAttribute("hidden", !network.exercise);
  if (saved) byId("name").parentElement.href = source.at(`/?lang=${words.code}`);
  byId("verified").hidden = false;
  drawAccords();
  drawList();
  drawLinked();
  drawTotals();
  if (!isFirst) return;
  byId("verifier").append(comparison());
  addEventListener("hashchange", showLinked);
}

// drawAccords leaves unchanged notices alone, so that their links keep the focus.
function drawAccords() {
  const box = byId("accords"), notices = accordNotices();
  if (box.textContent !== notices.map((n) => n.textContent).join("")) box.replaceChildren(...notices);
}

// addNodesWords adds the node's unverified claims. Nothing depends on them, so a failure is ignored.
async function addNodesWords() {
  const [claims] = await Promise.all([claimedSuccessor(), askForCorrections()].map((asked) => asked.catch(() => [])));
  byId("unlinked").replaceChildren(...claims);
  drawList();
  drawLinked();
}

// verifyLedger verifies the ledger anew. After a failure the last reading stays, and the panel says what went wrong.
async function verifyLedger() {
  const progress = (now) => {
    work.progress = now;
    drawVerification();
  };
  let reading;
  try {
    reading = await source.orRefuse(reader.read(list.hours, progress), "ledger");
    showLive("open", "live.on");
    work.failure = null;
  } catch (e) {
    work.failure = e instanceof Unproven ? null : e;
    progress(null);
    if (work.failure && !shown) setTimeout(updateReading, 5000);
    if (work.failure) throw e;
    return;
  }
  show(reading);
  progress(reading.progress);
  if (reachBack(query.get("from"))) return verifyLedger();
  if (!list.linked?.verdict || list.linked.isDecided) await showLinked();
  await addNodesWords();
}

const updateReading = throttle(2000, verifyLedger);

// startVerifier runs the page that shows verified verdicts only.
async function startVerifier() {
  const isAble = isLocal || await verify.possible(), link = takeLink();
  if (saved) source.node = settings.node ?? "";
  byId("verifier").replaceChildren(isLocal ? "" : settingsForm(isAble));
  accords.locate(source.node);
  work.isOn = isLocal || isAble && !!settings.fingerprint && !!source.node;
  if (work.isOn && link && !isLocal) await checkLink(link);
  drawVerification();
  if (!work.isOn) return;
  updateReading();
  setInterval(updateReading, isLocal ? 2000 : pollMs);
}

// verifyClaims compares the findings that a page of the node states with the signed verdicts.
async function verifyClaims() {
  const claims = [...document.querySelectorAll("[data-verdict]")].map((e) => e.dataset);
  if (isLocal || !claims.length || !settings.fingerprint || !await verify.possible()) return;
  const check = async ({ verdict: id, claim }) => {
    if (work.claims.has(id + claim)) return;
    const { verdict: v } = await accords.prove(id);
    if (claim !== [v.outcome, v.party, v.basis].join()) throw new Unproven("damaged");
    work.claims.add(id + claim);
  };
  work.isOn = true;
  accords.locate(source.node);
  const results = await source.orRefuse(accords.find(document.body.dataset.accord).then((ledger) => ledger.update()), "ledger")
    .then(() => Promise.allSettled(claims.map((c) => source.orRefuse(check(c), c.verdict + c.claim))), (reason) => [{ reason }]);
  work.failure = results.find((r) => r.reason && !(r.reason instanceof Unproven))?.reason;
  drawVerification();
}
