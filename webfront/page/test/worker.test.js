import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

const source = readFileSync(new URL("../client/notifications/worker.js", import.meta.url), "utf8");

/**
 * opened returns the address to which a click on the notification of a request leads.
 * @param {object | null} offer the answer of the node; null: it cannot be reached
 */
function opened(offer) {
  return new Promise((resolve) => {
    /** @type {Record<string, (e: object) => void>} */
    const listeners = {};
    const self = {
      AbortSignal,
      clients: { openWindow: resolve },
      addEventListener: (/** @type {string} */ type, /** @type {any} */ listener) => (listeners[type] = listener),
    };
    const fetch = async () => (offer ? { ok: true, json: () => offer } : Promise.reject(new Error("offline")));
    runInNewContext(source, { self, fetch });
    listeners.notificationclick({ notification: { close() {}, data: { approval: 7 } }, waitUntil() {} });
  });
}

test("the notification of a request opens the console only where there is one", async () => {
  assert.equal(await opened({ console: "/admin" }), "/admin#/approvals");
  assert.equal(await opened(null), "/admin#/approvals");
  assert.equal(await opened({}), "/");
});

test("the last push says in the user's language that the sign-in has ended", async () => {
  const shown = await new Promise((resolve) => {
    const push = { data: { json: () => ({ signed_out: true }) }, waitUntil() {} };
    /** @type {(title: string, options: object) => void} */
    const showNotification = (_, options) => resolve(options);
    const self = {
      registration: { showNotification, getNotifications: () => [] },
      addEventListener: (/** @type {string} */ type, /** @type {any} */ listener) => type === "push" && listener(push),
    };
    runInNewContext(source, { self, URLSearchParams, location: { search: "?out=Abgemeldet" } });
  });
  assert.deepEqual({ ...shown }, { body: "Abgemeldet", tag: "account" });
});
