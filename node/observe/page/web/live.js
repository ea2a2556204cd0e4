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
  follow("../v1/stream", (kind, text) => {
    if (kind !== "verdict") now = kind;
    for (const tab of tabs) tab.postMessage([kind, text]);
  });
}

// listen is like follow, but shares the stream unless the page is saved or the browser has no shared workers.
function listen(tell) {
  const hear = (kind, text) => {
    Object.assign(byId("live"), { className: kind, textContent: t(kind === "error" ? "live.lost" : "live.on") });
    if (kind !== "error") tell(text);
  };
  const alone = () => follow(source.at("/v1/stream"), hear);
  if (saved || !self.SharedWorker) return alone();
  const worker = new SharedWorker("web/live.js");
  worker.onerror = alone;
  worker.port.onmessage = (e) => hear(...e.data);
}

// throttle returns a function that runs job at once, and merges all calls until a pause after its end into one more.
function throttle(pauseMs, job) {
  let running = false, wanted = false;
  return async () => {
    wanted = true;
    if (running) return;
    for (running = true; wanted; await sleep(pauseMs)) {
      wanted = false;
      await job().catch(() => Object.assign(byId("live"), { className: "error", textContent: t("live.silent") }));
    }
    running = false;
  };
}

if (!self.document) share();
