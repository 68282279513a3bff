import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { dialogs, send, sentence } from "../console/request.js";

/** guardedServer refuses each change without force, and returns the queries that it gets and the questions asked. */
function guardedServer(effects, agrees) {
  const seen = { queries: [], questions: [] };
  globalThis.fetch = async (url) => {
    const { search, searchParams } = new URL(url, "https://parley.test");
    seen.queries.push(search);
    return searchParams.has("force")
      ? Response.json({})
      : Response.json({ code: "needs_force", effects }, { status: 409 });
  };
  dialogs.confirmLoss = async (asked) => {
    seen.questions.push(asked);
    return agrees;
  };
  return seen;
}

test("a loss that the confirmed preview showed is forced without a second question", async () => {
  const seen = guardedServer(["release 3 messages"], false);
  await send("PATCH", "/rooms/a", {}, { reason: "r" }, { lowers_coverage: ["release 3 messages"] });
  assert.deepEqual(seen, { queries: ["?reason=r", "?reason=r&force=true"], questions: [] });
});

test("any other loss is forced only if the user agrees", async () => {
  const effects = ["release 3 messages", "stop a feed"];
  for (const preview of [undefined, {}, { lowers_coverage: effects.slice(1) }]) {
    const refusing = guardedServer(effects, false);
    await assert.rejects(send("PATCH", "/rooms/a", {}, {}, preview), { name: "AbortError" });
    assert.deepEqual(refusing, { queries: [""], questions: [effects] });

    const agreeing = guardedServer(effects, true);
    await send("PATCH", "/rooms/a", {}, {}, preview);
    assert.deepEqual(agreeing, { queries: ["", "?force=true"], questions: [effects] });
  }
});

test("a change shows each warning that the user has not read before", async () => {
  let warnings = ["old"];
  globalThis.fetch = async () => {
    const lengths = warnings.map((text) => text.length).join();
    return Response.json({}, { headers: { "Parley-Warning": warnings.join(", "), "Parley-Warning-Lengths": lengths } });
  };
  const shown = [];
  dialogs.showWarnings = (all) => shown.push(all);
  const preview = await send("POST", "/users", {}, { what_if: true });
  await send("POST", "/users", {}, {}, preview);
  assert.deepEqual(shown, []);
  warnings = ["old", "new"];
  await send("POST", "/users", {}, {}, preview);
  await send("POST", "/users", {}, { what_if: false });
  assert.deepEqual(shown, [["new"], ["old", "new"]]);
});

test("a text of the server keeps its facts and names, and loses what is for a terminal", () => {
  for (const [text, want] of [
    ["rooms without a manager: 2. `parley room get --managed=false` lists them", "Rooms without a manager: 2."],
    ["a@b.test is a guest, and cannot be staff; add --guest", "a@b.test is a guest, and cannot be staff."],
    ['room "a; --b `parley c`" is full (rule R3)', 'Room "a; --b `parley c`" is full.'],
    ["its minimum retention (--keep-at-least), 9 days, is too long", "Its minimum retention, 9 days, is too long."],
    [
      "too many; release some, or hold the author with `parley hold set`",
      "Too many; release some, or hold the author.",
    ],
    ["there are more: raise --result-size. Nothing was changed", "There are more. Nothing was changed."],
    ["it is late; see `parley user get`. Nothing was changed", "It is late. Nothing was changed."],
    ["cannot save: a directory needs --url and --bind-dn", "Cannot save: a directory needs url and bind dn."],
    ["it needs 0.8; run `parley pool upgrade finish`", "It needs 0.8; run “parley pool upgrade finish”."],
    ["deletion is paused; `parley pool resume --what-if` says why", "Deletion is paused."],
    [
      "cannot deliver events 5 to 7 with the adapter csv: cannot look into /a/b: stat /a/b/.c: not a directory",
      "Cannot deliver: cannot look into /a/b: not a directory.",
    ],
    ["scrub.every: it is off", "scrub.every: it is off."],
    ['release "x" in revision 863', 'Release "x".'],
    ["kept searches: 2 (newest offsets: 7,9). They go later", "Kept searches: 2. They go later."],
    [
      "it waits. It takes effect with `parley approval approve 3`, or under Approvals",
      "It waits. It takes effect under Approvals.",
    ],
  ]) {
    assert.equal(sentence(text), want);
  }
});
