import assert from "node:assert/strict";
import { test } from "node:test";

import { Browser, alice, room } from "./browser.mjs";

import { Marks } from "../client/reading/marks.js";
import { State } from "../client/shell/state.js";

for (const [people, interval] of [
  [2, 2000],
  [50, 5000],
  [5000, 10_000],
]) {
  test(`among ${people} people, the second read mark follows the first after ${interval} ms`, async () => {
    const browser = new Browser();
    const state = new State(alice);
    state.setRoom(room({ last: 2, people }));
    const lobby = state.rooms.get("lobby");
    const marks = new Marks(state, { room() {}, changed() {} });
    const sentMarks = () => browser.requests.map((request) => request.body.id);

    marks.read(lobby, 1);
    marks.read(lobby, 2);
    await browser.pass(interval - 1);
    assert.deepEqual(sentMarks(), [1]);

    await browser.pass(1);
    assert.deepEqual(sentMarks(), [1, 2]);
  });
}
