import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { AutoScroll } from "../client/reading/autoscroll.js";
import { glance } from "../client/reading/position.js";

const watched = { visible: true, watching: true, idle: false };
const unfocused = { ...watched, watching: false };
const idle = { ...unfocused, idle: true };

function stopped(wasFollowing) {
  const autoScroll = new AutoScroll({ anchor: { id: 7, offset: 60 }, atEnd: false }, () => {});
  autoScroll.noteStop(wasFollowing);
  return autoScroll;
}

test("a list that was hidden moves on when it is visible and nobody watches it", () => {
  const autoScroll = stopped(true);
  const answers = [{ ...idle, visible: false }, watched, unfocused, idle].map((page) => autoScroll.resumes(page));
  assert.deepEqual(answers, [false, false, true, false]);
});

test("a list that was opened at its unread messages waits until the user is idle", () => {
  const autoScroll = stopped(false);
  assert.deepEqual([autoScroll.resumes(unfocused), autoScroll.resumes(idle)], [false, true]);
});

test("a user who has scrolled is not pulled down", () => {
  const autoScroll = stopped(true);
  autoScroll.viewport.anchor = { id: 7, offset: 20 };
  assert.equal(autoScroll.resumes(idle), false);
});

test("a rush lasts until the messages have stood for a moment", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let settled = 0;
  const autoScroll = new AutoScroll({ atEnd: true }, () => settled++);
  assert.equal(autoScroll.noteRush(), true);
  t.mock.timers.tick(glance - 1);
  assert.equal(autoScroll.noteRush(), false);
  t.mock.timers.tick(glance - 1);
  assert.deepEqual([autoScroll.rushing, settled], [true, 0]);
  t.mock.timers.tick(1);
  assert.deepEqual([autoScroll.rushing, settled], [false, 1]);
});
