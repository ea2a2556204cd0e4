// Keeps a copy of the form, so that it opens without a connection.
"use strict";

const patienceMs = 5000;

self.addEventListener("install", (event) => {
  const pages = [location.pathname, "?script=page", ...["en", "uk", "ru", "fr", "de", "pl"].map((l) => "?lang=" + l)];
  event.waitUntil(caches.open("form").then((cache) => cache.addAll(pages)));
});

self.addEventListener("fetch", (event) => {
  if (event.request.method === "GET") event.respondWith(networkFirst(event.request));
});

async function networkFirst(request) {
  const cache = await caches.open("form");
  const saved = await cache.match(request);
  try {
    const timeout = new AbortController();
    if (saved) setTimeout(() => timeout.abort(), patienceMs);
    const response = await fetch(request.url, { signal: timeout.signal });
    if (response.ok) await cache.put(request, response.clone());
    return response.status >= 500 && saved ? saved : response;
  } catch {
    return saved || Response.error();
  }
}
