// Replaces a part of the page without touching what the officer has entered, or has been told.

const texts = () => document.getElementById("main").dataset;

// A form is in use from its first entry until it is done, and while it runs or has a message.
const inUse = (form) => "edited" in form.dataset || "busy" in form.dataset || form.contains(document.activeElement) ||
  form.querySelector("output")?.textContent;

// The attribute data-key names what a form is about. Its `name` may be hidden by a field of that name.
const sameKind = (a, b) => a.getAttribute("name") === b.getAttribute("name");

export function tell(form, text, isProblem = false) {
  const output = form.querySelector("output");
  output.className = isProblem ? "problem" : "";
  output.textContent = text;
}

// retire turns a form that no longer applies into a note.
function retire(form) {
  if (!form.classList.contains("retired") && "edited" in form.dataset && !("busy" in form.dataset)) {
    tell(form, texts().retired, true);
    for (const text of form.querySelectorAll("textarea")) {
      text.readOnly = true;
      text.parentElement.classList.toggle("kept", text.value !== "");
    }
  }
  form.classList.add("retired");
  for (const part of form.querySelectorAll("[data-live]")) part.removeAttribute("id");
  for (const button of form.querySelectorAll("button")) button.remove();
}

// carryForms moves the forms in use into the fresh part.
function carryForms(old, fresh) {
  const offered = [...fresh.querySelectorAll("form")];
  for (const form of [...old.querySelectorAll("form")]) {
    const kin = form.classList.contains("retired") ? [] : offered.filter((other) => sameKind(form, other));
    const twin = kin.find((other) => other.dataset.key === form.dataset.key);
    // A form that was sent stays, to show its own outcome.
    const successor = !twin && !("doubtful" in form.dataset || "done" in form.dataset) &&
      kin.find((other) => other.dataset.changed);
    if (successor) { // the officer must choose again, but need not type again
      for (const text of form.querySelectorAll("textarea, [name=officer]")) successor.elements[text.name].value = text.value;
      successor.dataset.edited = "";
      tell(successor, successor.dataset.changed, true);
    } else if (!inUse(form)) {
      continue;
    } else if (twin) {
      if (twin.dataset.changed) { // with the same key, the newer ids decide the same findings
        for (const field of twin.querySelectorAll("[type=hidden]")) form.elements[field.name].value = field.value;
      }
      twin.closest("details")?.setAttribute("open", "");
      twin.replaceWith(form);
    } else {
      retire(form);
      fresh.append(form);
    }
  }
}

// carryChoices copies the choices in a part of a form. It returns false if one of them is no longer offered.
function carryChoices(old, fresh) {
  const named = (field) => [...fresh.querySelectorAll(`[name="${field.name}"]`)];
  for (const box of old.querySelectorAll("input:checked")) {
    const twin = named(box).find((other) => other.value === box.value && !other.disabled);
    if (!twin) return false;
    twin.checked = true;
  }
  for (const list of old.querySelectorAll("select")) {
    const [twin] = named(list);
    if (twin) twin.value = list.value;
    if (list === document.activeElement || twin && twin.value !== list.value) return false;
  }
  return true;
}

// replace reports whether it has replaced the part.
export function replace(old, fresh) {
  const focused = old.contains(document.activeElement) && document.activeElement;
  if (!old.querySelector("form") && !carryChoices(old, fresh)) return false;
  const opened = old.querySelectorAll("details"), closed = fresh.querySelectorAll("details");
  if (opened.length === closed.length) opened.forEach(({ open }, i) => { closed[i].open = open; });
  carryForms(old, fresh);
  old.replaceWith(fresh);
  // A form's control keeps the focus only itself, because another form may have one that looks the same.
  const same = (other) => other === focused || !focused.form && other.outerHTML === focused.outerHTML;
  if (focused) [...fresh.querySelectorAll(focused.tagName)].find(same)?.focus({ preventScroll: true });
  return true;
}
