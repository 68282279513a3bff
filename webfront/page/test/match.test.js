import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { KeyboardLayout, matcher, Rank } from "../client/search/match.js";

test("the whole name comes first, then beginnings", () => {
  const ranks = ["ÖPS", "opsec", "it-ops", "devops", "lobby"].map(matcher("ops"));
  assert.deepEqual(ranks, [Rank.whole, Rank.beginning, Rank.wordBeginnings, Rank.inside, Rank.none]);
});

test("separators, the order of words and one typo are forgiven", () => {
  for (const [query, name, rank] of [
    ["dev back", "dev-backend", Rank.beginning],
    ["night_shift", "Night Shift", Rank.beginning],
    ["ledger mig", "proj-ledger-migration", Rank.wordBeginnings],
    ["back dev", "dev-backend", Rank.wordBeginnings],
    ["devback", "dev-backend", Rank.inside],
    ["🎉", "party 🎉", Rank.inside],
    ["plm", "proj-ledger-migration", Rank.abbreviation],
    ["bakcend", "dev-backend", Rank.typo],
    ["dev bakend", "dev-backend", Rank.typo],
    ["backkend", "dev-backend", Rank.typo],
    ["bacjend", "dev-backend", Rank.typo],
    ["dev front", "dev-backend", Rank.none],
    ["inc 4712", "inc-4711", Rank.none],
    ["-", "lobby", Rank.none],
  ]) {
    assert.equal(matcher(query)(name), rank, `${query} in ${name}`);
  }
});

test("a name that was typed on another layout is read as Latin letters", () => {
  const layout = new KeyboardLayout();
  layout.learn({ key: "щ", code: "KeyO" });
  layout.learn({ key: "з", code: "KeyP" });
  layout.learn({ key: "ы", code: "KeyS" });
  assert.equal(layout.toLatin("щзы 2"), "ops 2");
});
