import assert from "node:assert/strict";
import { test } from "node:test";

import { copiedText } from "../client/clipboard/copiedtext.js";

const part = (kind, ...parts) => ({ kind, parts });
const item = (mark, ...parts) => ({ kind: "item", mark, parts });

test("items keep their signs and numbers", () => {
  const list = part("block", item("+", part("block", "120k\n")), item("-", "250k\nagain"), item("7.", "fees"));
  assert.equal(copiedText(part("block", "Result:", list, "end")), "Result:\n+ 120k\n- 250k\n  again\n7. fees\nend");
  assert.equal(copiedText(part("block", item(undefined, "k"), item("-", ""))), "k");
});

test("struck words and quoted lines keep their marks", () => {
  assert.equal(copiedText(part("block", "We", part("struck", " do not "), "accept")), "We ~~do not~~ accept");
  assert.equal(copiedText(part("block", part("quote", "one\ntwo\n"), "mine")), "> one\n> two\nmine");
});

test("cells are separated by tabs, also empty ones", () => {
  const row = (...cells) => part("row", ...cells.map((text) => part("cell", text)));
  assert.equal(copiedText(part("block", row("", "Q1"), row("UK", part("struck", "5")))), "\tQ1\nUK\t~~5~~");
});
