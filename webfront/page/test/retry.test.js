import { Browser, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { askUntilAnswered, cancelRetries, retryNow } from "../client/retry.js";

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
