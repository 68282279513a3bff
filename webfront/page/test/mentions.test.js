import { Browser } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Mentions } from "../client/reading/mentions.js";

const hit = (room, id) => ({ room, name: room, message: { id, text: "secret" } });

/** opened returns a list that has loaded a mention in each of two rooms, and the rooms that it shows. */
async function opened() {
  const browser = new Browser();
  const shown = { rooms: [], error: null };
  const list = new Mentions(
    (hits) => (shown.rooms = hits.map((h) => h.room)),
    (error) => Object.assign(shown, { rooms: [], error }),
  );
  list.load();
  await browser.requests[0].answer({ hits: [hit("deal", 1), hit("lobby", 2)] });
  assert.deepEqual(shown.rooms, ["deal", "lobby"]);
  return { browser, list, shown };
}

test("the mentions of a room go as soon as the user has lost it", async () => {
  for (const told of [
    { type: "gone", gone: ["deal"] },
    { type: "expelled", room: "deal" },
    { type: "cleared", room: "deal" },
  ]) {
    const { list, shown } = await opened();
    list.told(told);
    assert.deepEqual(shown.rooms, ["lobby"], told.type);
  }
});

test("mentions in rooms outside the list are asked for again when access may have changed", async () => {
  for (const type of ["access", "state"]) {
    const { browser, list, shown } = await opened();
    list.told({ type });
    await browser.requests[0].answer({ hits: [hit("lobby", 2)] });
    assert.deepEqual(shown.rooms, ["lobby"], type);
  }
});

test("a late answer does not bring a lost room back", async () => {
  const { browser, list, shown } = await opened();
  list.load();
  list.told({ type: "gone", gone: ["deal"] });
  const [earlier, later] = browser.requests;
  await later.answer({ hits: [hit("lobby", 2)] });
  await earlier.answer({ hits: [hit("deal", 1), hit("lobby", 2)] });
  assert.deepEqual(shown.rooms, ["lobby"]);
});

test("an answer that has crossed a removal is not shown", async () => {
  const { browser, list, shown } = await opened();
  list.load();
  list.told({ type: "revised", room: "plans" });
  const [earlier, later] = browser.requests;
  await earlier.answer({ hits: [hit("plans", 3)] });
  assert.deepEqual(shown.rooms, ["deal", "lobby"]);
  await later.answer({ hits: [] });
  assert.deepEqual(shown.rooms, []);
});
