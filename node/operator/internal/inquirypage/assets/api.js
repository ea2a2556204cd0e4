// Requests to the node.

import { authorization } from "./session.js";

// loadPage returns a page of the listener as the officer may see it. It also returns a page that reports an error.
export async function loadPage(address, options) {
  const response = await fetch(address, { ...options, headers: { Accept: "text/html", ...authorization() } });
  const text = await response.text();
  if (!response.headers.get("Content-Type")?.startsWith("text/html")) throw new Error(text);
  return new DOMParser().parseFromString(text, "text/html");
}

async function request(path, options) {
  const response = await fetch(`../v1/${path}`, { ...options, headers: authorization() });
  if (!response.ok) throw new Error((await response.json()).error);
  return response;
}

export async function post(path, body) {
  return (await request(path, { method: "POST", body: JSON.stringify(body) })).json();
}

// fileURL returns a local URL for an exhibit. The type must be one that a browser cannot run.
export async function fileURL(hash, type) {
  const content = await (await request(`exhibit-files/${hash}`)).blob();
  return URL.createObjectURL(new Blob([content], { type }));
}

// upload uses XMLHttpRequest, because fetch reports no progress.
export function upload(file, onProgress) {
  return new Promise((resolve, reject) => {
    const xhr = new XMLHttpRequest();
    xhr.open("POST", "../v1/exhibit-files");
    for (const [name, value] of Object.entries(authorization())) xhr.setRequestHeader(name, value);
    xhr.responseType = "json";
    xhr.upload.onprogress = (event) => onProgress(event.loaded / (event.total || 1));
    xhr.onloadend = () => {
      if (xhr.status === 200) resolve(xhr.response);
      else reject(new Error(xhr.response?.error ?? document.getElementById("stale").textContent));
    };
    xhr.send(file);
  });
}
