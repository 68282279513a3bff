import { alice, bob, Browser } from "./browser.mjs";

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { Drafts } from "../client/writing/drafts.js";

const open = (user = alice) => new Drafts(user.address, (id) => id.toUpperCase());
const edit = (text) => ({ id: 1, version: 1, text, was: "old", files: [] });
const unsent = (key, at) => ({ key, at, text: key, files: [] });

beforeEach(() => new Browser());

test("the next page of the user has the texts, and the names of their rooms", () => {
  const first = open();
  first.set("a", "half a sen");
  first.setEdit("b", edit("new"));
  first.setFiles("c", [{ key: "k", name: "plan.txt", size: 7 }]);
  first.keep("d", unsent("second", 2));
  first.keep("d", unsent("first", 1));
  const next = open();
  assert.deepEqual(
    [next.get("a"), next.edits.get("b").text, next.files().get("c")[0].name],
    ["half a sen", "new", "plan.txt"],
  );
  assert.deepEqual(
    next.unsent().map((m) => m.key),
    ["first", "second"],
  );
  assert.deepEqual([...next.rooms().values()], ["A", "B", "C", "D"]);
});

test("another user has none of them, and a sign-out removes only the user's own", () => {
  open().set("a", "of Alice");
  assert.ok(!open(bob).any());
  open(bob).set("a", "of Bob");
  const drafts = open();
  drafts.setEdit("a", edit("new"));
  drafts.clear();
  assert.equal(drafts.edits.size, 0);
  assert.deepEqual([open().any(), open(bob).get("a")], [false, "of Bob"]);
  assert.ok(Object.keys(localStorage).every((key) => !key.includes("alice")));
});

test("nothing is left of what was emptied", () => {
  const drafts = open();
  drafts.set("a", "x");
  drafts.setEdit("a", edit("new"));
  drafts.set("a", "");
  assert.equal(drafts.rooms().get("a"), "A");
  drafts.setEdit("a", null);
  assert.deepEqual([Object.keys(localStorage), drafts.edits.size], [[], 0]);
});

test("a correction that changes nothing lasts as long as the page", () => {
  const drafts = open();
  drafts.setEdit("a", edit("old"));
  assert.deepEqual([drafts.edits.has("a"), drafts.any(), open().edits.has("a")], [true, false, false]);
});

test("a tab takes over the correction that another one writes and ends", () => {
  const [here, there] = [open(), open()];
  const key = "parley alice@contoso.test edit a";
  there.setEdit("a", edit("new"));
  assert.deepEqual(here.heard({ key, oldValue: null, newValue: "{}" }), { kind: "edit", id: "a", gone: false });
  assert.equal(here.edits.get("a").text, "new");
  there.setEdit("a", null);
  assert.ok(here.heard({ key, oldValue: "{}", newValue: null }).gone);
  assert.equal(here.edits.size, 0);
  assert.equal(here.heard({ key: "parley bob@contoso.test draft a", oldValue: null, newValue: "x" }), null);
});

test("the user can write on when the storage is full", () => {
  const drafts = open();
  localStorage.setItem = () => assert.fail("the quota is exceeded");
  drafts.setEdit("a", edit("new"));
  assert.equal(drafts.edits.get("a").text, "new");
});
