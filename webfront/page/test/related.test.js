import { Browser, message, room, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Timeline } from "../client/messages/timeline.js";

const thumbs = (offset, count, mine) => ({ offset, list: [{ emoji: "👍", count }], ...(mine && { mine }) });

test("reactions end as the newest ones, in whichever order the stream and the answers come", () => {
  const told = [thumbs(5, 1, []), thumbs(7, 2, ["👍"]), thumbs(7, 2), thumbs(9, 3)];
  const orders = (all) =>
    all.length === 0 ? [[]] : all.flatMap((x) => orders(all.filter((y) => y !== x)).map((rest) => [x, ...rest]));
  for (const order of orders(told)) {
    const { related } = new Timeline(room());
    order.forEach((r) => related.reacted(1, r));
    assert.deepEqual([related.reactions(1).list[0].count, related.reactions(1).mine], [3, ["👍"]]);
  }
});

test("a quote outside of the timeline is read once, and again after whatever may have changed it", async () => {
  const browser = new Browser();
  const line = new Timeline(room({ last: 100 }));
  const reads = async (text) => {
    assert.equal(line.related.message(1), undefined);
    assert.equal(line.related.message(2) ?? null, null);
    const fetched = line.related.fetch();
    await settle();
    await browser.requests[0].answer({ messages: [message(1, { text })] });
    assert.deepEqual(
      [await fetched, line.related.message(1).text, line.related.message(2), await line.related.fetch()],
      [true, text, null, false],
    );
  };
  await reads("first");
  line.heard(message(101, { replaces: 1 }));
  await reads("corrected");
  line.removed([101], "replaced");
  await reads("replaced");
  line.interrupted();
  await reads("after a break");
});

test("a late answer brings no removed text back", async () => {
  const browser = new Browser();
  const line = new Timeline(room({ last: 100 }));
  line.related.message(1);
  line.related.fetch();
  line.removed([1]);
  await browser.requests[0].answer({ messages: [message(1)] });
  assert.equal(line.related.message(1), undefined);
});

test("a quote is asked for again after a fault, but not after a refusal or in a room without history", async () => {
  const browser = new Browser();
  const line = new Timeline(room({ last: 100 }));
  line.related.message(1);
  const failed = line.related.fetch();
  await browser.requests[0].fail();
  await browser.pass(2000);
  assert.equal(await failed, true);
  line.related.fetch();
  await browser.requests[0].answer({ code: "forbidden" }, 403);
  assert.deepEqual([line.related.message(1), await line.related.fetch()], [null, false]);
  assert.equal(new Timeline(room({ history: false })).related.message(1), null);
});
