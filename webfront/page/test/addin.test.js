import assert from "node:assert/strict";
import { test } from "node:test";

import { AddInBridge, framePermissions } from "../client/rooms/addinbridge.js";
import { additionTo, slashWord } from "../client/writing/drafttext.js";

const origin = "https://prices.test";
const data = { type: "parley.draft", text: "buy" };

function connected() {
  const page = { context: { theme: "light" }, posted: [], drafted: [] };
  const source = { postMessage: (message, to) => page.posted.push({ ...message, to }) };
  const bridge = new AddInBridge(
    { contentWindow: source },
    origin,
    () => page.context,
    (t) => page.drafted.push(t) > 0,
  );
  return { page, source, bridge };
}

test("only the trusted frame at its own origin is heard", () => {
  const { page, source, bridge } = connected();
  bridge.receive({ source: {}, origin, data });
  bridge.receive({ source, origin: origin + ":8443", data });
  bridge.receive({ source, origin: "null", data });
  bridge.receive({ source, origin, data: null });
  bridge.receive({ source, origin, data: { ...data, text: ["buy"] } });
  bridge.receive({ source, origin, data });
  page.context = null;
  bridge.receive({ source, origin, data });
  bridge.greet();
  assert.deepEqual(page.drafted, ["buy"]);
  assert.deepEqual(
    page.posted.map((message) => message.added),
    [false, true],
  );
});

test("the context goes to one origin, when it is asked for and when it changes", () => {
  const { page, source, bridge } = connected();
  bridge.update();
  bridge.receive({ source, origin, data: { type: "parley.ready" } });
  bridge.update();
  page.context = { theme: "dark" };
  bridge.update();
  assert.deepEqual(
    page.posted,
    ["light", "dark"].map((theme) => ({ type: "parley.context", theme, to: origin })),
  );
});

test("an addition has its own line, no control characters, and fits as a whole", () => {
  assert.equal(additionTo("", "a\r\n\tb\u0000\u202e😀\ud800", 99), "a\n\tb😀");
  assert.deepEqual(
    [5, 4].map((limit) => additionTo("ab", "ä", limit)),
    ["\nä", ""],
  );
  assert.equal(additionTo("ab", " \n ", 99), "");
});

test("a /word is told from paths and other texts", () => {
  assert.deepEqual(["/remind me", "/help?", "/größe\n1"].map(slashWord), ["/remind", "/help", "/größe"]);
  for (const text of ["/etc/hosts", "/tmp/ is full", "/index.html", "// note", "/ 2", "/24", "a /b", "`/me`"]) {
    assert.equal(slashWord(text), undefined, text);
  }
});

test("only a trusted add-in of another origin gets more permissions, and none may navigate the window", () => {
  const own = "https://chat.test";
  const words = (...args) => Object.values(framePermissions(...args)).join(" ");
  assert.match(words(origin, own, true), /escape-sandbox allow-modals clipboard-write/u);
  assert.doesNotMatch(words(origin, own, true), /top-navigation|clipboard-read/u);
  assert.doesNotMatch(words(origin, own, false), /top-navigation|escape|modals|clipboard/u);
  assert.doesNotMatch(words(own, own, true), /top-navigation|escape|modals|clipboard|same-origin/u);
});
