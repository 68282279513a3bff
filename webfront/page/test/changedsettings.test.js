import assert from "node:assert/strict";
import { test } from "node:test";

import { changedSettings } from "../console/changedsettings.js";

test("only settings that differ are listed, also those that one of the events lacks", () => {
  const before = { offset: 1, kind: "room_created", name: "Desk", topic: "", read_only: true, access: ["ann"] };
  const after = { offset: 2, kind: "room_changed", name: "Floor", direct: 0, file_quota: 9, access: [] };
  assert.deepEqual(changedSettings(before, after), [
    { name: "name", before: "Desk", after: "Floor" },
    { name: "file_quota", before: undefined, after: 9 },
    { name: "read_only", before: true, after: undefined },
  ]);
});

test("the period of a hold is a setting, and the first event of a feed is none", () => {
  const names = (kind) => changedSettings({ kind, from: 1 }, { kind, from: 2 }).map((change) => change.name);
  assert.deepEqual([names("hold_set"), names("feed_set")], [["from"], []]);
});

test("of a list, only the items that came or went are shown", () => {
  const changes = changedSettings({ allowed: ["ann", "bob"], denied: [] }, { allowed: ["ann"], denied: ["cy", "di"] });
  assert.deepEqual(changes, [
    { name: "allowed", before: "…, bob", after: "…" },
    { name: "denied", before: "", after: "cy, di" },
  ]);
});

test("a list that was only reordered is shown whole", () => {
  const changes = changedSettings({ servers: ["a", "b"] }, { servers: ["b", "a"] });
  assert.deepEqual(changes, [{ name: "servers", before: "a, b", after: "b, a" }]);
});
