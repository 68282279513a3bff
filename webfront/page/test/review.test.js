import { Browser } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { quarter } from "../console/days.js";
import { DisplayGuard, quietTime } from "../console/reviewguard.js";
import { ReviewQueue } from "../console/reviewqueue.js";

const usual = { room_id: "lobby", at: "2026-03-01T23:59:00Z", status: "open", bulk_allowed: true, sources: ["sample"] };
const item = (id, fields) => ({ item: id, ...usual, ...fields });
const ids = (items) => items.map((one) => one.item).join(" ");

test("items are grouped by room and day, across pages", () => {
  const queue = new ReviewQueue();
  queue.add([item("a"), item("b", { room_id: "desk" }), item("c", { at: "2026-03-02T00:00:00Z" })]);
  queue.add([item("d")]);
  assert.deepEqual([...queue.groups.values()].map(ids), ["a d", "b", "c"]);
});

test("skipped items come again at the end, and decided ones can still be reached", () => {
  const queue = new ReviewQueue();
  const [a, b, c] = [item("a"), item("b"), item("c")];
  queue.add([a, b, c]);
  queue.update("b", "escalated");
  assert.equal(queue.nextWaiting(b), c);
  queue.update("c", "no-issue");
  assert.equal(queue.nextWaiting(c), a);
  queue.update("a", "no-issue");
  assert.equal(queue.nextWaiting(a), undefined);
  assert.equal(queue.neighbour(undefined, -1), c);
});

test("bulk takes at most 50 open items of one group, and none that the server excludes", () => {
  const queue = new ReviewQueue();
  const fitting = Array.from({ length: 60 }, (_, i) => item(String(i)));
  queue.add([item("report", { bulk_allowed: false }), item("closed"), item("other", { room_id: "desk" }), ...fitting]);
  queue.update("closed", "violation");
  assert.equal(ids(queue.bulkWith(fitting[0])), ids(fitting.slice(0, 50)));
  assert.equal(ids(queue.bulkWith(fitting[54])), ids(fitting.slice(5, 55)));
});

test("a series of key presses decides nothing, however long it is", async () => {
  const browser = new Browser();
  const guard = new DisplayGuard(() => {});
  guard.displayed();
  for (let press = 0; press < 20; press++) {
    await browser.pass(quietTime - 1);
    assert.equal(guard.admits(), false);
  }
  await browser.pass(quietTime);
  assert.equal(guard.admits(), true);
});

test("the time that one item was displayed does not count for the next", async () => {
  const browser = new Browser();
  const guard = new DisplayGuard(() => {});
  guard.displayed();
  guard.lock();
  await browser.pass(10 * quietTime);
  assert.equal(guard.admits(), false);
});

test("reports stay before the other items of their rooms", () => {
  const queue = new ReviewQueue();
  const sources = ["reported"];
  queue.add([item("a", { sources }), item("b", { sources, room_id: "desk" }), item("c")]);
  assert.equal(ids(queue.items), "a b c");
});

test("quarters are those of the calendar, in UTC", () => {
  const now = new Date("2028-03-31T23:59:59Z");
  assert.deepEqual(quarter(now, 0), { since: "2028-01-01", until: "2028-03-31" });
  assert.deepEqual(quarter(now, 1), { since: "2027-10-01", until: "2027-12-31" });
});
