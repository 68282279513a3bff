import { alice, Browser, message, seeds } from "./browser.mjs";

import assert from "node:assert/strict";
import test from "node:test";

import { LinkedMessages } from "../client/messages/linked.js";
import { keptWhileFollowing, keptWhileReadingBack, MatchList } from "../client/topicfeeds/matchlist.js";
import { MatchLoader } from "../client/topicfeeds/matchloader.js";
import { MatchReader } from "../client/topicfeeds/matchreader.js";
import { NewMatches } from "../client/reading/newmatches.js";
import { SeenMarker } from "../client/topicfeeds/seenmarker.js";

const hit = (id, version = id) => ({
  room: "lobby",
  name: "Lobby",
  offset: version,
  message: message(id, { version }),
});

const imported = (id) => ({ ...hit(id), message: message(id, { at: "2019-01-01T00:00:00Z", importer: {} }) });

function arrival(found, withText = true) {
  const { room, offset } = found;
  const match = { topic_feeds: ["bonds"], room, original: found.message.id, message: offset, offset };
  return { type: "topic_matches", matches: [{ ...match, hit: withText ? found : undefined }] };
}

const loaderOf = (isShown = () => true) =>
  new MatchLoader("bonds", { isShown, position: () => 0, keepPlace: () => null, changed: () => null });

test("50,000 arrivals leave a bounded list, which continues where it was cut", () => {
  const list = new MatchList("bonds");
  for (let id = 1; id <= 50_000; id += 50) {
    const matches = Array.from({ length: 50 }, (_, i) => arrival(hit(id + i)).matches[0]);
    list.apply({ type: "topic_matches", matches });
  }
  assert.equal(list.matches.length, keptWhileFollowing);
  assert.equal(list.matches.at(-1).offset, 50_000);
  assert.equal(list.before, list.matches[0].offset);
});

test("arrivals do not take away what the user is reading further back", () => {
  const list = new MatchList("bonds");
  list.readingAt = 1;
  for (let id = 1; id <= 1000; id++) {
    list.apply(arrival(hit(id)));
  }
  assert.deepEqual([list.matches[0].offset, list.matches.length, list.after], [1, keptWhileReadingBack, 400]);
});

test("reading on through 50,000 matches leaves a bounded list, which continues at both ends", () => {
  const list = new MatchList("bonds");
  for (let last = 20; last <= 50_000; last += 20) {
    list.readingAt = last - 20;
    list.addLaterPage({ hits: Array.from({ length: 20 }, (_, i) => hit(last - i)), after: last });
  }
  assert.deepEqual([list.matches.length, list.before, list.after], [keptWhileReadingBack, 49_601, 50_000]);
});

test("a burst of matches without texts does not blank the list", () => {
  const list = new MatchList("bonds");
  for (let id = 1; id <= 500; id++) {
    list.apply(arrival(hit(id), id === 1));
  }
  const withText = () => list.matches.filter((match) => match.hit).map((match) => match.offset);
  assert.deepEqual(withText(), [1]);
  list.addTexts(list.withoutText.slice(-1), [hit(500)]);
  assert.deepEqual(withText(), [500]);
});

test("a late notice of an edit keeps the version that the search has found", () => {
  const list = new MatchList("bonds");
  list.addPage({ hits: [hit(1, 4), hit(2)] });
  list.apply({ type: "revised", room: "lobby", messages: [1, 2], versions: { 1: 4, 2: 5 } });
  assert.deepEqual(
    list.matches.map((match) => match.message),
    [4],
  );
});

test("a hidden tab reads nothing, and a live match causes no search", async () => {
  const browser = new Browser();
  let shown = true;
  const loader = loaderOf(() => shown);
  loader.resume();
  await browser.requests[0].answer({ hits: [] });
  shown = false;
  loader.told(arrival(hit(1), false));
  await browser.pass(60_000);
  assert.equal(browser.requests.length, 0);
  shown = true;
  loader.resume();
  assert.equal(browser.requests[0].url.pathname, "/chat/v1/me/topic-matches");
});

test("matches of a room that has failed are asked for again", async () => {
  const browser = new Browser();
  const loader = loaderOf(() => true);
  loader.resume();
  await browser.requests[0].answer({ hits: [] });
  loader.told(arrival(hit(1), false));
  await browser.pass(1000);
  await browser.requests[0].answer({ hits: [], failed_rooms: [hit(1).room] });
  await browser.pass(1000);
  await browser.requests[0].answer({ hits: [hit(1)] });
  assert.deepEqual(loader.list.matches[0].hit, hit(1));
});

test("imported matches keep the order of the search, and are read at the user's place", async () => {
  const browser = new Browser();
  const loader = Object.assign(loaderOf(), { goal: 9002 });
  loader.resume();
  await browser.requests[0].answer({ hits: [imported(9000)], before: 9000 });
  assert.equal(browser.requests[0].url.searchParams.get("after"), "9000");
  await browser.requests[0].answer({ hits: [hit(200), hit(100), imported(9002)] });
  loader.told(arrival(hit(9500)));
  const offsets = loader.list.matches.map((match) => match.offset);
  assert.deepEqual(offsets, [9000, 9002, 100, 200, 9500]);
});

for (const type of ["state", "topic_stale"]) {
  test(`a hidden tab forgets its matches at the event ${type}`, async () => {
    const browser = new Browser();
    let shown = true;
    const loader = loaderOf(() => shown);
    loader.resume();
    await browser.requests[0].answer({ hits: [hit(1)] });
    shown = false;
    loader.told({ type });
    assert.deepEqual([loader.loaded, loader.list.matches], [false, []]);
  });
}

test("in a flood, a window reads at most 1,500 matches a minute", async () => {
  const [browser, loader] = [new Browser(), loaderOf()];
  loader.resume();
  await browser.requests[0].answer({ hits: [] });
  let read = 0;
  for (let id = 1; id <= 6000; id++) {
    loader.told(arrival(hit(id), false));
    if (id % 50 === 0) {
      await browser.pass(500);
      read += browser.requests[0]?.body.matches.length ?? 0;
      await browser.requests[0]?.answer({ hits: [] });
    }
  }
  assert.equal(read, 1500);
});

/** Server has the messages that match. It answers as of the time at which it takes a request. */
class Server {
  hits = []; // the newest first
  stream = [];
  offset = 0;
  order = []; // the offsets of all versions that have ever matched, the newest first

  /** begin makes a history in which imported messages stand before and between the others. */
  begin(draw) {
    for (let i = draw(20); i > 0; i--) {
      const isImported = draw(2) === 0;
      this.offset++;
      this.hits.splice(isImported ? draw(this.hits.length + 1) : 0, 0, (isImported ? imported : hit)(this.offset));
    }
    this.order = this.hits.map((found) => found.offset);
  }

  olderThan(cursor) {
    return this.hits.filter((found) => this.order.indexOf(found.offset) > this.order.indexOf(cursor));
  }

  newerThan(cursor) {
    return this.hits.filter((found) => cursor === 0 || this.order.indexOf(found.offset) < this.order.indexOf(cursor));
  }

  change(draw) {
    const old = draw(3) === 0 ? this.hits[draw(this.hits.length)] : undefined;
    const isErased = old && draw(4) === 0;
    this.offset++;
    if (old) {
      this.hits = this.hits.filter((other) => other !== old);
      const edited = { messages: [old.message.id], versions: { [old.message.id]: this.offset } };
      this.stream.push({ type: "revised", room: "lobby", ...(isErased ? {} : edited) });
    }
    if (!old || (!isErased && draw(2) === 0)) {
      this.hits.unshift(hit(old?.message.id ?? this.offset, this.offset));
      this.order.unshift(this.offset);
      this.stream.push(arrival(this.hits[0], draw(2) === 0));
    }
  }

  answer({ url, body }) {
    if (body) {
      return { hits: this.hits.filter((found) => body.matches.some((match) => match.message === found.offset)) };
    }
    if (url.searchParams.has("after")) {
      const newer = this.newerThan(Number(url.searchParams.get("after")));
      return { hits: newer.slice(-5), after: newer.length > 5 ? newer.at(-5).offset : 0, as_of: this.offset };
    }
    const older = this.olderThan(Number(url.searchParams.get("before")));
    return { hits: older.slice(0, 5), before: older.length > 5 ? older[4].offset : 0, as_of: this.offset };
  }
}

test("however answers, failures and events cross, the list ends as the search does", () =>
  seeds(200, async (draw) => {
    const [browser, server, loader] = [new Browser(), new Server(), loaderOf()];
    const respond = () => {
      const [request] = browser.requests;
      if (request && !request.prepared) {
        request.prepared = server.answer(request);
        return null;
      }
      return request?.answer(request.prepared);
    };
    const steps = [
      () => server.change(draw),
      () => server.stream.length > 0 && loader.told(server.stream.shift()),
      () => browser.pass(30_000),
      () => (draw(3) === 0 ? browser.requests[0]?.fail() : loader.loadAt(["top", "bottom"][draw(2)])),
      respond,
    ];
    server.begin(draw);
    loader.goal = server.order[draw(30)] ?? "end";
    loader.resume();
    for (let i = 0; i < 200; i++) {
      await steps[draw(steps.length)]();
    }
    server.stream.forEach((t) => loader.told(t));
    for (let i = 0; i < 10; i++) {
      await browser.pass(30_000);
      await respond();
    }
    const shown = loader.list.matches.map((match) => match.hit);
    const { before, after } = loader.list;
    const unloaded = [...(before ? server.olderThan(before) : []), ...(after ? server.newerThan(after) : [])];
    assert.deepEqual(shown, server.hits.filter((found) => !unloaded.includes(found)).reverse());
  }));

/** opened returns a reader whose topic feed has the new matches 11 to 60. The stream names those from an offset on. */
async function opened(browser, toldFrom) {
  const offsets = Array.from({ length: 50 }, (_, i) => 60 - i);
  const state = { me: alice, matches: new NewMatches() };
  const rooms = { lobby: offsets.filter((offset) => offset >= toldFrom).map((offset) => [offset, offset]) };
  state.matches.take({ bonds: { seen: 10, more: toldFrom > 11, rooms } }, false, () => false);
  const list = { viewport: { atEnd: false }, watching: true };
  const reader = new MatchReader(state, "bonds", list, {
    isShown: () => true,
    changed: () => null,
    looked: () => null,
  });
  const answer = (from, to, fields) => {
    const hits = offsets.filter((offset) => offset >= from && offset <= to).map((offset) => hit(offset));
    return browser.requests.find((r) => r.method === "GET").answer({ hits, as_of: 60, new_after: 10, ...fields });
  };
  const look = (from, to) => {
    reader.see({ ended: offsets.filter((offset) => offset >= from && offset <= to) });
    return state.matches.position("bonds");
  };
  reader.loader.resume();
  await answer(41, 60, { before: 41 });
  await answer(0, 0);
  await answer(11, 30, { after: 30 });
  await answer(31, 50, { after: 50 });
  return { reader, answer, look };
}

for (const [what, toldFrom] of [
  ["all new matches", 11],
  ["only the newest matches", 55],
]) {
  test(`the position passes only what was shown, if the stream names ${what}`, async () => {
    const browser = new Browser();
    const { reader, answer, look } = await opened(browser, toldFrom);
    assert.deepEqual([reader.loader.list.matches[0].offset, reader.contents().firstUnread], [11, 11]);
    assert.deepEqual([look(11, 17), look(25, 30), look(18, 23), look(24, 24)], [17, 17, 23, 30]);
    reader.seek("end");
    await answer(41, 60, { before: 41, new_after: 30 });
    assert.equal(look(41, 60), 30, "a jump to the end has passed 31 to 40");
    reader.markAsRead();
    assert.equal(look(0, 0), 60);
  });
}

test("a match that was read in its room is not new, even if the stream names only the newest matches", async () => {
  const { reader, look } = await opened(new Browser(), 41);
  reader.state.matches.drop("lobby", (id) => id === 43);
  assert.deepEqual([look(11, 39), reader.state.matches.of("bonds").more], [39, true]);
  assert.deepEqual([look(40, 42), reader.state.matches.of("bonds").more], [42, false]);
  assert.equal(look(44, 45), 45);
});

test("the position does not pass the gap between the loaded matches and those that the stream names", async () => {
  const { look } = await opened(new Browser(), 55);
  assert.equal(look(11, 60), 50);
});

test("what was seen is reported at once, and then twice a minute", async () => {
  const browser = new Browser();
  const marker = new SeenMarker("bonds");
  const reports = () => browser.requests.map((request) => request.body.up_to);
  [0, 5, 6, 9].forEach((offset) => marker.advance(offset));
  assert.deepEqual(reports(), [5]);
  await browser.pass(30_000);
  await browser.pass(30_000);
  assert.deepEqual(reports(), [5, 9]);
});

test("a report that has failed is repeated", async () => {
  const browser = new Browser();
  new SeenMarker("bonds").advance(5);
  await browser.requests[0].fail();
  await browser.pass(30_000);
  assert.equal(browser.requests[0].body.up_to, 5);
});

test("the first messages of threads are forgotten once their replies have left the list", async () => {
  const browser = new Browser();
  const linked = new LinkedMessages({ rooms: new Map([["lobby", { name: "Lobby" }]]) });
  linked.redraw = () => linked.get("lobby", 2);
  for (let id = 1; id <= 2000; id++) {
    linked.get("lobby", id);
  }
  await browser.pass(0);
  await browser.requests[0].answer({ messages: [message(1), message(2)] });
  linked.limitMemory();
  assert.deepEqual([linked.get("lobby", 1), linked.get("lobby", 2)], [undefined, message(2)]);
});
