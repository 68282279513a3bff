import assert from "node:assert/strict";
import { test } from "node:test";

import { isPaused, reminderTimes } from "../client/reminders/remindertimes.js";

test("tomorrow and Monday are mornings in the future", () => {
  for (const [today, monday] of [
    [4, 11],
    [8, 11],
    [10, 11],
    [11, 18],
  ]) {
    const times = reminderTimes(new Date(2027, 0, today, 23, 50));
    assert.deepEqual(times.tomorrow, new Date(2027, 0, today + 1, 9));
    assert.deepEqual(times.monday, new Date(2027, 0, monday, 9));
  }
});

test("Do not disturb and quiet hours silence a reminder", () => {
  const now = new Date("2027-01-05T23:00:00Z");
  const quiet = (/** @type {string} */ from, /** @type {string} */ to) =>
    isPaused({ quiet_hours: { from, to, zone: "Europe/Berlin" } }, now);
  assert.deepEqual([quiet("22:00", "07:00"), quiet("00:00", "01:00")], [true, true]);
  assert.deepEqual([quiet("22:00", "00:00"), quiet("00:01", "23:00")], [false, false]);
  assert.equal(isPaused({}, now), false);
  assert.equal(isPaused({ do_not_disturb_until: "2027-01-05T23:00:00Z" }, now), false);
  assert.equal(isPaused({ do_not_disturb_until: "2027-01-05T23:00:01Z" }, now), true);
});
