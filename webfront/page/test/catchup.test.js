import assert from "node:assert/strict";
import { test } from "node:test";

import { alice, room } from "./browser.mjs";

import { newestKnown } from "../client/reading/catchup.js";
import { inParts } from "../client/reading/catchuprequests.js";
import { keepOrder } from "../client/reading/unreadview.js";
import { isFinished, roomRows } from "../client/reading/summary.js";
import { Marks } from "../client/reading/marks.js";
import { State } from "../client/shell/state.js";

function desk() {
  const state = new State(alice);
  const rooms = {
    plain: {},
    read: { read: 3 },
    muted: { notify: "none" },
    replies: { read: 3 },
    called: {},
    named: {},
    direct: { direct: true },
  };
  Object.entries(rooms).forEach(([id, more]) =>
    state.setRoom(room({ id, last: 3, last_new: 3, may_enter: true, ...more })),
  );
  state.mentions.set("called", [1, 2]).set("named", [2]);
  state.notePersonal("named", [2]);
  for (const id of ["replies", "muted"]) {
    state.threads.take({ room: id, root: 1, following: true, from: 2, unread: 2, last: 4, offset: 1 });
  }
  const marks = new Marks(state, { room() {}, changed() {}, async flushThreads() {} });
  return { state, marks, rooms: [...state.rooms.values()] };
}

function recordRequests(t, answer) {
  const requests = [];
  t.mock.method(globalThis, "fetch", async (url, { body }) => {
    requests.push([url.replace("/chat/v1", ""), JSON.parse(body)]);
    return Response.json(answer ?? { rooms: [{ part: requests.length }] });
  });
  return requests;
}

test("personal mentions come before calls to everybody, and the replies of a muted room do not count", () => {
  const { state, rooms } = desk();
  const order = roomRows(state, rooms).map((waiting) => waiting.room.id);
  assert.deepEqual(order, ["direct", "named", "called", "plain", "replies"]);
  assert.equal(state.unreadReplies, 2);
});

test("a reply that is counted already is marked, even if its room has not heard of it", () => {
  const { state, rooms } = desk();
  assert.equal(newestKnown(state, rooms).get("replies"), 4);
});

test("large items make smaller requests", () => {
  const sizes = inParts(Array(5).fill("x".repeat(90_000))).map((part) => part.length);
  assert.deepEqual(sizes, [2, 2, 1]);
});

test("all of 1,001 rooms are marked as they were at the click, and all are undone", async (t) => {
  const { marks } = desk();
  const requests = recordRequests(t);
  const rooms = Array.from({ length: 1001 }, (_, i) => room({ id: "r" + i, last: 3 }));
  const marked = marks.readAll(rooms, { keepUrgent: true });
  rooms[1000].last = 4;
  assert.equal(await marked, true);
  await marks.undo();
  assert.deepEqual(requests.slice(1), [
    ["/catch-up", { rooms: { r1000: 3 }, keep_urgent: true }],
    ["/catch-up/undo", { rooms: [{ part: 1 }] }],
    ["/catch-up/undo", { rooms: [{ part: 2 }] }],
  ]);
  assert.equal(marks.undoable, 0);
});

test("topic feeds are marked up to the newest match that the tab knows, and Undo includes them", async (t) => {
  const { state, marks } = desk();
  const requests = recordRequests(t, { topic_feeds: { bonds: 5 } });
  state.matches.take({ bonds: { rooms: { plain: [[2, 70]], named: [[1, 60]] } } }, false, () => false);
  await marks.readAll(state.known(["plain"]), { topicFeeds: ["bonds", "empty"], keepUrgent: true });
  await marks.undo();
  assert.deepEqual(requests, [
    ["/catch-up", { rooms: { plain: 3 }, keep_urgent: true }],
    ["/catch-up", { topic_feeds: { bonds: 70 } }],
    ["/catch-up/undo", { topic_feeds: { bonds: 5 } }],
  ]);
});

test("markings are undone one by one, or back to an earlier one, but not the threads of the open room", async (t) => {
  const { state, marks } = desk();
  const requests = recordRequests(t);
  const undone = () => requests.filter(([path]) => path.endsWith("undo")).map(([, body]) => body.rooms[0].part);
  for (const id of ["plain", "named", "called"]) {
    await marks.readAll(state.known([id]));
  }
  await new Promise((done) => {
    marks.on.changed = done;
    marks.readReplies(state.rooms.get("replies"));
  });
  await marks.undo();
  assert.deepEqual(undone(), [3]);
  await marks.undo(0);
  assert.deepEqual(undone(), [3, 2, 1]);
});

test("an archived room stays in the list while replies are unread", () => {
  const { state, rooms } = desk();
  const finished = rooms.filter((one) => isFinished(state, { ...one, read_only: true })).map((one) => one.id);
  assert.deepEqual(finished, ["read", "muted"]);
});

test("under the pointer, a new direct message moves no line", () => {
  const { state, rooms } = desk();
  const order = keepOrder(roomRows(state, rooms), ["called", "plain", "named"], (row) => row.room.id).map(
    (waiting) => waiting.room.id,
  );
  assert.deepEqual(order, ["called", "plain", "named", "direct", "replies"]);
});

test("a line leads to a personal mention that reading the room would not show", () => {
  const { state } = desk();
  const target = (more) => roomRows(state, [{ ...state.rooms.get("named"), ...more }])[0].target;
  assert.deepEqual([{}, { folded: [[2, 2]] }, { read: 3 }].map(target), [0, 2, 2]);
});
