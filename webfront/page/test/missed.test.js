import { alice, room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { dueSince, isWanted, newestKnown } from "../client/notifications/missed.js";
import { State } from "../client/shell/state.js";

test("only urgent and direct messages that are newer than the lost connection, and unseen, have become due", () => {
  const state = new State({ ...alice, topic_feeds: [{ id: "important" }, { id: "globex", notify: true }] });
  const setRoom = (fields) => state.setRoom(room({ may_enter: true, last_new: fields.last, ...fields }));
  const match = (id, far) => {
    const rooms = { far: far.map((message) => [message, 100 + message, 0]) };
    state.matches.take({ [id]: { urgent: true, rooms } }, false, () => false);
  };
  setRoom({ last: 5 });
  setRoom({ id: "bob", direct: true, last: 2 });
  state.mentions.set("lobby", [4]);
  match("globex", [7]);
  const known = newestKnown(state);
  assert.deepEqual(dueSince(state, known), []);

  setRoom({ last: 9 });
  setRoom({ id: "bob", direct: true, last: 5, read: 3 });
  setRoom({ id: "eve", direct: true, last: 1 });
  state.mentions.set("lobby", [2, 4, 8]); // 2 was marked as unread on another device
  state.mentions.set("bob", [5]);
  match("globex", [7, 8]);
  match("important", [9]); // the user has turned its notifications off
  const due = dueSince(state, known).map((one) => Object.values(one).join(" "));
  assert.deepEqual(due, ["lobby 8 true", "bob 4 false", "bob 5 true", "eve 1 false", "far 8 true"]);
});

test("levels and Do not disturb silence missed messages", () => {
  for (const [urgent, fields, preferences, wanted] of [
    [true, {}, {}, true],
    [true, { notify: "none" }, {}, false],
    [true, {}, { notify: "none" }, false],
    [true, { notify: "mentions" }, { notify: "none" }, true],
    [true, {}, { do_not_disturb_until: "2030-01-02T00:00Z" }, false],
    [false, { direct: true }, { notify: "none" }, true],
    [false, { direct: true, notify: "mentions" }, {}, false],
    [false, { direct: true, notify: "none" }, {}, false],
  ]) {
    const got = isWanted({ urgent }, room(fields), preferences, new Date("2030-01-01T00:00Z"));
    assert.equal(got, wanted, JSON.stringify([urgent, fields, preferences]));
  }
});
