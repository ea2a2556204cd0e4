"use strict";
// All messages come from /web/words/LANGUAGE.json. Officers' texts and signed summaries are not translated.

const words = { code: "en", texts: {} };

// readWords loads the language in ?lang=, or else the browser's first supported language, and translates the page.
async function readWords() {
  const choice = document.getElementById("language"), known = [...choice.options].map((o) => o.value);
  const wanted = [new URLSearchParams(location.search).get("lang"), ...navigator.languages.map((l) => l.split("-")[0])];
  words.code = wanted.find((l) => known.includes(l)) || "en";
  const locale = words.code === "en" ? "en-GB" : words.code;
  words.texts = await source.own(`/web/words/${words.code}.json`);
  words.plural = new Intl.PluralRules(locale);
  const grouped = new Intl.NumberFormat(locale);
  words.numbers = { format: (n) => Number.isInteger(n) && Math.abs(n) < 10_000 ? String(n) : grouped.format(n) }; // as in Go
  words.tenths = new Intl.NumberFormat(locale, { minimumFractionDigits: 1, maximumFractionDigits: 1 });
  words.either = new Intl.ListFormat(locale, { type: "disjunction" });
  document.documentElement.lang = choice.value = words.code;
  for (const e of document.querySelectorAll("[data-t]")) e.textContent = t(e.dataset.t);
  for (const e of document.querySelectorAll("[data-label]")) e.setAttribute("aria-label", t(e.dataset.label));
  document.getElementById("translation").hidden = !t("translation");
  choice.addEventListener("change", () => { 
    const q = new URLSearchParams(location.search);
    q.set("lang", choice.value);
    location.search = q;
  });
}

// t returns a message with its placeholders filled. args.n selects the plural form. An unknown key is returned as it
// is.
function t(key, args = {}) {
  let s = words.texts[key] ?? key;
  if (typeof s === "object") s = s[words.plural.select(args.n)] ?? s.other;
  return s.replace(/\{(\w+)\}/g, (all, name) => typeof args[name] === "number" ? words.numbers.format(args[name]) : isolate(args[name]) ?? all);
}

// day and time format a timestamp of the API, such as 2026-12-20T03:12:00.5Z. All times are UTC.
function day(at) {
  const [y, m, d] = at.slice(0, 10).split("-");
  return t("date", { y, m, d });
}
const time = (at) => at.slice(11).replace("Z", "").replace(/\.(\d)\d*$/, `${words.tenths.format(0)[1]}$1`);
const clock = (at) => at ? `${day(at)} ${time(at)} UTC` : t("none.yet");
