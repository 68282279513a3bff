import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { dialogs, send } from "../console/request.js";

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
