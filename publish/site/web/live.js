"use strict";
// Live updates. A page polls, because a CDN can answer that, and an open page then costs the node no connection.

const pollMs = 5000;

// A page that truceline observe warns of is not live, although that program answers.
const showLive = (className, key) =>
  Object.assign(byId("live") ?? {}, { className, textContent: className === "open" && byId("unverified") ? "" : t(key) });

// throttle returns a function that runs job at once, and merges all calls until a pause after its end into one more.
function throttle(pauseMs, job) {
  let running = false, wanted = false;
  return async () => {
    wanted = true;
    if (running) return;
    for (running = true; wanted; await sleep(pauseMs)) {
      wanted = false;
      await job().catch(() => showLive("error", "live.silent"));
    }
    running = false;
  };
}
