import assert from "node:assert/strict";
import { test } from "node:test";

import { UndoHistory } from "../client/writing/undo.js";

const atEnd = (text) => ({ text, start: text.length, end: text.length });

test("typing is one step, and each change by the client is another", () => {
  const history = new UndoHistory(atEnd(""));
  history.record(atEnd(":o"), "typing");
  history.record(atEnd(":ok"), "typing");
  history.record(atEnd("🆗"));
  history.record(atEnd("**🆗**"));
  history.record(atEnd("**🆗**!"), "typing");
  const undone = Array.from({ length: 5 }, () => history.undo().text);
  assert.deepEqual(undone, ["**🆗**", "🆗", ":ok", "", ""]);
  assert.equal(history.redo().text, ":ok");
});

test("typing at another place is a new step, and undo restores the selection", () => {
  const history = new UndoHistory(atEnd(""));
  history.record(atEnd("abc"), "typing");
  history.select(0, 3);
  history.record(atEnd("x"), "typing");
  assert.deepEqual(history.undo(), { text: "abc", start: 0, end: 3 });
});

test("only a real change ends the way forward", () => {
  const history = new UndoHistory(atEnd(""));
  history.record(atEnd("a"));
  history.record(history.undo());
  assert.equal(history.redo().text, "a");
  history.undo();
  history.record(atEnd("b"));
  assert.equal(history.redo().text, "b");
});
