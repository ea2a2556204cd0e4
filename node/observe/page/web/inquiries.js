"use strict";
// Inquiries that have opened, with the nations' determinations. Of an exhibit the page knows only its kind and hash.

const RECENT_INQUIRIES = 5; // listed even if they have ended
const MAX_INQUIRY_PAGES = 10;

function determinationItem(d) {
  const facts = [d.clause && t("detail.clause", { id: d.clause }),
    `${t("detail.confidence")}: ${t(`confidence.${d.confidence}`)}`, clock(d.signed)];
  const exhibit = (x) => el("li", {}, `${t(`exhibit.${x.kind}`)}: `, el("code", {}, x.file));
  return el("li", {}, el("strong", {}, t("detail.said", { nation: memberName(d.nation), finding: outcome(d) })),
    el("span", { class: "quiet" }, ` ${facts.filter(Boolean).join(" \u00b7 ")}`),
    el("blockquote", { class: "written" }, d.reasons),
    d.exhibits?.length ? el("details", {}, el("summary", {}, t("inquiries.exhibits", { n: d.exhibits.length })),
      el("ul", { class: "hashes" }, ...d.exhibits.map(exhibit))) : "");
}

const inquiryTitle = (q) => `${t(`inquiries.${q.state}`)} \u00b7 ${capital(inquiryPlace(q))}`;
const inquiryPlace = (q) => q.place.names[words.code];

function inquiryParts(q) {
  const fact = (name, value) => value ? [el("dt", {}, t(name)), el("dd", {}, value)] : [];
  const isOpen = q.state === "OPEN", link = (kind) => el("a", { href: q.links[kind] }, t(`detail.${kind}`));
  return [
    el("blockquote", { class: "written" }, q.question),
    el("dl", { class: "facts" },
      ...fact("inquiries.subject", q.subject && linkUnder(q.subject_accord, q.subject)),
      ...fact("detail.where", q.area && `${degrees(q.area.centre)} \u00b1 ${q.area.radius_m} m`),
      ...fact("detail.when", q.area && `${clock(q.from)} \u2013 ${clock(q.until)}`),
      ...fact("inquiries.requested", q.requested_by.map(memberName).join(", ")),
      ...fact("consultation.opened", clock(q.opened_at)),
      ...fact("inquiries.hearing", isOpen && clock(q.hearing_ends)),
      ...fact(isOpen ? "inquiries.deadline" : "inquiries.ended", clock(q.ended_at || q.deadline)),
      ...fact("verdict.title", q.verdict && verdictLink(q.verdict))),
    el("h4", {}, t("inquiries.count", { a: q.determinations.length, of: state.network.n, needed: state.network.quorum })),
    el("ul", { class: "answers" }, ...q.determinations.map(determinationItem)),
    el("h4", {}, t("inquiries.silent")), nationList(q.silent),
    ...(q.replies?.length ? [el("h4", {}, t("consultation.replies")), ...replyList(q.replies)] : []),
    el("p", { class: "links" }, link("entry"), link("proof"), link("policy"))];
}

function drawInquiry(q) {
  drawText(t("inquiries.one"), el("p", { class: "quiet" }, t("inquiries.note")),
    el("h3", {}, inquiryTitle(q), ...nodesWord()), ...inquiryParts(q));
}

// readInquiries returns the open inquiries, followed by the latest ones that have ended.
async function readInquiries() {
  const recent = await ask(`/v1/inquiries?limit=${RECENT_INQUIRIES}`);
  const open = recent.next ? [] : recent.inquiries.filter((q) => q.state === "OPEN");
  for (let next = recent.next && "/v1/inquiries?state=OPEN", n = 0; next && n < MAX_INQUIRY_PAGES; n++) {
    const page = await ask(next);
    open.push(...page.inquiries);
    next = page.next;
  }
  return [...open, ...recent.inquiries.filter((q) => q.state !== "OPEN")];
}

// drawInquiries redraws the list only if it has changed, so that the reader keeps any selection.
async function drawInquiries() {
  if (document.hidden || !state.network?.inquiries) return;
  const list = await readInquiries().catch(() => null), text = JSON.stringify(list);
  if (!list || text === state.inquiriesText) return;
  state.inquiriesText = text;
  byId("inquiries").hidden = byId("inquiries-link").hidden = list.length === 0;
  byId("inquiry-list").replaceChildren(...list.map((q) => el("article", {},
    el("h3", {}, verdictLink(q.id, inquiryTitle(q))),
    ...(q.state === "OPEN" ? inquiryParts(q) : [el("blockquote", { class: "written" }, q.question)]))));
}
