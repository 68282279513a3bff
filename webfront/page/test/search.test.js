import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Refusal } from "../client/api.js";
import { places, refused } from "../client/search.js";

test("the words of a hit are marked in all their usual forms", () => {
  for (const [wanted, text, marked] of [
    ["cafe", "im Café Ü", "Café"],
    ["strasse", "die Straße ist gesperrt", "Straße"],
    ["strasse", "STRAẞE big", "STRAẞE"],
    ["Straße", "die Strasse", "Strasse"],
    ["かたかな", "ｶﾀｶﾅ half", "ｶﾀｶﾅ"],
    ["ガス", "ｶﾞｽ half", "ｶﾞｽ"],
    ["οδος", "Η ΟΔΟΣ", "ΟΔΟΣ"],
    ["lodz", "w Łodzi", "Łodz"],
    ["don't", "I don’t", "don’t"],
    ["مدرسه", "في مدرسة", "مدرسة"],
  ]) {
    const got = places(text, wanted).map(([from, to]) => text.slice(from, to));
    assert.deepEqual(got, [marked], wanted);
  }
});

test("a refused search shows the reason", () => {
  assert.match(refused(new Refusal(400, "invalid", "before:gestern is not a day")), /^Search for one .*before:gestern is not a day/u);
});
