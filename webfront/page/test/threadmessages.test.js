import { message, room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { maxOutlined, maxReplies, ThreadMessages } from "../client/threads/threadmessages.js";
import { Timeline } from "../client/messages/timeline.js";

const reply = (id, to, fields) => message(id, { text: "reply " + id, reply_to: to, thread: 1, ...fields });
const texts = (thread) => thread.current().replies.map((m) => m.text);

/** begin returns a thread with the root 1, and a function that answers its next request. */
function begin() {
  const line = new Timeline(room({ last: 3 }));
  const thread = new ThreadMessages(line, 1);
  const waiting = [];
  globalThis.fetch = () => new Promise((done) => waiting.push(done));
  const answer = (messages, more) => waiting.shift()(Response.json({ root: 1, messages, ...more }));
  const told = (event) => thread.told({ room: line.room.id, ...event });
  return { thread, answer, told };
}

test("replies and edits that overtake the answer are kept, and those of other threads are not", async () => {
  const { thread, answer, told } = begin();
  const loading = thread.load();
  told({ type: "message", message: reply(4, 3) });
  told({ type: "message", message: reply(5, 2, { thread: 2 }) });
  told({ type: "message", message: message(6, { replaces: 3, text: "edited" }) });
  answer([message(1), reply(3, 1)]);
  await loading;
  assert.deepEqual(texts(thread), ["edited", "reply 4"]);
  told({ type: "message", message: message(7, { replaces: 4, text: "", withdrawn: true }) });
  told({ type: "removed", messages: [6] });
  assert.deepEqual(texts(thread), []);
});

test("an answer from before a removal is not shown", async () => {
  const { thread, answer, told } = begin();
  const outdated = thread.load();
  assert.equal(told({ type: "removed", messages: [3] }), true);
  const again = thread.load();
  answer([message(1), reply(3, 1)]);
  await outdated;
  assert.deepEqual(texts(thread), []);
  answer([message(1), reply(2, 1)]);
  await again;
  assert.deepEqual(texts(thread), ["reply 2"]);
});

test("a long thread counts all replies without its first message, and none after the room was cleared", async () => {
  const { thread, answer, told } = begin();
  const loading = thread.load();
  answer([reply(3, 1)], { earlier: 3, replies: { offset: 9, count: 2000 } });
  await loading;
  assert.equal(thread.count, 2000);
  told({ type: "cleared" });
  assert.equal(thread.count, 0);
});

test("earlier pages are read as long as they are needed, and are shown together", async () => {
  const { thread } = begin();
  const pages = {
    "": { messages: [message(1), reply(4, 1)], earlier: 4 },
    4: { messages: [message(1), reply(3, 1)], earlier: 3 },
  };
  globalThis.fetch = async (path) => {
    assert.deepEqual(texts(thread), []);
    return Response.json({ root: 1, ...pages[path.split("?before=")[1] ?? ""] });
  };
  await thread.load(false, (root, before) => before > 3);
  assert.deepEqual(texts(thread), ["reply 3", "reply 4"]);
  assert.equal(thread.earlier, 3);
});

test("needed replies beyond ten pages are outlined until they are loaded or gone", async () => {
  const { thread, told } = begin();
  globalThis.fetch = async (path) => {
    const query = new URLSearchParams(path.split("?")[1]);
    const id = Number(query.get("before") ?? 16) - 1;
    const outline = query.has("outline") ? [{ id: 2 }, { id: 3 }, { id: 4 }, { id: 5 }] : undefined;
    return Response.json({ root: 1, messages: [message(1), reply(id, 1)], earlier: id, outline });
  };
  await thread.load(false, () => true);
  assert.equal(thread.outline.length, 4);
  told({ type: "message", message: message(20, { replaces: 2 }) });
  told({ type: "message", message: message(21, { replaces: 3, withdrawn: true }) });
  told({ type: "removed", messages: [4] });
  await thread.load(true);
  assert.deepEqual(thread.outline, [{ id: 2, version: 20 }]);
});

test("expired replies go, even if the room still has them", async () => {
  const { thread, answer, told } = begin();
  const loading = thread.load();
  answer([message(1), reply(2, 1)]);
  await loading;
  thread.line.add([reply(2, 1)]);
  assert.equal(told({ type: "expired", until: "2025-01-01T00:00:00Z" }), false);
  assert.equal(told({ type: "expired", until: message(2).at }), true);
  assert.deepEqual(texts(thread), []);
});

/** busy returns a thread that has heard so many replies while the user stayed at one place. */
function busy(count, place) {
  const { thread, told } = begin();
  const all = [];
  globalThis.fetch = async (path) => {
    const before = Number(new URLSearchParams(path.split("?")[1]).get("before") ?? Infinity);
    const page = all.filter((m) => m.id < before).slice(-100);
    return Response.json({ root: 1, messages: [message(1), ...page], earlier: page[0] === all[0] ? 0 : page[0].id });
  };
  const post = () => {
    all.push(reply(all.length + 2, 1));
    thread.line.room.last = all.at(-1).id;
    told({ type: "message", message: all.at(-1) });
    thread.narrow(place);
  };
  Array.from({ length: count }, post);
  const wantNoGap = () => {
    const ids = [...thread.outline, ...thread.current().replies, ...thread.later].map((m) => m.id);
    assert.deepEqual(
      ids,
      all.slice(-ids.length).map((m) => m.id),
    );
  };
  return { thread, post, wantNoGap };
}

test("a thread that follows its end stops growing, and can be read back", async () => {
  const { thread, post, wantNoGap } = busy(maxReplies + 1, Infinity);
  assert.ok(texts(thread).length <= maxReplies);
  await thread.load(true);
  wantNoGap();
  thread.outline = Array(maxOutlined).fill({ id: 2 });
  Array.from({ length: 200 }, post);
  assert.equal(thread.outline.length, maxOutlined);
});

test("a busy thread keeps the user's place, and can be read on to its end", async () => {
  const { thread, wantNoGap } = busy(1550, 2);
  assert.deepEqual([texts(thread)[0], thread.later.length, thread.count], ["reply 2", 550, 1550]);
  for (let page = 0; page < 6; page++) {
    await thread.loadLater();
    thread.narrow(Infinity);
    assert.ok(texts(thread).length <= maxReplies);
    wantNoGap();
  }
  assert.equal(texts(thread).at(-1), "reply 1551");
});

test("a reply that arrives during the jump to the end is shown", async () => {
  const { thread, post, wantNoGap } = busy(1550, 2);
  const loading = thread.load();
  post();
  await loading;
  assert.equal(texts(thread).at(-1), "reply 1552");
  wantNoGap();
});
