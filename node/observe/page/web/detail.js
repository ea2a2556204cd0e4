"use strict";
// The detail panel: a verdict with its grounds, votes and proof, or an incident or consultation.

const nationList = (ks, text = memberName) => ks?.length
  ? el("ul", { class: "nations" }, ...ks.map((k) => el("li", { title: k.nation || k }, text(k))))
  : el("p", { class: "quiet" }, t("none"));
const verdictLink = (id, text = id.slice(0, 12)) => el("a", { href: `#${id}` }, text);
// linkUnder links to a verdict in the ledger of an accord, or of this one if none is named.
const linkUnder = (accord, id) => accord
  ? el("a", { href: `/accords/${accord}/verdict/${id}?lang=${words.code}` }, id.slice(0, 12)) : verdictLink(id);
const section = (title, ...children) => [el("h3", {}, title), ...children];

function drawText(title, ...children) {
  byId("detail-title").textContent = title;
  byId("detail").replaceChildren(...children.filter(Boolean));
}

function drawDetail() {
  const v = state.opened;
  if (!v) return;
  const x = v.verdict, fact = (name, ...value) => [el("dt", {}, t(name)), el("dd", {}, ...value)];
  const later = v.withdrawn_later ?? v.superseded_later, byInquiry = x.basis === "inquiry";
  drawText(outcome(x),
    v.status === "SUPERSEDED" && el("p", { class: "problem" }, t(v.withdrawn ? "detail.withdrawn" : "detail.superseded"), " ",
      linkUnder(later?.accord, v.superseded_by)),
    v.status !== "SUPERSEDED" && later && el("p", { class: "problem" },
      t(v.withdrawn_later ? "detail.withdrawn.later" : "detail.superseded.later"), " ", linkUnder(later.accord, later.verdict)),
    v.standing && el("p", { class: "problem" }, t("detail.standing"), " ", verdictLink(v.standing)),
    x.amends && el("p", {}, t("detail.amends"), " ", linkUnder(x.earlier_accord, x.amends)),
    el("p", { class: "lead" }, t(`verdict.says.${x.withdrawn ? "WITHDRAWN" : x.basis === "presumed" ? x.basis : x.outcome}`, { a: x.attesters?.length || 0, of: state.network.n, party: partyName(x.party), clause: x.clause })),
    el("dl", { class: "facts" },
      ...fact("detail.class", whatOf(x)), ...flightFacts(x, fact),
      ...fact("detail.when", clock(x.time)), ...fact("detail.where", placeInWords(v)),
      ...(x.ground ? fact("detail.ground", t("flight.from.party", { party: partyName(x.ground) })) : []),
      ...fact("detail.position", v.uncertainty_m ? t("verdict.within", { place: degrees(x.position), m: v.uncertainty_m }) : degrees(x.position), " ", nearby(x.position)),
      ...(x.withdrawn ? [] : fact("basis", basisText(x))), ...(x.inquiry ? fact("inquiries.one", verdictLink(x.inquiry)) : []),
      ...byInquiry ? fact("detail.confidence", t(`confidence.${x.confidence}`))
        : fact("detail.sensed", (x.modalities || []).map((m) => t(`modality.${m}`)).join(", ") || t("none"))),
    ...harmParts(v.harm), ...clauseParts(x), ...(x.reasons?.length ? section(t("detail.why"), el("ul", {}, ...x.reasons.map((r) => el("li", {}, t(`reason.${r}`))))) : []),
    !byInquiry && odds(v), el("p", { class: "links" }, el("a", { href: `/verdict/${v.id}?lang=${words.code}` }, t("detail.print"))), el("div", { id: "said" }), ...nationParts(v), ...checkParts(v));
  drawSaid(v);
}

// flightFacts say what flew, where it came from, and which verdicts are about the same flight.
function flightFacts({ flight: f, outcome: found }, fact) {
  if (!f) return [];
  const from = f.came_from ? t("flight.from.party", { party: partyName(f.came_from) }) : t(f.towards ? "flight.from.outside" : "flight.from.unknown");
  return [
    ...fact("flight.kind", t(`flight.${f.kind}`)),
    ...fact("flight.from", from, ...(f.came_from && found !== "BREACH" ? [". ", t("flight.from.note")] : [])),
    ...(f.passage ? fact("flight.passage", verdictLink(f.passage)) : []),
    ...(f.candidates ? fact("flight.candidates", ...f.candidates.flatMap((id) => [verdictLink(id), " "])) : [])];
}

// nearby returns a button that filters the list to the surroundings of a place.
function nearby(place) {
  const button = el("button", { type: "button" }, t("detail.nearby", { n: 5 }));
  button.addEventListener("click", () => filterBy({ near: nearOf(place, 5) }).catch(silent));
  return button;
}

// harmParts renders the reported harm in a separate box, because it is not part of the verdict.
function harmParts(h) {
  if (!h) return [];
  const said = (least, most) => least === most ? t("harm.one", { n: most }) : t("harm.said", { least, most });
  const row = (kind) => {
    const sure = h.confirmed[kind], least = h.least[kind], most = h.most[kind];
    if (most === undefined) return [];
    const all = sure === undefined ? [said(least, most)] : least === most && most === sure ? [t("harm.confirmed", { n: sure })] : [t("harm.confirmed", { n: sure }), said(least, most)];
    return [el("dt", {}, t(`harm.${kind}`)), el("dd", {}, all.join("; "))];
  };
  return [el("section", { class: "harm" }, el("h3", {}, t("harm")), el("dl", { class: "facts" }, ...["killed", "hurt", "buildings"].flatMap(row)),
    el("p", { class: "quiet" }, t("harm.note", { nations: h.by.map(memberName).join(", "), from: h.from.map((s) => t(`harm.source.${s}`)).join(", ") })))];
}

// clauseParts quotes the clause, and names the forbidden act in the reader's language.
function clauseParts(x) {
  if (!x.clause) return [];
  const c = state.network?.clauses.find((k) => k.id === x.clause);
  if (!c) return section(t("detail.clause", { id: x.clause }), el("p", { class: "quiet" }, t("detail.clause.unknown")));
  const what = (c.classes || []).map((k) => t(`class.${k}`)).join(", ");
  return section(t("detail.clause", { id: x.clause }), el("blockquote", {}, c.text),
    el("p", { class: "quiet" }, t("clause.forbids", { act: t(`act.${c.act}`) }) + (what && ` (${what})`)));
}

// odds renders likelihood and confidence. An INCONCLUSIVE shows no likelihood, since its number may refer to a breach
// or to its absence.
function odds(v) {
  const x = v.verdict, found = x.outcome !== "INCONCLUSIVE", agreed = x.attesters?.length >= state.network?.quorum;
  const meter = found && draw("svg", { class: "meter", viewBox: "0 0 100 7", preserveAspectRatio: "none", "aria-hidden": "true" },
    draw("rect", { class: "rail", width: 100, height: 7 }), draw("rect", { class: "fill", width: x.likelihood_ppm / 1e4, height: 7 }));
  return el("div", { class: "pair" },
    found ? el("div", {}, el("span", { class: "quiet" }, t(`detail.likelihood.${x.outcome}`, { party: partyName(x.party) })),
      el("strong", {}, t(`likelihood.${v.likelihood}`)), percent(x.likelihood_ppm), meter, el("span", { class: "quiet" }, t("detail.likelihood.note")))
      : el("div", {}, el("span", { class: "quiet" }, t("detail.likelihood")), el("p", {}, t("detail.likelihood.INCONCLUSIVE"))),
    agreed ? el("div", {}, el("span", { class: "quiet" }, t("detail.confidence")), el("strong", {}, t(`confidence.${x.confidence}`)), found ? t("detail.resilience", { n: x.resilience }) : "") : "");
}

// nationParts lists the nations by their vote, with any misbehaviour and notices.
function nationParts(v) {
  const x = v.verdict, said = (d) => t("detail.said", { nation: memberName(d.nation), finding: outcome(d) });
  const notice = ({ notice: n, nations, accord }) => {
    const kind = [t(`notice.${n.kind}`), n.party && partyName(n.party), ...(n.classes || []).map((c) => t(`class.${c}`)), n.zone,
      n.area && `${degrees(n.area.centre)} ± ${n.area.radius_m} m`].filter(Boolean).join(", ");
    if (accord) return el("li", {}, el("a", { href: `/accords/${accord}/` }, t("detail.notice.before", { kind, from: clock(n.from), until: clock(n.until), accord: accord.slice(0, 12) })));
    return el("li", {}, t("detail.notice", { kind, from: clock(n.from), until: clock(n.until), nations: nations.map(memberName).join(", ") }));
  };
  return [
    ...section(t("detail.agree", { a: x.attesters?.length || 0, of: state.network?.n ?? "?", needed: state.network?.quorum ?? "?" }), nationList(x.attesters)),
    ...section(t("detail.dissent"), nationList(x.dissents, said)),
    ...section(t("detail.missing"), el("div", { id: "missing" }, nationList(x.missing))),
    ...(v.misbehaviour?.length ? section(t("detail.misbehaviour"), el("ul", {}, ...v.misbehaviour.map((m) =>
      el("li", {}, t("detail.said", { nation: memberName(m.nation), finding: t(`misbehaviour.${m.kind}`) }), " ", el("a", { href: `/v1/misbehaviour/${m.id}` }, t("detail.proof")))))) : []),
    ...(v.notices?.length ? section(t("detail.notices"), el("ul", {}, ...v.notices.map(notice))) : []),
    ...x.basis === "inquiry" ? section(t("inquiries.sources"), x.witnesses ? el("p", {}, String(x.witnesses)) : nationList(x.independent))
      : section(t("detail.independent"), x.witnesses ? el("p", {}, t("detail.witnesses", { n: x.witnesses })) : nationList(x.independent))];
}

// checkParts renders the signed summary, the links to the proof, and the commands that verify it.
function checkParts(v) {
  const origin = source.node || location.origin, stem = v.id.slice(0, 12), file = (kind) => el("a", { href: v.links[kind], download: `${stem}.${kind}` }, t(`detail.${kind}`));
  return [
    el("details", {}, el("summary", {}, t("record")), el("blockquote", { class: "summary", lang: "en" }, v.verdict.summary)),
    ...section(t("detail.check"), el("p", { class: "links" }, file("entry"), file("proof"), file("policy"), verdictLink(v.verdict.incident, t("detail.incident"))),
      el("pre", { tabindex: "0", "aria-label": t("detail.commands") },
        `curl -so ${stem}.entry ${origin}${v.links.entry}\ncurl -so ${stem}.proof ${origin}${v.links.proof}\ncurl -so ${stem}.policy ${origin}${v.links.policy}\ntruceline verdict verify ${stem}.entry ${stem}.proof ${stem}.policy`),
      el("p", { class: "quiet" }, t("detail.offline")), el("p", { class: "quiet" }, t("detail.id", { index: String(v.index), id: v.id })))];
}

function drawIncident(i) {
  const line = (v) => el("li", {}, verdictLink(v.id, `${outcome(v.verdict)}, ${clock(v.verdict.time)}`), v.status === "SUPERSEDED" ? ` (${t(replacedKey(v))})` : "");
  drawText(t("link.incident"), el("p", {}, t(i.verdicts.length ? "link.incident.verdicts" : "link.incident.open")),
    i.verdicts.length && el("ul", {}, ...i.verdicts.map(line)), el("p", { class: "links" }, el("a", { href: `/v1/incidents/${i.id}` }, t("detail.incident"))));
}

function drawConsultation(c) {
  const item = consultationItem(c);
  item.removeAttribute("id"); // the list of consultations has it too
  drawText(t("consultation.title"), item);
}

// drawNothing says why a link opens nothing.
function drawNothing(why, args) {
  drawText(t("link.nothing"), el("p", { class: "problem", role: "alert" }, t(why, args)), el("p", { class: "quiet" }, t("detail.choose")));
}
