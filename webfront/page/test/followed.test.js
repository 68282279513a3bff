import { Browser } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { FollowedThreads } from "../client/threads/followed.js";
import { ThreadMarks } from "../client/threads/threadmarks.js";

const thread = { room: "r", root: 1, following: true, from: 4, unread: 3, offset: 10 };
const known = { replies: [2, 4, 6, 8], from: 0 };

function following() {
  const threads = new FollowedThreads();
  threads.begin([thread]);
  return threads;
}

test("the read position does not pass a reply that was not in view", () => {
  const threads = following();
  assert.equal(threads.see("r", 1, [8], known), 0);
  assert.equal(threads.see("r", 1, [2, 4], known), 4);
  assert.deepEqual(
    known.replies.filter((id) => threads.isUnread("r", 1, id)),
    [6],
  );
  assert.equal(threads.unread("r", 1), 1);
  assert.equal(threads.see("r", 1, [6], known), 8);
});

test("the read position stays while earlier unread replies are not loaded", () => {
  assert.equal(following().see("r", 1, [6, 8], { replies: [6, 8], from: 6 }), 0);
});

test("a late answer does not undo what the stream has told", () => {
  const threads = following();
  threads.take({ ...thread, following: false, offset: 9 });
  assert.equal(threads.follows("r", 1), true);
  threads.take({ ...thread, following: false, from: 0, unread: 0, offset: 11 });
  assert.equal(threads.follows("r", 1), false);
});

test("a new stream replaces the counts, and rooms can be left out of the total", () => {
  const threads = following();
  threads.begin([{ ...thread, room: "muted", unread: 2 }]);
  assert.equal(threads.unread("r", 1), 0);
  assert.equal(threads.follows("r", 1), true);
  assert.deepEqual([threads.total(() => true), threads.total((room) => room !== "muted")], [2, 0]);
});

test("the first read position of a thread is reported at once, whatever the date", async () => {
  for (const day of [1, 26]) {
    const browser = Object.assign(new Browser(), { now: Date.UTC(2026, 0, day) });
    new ThreadMarks(following(), () => null).read("r", 1, 6);
    await browser.pass(0);
    assert.deepEqual(browser.requests[0]?.body, { read: 6 });
  }
});
