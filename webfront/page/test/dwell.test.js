import assert from "node:assert/strict";
import { test } from "node:test";

import { Dwell, dwellTime } from "../client/reading/dwell.js";

test("what a jump brings into view must stay there", () => {
  const dwell = new Dwell();
  assert.deepEqual(dwell.passing([8, 9], false, 0), []);
  assert.deepEqual(dwell.passing([6, 7, 8], true, 10), [6, 7]);
  assert.deepEqual(dwell.passing([1, 2], true, 20), [1, 2]);
  assert.deepEqual(dwell.passing([1, 2], false, 19 + dwellTime), [1, 2]);
  assert.deepEqual(dwell.passing([1, 2], false, 20 + dwellTime), []);
  assert.deepEqual(dwell.passing([6, 7], true, 1000), [6, 7], "their first passing does not count");
});
