import { Browser, message, room, seeds, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Timeline } from "../client/messages/timeline.js";

/** Server has the messages of a room, and answers as readHistory in webfront/browser does. */
class Server {
  log = []; // messages and corrections; the id of each is its place, from 1
  corrections = new Map(); // by the id of the first version

  constructor(messages = 0) {
    while (this.log.length < messages) {
      this.post();
    }
  }

  post(fields) {
    this.log.push(message(this.log.length + 1, fields));
    if (fields?.replaces) {
      this.corrections.set(fields.replaces, [...this.versions(fields.replaces).slice(1), this.log.at(-1)]);
    }
    return { ...this.log.at(-1) };
  }

  versions(id) {
    return [this.log[id - 1], ...(this.corrections.get(id) ?? [])];
  }

  /** remove takes the text of all versions of a message away, or replaces it. It returns their ids. */
  remove(id, text) {
    return this.versions(id).map(
      (m) => Object.assign(m, { text: text ?? "", erased: !text, by_admin: Boolean(text) }).id,
    );
  }

  /** shown returns a message as the history has it: the newest version stands in the place of the first one. */
  shown(m) {
    const newest = this.versions(m.replaces ?? m.id).at(-1);
    if (newest === m) {
      return { ...m };
    }
    return m.replaces
      ? message(m.id, { text: "", hidden: true })
      : { ...newest, id: m.id, replaces: undefined, version: newest.id };
  }

  history(url) {
    const [limit, before, after] = ["limit", "before", "after"].map((name) => Number(url.searchParams.get(name)));
    const end = this.log.length;
    const first = Math.max(1, before ? before - limit : after ? after + 1 : end - limit + 1);
    const last = Math.min(end, before ? before - 1 : after ? after + limit : end);
    return first > last
      ? { messages: [], first: 0, last: 0 }
      : { messages: this.log.slice(first - 1, last).map((m) => this.shown(m)), first, last };
  }

  /** serve answers all requests, also those that follow from the answers. */
  async serve(browser) {
    for (let n = 0; browser.requests.length > 0; n++) {
      assert.ok(n < 100, "the timeline asks without end");
      const [request] = browser.requests;
      await request.answer(request.early ?? this.history(request.url));
    }
  }
}

const reads = (m) =>
  `${m.id} ${m.erased ? "removed" : m.withdrawn ? "deleted" : m.text}${m.by_admin ? " (replaced)" : ""}`;
const texts = (line) => line.visible.map(reads);
const ids = (line) => line.messages.map((m) => m.id);
const range = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** opened returns a timeline that has begun in a room with some messages. */
async function opened(messages, fields) {
  const browser = new Browser();
  const server = new Server(messages);
  const line = new Timeline(room({ last: messages, ...fields }));
  const fill = async () => (await Promise.all([line.fill(), server.serve(browser)]))[0];
  await fill();
  return { browser, server, line, fill };
}

test("a room begins with the unread messages and a few before them", async () => {
  const { line } = await opened(300, { read: 200 });
  assert.deepEqual(ids(line), range(181, 300));
  assert.ok(line.current && !line.whole);
});

test("with very many unread messages it begins around the first, apart from the newest", async () => {
  const { line } = await opened(1000, { read: 200 });
  assert.deepEqual(ids(line), range(151, 250));
  assert.ok(line.apart);
});

for (const last of [0, 52]) {
  test(`it begins with the first unread message, also if the tab knows only of ${last} of them`, async () => {
    const [browser, server] = [new Browser(), new Server(120)];
    const line = new Timeline(room({ last, may_enter: true }));
    const filled = line.fill();
    await server.serve(browser);
    await filled;
    assert.deepEqual([line.messages[0].id, line.messages.length, line.room.last], [1, 120, 120]);
  });
}

test("the newest version wins, also if it comes before the message", () => {
  const line = new Timeline(room());
  line.heard(message(5, { replaces: 1, text: "newest" }));
  line.heard(message(3, { replaces: 1, text: "newer" }));
  line.heard(message(4, { replaces: 2, text: "", withdrawn: true }));
  line.add([message(1), message(2)]);
  assert.deepEqual(texts(line), ["1 newest", "2 deleted"]);
});

test("it keeps at most 400 messages, around the one that the user reads", async () => {
  const { server, line } = await opened(10);
  range(11, 700).forEach(() => line.heard(server.post()));
  line.narrow(300);
  assert.deepEqual(ids(line), range(150, 449));
  assert.ok(line.apart && line.cut && !line.whole);
});

test("a gap at the beginning of an empty room is fetched", async () => {
  const { server, line, fill } = await opened(0);
  range(1, 250).forEach(() => server.post());
  assert.equal(line.heard(server.post()), false);
  await fill();
  assert.deepEqual(ids(line), range(1, 251));
});

test("messages that were heard long before the room is opened leave no hole", async () => {
  const [browser, server] = [new Browser(), new Server(200)];
  const line = new Timeline(room({ last: 200, read: 200 }));
  line.heard(message(10));
  await Promise.all([line.fill(), server.serve(browser)]);
  assert.deepEqual(ids(line), range(151, 200));
});

test("a room without history keeps what was heard", async () => {
  const browser = new Browser();
  const line = new Timeline(room({ history: false, last: 6 }));
  line.heard(message(7));
  await Promise.all([line.fill(), new Server().serve(browser)]);
  assert.ok(line.heard(message(8)));
  assert.deepEqual(ids(line), [7, 8]);
});

test("a text that is removed while the history is on its way is not shown", async () => {
  const [browser, server] = [new Browser(), new Server(2)];
  const line = new Timeline(room({ last: 2 }));
  line.fill();
  const answer = server.history(browser.requests[0].url);
  line.removed(server.remove(1), undefined);
  await browser.requests[0].answer(answer);
  assert.deepEqual(texts(line), ["1 removed", "2 text 2"]);
});

test("an answer from before a break of the connection is not trusted", async () => {
  const { browser, server, line } = await opened(300, { read: 300 });
  line.around(10);
  browser.requests[0].early = server.history(browser.requests[0].url);
  server.remove(10);
  line.interrupted();
  await server.serve(browser);
  assert.ok(line.find(10).erased);
});

test("too many messages after a gap are given up, and not those before it", async () => {
  const { server, line } = await opened(10);
  server.post();
  range(12, 500).forEach(() => line.heard(server.post()));
  line.narrow(Infinity);
  assert.deepEqual(ids(line), range(1, 10));
});

// The test does what chat.js and conversation.js do with a timeline, in any order. Answers are late, overtake each other or are lost,
// the stream breaks off, and the answer to a post comes before or after its echo.
test("whatever happens, it ends as a part of the history without holes, with the newest versions", () =>
  seeds(250, async (draw) => {
    const browser = new Browser();
    const server = new Server([0, 3, 70, 450][draw(4)]);
    const line = new Timeline(room({ last: server.log.length, read: draw(server.log.length + 1) }));
    let stream = []; // what the server has told and the page has not heard yet; null: no connection
    const quiet = (promise) => promise.catch((e) => assert.equal(e.code, "unreachable", e.stack));
    const hear = (m) => line.heard({ ...m }) || quiet(line.fill());
    const post = (fields) => {
      const m = server.post(fields);
      stream?.push(() => hear(m));
      return m;
    };
    const living = () => {
      const all = server.log
        .slice(-[4, 60][draw(2)])
        .filter((m) => !m.replaces && !server.versions(m.id).some((v) => v.erased || v.by_admin || v.withdrawn));
      return all[draw(all.length)]?.id;
    };
    const connect = () => {
      if (!stream) {
        stream = [];
        line.interrupted();
        line.room.last = server.log.length;
        quiet(line.fill());
      }
    };
    const request = () => browser.requests[draw(browser.requests.length)];
    const steps = [
      () => post(),
      () => range(1, [3, 3, 3, 3, 70, 300][draw(6)]).forEach(() => post()),
      (id = living()) => id && post({ replaces: id }),
      (id = living()) => id && post({ replaces: id, text: "", withdrawn: true }),
      (id = living()) => hear(post(draw(2) ? { replaces: id } : {})), // the user's own
      (id = living(), text = [undefined, "by an administrator"][draw(2)]) => {
        const removed = id ? server.remove(id, text) : [];
        stream?.push(() => line.removed(removed, text));
      },
      () => stream?.splice(0, 1 + draw(5)).forEach((told) => told()),
      () => stream?.splice(0).forEach((told) => told()),
      () => {
        stream = draw(2) ? stream : null;
        return stream || line.interrupted();
      },
      connect,
      (r = request()) => r && (r.early ??= server.history(r.url)),
      (r = request()) => r?.answer(r.early ?? server.history(r.url)),
      (r = request()) => r?.answer(r.early ?? server.history(r.url)),
      (r = request()) => draw(2) && r?.fail(),
      () => quiet(line.fill()),
      () => line.begun && quiet(line.apart && draw(2) ? line.newer() : line.older()),
      () => draw(2) && quiet(line.around(1 + draw(server.log.length + 5))),
      () => draw(2) && line.latest(draw(2) === 0),
    ];
    const check = async () => {
      connect();
      stream.splice(0).forEach((told) => told());
      await settle();
      await server.serve(browser);
      await Promise.all([line.fill().then(() => line.fill()), server.serve(browser)]); // twice, as when a room is entered
      const first = line.messages[0]?.id ?? 1;
      const last = line.apart ? line.newest : server.log.length;
      assert.deepEqual(ids(line), range(first, last));
      const want = server.log.slice(first - 1, last).flatMap((m) => (m.replaces ? [] : reads(server.shown(m))));
      assert.deepEqual(texts(line), want);
      assert.ok(!line.whole || first === 1, "it claims to have the beginning");
    };
    for (let n = 1; n <= 60; n++) {
      steps[draw(steps.length)]();
      await settle();
      line.narrow(draw(2) ? Infinity : draw(server.log.length));
      if (n % 20 === 0) {
        await check();
      }
    }
  }));

test("expired messages go, and those that the server has kept stay", async () => {
  const browser = new Browser();
  const line = new Timeline(room({ last: 3 }));
  line.fill();
  await new Server(3).serve(browser);
  assert.equal(line.expired("2025-01-01T00:00:00Z"), false);
  assert.equal(line.expired(message(3).at), true);
  line.fill();
  await browser.requests[0].answer({ messages: [message(2)], first: 1, last: 3 });
  assert.deepEqual(ids(line), [2]);
});

test("a room that is heard all day and never opened keeps few messages, and more if it has no history", () => {
  for (const [history, kept] of [
    [true, 20],
    [false, 400],
  ]) {
    const line = new Timeline(room({ history }));
    for (let id = 1; id <= 500; id++) {
      line.heard(message(id));
      line.narrow(Infinity);
    }
    assert.deepEqual([line.messages.length, line.messages.at(-1).id], [kept, 500]);
  }
});
