// Sends every form that signs, and learns from the node what became of it.

import { get, post, SignedOut, Unanswered } from "./api.js";
import { tell } from "./update.js";

const texts = () => document.getElementById("main").dataset;
const retryMs = 1000;

// `sent` holds each form's last request. The same request keeps its key, so a second click signs nothing.
const sent = new WeakMap();

function keyOf(form, request) {
  if (sent.get(form)?.request !== request) {
    sent.set(form, { request, key: crypto.getRandomValues(new BigUint64Array(2)).join("-") });
  }
  return sent.get(form).key;
}

// outcomeOf asks until the node can say what became of a key.
async function outcomeOf(form, key) {
  for (;;) {
    const outcome = await get("review/outcome", { form: key }).catch((error) => {
      if (!(error instanceof Unanswered || error.passing)) throw new Error(texts().interrupted);
    });
    if (outcome && outcome.state !== "running") return outcome;
    form.dataset.doubtful = "";
    tell(form, texts().unanswered, true);
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}

// sign returns the node's receipt, which is empty if only the outcome is known. `earlier` is the nation's earlier act
// as the page shows it, if the act can have one.
export async function sign(form, path, body, earlier) {
  const key = keyOf(form, JSON.stringify([path, body instanceof URLSearchParams ? `${body}` : body, earlier]));
  try {
    return await post(path, body, { form: key, earlier });
  } catch (error) {
    if (error instanceof SignedOut) throw error;
    const { state, signed = [] } = await outcomeOf(form, key);
    if (state === "done") return {};
    sent.delete(form);
    const answered = !(error instanceof Unanswered);
    if (signed.length > 0) {
      throw new Error([texts().partly, ...signed.map(({ says }) => `${says}.`), answered ? error.message : ""].join(" "));
    }
    throw answered ? error : new Error(state === "unsigned" ? texts().unsigned : texts().interrupted);
  }
}
