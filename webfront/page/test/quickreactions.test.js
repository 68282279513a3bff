import "./browser.mjs";

import assert from "node:assert/strict";
import test from "node:test";

import { mostUsed } from "../client/messages/quickreactions.js";

test("the most used reactions replace the defaults", () => {
  assert.deepEqual(mostUsed([]), ["👍", "✅", "👀"]);
  assert.deepEqual(mostUsed(["🚀"]), ["👍", "✅", "👀"]);
  assert.deepEqual(mostUsed(["🎉", "🚀", "🚀", "🎉", "🚀"]), ["🚀", "🎉", "👍"]);
});
