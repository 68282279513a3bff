import "./browser.mjs";

import assert from "node:assert/strict";
import test from "node:test";

import { contentsOf } from "../console/casecontents.js";
import { downloadLink, outcomeArea, statuses } from "../console/downloads.js";
import { Problem } from "../console/request.js";
import { usedKeys } from "../console/signingkeys.js";

async function shown(...answers) {
  const ask = async () => (answers.length > 0 ? { state: answers.shift() } : Promise.reject(new Problem({})));
  const states = [];
  for await (const { state } of statuses(ask, async () => true)) {
    states.push(state);
  }
  return states;
}

test("a download is followed to its end, or until no node knows it", async () => {
  assert.deepEqual(await shown("unknown", "sending", "checking", "unknown", "checking", "done"), ["checking", "done"]);
  assert.deepEqual(await shown("sending", "failed", "done"), ["failed"]);
  assert.deepEqual(await shown("checking"), ["checking", "unknown"]);
});

test("a click gives a download the id by which it is followed", () => {
  globalThis.Node = class extends EventTarget {
    setAttribute = (name, value) => (this[name] = value);
    replaceChildren = (...children) => (this.children = children);
    append = this.replaceChildren;
    prepend = this.replaceChildren;
    classList = { toggle: () => null };
    scrollIntoView = () => null;
  };
  const createElement = () => new globalThis.Node();
  globalThis.document = { createElement, createElementNS: createElement };
  const link = downloadLink("/walls/1/proof", { version: 3, cover: true }, outcomeArea());
  link.dispatchEvent(new Event("click"));
  const parameters = [...new URL(link.href, "https://parley.test").searchParams.keys()];
  assert.deepEqual(parameters, ["version", "cover", "download"]);
});

test("a key checks later exports up to a lost or revoked key", () => {
  const replaced = (year, signed_next, state = "replaced") => ({ state, signed_next, replaced_at: `${year}-01-01` });
  const periods = (...earlier) =>
    usedKeys([...earlier, { state: "signs" }, { state: "ready" }]).map((key) =>
      key.checks.match(/all|since|before|\d{4}/gu).join(" "),
    );
  assert.deepEqual(periods(), ["all"]);
  assert.deepEqual(periods(replaced(2021, true)), ["since 2021", "all"]);
  const broken = ["since 2022", "since 2021 before 2022", "before 2022"];
  assert.deepEqual(periods(replaced(2021, true), replaced(2022, false)), broken);
  assert.deepEqual(periods(replaced(2021, true), replaced(2022, true, "revoked")), broken);
});

test("the contents of an export follow its switches and its format", () => {
  const contents = (more) => contentsOf({ user: ["ann"], selected_only: true, format: "csv", ...more }).join("\n");
  assert.match(contents({}), /wrote in all rooms and direct conversations/u);
  assert.doesNotMatch(contents({}), /received|other rooms/u);
  assert.match(contents({ with_conversations: true }), /direct messages that they received/u);
  assert.match(contents({ format: "rsmf" }), /everybody who received/u);
  assert.match(contents({}), /Policy matches/u);
  assert.doesNotMatch(contents({ without_policy_matches: true }), /Policy matches/u);
  assert.match(contents({ selected_only: null }), /other rooms/u);
  assert.doesNotMatch(contents({}), /terms, their threads|privilege log/u);
  assert.match(contents({ filter: "oak" }), /terms, their threads/u);
  assert.match(contents({ filter: "oak" }), /terms were searched in all others/u);
  assert.doesNotMatch(contents({ filter: "oak" }), /searches|Policy matches|privilege log/u);
  assert.match(contents({ user: null, hold: "Oak", withholds_messages: true }), /hold covers\nA privilege log/u);
});
