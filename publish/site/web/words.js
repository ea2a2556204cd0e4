"use strict";
// Messages and names in the reader's language. Officers' texts and signed summaries are not translated.

const saved = "saved" in document.documentElement.dataset; // the page is the reader's file (truceline observe page)
const words = { code: document.documentElement.lang, texts: {} };
let network = null; // the accord's terms in the form of /v1/network, translated

// readWords loads the page's language. A saved page takes it from ?lang=, or else from the browser.
async function readWords() {
  if (saved) {
    const wanted = [new URLSearchParams(location.search).get("lang"), ...navigator.languages.map((l) => l.slice(0, 2))];
    document.documentElement.lang = words.code = wanted.find((l) => byId(`/web/words/${l}.json`)) ?? "en";
  }
  words.texts = await source.own(`/web/words/${words.code}.json`);
  words.plural = new Intl.PluralRules(words.code);
  for (const e of document.querySelectorAll("[data-t]")) e.textContent = t(e.dataset.t);
}

// t returns a message with its placeholders filled, as internal/messages does. args.n selects the plural form.
function t(key, args = {}) {
  const message = words.texts[key] ?? key, text = message[words.plural.select(args.n)] ?? message.other ?? message;
  const format = (v) => typeof v === "number" ? v.toLocaleString(words.code, { useGrouping: v >= 10_000 }) : isolate(v);
  return text.replace(/\{(\w+)\}/g, (all, name) => format(args[name]) ?? all);
}

// day and clock format a timestamp of the API, such as 2026-12-20T03:12:00.5Z.
const day = (at) => t("date", { y: at.slice(0, 4), m: at.slice(5, 7), d: at.slice(8, 10) });
const clock = (at) => `${day(at)} ${at.slice(11, 19)} UTC`;

// useNetwork translates the accord's names and clauses, and makes it the page's accord.
function useNetwork(n) {
  for (const { language, of, id, text } of n.translations ?? []) {
    const item = language === words.code && n[of]?.find((x) => (x.code ?? x.id) === id);
    if (item) item[of === "clauses" ? "text" : "name"] = text;
  }
  network = n;
}

const partyIndex = (code) => network.parties.findIndex((p) => p.code === code);
const partyName = (code) => network.parties[partyIndex(code)]?.name ?? code;
const sideOf = (code) => `side-${partyIndex(code)}`;

// outcome summarizes a verdict, as report.Title does.
function outcome({ outcome: found, withdrawn, party, basis }) {
  const key = withdrawn ? "WITHDRAWN" : found !== "BREACH" ? found : basis === "presumed" ? basis : "by";
  const finding = t(`outcome.${key}`, { party: partyName(party) });
  return basis === "inquiry" && !withdrawn ? t("outcome.inquiry", { finding }) : finding;
}
