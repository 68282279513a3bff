import { Browser, message, seeds } from "./browser.mjs";

import assert from "node:assert/strict";
import test from "node:test";

import { LinkedMessages } from "../client/messages/linked.js";
import { keptWhileFollowing, keptWhileReadingBack, MatchList } from "../client/topicfeeds/matchlist.js";
import { MatchLoader } from "../client/topicfeeds/matchloader.js";
import { SeenMarker } from "../client/topicfeeds/seenmarker.js";

const hit = (id, version = id) => ({
  room: "lobby",
  name: "Lobby",
  offset: version,
  message: message(id, { version }),
});

function arrival(found, withText = true) {
  const { room, offset } = found;
  const match = { topic_feeds: ["bonds"], room, original: found.message.id, message: offset, offset };
  return { type: "topic_matches", matches: [{ ...match, hit: withText ? found : undefined }] };
}

const loaderOf = (isShown = () => true) =>
  new MatchLoader("bonds", { isShown, readingAt: () => Infinity, changed: () => null });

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
  list.following = false;
  for (let id = 1; id <= 1000; id++) {
    list.apply(arrival(hit(id)));
  }
  assert.deepEqual([list.matches[0].offset, list.matches.length, list.lacksNewest], [1, keptWhileReadingBack, true]);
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

/** Server has the messages that match. It answers as of the time at which it takes a request. */
class Server {
  hits = []; // the newest first
  stream = [];
  offset = 0;

  change(draw) {
    const old = draw(3) === 0 ? this.hits[draw(this.hits.length)] : undefined;
    const isErased = old && draw(4) === 0;
    this.offset++;
    if (old) {
      this.hits = this.hits.filter((other) => other !== old);
      this.stream.push({ type: "revised", room: "lobby", messages: isErased ? undefined : [old.message.id] });
    }
    if (!old || (!isErased && draw(2) === 0)) {
      this.hits.unshift(hit(old?.message.id ?? this.offset, this.offset));
      this.stream.push(arrival(this.hits[0], draw(2) === 0));
    }
  }

  answer({ url, body }) {
    if (body) {
      return { hits: this.hits.filter((found) => body.matches.some((match) => match.message === found.offset)) };
    }
    const older = this.hits.filter((found) => found.offset < (Number(url.searchParams.get("before")) || Infinity));
    return { hits: older.slice(0, 5), before: older.length > 5 ? older[4].offset : 0 };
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
      () => (draw(3) === 0 ? browser.requests[0]?.fail() : loader.loadEarlier()),
      respond,
    ];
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
    assert.deepEqual(shown, server.hits.filter((found) => found.offset >= loader.list.before).reverse());
  }));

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
