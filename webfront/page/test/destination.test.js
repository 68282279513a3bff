import assert from "node:assert/strict";
import { test } from "node:test";

import { EarlyText } from "../client/writing/destination.js";

/** typed returns the text after these keys. A line feed is Enter. */
function typed(keys) {
  const early = new EarlyText();
  for (const key of keys) {
    if (key === "\n") {
      early.enter();
    } else {
      early.text += key;
    }
  }
  return early;
}

const empty = { confirmed: true, draft: "", busy: false };

test("Enter sends to the conversation that was chosen", () => {
  assert.deepEqual(typed("I quit\n\n").deliverTo(empty), { draft: "I quit", send: true });
  assert.deepEqual(typed("one\ntwo\n").deliverTo(empty), { draft: "one\ntwo", send: true });
});

test("a text that is not finished stays a draft", () => {
  assert.deepEqual(typed("I quit ").deliverTo(empty), { draft: "I quit ", send: false });
  assert.deepEqual(typed("one\ntw").deliverTo(empty), { draft: "one\ntw", send: false });
  assert.deepEqual(typed("\n").deliverTo(empty), { draft: "", send: false });
});

test("nothing is sent to a conversation that the user has not seen, or together with something older", () => {
  const early = typed("I quit\n");
  assert.deepEqual(early.deliverTo({ ...empty, confirmed: false }), { draft: "I quit", send: false });
  assert.deepEqual(early.deliverTo({ ...empty, busy: true }), { draft: "I quit", send: false });
  assert.deepEqual(early.deliverTo({ ...empty, draft: "old" }), { draft: "old\nI quit", send: false });
  early.doubtful = true;
  assert.deepEqual(early.deliverTo(empty), { draft: "I quit", send: false });
});
