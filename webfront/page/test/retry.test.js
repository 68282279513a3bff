import { Browser, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Refusal } from "../client/server/api.js";
import { askUntilAnswered, cancelRetries, reloadWhenConnected, retryNow } from "../client/server/retry.js";

test("a request is repeated until it is answered, and a refusal ends it", async () => {
  const browser = new Browser();
  let waits = 0;
  const refused = assert.rejects(askUntilAnswered("PUT", "/a", () => waits++));
  await browser.requests[0].fail();
  await browser.pass(1000);
  await browser.requests[0].fail();
  retryNow();
  await settle();
  await browser.requests[0].answer({ code: "denied" }, 403);
  await refused;
  assert.equal(waits, 1);
});

test("only the newest wish is repeated, and none after the sign-out", async () => {
  const browser = new Browser();
  for (const method of ["PUT", "DELETE"]) {
    askUntilAnswered(method, "/a", () => {});
    await browser.requests[0].fail();
  }
  await browser.pass(1000);
  const methods = browser.requests.map((r) => r.method);
  assert.deepEqual(methods, ["DELETE"]);
  await browser.requests[0].fail();
  cancelRetries();
  await browser.pass(60_000);
  assert.deepEqual(browser.requests, []);
});

test("a view is loaded again once, if an outage was the cause and it is still shown", () => {
  const loaded = [];
  const outage = new Refusal(0, "unreachable", "");
  reloadWhenConnected(outage, { isConnected: true }, () => loaded.push("shown"));
  reloadWhenConnected(outage, { isConnected: false }, () => loaded.push("closed"));
  reloadWhenConnected(new Refusal(403, "denied", ""), { isConnected: true }, () => loaded.push("refused"));
  retryNow();
  retryNow();
  assert.deepEqual(loaded, ["shown"]);
});
