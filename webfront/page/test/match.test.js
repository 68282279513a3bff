import "./browser.mjs";

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { KeyboardLayout, matcher, Rank, spellsOut } from "../client/search/match.js";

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

test("the page ranks names as the server does", () => {
  const table = new URL("../../../internal/text/namematch/testdata/ranks.json", import.meta.url);
  for (const [query, name, want] of JSON.parse(readFileSync(table, "utf8"))) {
    const rank = matcher(query)(name);
    assert.equal(rank > Rank.inside ? Rank.none : rank, Rank[want], `${query} in ${name}`);
  }
});

test("words after a name are no part of it", () => {
  for (const [text, name, want] of [
    ["tom b", "Tom Baker", true],
    ["moreau claire d", "Claire Dupont-Moreau", true],
    ["tom t", "Tom Baker", false],
    ["tom ?", "Tom Baker", false],
    ["oksana petrov ok", "Oksana Petrov", false],
  ]) {
    assert.equal(spellsOut(text, name), want, text);
  }
});
