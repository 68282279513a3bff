import { room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { isReadingPlace, resumedPlace } from "../client/reading/readingplace.js";

const place = (fields) => ({ room: "lobby", message: 40, offset: 0, read: 45, unread: true, ...fields });
const lobby = (read, last) => room({ read, last, may_enter: true });

test("a visit replaces the reading place only if nothing is unread", () => {
  assert.equal(isReadingPlace(place({ visited: true })), false);
  assert.equal(isReadingPlace(place({ visited: true, unread: false })), true);
  assert.equal(isReadingPlace(place()), true);
});

test("a room opens at its reading place until that is outdated", () => {
  assert.equal(resumedPlace(place(), lobby(45, 100))?.message, 40);
  assert.equal(resumedPlace(place({ unread: false }), lobby(45, 45))?.message, 40);
  assert.equal(resumedPlace(place(), lobby(60, 100)), undefined, "read on elsewhere");
  assert.equal(resumedPlace(place({ unread: false }), lobby(45, 46)), undefined, "new messages");
  assert.equal(resumedPlace(place({ message: null }), lobby(45, 45)), undefined, "at the end");
  assert.equal(resumedPlace(place(), undefined), undefined, "an unknown room");
});
