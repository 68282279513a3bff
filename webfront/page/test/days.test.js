import assert from "node:assert/strict";
import process from "node:process";
import { test } from "node:test";

import { dayOf, endOf, startOf } from "../console/days.js";

test("a day of the console ends just before the next one begins, also when the clocks change", () => {
  for (const [zone, day, start, end] of [
    ["Europe/Berlin", "2024-10-27", "2024-10-26T22", "2024-10-27T22"],
    ["Africa/Cairo", "2024-10-31", "2024-10-30T21", "2024-10-31T21"],
    ["America/Havana", "2024-11-02", "2024-11-02T04", "2024-11-03T03"],
    ["America/Havana", "2024-11-03", "2024-11-03T04", "2024-11-04T04"],
    ["America/Santiago", "2024-09-07", "2024-09-07T04", "2024-09-08T03"],
    ["America/Santiago", "2024-09-08", "2024-09-08T04", "2024-09-09T02"],
  ]) {
    process.env.TZ = zone;
    assert.deepEqual([startOf(day), endOf(day)], [start + ":00:00.000Z", end + ":59:59.999999999Z"], zone);
    assert.deepEqual([dayOf(startOf(day)), dayOf(endOf(day))], [day, day], zone);
  }
});

test("what is no day is left for the server to refuse", () => {
  assert.deepEqual([endOf("monday"), endOf(""), endOf(null), startOf("monday")], ["monday", "", "", "monday"]);
});
