import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { mentionByAddress, personMatcher } from "../client/people/person.js";
import { Rank } from "../client/search/match.js";

const tom = { name: "Tom Baker", address: "tbaker@example.com" };

test("a mention keeps the domain unless it is the writer's", () => {
  assert.equal(mentionByAddress(tom, { address: "ann@example.com" }), "@tbaker");
  assert.equal(mentionByAddress(tom, { address: "ann@example.org" }), "@tbaker@example.com");
});

test("people are found by name and account, and by domain only after an @", () => {
  const ranks = ["baker tom", "tbaker", "example", "tbaker@ex"].map((query) => personMatcher(query)(tom));
  assert.deepEqual(ranks, [Rank.wordBeginnings, Rank.whole, Rank.none, Rank.beginning]);
});
