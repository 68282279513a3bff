import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Following } from "../client/reading/following.js";
import { glance } from "../client/reading/position.js";

const watched = { visible: true, watching: true, idle: false };
const unfocused = { ...watched, watching: false };
const idle = { ...unfocused, idle: true };

function stopped(wasFollowing) {
  const following = new Following({ anchor: { id: 7, offset: 60 }, atEnd: false }, () => {});
  following.noteStop(wasFollowing);
  return following;
}

test("a list that was hidden moves on when it is visible and nobody watches it", () => {
  const following = stopped(true);
  const answers = [{ ...idle, visible: false }, watched, unfocused, idle].map((page) => following.resumes(page));
  assert.deepEqual(answers, [false, false, true, false]);
});

test("a list that was opened at its unread messages waits until the user is idle", () => {
  const following = stopped(false);
  assert.deepEqual([following.resumes(unfocused), following.resumes(idle)], [false, true]);
});

test("a user who has scrolled is not pulled down", () => {
  const following = stopped(true);
  following.viewport.anchor = { id: 7, offset: 20 };
  assert.equal(following.resumes(idle), false);
});

test("a rush lasts until the messages have stood for a moment", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let settled = 0;
  const following = new Following({ atEnd: true }, () => settled++);
  assert.equal(following.noteRush(), true);
  t.mock.timers.tick(glance - 1);
  assert.equal(following.noteRush(), false);
  t.mock.timers.tick(glance - 1);
  assert.deepEqual([following.rushing, settled], [true, 0]);
  t.mock.timers.tick(1);
  assert.deepEqual([following.rushing, settled], [false, 1]);
});
