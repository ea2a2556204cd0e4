"use strict";
// One verdict in the verifying page's list. The browser writes it from the signed bytes. The node's words stand apart,
// in elements of the class "said".

// groundKey returns the message for an occupation, interference or an incursion, or "". It follows incursiontext.Name.
function groundKey(x) {
  if (x.occupation) return "role.occupation";
  if (x.interference) return "role.interference";
  if (!x.incursion) return "";
  return x.incursion.major && x.outcome !== "NO_BREACH" ? "attack.major" : "role.incursion";
}

// blastKey returns the message for a blast that is not shown to be fire, or "". It follows events.IsBlast.
function blastKey(x) {
  const cleared = x.outcome === "NO_BREACH" && (x.basis === "inquiry" || x.reasons?.includes("AIR_DEFENCE"));
  const fired = x.outcome === "BREACH" || x.reasons?.includes("CONTESTED_GROUND");
  if (x.flight || groundKey(x) || fired || cleared || x.modalities?.includes("weapon_radar")) return "";
  return tables.blasts[x.class] ?? "";
}

// classKey returns the message that names a verdict's act. It follows report.ClassText.
function classKey(x) {
  const defence = x.outcome === "NO_BREACH" && x.reasons?.includes("AIR_DEFENCE") && "class.defence";
  return groundKey(x) || defence || blastKey(x) || `class.${x.class === "IMPACT" && tables.munitions[x.flight?.kind] || x.class}`;
}

// said presents the node's unverified words.
const said = (...parts) => el("p", { class: "said" }, t("verify.says"), " ", ...parts);

// corrections returns the node's claims that a verdict no longer stands, or has lost its sources. `view` is the node's
// description of the verdict, and may hold anything.
function corrections(item, view) {
  const later = view?.withdrawn_later ?? view?.superseded_later, by = later?.verdict ?? view?.superseded_by;
  if (item.status) return [];
  if (isID(by)) return [said(el("a", { href: `${location.href.split("#")[0]}#${by}` }, t("verify.replaced", { id: by.slice(0, 12) })))];
  return view?.unsourced === true && !item.unsourced ? [said(t("corrected.unsourced"))] : [];
}

// placeName asks the node for the name of a verdict's place.
async function placeName(id) {
  const name = (await source.json(`/v1/verdicts/${id}`, shown.node)).place.names[words.code];
  return said(`${t("detail.where")}: `, name.slice(0, 120));
}

// verdictRow returns the row of a verdict. Its first element of the class "notes" is for remarks that may change.
function verdictRow({ id, verdict: x, status, unsourced, place }) {
  const blast = blastKey(x), ground = groundKey(x), what = t(classKey(x));
  const clause = network.clauses.find((c) => c.id === x.clause), [lat, lon] = latLng(x.position);
  const position = `${Math.abs(lat).toFixed(3)} ${lat < 0 ? "S" : "N"} ${Math.abs(lon).toFixed(3)} ${lon < 0 ? "W" : "E"}`;
  const facts = [clock(x.time), x.outcome === "INCONCLUSIVE" && !blast && !ground ? t("list.possible", { what }) : what,
    place ?? position, !x.withdrawn && t(`basis.${x.basis ?? "measured"}`)];
  const heading = x.incursion && x.basis !== "inquiry" ? t("status.incursion") : outcome(x);
  const title = el("summary", {}, el(hasFallen(status) ? "s" : "strong", {}, heading), " ",
    status ? el("span", { class: "tag" }, t(status)) : "", el("small", {}, facts.filter(Boolean).join(" \u00b7 ")),
    unsourced ? el("span", { class: "corrected" }, t("corrected.unsourced")) : "", el("div", { class: "notes" }));
  const row = el("details", { "data-id": id }, title,
    x.attesters?.length >= network.quorum ? paragraph("agreement", { a: x.attesters.length, of: network.n }) : "",
    clause ? el("p", {}, `${t("detail.clause", { id: clause.id })}: `, clause.text) : "",
    ...(!x.incursion && x.reasons || []).map((r) => paragraph(`reason.${r}`)),
    el("blockquote", { lang: "en" }, x.summary),
    blast ? paragraph("blast.note") : "",
    el("p", { class: "links" }, el("a", { href: `/verdict/${id}?lang=${words.code}` }, t("verdict.title"), " ", id.slice(0, 12)),
      ...["entry", "proof"].map((file) => el("a", { href: `/v1/verdicts/${id}/${file}` }, t(`detail.${file}`)))));
  if (!place) row.addEventListener("toggle", () => placeName(id).then((p) => title.after(p), () => {}), { once: true });
  return row;
}
