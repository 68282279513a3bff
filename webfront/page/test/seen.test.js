import assert from "node:assert/strict";
import { test } from "node:test";

import { endsInView } from "../client/reading/seen.js";

test("a message is seen when its end is in view", () => {
  const view = { top: 100, bottom: 500 };
  for (const [top, bottom, seen] of [
    [200, 240, true],
    [-900, 300, true],
    [460, 503, true],
    [480, 520, false],
    [60, 103, false],
    [0, 900, false],
  ]) {
    assert.equal(endsInView({ top, bottom }, view), seen, `from ${top} to ${bottom}`);
  }
});
