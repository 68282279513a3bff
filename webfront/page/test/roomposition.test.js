import { alice, message, room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { RoomPosition } from "../client/reading/roomposition.js";
import { Timeline } from "../client/messages/timeline.js";

/** reading returns a room with ten messages that Alice has opened. */
function reading(read, target = null) {
  const line = Object.assign(new Timeline(room({ last: 10, read, may_enter: true })), { begun: true, newest: 10 });
  line.add(Array.from({ length: 10 }, (_, i) => message(i + 1)));
  const position = new RoomPosition(alice.address, target);
  position.shown(line);
  return { line, position };
}

/** look shows the messages from one id to another, and returns where the read marker belongs. */
function look({ line, position }, from, to) {
  const ids = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  position.see(line, { begun: ids, ended: ids });
  return position.readUpTo(line);
}

test("what is read: down to the last message in view, and all that was drawn at the end", () => {
  const page = reading(4);
  const { line, position } = page;
  assert.deepEqual([look(page, 1, 2), look(page, 3, 7), look(page, 7, 10)], [4, 7, 10]);
  line.heard(message(11, { replaces: 3 }));
  assert.equal(look(page, 7, 10), 11, "a correction is read with the last message");
  line.heard(message(12));
  assert.equal(look(page, 7, 10), 10, "it is not drawn yet");
  line.apart = true;
  position.lookAway();
  assert.equal(look(page, 5, 7), 7, "the end of older messages is not that of the room");
});

test("a message is read when its end was in view", () => {
  const { line, position } = reading(4);
  position.see(line, { begun: [5, 6, 7], ended: [5, 6] });
  assert.equal(position.readUpTo(line), 6);
});

test("a link does not make the messages before it read, also at the end of the room", () => {
  const page = reading(4, 8);
  assert.deepEqual([look(page, 7, 9), look(page, 8, 10)], [4, 4]);
  assert.equal(page.position.unreadAbove(page.line), 2);
  assert.equal(look(page, 4, 6), 10, "the user has scrolled up through them");
});

test("a jump down reads nothing that it has passed", () => {
  const page = reading(0);
  page.line.room.read = look(page, 1, 3);
  assert.deepEqual([look(page, 8, 10), page.position.unreadAbove(page.line)], [3, 4]);
});

test("a jump up reads nothing that is still ahead, until the gap was on the screen", () => {
  const page = reading(0, 8);
  assert.deepEqual([look(page, 7, 9), look(page, 1, 2), look(page, 5, 5)], [0, 2, 2]);
  assert.deepEqual([look(page, 3, 4), look(page, 6, 6)], [5, 9]);
});

test("a message that is taller than the view is read at its end", () => {
  const page = reading(0);
  look(page, 1, 3);
  page.position.see(page.line, { begun: [4], ended: [] });
  assert.deepEqual([page.position.readUpTo(page.line), look(page, 5, 6), look(page, 4, 4)], [3, 3, 6]);
});

test("what passes while the user looks away stays unread", () => {
  const page = reading(0);
  page.line.room.read = look(page, 1, 3);
  page.position.lookAway();
  assert.equal(look(page, 8, 10), 3);
});

test("a link to a correction leads to the first version, which may have to be fetched", () => {
  const { line, position } = reading(10, 11);
  line.heard(message(11, { replaces: 1 }));
  line.messages.shift();
  assert.deepEqual([position.aim(line, []), position.target], [1, 1]);
  assert.equal(position.aim(line, []), null, "it is asked for once");
});

test("a room begins at the oldest mention that was skipped, and reading goes on from there", () => {
  const page = reading(6);
  const { line, position } = page;
  assert.deepEqual([position.aim(line, [9]), position.target], [null, null]);
  assert.deepEqual([position.aim(line, [5, 3, 9]), position.target], [null, 3]);
  assert.equal(look(page, 2, 8), 8);
});

test("Back to the end of a room does not lead to a mention that was skipped", () => {
  const { line } = reading(10);
  const position = new RoomPosition(alice.address, null, { room: "lobby", message: null, offset: 0, read: 10 });
  assert.deepEqual([position.aim(line, [3]), position.target], [null, null]);
});

test("a mention is met in the place where its version is shown", () => {
  const { line, position } = reading(10);
  line.heard(message(11, { replaces: 6 }));
  line.messages.splice(0, 2);
  const sides = { 4: "above", 6: "in", 9: "below" };
  assert.deepEqual(
    position.meet(line, [1, 4, 9, 11, 30], (id) => sides[id] ?? null),
    { seen: [11], above: [1, 4], below: [9, 30], folded: [] },
  );
});

test("a version that is a new match is met in the place of the first one, although it mentions nobody", () => {
  const { line, position } = reading(10);
  Object.assign(line.find(6), { version: 14 });
  assert.deepEqual([position.placeOf(line, 14), position.placeOf(line, 13)], [6, 13]);
});
