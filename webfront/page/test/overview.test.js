import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";
import { verdict } from "../console/overview.js";

test("the verdict names what keeps people from chatting", () => {
  const alone = (status) => verdict([{ node: "n1", state: "leader", ...status }]);
  assert.deepEqual(alone({ failing: ["disk"], problems: ["clock: off", "disk: it is full"] }), {
    tone: "warn",
    title: "People cannot chat",
    text: "No node is ready. n1: it is full",
  });
  assert.equal(alone({ failing: ["connections"], problems: ["connections: x"] }).title, "SIP clients cannot sign in");
  assert.equal(alone({ ready: true, problems: ["archive: x"] }).title, "People cannot post in some rooms");
});

test("a single server has no leader and no voters", () => {
  for (const status of [{ state: "leader", ready: true }, { state: "voter" }]) {
    assert.doesNotMatch(verdict([{ node: "n1", ...status }]).text, /leader|voter|majority/iu);
  }
});
