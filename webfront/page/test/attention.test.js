import assert from "node:assert/strict";
import { test } from "node:test";

import { Attention, idleAfter } from "../client/reading/attention.js";

const inFront = { hidden: false, focused: true };

test("only a window in front that was used lately is watched", () => {
  const attention = new Attention(0);
  assert.equal(attention.isWatching(inFront, idleAfter - 1), true);
  assert.equal(attention.isWatching(inFront, idleAfter), false);
  assert.equal(attention.isWatching({ hidden: true, focused: true }, 0), false);
  assert.equal(attention.isWatching({ hidden: false, focused: false }, 0), false);
});

test("the first input after a pause is a return, and the next one is not", () => {
  const attention = new Attention(0);
  assert.equal(attention.noteInput(idleAfter - 1), false);
  assert.equal(attention.noteInput(3 * idleAfter), true);
  assert.equal(attention.noteInput(3 * idleAfter + 1), false);
  assert.equal(attention.isWatching(inFront, 3 * idleAfter + 2), true);
});

test("a clock that is set back does not make a pause shorter", () => {
  assert.equal(new Attention(3_600_000).isIdle(60_000), true);
});
