import { room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { roomSign } from "../client/rooms/header.js";

test("a room whose privacy is not known does not look public", () => {
  const signs = ["open", "closed", ""].map((privacy) => roomSign(room({ privacy })));
  assert.deepEqual(signs, ["hash", "lock", "chat"]);
});
