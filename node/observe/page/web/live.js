"use strict";
// What becomes FINAL, as it happens. A stream keeps one of the six connections that a browser opens to a host over HTTP/1.1, so all tabs share
// one: a worker holds it and tells them. This file is both the page's part and the worker.

// follow tells what the node's stream brings: "open", "error", or "verdict" and its text. It goes on by itself when the stream breaks off.
function follow(at, tell) {
  const events = new EventSource(at);
  events.addEventListener("open", () => tell("open"));
  events.addEventListener("verdict", (e) => tell("verdict", e.data));
  events.addEventListener("error", () => {
    tell("error");
    if (events.readyState === EventSource.CLOSED) setTimeout(follow, 10_000, at, tell);
  });
}

// share is the worker. A tab that comes later learns first how the stream is.
function share() {
  const tabs = [];
  let now;
  self.onconnect = ({ ports: [tab] }) => {
    tabs.push(tab);
    if (now) tab.postMessage([now]);
  };
  follow("/v1/stream", (kind, text) => {
    if (kind !== "verdict") now = kind;
    for (const tab of tabs) tab.postMessage([kind, text]);
  });
}

// listen keeps the page up to date. A page saved to a disk, and a browser without shared workers, has a stream of its own.
function listen() {
  const hear = async (kind, text) => {
    if (kind === "error") return live(false, t("live.lost"));
    if (kind === "open") { // what became final between the list and the stream is fetched now
      live(true, t("live.on"));
      return catchUp().catch(() => live(false, t("live.stale")));
    }
    const v = await source.believe(JSON.parse(text)).catch(() => null); // what does not hold is told above the map
    if (!v) return;
    arrive(v);
    live(true, t("live.new", { what: outcome(v.verdict) }));
  };
  const alone = () => follow(source.at("/v1/stream"), hear);
  if (source.node || !self.SharedWorker) return alone();
  const worker = new SharedWorker("/web/live.js");
  worker.onerror = alone;
  worker.port.onmessage = (e) => hear(...e.data);
}

if (!self.document) share();
