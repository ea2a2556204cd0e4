// Requests to the node.

// Unanswered means that the node may or may not have done what it was asked.
export class Unanswered extends Error {}

// SignedOut means that the node did nothing, because the page's officer is no longer signed in.
export class SignedOut extends Error {}

const unanswered = () => { throw new Unanswered(document.getElementById("stale").textContent); };

// loadPage returns a page of the listener as the officer may see it. It also returns a page that reports an error.
export async function loadPage(address) {
  const response = await fetch(address, { headers: { Accept: "text/html" } }).catch(unanswered);
  const text = await response.text().catch(unanswered);
  if (response.status >= 500) unanswered();
  if (!response.headers.get("Content-Type")?.startsWith("text/html")) throw new Error(JSON.parse(text).error);
  return new DOMParser().parseFromString(text, "text/html");
}

// route returns the address of a route. The node refuses it unless the caller is the officer whom the page shows.
function route(path, query = {}) {
  const all = { ...query, as: document.body.dataset.officer || undefined, lang: document.documentElement.lang };
  return `../${path}?${new URLSearchParams(Object.entries(all).filter(([, value]) => value !== undefined))}`;
}

async function request(path, query, options) {
  const response = await fetch(route(path, query), options).catch(unanswered);
  if (response.ok) return response;
  if (response.status === 401) throw new SignedOut();
  const { error } = await response.json().catch(unanswered);
  throw Object.assign(new Error(error), { passing: response.status >= 500 });
}

export const get = async (path, query) => (await request(path, query)).json();

export async function post(path, fields, query) {
  const body = fields instanceof URLSearchParams ? fields : JSON.stringify(fields);
  return (await request(path, query, { method: "POST", body })).json().catch(unanswered);
}

// fileURL returns a local URL for an exhibit. The type must be one that a browser cannot run.
export async function fileURL(hash, type) {
  const content = await (await request(`v1/exhibit-files/${hash}`)).blob();
  return URL.createObjectURL(new Blob([content], { type }));
}

// upload uses XMLHttpRequest, because fetch reports no progress.
export function upload(file, onProgress) {
  return new Promise((resolve, reject) => {
    const xhr = new XMLHttpRequest();
    xhr.open("POST", route("v1/exhibit-files"));
    xhr.responseType = "json";
    xhr.upload.onprogress = (event) => onProgress(event.loaded / (event.total || 1));
    xhr.onloadend = () => {
      if (xhr.status === 200) resolve(xhr.response);
      else reject(new Error(xhr.response?.error ?? document.getElementById("stale").textContent));
    };
    xhr.send(file);
  });
}
