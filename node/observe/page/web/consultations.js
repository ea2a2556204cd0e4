"use strict";
// Consultations, with the governments' answers and the accused party's replies. Their texts are shown verbatim.

const replyList = (replies) => (replies || []).flatMap((r) => [
  el("p", { class: "quiet" }, t("consultation.reply", { party: partyName(r.party), nations: r.nations.map(memberName).join(", ") })),
  el("blockquote", { class: "written" }, r.text)]);

// answerItem renders one answer. The ledger also keeps answers that a government has since replaced.
function answerItem(a, latest) {
  const facts = [t("consultation.received", { time: clock(a.received || a.time) }),
    t(`mandate.${a.mandate}`) + (a.until ? ", " + t("consultation.until", { time: clock(a.until) }) : "")];
  if (a.late) facts.push(t("consultation.late"));
  if (!latest.some((l) => l.record === a.record)) facts.push(t("consultation.replaced"));
  return el("li", {}, el("strong", {}, t("detail.said", { nation: memberName(a.nation), finding: t(`stance.${a.stance}`) })),
    el("span", { class: "quiet" }, ` ${facts.join(" \u00b7 ")}`),
    a.office || a.person ? el("p", { class: "quiet" }, [a.person, a.office].filter(Boolean).join(", ")) : "",
    a.article ? el("p", { class: "quiet" }, t("consultation.article", { article: a.article })) : "",
    a.act ? el("p", { class: "quiet" }, t("consultation.act", { text: a.act })) : "",
    a.measures ? el("blockquote", { class: "written" }, a.measures) : "",
    a.confidential ? el("p", { class: "quiet" }, t("consultation.confidential")) : "");
}

// countedWords states how many governments may act, and how many more would. A saved page may query an older node,
// which sends only the latest answers and no count.
function countedWords(c) {
  const n = c.counted || { affirm: c.answers.filter((a) => a.stance === "affirm").length };
  return [t("consultation.needed", { a: n.affirm - (n.leaving || 0), needed: c.to_affirm }),
    ...(n.leaving ? [t("consultation.more.held", { n: n.leaving })] : []),
    ...["pending", "conditional", "without", "late"].filter((k) => n[k])
      .map((k) => t(`consultation.more.${k}`, { n: n[k] }))].join("; ");
}

// breachItem is a breach behind a consultation, with its present status and its harm.
function breachItem(b) {
  const x = b.verdict, text = `${clock(x.time)} \u00b7 ${whatOf(x)} \u00b7 ${placeInWords(b)}`;
  const measured = (x.basis ?? "measured") === "measured";
  let status = t("case.stands", { word: measured ? t(`likelihood.${terms.likelihood(x.likelihood_ppm)}`) : outcome(x) });
  if (b.latest) status = t(b.overturned ? "case.overturned" : "case.superseded", { id: b.superseded_by.slice(0, 12), finding: outcome(b.latest) });
  if (b.withdrawn && !b.overturned) status = t("outcome.WITHDRAWN");
  const link = b.accord ? el("a", { href: `/accords/${b.accord}/verdict/${b.id}?lang=${words.code}` }, text)
    : verdictLink(b.id, text);
  return el("li", {}, el("strong", {}, status), el("p", {}, link), ...harmParts(b.harm));
}

// breachParts list the breaches behind a consultation. An older node names none.
function breachParts(c) {
  const note = (key, args) => el("p", { class: "quiet" }, t(key, args)), breaches = c.breaches || [];
  if (!breaches.length && !c.continues) return [];
  return [el("h4", {}, t("case.breaches")), c.continues ? note("case.continues", { id: c.continues }) : "",
    c.more_breaches ? note("case.more", { n: c.more_breaches }) : "",
    el("ul", { class: "answers" }, ...breaches.map(breachItem))];
}

// answerParts list each government's current answer, then the answers that were replaced or are of an earlier round.
function answerParts(c) {
  const current = c.answers.filter((a) => !c.silent.includes(a.nation));
  const earlier = (c.said || c.answers).filter((a) => !current.some((l) => l.record === a.record));
  const list = (answers) => el("ul", { class: "answers" }, ...answers.map((a) => answerItem(a, c.answers)));
  return [el("h4", {}, t("consultation.current")),
    current.length ? list(current) : el("p", { class: "quiet" }, t("none.yet")),
    el("h4", {}, t("consultation.silent")), nationList(c.silent),
    ...(earlier.length ? [el("h4", {}, t("consultation.earlier")), list(earlier)] : [])];
}

function consultationItem(c) {
  const fact = (name, value) => [el("dt", {}, t(name)), el("dd", {}, value)];
  const deadline = (at) => at ? clock(at) : t("consultation.passed"), latest = c.events.at(-1);
  return el("article", { id: `consultation-${c.id}` },
    el("h3", {}, `${t("consultation.about", { party: partyName(c.party) })} \u00b7 ${t(`state.${c.state}`)}`),
    el("dl", { class: "facts" },
      ...fact("consultation.opened", clock(c.opened_at)), ...fact("consultation.round", String(c.round)),
      ...fact("consultation.trigger", c.trigger ? t("consultation.trigger.met", { id: c.trigger }) : t("consultation.trigger.asked")),
      ...fact("consultation.first", deadline(c.first_deadline)), ...fact("consultation.full", deadline(c.full_deadline)),
      ...fact("consultation.affirmed", countedWords(c))),
    ...(c.because ? [el("p", { class: "quiet", lang: "en" }, c.because)] : []),
    ...(c.asked || []).flatMap((a) => [el("p", { class: "quiet" }, `${memberName(a.nation)}, ${clock(a.time)}`), el("blockquote", { class: "written" }, a.text)]),
    ...breachParts(c), ...answerParts(c),
    ...(c.replies?.length ? [el("h4", {}, t("consultation.replies")), ...replyList(c.replies)] : []),
    el("h4", {}, t("consultation.events")), el("ul", {}, ...c.events.map((e) => el("li", {}, `${clock(e.ledger_time)}: ${t(`event.${e.event}`)}`))),
    ...(latest ? [el("h4", {}, t("record")), el("blockquote", { lang: "en" }, latest.summary)] : []),
    el("p", { class: "links" }, el("a", { href: c.links.entry }, t("detail.entry")), el("a", { href: c.links.proof }, t("detail.proof")), el("a", { href: c.links.policy }, t("detail.policy"))));
}

// drawConsultations shows the newest consultations. It redraws only after a change, so the reader keeps any selection.
async function drawConsultations() {
  if (document.hidden || !state.network) return;
  let list;
  try { list = (await ask("/v1/consultations?limit=20")).consultations; } catch { return; }
  const now = JSON.stringify(list);
  if (state.consultations === now) return;
  state.consultations = now;
  byId("consultations").hidden = list.length === 0;
  byId("consultation-list").replaceChildren(...list.map(consultationItem));
}

// drawSaid shows the remarks, replies and late attestations for a verdict's incident.
async function drawSaid(v) {
  const x = v.verdict, late = new Map(), remarks = [];
  let replies = [];
  try {
    for (let next = v.links.incident; next;) {
      const page = await ask(next);
      replies = page.replies || [];
      for (const r of page.records) {
        if (r.attestation && !x.inquiry && x.missing?.includes(r.nation)) late.set(r.nation, r.attestation.assessment);
        if (r.remark && !/^HARM( [a-z]+=\d+)* source=[a-z-]+$/.test(r.remark.text)) remarks.push(r); // harm has a box of its own
      }
      next = page.next;
    }
  } catch { return; }
  if (state.chosen !== v.id) return;
  const said = (nation, a) => {
    if (!a) return nation;
    return a.finding === x.outcome && (a.party || "") === (x.party || "") ? t("detail.late.same", { nation }) : t("detail.late.other", { nation, finding: outcome(a) });
  };
  byId("missing")?.replaceChildren(nationList(x.missing, (k) => said(memberName(k), late.get(k))));
  byId("said")?.replaceChildren(
    ...(replies.length ? [el("h3", {}, t("consultation.replies")), ...replyList(replies)] : []),
    ...(remarks.length ? [el("h3", {}, t("consultation.remarks")), ...remarks.flatMap((r) =>
      [el("p", { class: "quiet" }, `${memberName(r.nation)}${r.remark.withdraws ? ` ${t("remark.withdraws")}` : ""}, ${clock(r.time)}`), el("blockquote", { class: "written" }, r.remark.text)])] : []));
}
