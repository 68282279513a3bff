import { alice, message, room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { salutation } from "../client/suggestions.js";

test("a reply mentions an author who would not be told otherwise", () => {
  const begins = (fields, direct) => salutation(message(1, fields), { me: alice, room: room({ direct }) });
  assert.equal(begins({}), "@bob ");
  assert.equal(begins({ by: { address: "bob@partner.test" } }), "@bob@partner.test ");
  assert.deepEqual([begins({ by: alice }), begins({ importer: alice }), begins({}, true)], ["", "", ""]);
});
