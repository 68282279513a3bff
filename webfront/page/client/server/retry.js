// What is repeated after an outage while the page is open: reactions, pins, and the reads of views.

import { ask, Refusal } from "./api.js";

const shortestPause = 1000; // milliseconds
const longestPause = 15_000;

/** @type {Map<string, {wake: () => void}>} the newest request for each path */
const pending = new Map();
/** @type {Map<Element, () => unknown>} views that could not be loaded */
const unloaded = new Map();

/** @param {unknown} e @returns whether the same request may succeed later */
const isTemporary = (e) => e instanceof Refusal && e.again;

/**
 * askUntilAnswered sends a request, and repeats it until the server accepts or refuses it. A later request for the
 * same path takes its place.
 * @param {"PUT" | "DELETE"} method @param {string} path
 * @param {() => void} waiting is called once, if the first attempt fails
 * @returns {Promise<boolean>} whether the server has accepted it; false: it was replaced or given up
 */
export async function askUntilAnswered(method, path, waiting) {
  const request = { wake() {} };
  pending.set(path, request);
  try {
    for (let attempt = 0; pending.get(path) === request; attempt++) {
      if (await isAnswered(method, path)) {
        return true;
      }
      if (attempt === 0) {
        waiting();
      }
      await new Promise((done) => {
        request.wake = () => done(null);
        setTimeout(done, Math.min(shortestPause * 2 ** attempt, longestPause));
      });
    }
    return false;
  } finally {
    if (pending.get(path) === request) {
      pending.delete(path);
    }
  }
}

/** @param {string} method @param {string} path */
async function isAnswered(method, path) {
  try {
    await ask(method, path);
    return true;
  } catch (e) {
    if (isTemporary(e)) {
      return false;
    }
    throw e;
  }
}

/**
 * reloadWhenConnected loads a view again when the connection is back, if an outage was the cause and it is still shown.
 * @param {unknown} error @param {Element} view @param {() => unknown} load
 */
export function reloadWhenConnected(error, view, load) {
  if (isTemporary(error)) {
    unloaded.set(view, load);
  }
}

/** retryNow repeats all that waits, because the connection is back. */
export function retryNow() {
  pending.forEach((request) => request.wake());
  const shown = [...unloaded].filter(([view]) => view.isConnected);
  unloaded.clear();
  shown.forEach(([, load]) => load());
}

/** cancelRetries gives up all requests, so that none is sent in the name of the next user. */
export function cancelRetries() {
  pending.clear();
  unloaded.clear();
}
