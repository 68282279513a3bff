import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { endOfPause } from "../client/notifications/donotdisturb.js";

process.env.TZ = "Europe/Berlin";

test("a pause until the morning ends at the next 8:00 on the user's clock", () => {
  const morningAfter = (time) => endOfPause("morning", new Date(time));
  assert.equal(morningAfter("2027-01-10T23:30:00+01:00"), "2027-01-11T07:00:00.000Z");
  assert.equal(morningAfter("2027-01-11T00:30:00+01:00"), "2027-01-11T07:00:00.000Z");
  assert.equal(morningAfter("2027-03-27T20:00:00+01:00"), "2027-03-28T06:00:00.000Z"); // the clocks go forward
});

test("a pause of some minutes keeps its length when the clocks change", () => {
  assert.equal(endOfPause("120 minutes", new Date("2027-03-28T00:30:00Z")), "2027-03-28T02:30:00.000Z");
});
