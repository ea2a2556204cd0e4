// Carries what the officer has typed over to the same page in another language.

const fields = () => [...document.querySelectorAll("main :is(input, select, textarea)[name]")]
  .filter(({ type }) => !["hidden", "file", "password"].includes(type));
const isBox = ({ type }) => type === "checkbox" || type === "radio";

// A draft returns only to the same officer, and to a form about the same thing.
const nameOf = (field) => JSON.stringify([
  document.body.dataset.officer, location.pathname, field.form?.getAttribute("name"), field.form?.dataset.key,
  field.name, isBox(field) && field.value,
]);

document.addEventListener("click", ({ target }) => {
  if (!target.closest(".languages a")) return;
  const typed = fields().filter(({ form }) => !form || "edited" in form.dataset);
  sessionStorage.draft = JSON.stringify(typed.map((field) => [nameOf(field), isBox(field) ? field.checked : field.value]));
});

export function restoreDraft() {
  const draft = new Map(JSON.parse(sessionStorage.draft ?? "[]"));
  delete sessionStorage.draft;
  for (const field of fields().filter((field) => draft.has(nameOf(field)))) {
    field[isBox(field) ? "checked" : "value"] = draft.get(nameOf(field));
    field.dispatchEvent(new Event("change", { bubbles: true }));
  }
}
