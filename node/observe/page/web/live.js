"use strict";
// Live updates. A browser allows six HTTP/1.1 connections to a host, so all tabs share one stream through a worker.
// This file contains both the worker and its client.

// follow reports the stream's events: "open", "error", or "verdict" with its data. It reconnects after a failure.
function follow(at, tell) {
  const events = new EventSource(at);
  events.addEventListener("open", () => tell("open"));
  events.addEventListener("verdict", (e) => tell("verdict", e.data));
  events.addEventListener("error", () => {
    tell("error");
    if (events.readyState === EventSource.CLOSED) setTimeout(follow, 10_000, at, tell);
  });
}

// share runs in the worker. It sends the stream's current state to each new tab.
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

// listen keeps the page up to date. A page saved to a disk, and a browser without shared workers, has a stream of its
// own.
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
