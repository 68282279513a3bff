import assert from "node:assert/strict";
import process from "node:process";
import { test } from "node:test";

import { dayFields, endOf, periodOf, spoken, startOf } from "../console/days.js";

test("a day of the console is that of the command line, in every time zone", () => {
  for (const zone of ["Europe/Berlin", "America/Havana", "Pacific/Kiritimati"]) {
    process.env.TZ = zone;
    const period = [startOf("2024-10-27"), endOf("2024-10-27")];
    assert.deepEqual(period, ["2024-10-27T00:00:00Z", "2024-10-27T23:59:59.999999999Z"], zone);
    assert.deepEqual(periodOf(...period), ["2024-10-27", "2024-10-27"], zone);
    assert.match(spoken("2024-10-27T23:30:00Z"), /^27 Oct 2024.* 23:30:00 UTC$/u, zone);
  }
});

test("a period that is not one of whole days keeps its times", () => {
  const times = ["2024-10-26T22:00:00Z", "2024-10-27T22:59:59.999999999Z"];
  const [start, end] = periodOf(...times);
  assert.deepEqual([startOf(start), endOf(end)], times);
  assert.equal(String(dayFields("since", "until", [start, "2024-10-27"]).map((f) => f.kind)), "time,date");
});

test("what is no day is left for the server to refuse", () => {
  assert.deepEqual([endOf("monday"), endOf(""), endOf(null), startOf("monday")], ["monday", "", "", "monday"]);
});
