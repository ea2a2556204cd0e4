"use strict";
// Remembers the officer's name and token in this tab, and refreshes the page. The page also works without scripts.

const form = document.querySelector("form");
for (const name of ["officer", "token"]) {
  const field = form?.elements[name];
  if (!field) continue;
  if ("refused" in field.dataset) sessionStorage.removeItem(name);
  field.value ||= sessionStorage.getItem(name) || "";
  form.addEventListener("submit", () => sessionStorage.setItem(name, field.value));
}
document.getElementById("wrong")?.focus();

// refresh reloads the elements marked data-live, and leaves the form's input alone.
async function refresh() {
  if (document.hidden) return;
  let page;
  try {
    const answer = await fetch(location.pathname + location.search);
    if (answer.ok) page = new DOMParser().parseFromString(await answer.text(), "text/html");
  } catch { /* reported below */ }
  document.getElementById("stale").hidden = !!page;
  if (!page) return;
  if (form && !page.querySelector("form")) return location.replace(location.href.split("#")[0]); // decided elsewhere
  document.title = page.title;
  for (const old of document.querySelectorAll("[data-live]")) {
    const now = page.getElementById(old.id);
    if (!now || now.isEqualNode(old)) continue;
    const focused = old.contains(document.activeElement) && document.activeElement.getAttribute("href");
    old.replaceChildren(...document.importNode(now, true).childNodes);
    if (focused) [...old.querySelectorAll("a")].find((a) => a.getAttribute("href") === focused)?.focus();
  }
}
setInterval(refresh, 3000);
