import { Browser, message, room, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { LinkedMessages, linksToMessages } from "../client/messages/linked.js";

/** page shows message 7 of the room "plans", which the server has answered with once. */
async function page(listed = true) {
  const browser = new Browser();
  const rooms = new Map([["plans", room({ id: "plans", visitor: !listed })]]);
  const linked = new LinkedMessages({ rooms });
  const view = { text: undefined, drawn: true };
  linked.redraw = () => view.drawn && (view.text = linked.get("plans", 7)?.text);
  linked.redraw();
  await settle();
  const answer = (text) => browser.requests[0].answer({ messages: [message(7, { text })] });
  await answer("Monday");
  const tell = (told) => {
    linked.told(told);
    return settle();
  };
  return { browser, linked, view, answer, tell };
}

test("links to messages count at any host, each once", () => {
  const id = "00000000-0000-4000-8000-000000000001";
  const urls = [`/#${id}/7`, `#${id}/7`, `/#${id}/8`, `/#${id}`, `/#${id}/0`, `/admin#${id}/6`, `.example/#${id}/9`];
  const spans = urls.map((rest) => ({ type: "link", url: "https://chat.test" + rest }));
  assert.deepEqual(linksToMessages({ spans }), [
    { room: id, id: 7 },
    { room: id, id: 8 },
    { room: id, id: 9 },
  ]);
});

test("a message is read again after an edit, and only while it is drawn", async () => {
  const { browser, view, answer, tell } = await page();
  await tell({ type: "message", room: "plans", message: message(8, { replaces: 3 }) });
  assert.equal(browser.requests.length, 0);
  await tell({ type: "aside", aside: { plans: [9] } });
  assert.equal(view.text, "Monday");
  await answer("Friday");
  assert.equal(view.text, "Friday");
  view.drawn = false;
  await tell({ type: "aside", aside: { plans: [10] } });
  assert.equal(browser.requests.length, 0);
});

test("a removed text goes at once, and an answer that was on its way does not bring it back", async () => {
  for (const told of [
    { type: "removed", room: "plans", messages: [7] },
    { type: "message", room: "plans", message: message(8, { replaces: 7, withdrawn: true }) },
    { type: "cleared", room: "plans" },
    { type: "expelled", room: "plans" },
    { type: "gone", gone: ["plans"] },
  ]) {
    const { browser, view, answer, tell } = await page();
    await tell({ type: "state" });
    await tell(told);
    assert.equal(view.text, undefined, told.type);
    await answer("Monday");
    assert.equal(view.text, undefined, told.type);
    await browser.requests[0].answer({ code: "forbidden" }, 403);
    assert.deepEqual([view.text, browser.requests], [undefined, []], told.type);
  }
});

test("a read that fails is repeated", async () => {
  const { browser, view, answer, tell } = await page();
  await tell({ type: "state" });
  await browser.requests[0].fail();
  await browser.pass(5000);
  await answer("Friday");
  assert.equal(view.text, "Friday");
});

test("only a room outside the list is polled, once a minute", async () => {
  for (const listed of [true, false]) {
    const { browser, linked } = await page(listed);
    const counts = [];
    for (const time of [59_000, 1000, 5000]) {
      await browser.pass(time);
      linked.poll(["plans"]);
      await settle();
      counts.push(browser.requests.length);
    }
    assert.deepEqual(counts, listed ? [0, 0, 0] : [0, 1, 1]);
  }
});

test("another view does not begin with old texts from a room outside the list", async () => {
  for (const listed of [true, false]) {
    const { browser, linked } = await page(listed);
    linked.forgetUnlisted();
    assert.equal(linked.get("plans", 7)?.text, listed ? "Monday" : undefined);
    await settle();
    assert.equal(browser.requests.length, listed ? 0 : 1);
  }
});
