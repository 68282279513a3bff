import { alice, Browser, room, seeds, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Marks } from "../client/reading/marks.js";
import { announcement, roomCounts, roomRows, summarize, topicFeedRows } from "../client/reading/summary.js";
import { State } from "../client/shell/state.js";

const topicFeeds = ["important", "words", "bonds"].map((id) => ({ id }));

/** desk begins a stream with some rooms. Each match is given as its id, or as [id] if it is a folded reply. */
function desk(...rooms) {
  const browser = new Browser();
  const state = new State({ ...alice, topic_feeds: topicFeeds });
  const marks = new Marks(state, { room() {}, changed() {} });
  const all = rooms.map((fields) => room({ may_enter: true, people: 2, ...fields }));
  marks.heard({ type: "state", me: state.me, rooms: all });
  all.forEach((one) => state.setRoom(one));
  const entry = (name, match) => [Number(match), 1000 * name.length + Number(match), Number(Array.isArray(match))];
  const count = (feeds, { counting = false, more = false } = {}) => {
    const told = topicFeeds.map(({ id }) => {
      const matches = Object.entries(feeds[id] ?? {}).map(([name, ids]) => [name, ids.map((m) => entry(name, m))]);
      return [id, { urgent: id !== "bonds", more, rooms: Object.fromEntries(matches) }];
    });
    marks.heard({ type: "topic_counts", new: Object.fromEntries(told), counting });
  };
  const sent = async () => {
    await settle();
    await browser.pass(2000);
    return browser.requests.at(-1)?.body;
  };
  return { state, marks, count, sent, lobby: state.rooms.get("lobby") };
}

test("an urgent message counts once, also outside the list of rooms, and ordinary matches make only a dot", () => {
  const { state, count, lobby } = desk({ last: 9 });
  count({ bonds: { elsewhere: [4] } });
  lobby.read = 9;
  assert.equal(summarize(state).badge, "•");
  lobby.read = 0;
  state.mentions.set("lobby", [2]);
  count({ important: { lobby: [2, 3] }, words: { lobby: [3], far: [7] }, bonds: { lobby: [5], elsewhere: [4] } });
  const reminders = ["2020", "2200"].map((year, i) => ({ room: "lobby", message: i + 1, at: year + "-01-01T00:00Z" }));
  state.me.preferences = { reminders };
  const { badge, important, mentions, saved, allUnread } = summarize(state);
  assert.deepEqual([badge, important.urgent, mentions.urgent, saved.urgent, allUnread.urgent], [4, 2, 1, 1, 3]);
  assert.deepEqual(roomCounts(state, lobby), { unread: 9, urgent: 2, due: 2, mentions: 1 });
  const rows = topicFeedRows(state).map(({ feed, unread, urgent }) => [feed.id, unread, urgent].join(" "));
  assert.deepEqual(rows, ["important 2 2", "words 2 2", "bonds 2 0"]);
});

test("a muted room counts only what is urgent, and a direct conversation shows all in red", () => {
  const { state, lobby } = desk({ last: 9 });
  state.mentions.set("lobby", [1, 2]);
  const counted = [{ notify: "none" }, { visitor: true }, { direct: true }, { direct: true, notify: "none" }]
    .map((fields) => roomCounts(state, { ...lobby, ...fields }))
    .map(({ unread, due }) => `${unread} ${due}`);
  assert.deepEqual(counted, ["2 2", "2 2", "9 9", "2 2"]);
});

test("a room with an important message comes first, and its line leads there after Mark all as read", () => {
  const { state, count } = desk({ id: "bob", direct: true, last: 1 }, { last: 5, read: 5, skipped: [3] });
  count({ important: { lobby: [3] } });
  const rows = roomRows(state, [...state.rooms.values()]).map((row) => `${row.room.id} ${row.target}`);
  assert.deepEqual(rows, ["lobby 3", "bob 0"]);
});

test("answering a match clears that message only, in one's own room and in another", async () => {
  for (const [fields, request] of [
    [{}, { id: 0, seen: [3] }],
    [
      { visitor: true, read: 5 },
      { id: 3, skipped: [2], visit: true },
    ],
  ]) {
    const { state, marks, count, sent } = desk({ last: 5, ...fields });
    count({ words: { lobby: [2, 3, 4] } });
    marks.answered("lobby", [3]);
    assert.deepEqual(await sent(), request);
    count({ words: { lobby: [2, 3, 4] } }); // the server has not heard of it yet
    assert.deepEqual(state.urgentIn("lobby"), [2, 4]);
  }
});

test("while the server counts, the read marker passes nothing that the room has not shown", async () => {
  const folded = desk({ last: 5, folds: true, folded: [[3, 3]] });
  folded.marks.read(folded.lobby, 5);
  assert.deepEqual(await folded.sent(), { id: 2 });
  folded.count({ important: { lobby: [1, [3]] } });
  assert.deepEqual(await folded.sent(), { id: 5, skipped: [3] });

  const jumped = desk({ last: 50, read: 10, skipped: [7] });
  jumped.marks.skip(jumped.lobby);
  assert.deepEqual(await jumped.sent(), { id: 10, skipped: [7] });
  jumped.count({ important: { lobby: [7, 20] } });
  assert.deepEqual(await jumped.sent(), { id: 50, skipped: [7, 20] });
});

test("while the stream does not name all urgent matches, the server keeps those that a jump passes", async () => {
  const { state, marks, count, sent, lobby } = desk({ last: 50, read: 10 });
  count({ important: { lobby: [40, 50] } }, { more: true });
  marks.read(lobby, 12);
  assert.deepEqual(await sent(), { id: 12 });
  marks.skip(lobby);
  marks.saw("lobby", [50]);
  assert.deepEqual(await sent(), { id: 50, skipped: [40], seen: [50], unshown_from: 13 });
  count({ important: { lobby: [20, 40] } });
  assert.deepEqual(state.urgentIn("lobby"), [20, 40]);
});

test("while the server counts, a mention in a room that is not the user's clears no earlier urgent match", async () => {
  const { state, marks, sent } = desk({ last: 5, read: 5, visitor: true });
  state.mentions.set("lobby", [4]);
  marks.saw("lobby", [4]);
  assert.deepEqual(await sent(), { id: 4, seen: [4], visit: true, unshown_from: 1 });
});

test("a folded reply that the stream has not named stays skipped until it was in view", async () => {
  const { state, marks, count, sent, lobby } = desk({ last: 9, folds: true, folded: [[3, 3]] });
  count({ important: { lobby: [9] } }, { more: true });
  marks.read(lobby, 5);
  state.setRoom({ ...lobby }); // it forgets the folded replies before the read marker
  assert.deepEqual(await sent(), { id: 5, unshown_from: 3 });
  state.setRoom({ ...lobby, skipped: [3] });
  assert.deepEqual(state.awaitedIn("lobby"), [3, 9]);
  marks.saw("lobby", [3]);
  assert.deepEqual([state.awaitedIn("lobby"), await sent()], [[9], { id: 5, seen: [3], unshown_from: 3 }]);
});

test("after Undo, the read marker keeps the skipped matches that the stream has not counted again", async () => {
  const { state, marks, count, sent, lobby } = desk({ last: 5, read: 5 });
  count({});
  state.setRoom({ ...lobby, skipped: [2, 3], rewinds: 1 });
  marks.rewound("lobby");
  marks.read(lobby, 5);
  assert.deepEqual(await sent(), { id: 5, skipped: [2, 3] });
});

test("a phone's back arrow counts only the urgent messages of the open room", () => {
  const { state, count } = desk({ last: 9 });
  state.current = "lobby";
  assert.equal(summarize(state).elsewhere.unread, 0);
  count({ important: { lobby: [3] } });
  assert.equal(summarize(state).elsewhere.due, 1);
});

test("an urgent message stays in view while a new stream counts, and goes if that does not find it", () => {
  const { state, marks, count, lobby } = desk({ last: 5 });
  count({ important: { lobby: [2] } });
  marks.heard({ type: "state", me: state.me, rooms: [lobby] });
  count({ important: { lobby: [5] } }, { counting: true });
  assert.deepEqual(state.urgentIn("lobby"), [2, 5]);
  count({ important: { lobby: [5] } });
  assert.deepEqual(state.urgentIn("lobby"), [5]);
});

test("only an urgent message that is not in view sounds, even without notifications", () => {
  const sounds = (urgent, inView) => announcement({ urgent }, { inView, notifications: false, sound: true }).sounds;
  assert.deepEqual([sounds(true, false), sounds(true, true), sounds(false, false)], [true, false, false]);
});

test("whatever the user jumps over, a match stays new until it was in view", () =>
  seeds(30, async (draw) => {
    const { state, marks, count, sent, lobby } = desk({ folds: true });
    const [matches, folded, shown] = [[], new Set(), new Set()];
    const mark = { id: 0, skipped: [], seen: [] };
    const isNew = (id) => (id > mark.id ? !mark.seen.includes(id) : mark.skipped.includes(id));
    const tellCounts = () =>
      count({ words: { lobby: matches.filter(isNew).map((id) => (folded.has(id) ? [id] : id)) } });
    const post = () => {
      const id = lobby.last + 1;
      matches.push(...(draw(2) ? [id] : []));
      if (draw(3) === 0) {
        folded.add(id);
      }
      tellCounts();
      marks.heard({ type: "last", last: { lobby: id } });
      lobby.last = id;
    };
    const look = () => {
      const ids = state.awaitedIn("lobby").filter(() => draw(3) === 0);
      ids.forEach((id) => shown.add(id));
      marks.saw("lobby", ids);
    };
    const store = async () => {
      const { id = 0, skipped = [], seen = [] } = (await sent()) ?? {};
      mark.seen.push(...seen);
      Object.assign(mark, { id, skipped: skipped.filter((m) => !mark.seen.includes(m)) });
      tellCounts();
    };
    tellCounts();
    for (let step = 0; step < 40; step++) {
      await [post, post, look, () => marks.skip(lobby), store][draw(5)]();
      const unseen = matches.filter((id) => !shown.has(id));
      assert.deepEqual(state.urgentIn("lobby"), unseen);
      assert.deepEqual(unseen.filter(isNew), unseen);
      assert.equal(summarize(state).total.urgent, unseen.length);
    }
  }));
