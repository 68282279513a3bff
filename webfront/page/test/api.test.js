import { Browser } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { ask } from "../client/server/api.js";

test("a request is repeated when a busy server has asked for it", async () => {
  const browser = new Browser();
  const asked = ask("GET", "/me");
  await browser.requests[0].answer({ code: "unavailable", retry_after: 3 }, 503);
  await browser.pass(2999);
  assert.equal(browser.requests.length, 0);
  await browser.pass(1001);
  await browser.requests[0].answer({ name: "Alice" });
  assert.deepEqual(await asked, { name: "Alice" });
});

test("a request whose outcome is unknown is not repeated", async () => {
  const browser = new Browser();
  const refused = assert.rejects(ask("POST", "/rooms", {}), { status: 503 });
  await browser.requests[0].answer({ code: "unavailable" }, 503);
  await refused;
});

test("a caller that shows the pause waits for a full server as long as it takes", async () => {
  const browser = new Browser();
  /** @type {string[]} */
  const notices = [];
  const asked = ask("POST", "/session", {}, { onBusy: (notice) => notices.push(notice) });
  for (let i = 0; i < 10; i++) {
    await browser.requests[0].answer({ code: "unavailable", retry_after: 15 }, 503);
    assert.match(notices[i], /busy.*15/u);
    await browser.pass(16_000);
  }
  await browser.requests[0].answer({ name: "Alice" });
  assert.deepEqual(await asked, { name: "Alice" });
});

test("a refusal of the API for administrators is shown without its rule number", async () => {
  const browser = new Browser();
  const asked = ask("POST", "/invitations", {}, { prefix: "/api/v1" });
  const refused = assert.rejects(asked, { message: "The address is not valid.", rule: "D1" });
  await browser.requests[0].answer({ code: "invalid", rule: "D1", detail: "the address is not valid (rule D1)" }, 400);
  await refused;
});
