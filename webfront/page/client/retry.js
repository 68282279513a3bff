// Requests that can be repeated without harm, such as a reaction or a pin. They wait for the server while the page is open.

import { ask, Refusal } from "./api.js";

const shortestPause = 1000; // milliseconds
const longestPause = 15_000;

/** @type {Map<string, {wake: () => void}>} the newest request for each path */
const pending = new Map();

/**
 * askUntilAnswered sends a request, and repeats it until the server accepts or refuses it. A later request for the
 * same path takes its place.
 * @param {"PUT" | "DELETE"} method @param {string} path
 * @param {() => void} waiting is called once, if the first attempt fails
 */
export async function askUntilAnswered(method, path, waiting) {
  const request = { wake() {} };
  pending.set(path, request);
  try {
    for (let attempt = 0; pending.get(path) === request; attempt++) {
      if (await isAnswered(method, path)) {
        return;
      }
      if (attempt === 0) {
        waiting();
      }
      await new Promise((done) => {
        request.wake = () => done(null);
        setTimeout(done, Math.min(shortestPause * 2 ** attempt, longestPause));
      });
    }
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
    if (e instanceof Refusal && e.again) {
      return false;
    }
    throw e;
  }
}

/** retryNow ends the pauses, because the connection is back. */
export const retryNow = () => pending.forEach((request) => request.wake());

/** cancelRetries gives up all requests, so that none is sent in the name of the next user. */
export const cancelRetries = () => pending.clear();
