"use strict";
// Requests to a node: the one that served the page or, for a saved page, the one that the reader names.

const pageRoot = document.baseURI.replace(/\/[^/]*$/, "");
const isLocal = "local" in document.body.dataset; // truceline observe serves the page, and verifies for it

const withoutAccord = (address) => address.replace(/\/accords\/\w+$/, "");

const source = {
  node: pageRoot, //     the address of the accord that the page shows
  refused: new Map(), // failures of verification, by subject
  asking: 0,
  queued: [], //         wakes the requests that wait for their turn

  at: (path) => source.node + path,

  // get fetches a path from a node. It limits concurrent requests, and retries after HTTP 429.
  async get(path, node = source.node) {
    while (source.asking > 7) await new Promise((wake) => source.queued.push(wake));
    source.asking++;
    try {
      for (let tries = 1; ; tries++) {
        const r = await fetch(node + path, { headers: { Accept: "application/json, */*" }, signal: AbortSignal.timeout(30_000) })
          .catch(source.silent);
        if (r.status !== 429 || tries > 5) return r;
        await sleep(2000);
      }
    } finally {
      source.asking--;
      source.queued.pop()?.(); // the newest first, so that a verdict's proof follows its entry
    }
  },

  silent(cause) { throw Object.assign(new Error(cause.message), { status: 0 }); },

  // bytes returns the body of an answer. Its error has the HTTP status, and in `said` the node's explanation.
  async bytes(path, node) {
    const r = await source.get(path, node);
    // A Wi-Fi portal or another site answers any request with a page. That is no statement of the node.
    if (r.ok && path && r.headers.get("Content-Type")?.startsWith("text/html")) source.silent(new Error(`${path}: a page`));
    if (r.ok) return new Uint8Array(await r.arrayBuffer().catch(source.silent));
    const problem = await r.json().catch(() => null);
    throw Object.assign(new Error(`${path}: ${r.status}`), { status: r.status, said: problem?.error });
  },

  text: async (path, node) => new TextDecoder().decode(await source.bytes(path, node)),
  json: async (path, node) => JSON.parse(await source.text(path, node)),

  // ifAny turns HTTP 404 into undefined.
  ifAny: (request) => request.catch((e) => { if (e.status !== 404) throw e; }),

  // own loads one of the page's files. A saved page embeds them, since a node's copy could reword a verdict.
  async own(path) {
    const here = document.getElementById(path);
    return here ? JSON.parse(here.textContent) : source.json(path);
  },

  // reason returns why a verification failed, or undefined for a network or server error, which proves nothing.
  reason(e) {
    if (e.status === 0 || e.status === 429 || e.status >= 500) return undefined;
    return e instanceof Unproven ? e : new Unproven(e.status ? "withheld" : "encoding");
  },

  // orRefuse records why a verification failed, until it succeeds. No later answer disproves a fork.
  async orRefuse(promise, what) {
    try {
      const result = await promise;
      source.refused.delete(what);
      return result;
    } catch (e) {
      const why = source.reason(e);
      if (why) source.refused.set(why.reason === "fork" ? "fork" : what, why);
      throw why ?? e;
    }
  },
};
