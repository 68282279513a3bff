import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { blame } from "../console/blame.js";
import { defaultsOf, fieldsOf, learn, spelledOut } from "../console/described.js";
import { entries } from "../console/fields.js";
import { narrowed } from "../console/holds.js";
import { href, parse } from "../console/links.js";
import { causes, verdict } from "../console/overview.js";
import { literal } from "../console/parts.js";
import { selectors } from "../console/removal.js";
import { address, at, Problem, sentence, warningsIn } from "../console/request.js";

test("a removal sends only the fields that are filled in", () => {
  assert.deepEqual(selectors({ filter: "", user_uri: [], start_date: "", end_date: "" }), {});
  const filled = { filter: "oak", user_uri: ["bob"] };
  assert.deepEqual(selectors({ ...filled, start_date: "" }), filled);
});

test("the overview lists each cause with its consequences, and hides no other problem", () => {
  const down = { check: "health", id: 1 };
  const quorum = { check: "quorum", caused_by: 1 };
  const walls = { check: "walls" };
  assert.deepEqual(causes([down, quorum, walls, { check: "disks", ok: true }, { check: "backup", skipped: true }]), [
    { ...down, consequences: [quorum] },
    { ...walls, consequences: [] },
  ]);
});

test("a new property appears in the form by itself", async () => {
  const ref = (name) => ({ $ref: "#/components/schemas/" + name });
  const properties = {
    cost_centre: { type: "string", description: "who pays" },
    guests: ref("ListChange"),
    hidden: { type: "boolean" },
    name: { type: "string", description: "unique; required in a new room" },
    revision: { type: "integer", format: "int64" },
    seats: { type: "integer", format: "int64" },
  };
  const post = { requestBody: { content: { "application/json": { schema: ref("RoomChange") } } } };
  await learn({ paths: { "/rooms": { post } }, components: { schemas: { RoomChange: { properties } } } });
  assert.deepEqual(
    fieldsOf("POST", "/rooms", { name: { required: true }, hidden: null }).map((f) => [
      f.label,
      f.help,
      f.kind,
      Boolean(f.more),
    ]),
    [
      ["Name", "Unique.", "text", false],
      ["Cost centre", "Who pays.", "text", true],
      ["Guests", "", "edits", true],
      ["Seats", "", "number", true],
    ],
  );
});

test("a refusal is about the field that it names, or the only one with its value", () => {
  const values = {
    name: "bob",
    category: "Dealz",
    description: "name",
    members: { add: ["alice", "bob"] },
    managers: { add: ["bob"] },
    file_quota: "lots",
  };
  const fields = Object.entries(values).map(([name, value]) => ({ name, value }));
  for (const [field, problem] of [
    ["managers", { detail: 'there is no group "Dealz"', field: "managers" }],
    ["category", { detail: 'there is no category "Dealz"' }],
    ["name", { detail: 'cannot create room "bob": a room has this name', rule: "R12" }],
    [
      "members",
      { detail: 'there is no user sip:alice@contoso.test and no group "alice"', principal: "sip:alice@contoso.test" },
    ],
    [
      "",
      {
        detail: 'cannot create room "bob": sip:bob@contoso.test cannot be a manager (rule R1)',
        principal: "sip:bob@contoso.test",
      },
    ],
    [
      "",
      {
        detail: 'cannot set the roles of room "bob": category "Dealz" does not allow group "alice"',
        principal: "group:1",
      },
    ],
    ["", { detail: "cannot set it: the category has too many members" }],
    ["file_quota", { detail: 'file_quota: "lots" is no size' }],
    ["", { detail: "the pool has no leader for this name", code: "unavailable" }],
    ["", { detail: "bob may not create rooms", rule: "A1" }],
  ]) {
    assert.equal(blame(new Problem(problem), fields), field, problem.detail);
  }
});

test("lists are split as people paste them", () => {
  assert.deepEqual(entries("a@x.test, b@x.test c@x.test;Thomas, Martin\n OU=Sales,DC=x \n"), [
    "a@x.test",
    "b@x.test",
    "c@x.test",
    "Thomas, Martin",
    "OU=Sales,DC=x",
  ]);
});

test("nothing in a text can change the order of what an officer reads", () => {
  assert.equal(literal("\u202egnp.exe \u2067a\u2069\u0008\u0085"), "[U+202E]gnp.exe [U+2067]a[U+2069][U+0008][U+0085]");
  const usual = "مرحبا\u200f\tx\r\n👩\u200d💻";
  assert.equal(literal(usual), usual);
});

test("a change of a hold says what it lets go of", async () => {
  const two = {
    user_uri: ["sip:alice@x.test", "sip:bob@x.test"],
    rooms: ["r1", "r2"],
    categories: [],
    start_date: "2026-02-01T00:00:00Z",
  };
  for (const [old, change, lost] of [
    [two, { user_uri: ["Alice"] }, "bob@x.test"],
    [two, { user_uri: [], rooms: [], start_date: "" }, ""],
    [two, { user_uri: [...two.user_uri, "carol"], start_date: "2026-01-01T00:00:00Z" }, ""],
    [two, { rooms: ["r2"], start_date: "2026-03-01T00:00:00Z" }, "r1; what is before its new start"],
    [
      {},
      { user_uri: ["bob"], categories: ["c"], end_date: "2026-03-01T00:00:00Z" },
      "all other people; all other rooms; what is after its new end",
    ],
  ]) {
    assert.equal(await narrowed(old, { ...old, ...change }, async (h) => String(h.rooms)), lost);
  }
});

test("any name survives an address", () => {
  const name = "a/b?c#d %41 &é";
  const { parts, query } = parse(href(["rooms", name], { user: [name, "x"], none: "" }));
  assert.deepEqual(
    [parts, [...query]],
    [
      ["rooms", name],
      [
        ["user", name],
        ["user", "x"],
      ],
    ],
  );
  assert.deepEqual(parse("#/rooms/100%").parts, ["rooms", "100%"]);
  assert.equal(at`/rooms/${"a/b?"}/why`, "/rooms/a%2Fb%3F/why");
});

test("people can chat if a leader has a majority, and a node serves them", () => {
  const pool = (...states) =>
    verdict(
      states.map((state, i) => ({
        node: "n" + i,
        state,
        vote: state === "standby" ? "no" : "yes",
        ready: state !== "down",
      })),
    );
  assert.match(pool("leader", "voter", "voter", "standby").text, /3 of 3\. The pool can lose 1 voter/u);
  assert.deepEqual(
    [
      pool("leader", "voter", "voter"),
      pool("leader", "voter", "down"),
      pool("leader", "down", "down", "standby"),
      pool("voter", "voter", "down"),
    ].map((v) => v.tone),
    ["good", "note", "warn", "warn"],
  );
  assert.equal(verdict([{ node: "n1", state: "leader", ready: true, drained: true }]).title, "People cannot chat");
});

test("a broken link between two voters uses up the reserve, as the findings say", () => {
  const node = (state, ...votes) => ({
    state,
    vote: "yes",
    ready: true,
    network: { members: votes.map((counts) => ({ votes: counts })) },
  });
  const nodes = [node("leader", true, true, true), node("voter", true, true, false), node("voter", true, false, true)];
  assert.match(verdict(nodes).text, /If a voter fails, the chat stops/u);
});

test("a node that may be cut off does not claim that nobody can chat", () => {
  const alone = (fault) => [
    { state: "voter", vote: "yes", network: { members: [{ answers: true, votes: true }, { peer: { fault } }] } },
    { state: "down", vote: "yes" },
  ];
  assert.equal(verdict(alone("unreachable")).title, "These nodes reach no leader");
  assert.equal(verdict(alone("refused")).title, "People cannot chat");
});

test("a finding about a barrier leaves its commands to the buttons", () => {
  const frozen = 'Information barrier "A. B" has frozen rooms: "Lobby".';
  assert.equal(sentence(frozen + " Give each to a side with `parley wall choose`"), frozen + " Give each to a side.");
  assert.equal(sentence(frozen + " Take each out of A or B"), frozen + " Take each out of A or B.");
});

test("names that proxies rewrite are sent in the query", () => {
  assert.equal(address(at`/holds/${"case 1"}`, { skip: 1 }), "/api/v1/holds/case%201?skip=1");
  for (const name of ["2026/14", ".", "..", "-", "100%", "%2F", "EMEA\\Sales", "a?b#c;d"]) {
    const url = new URL(address(at`/rooms/${name}/messages`, { skip: 1 }), "https://chat.contoso.test");
    assert.equal(url.pathname, "/api/v1/rooms/-/messages");
    assert.deepEqual(Object.fromEntries(url.searchParams), { skip: "1", in_path: name });
  }
});

test("a problem has its cause", () => {
  const link = "https://chat.contoso.test/#password=abc";
  for (const [refusal, cause, subject] of [
    [{ detail: "any words", cause: "password_link", subject: link }, "password_link", link],
    [{ detail: 'there is no room "Lobby"' }, "", ""],
  ]) {
    const problem = new Problem(refusal);
    assert.deepEqual([problem.cause, problem.subject], [cause, subject]);
  }
});

test("warnings are told apart although they have commas", () => {
  const warnings = ["a, b", "pr\\u00e4mie, \\U0001f333", "c"];
  const headers = new Headers(warnings.map((text) => ["Parley-Warning", text]));
  assert.equal(warningsIn(headers).length, 1, "a node of 0.7 does not send the lengths");
  headers.set("Parley-Warning-Lengths", warnings.map((text) => text.length).join(","));
  assert.deepEqual(warningsIn(headers), ["a, b", "prämie, 🌳", "c"]);
  assert.deepEqual(warningsIn(new Headers()), []);
});

test("a request spells out the defaults in the API's description", async () => {
  const parameters = [{ name: "wide", schema: { "x-default": true } }, { name: "extra", schema: {} }, { $ref: "key" }];
  await learn({ paths: { "/x": { get: { parameters } } }, components: { schemas: {} } });
  assert.deepEqual(defaultsOf("GET", "/x"), { wide: true });
  assert.deepEqual(spelledOut("GET", "/x", { wide: true, extra: false, by: "ann" }), { wide: true, by: "ann" });
  assert.deepEqual(spelledOut("GET", "/x", { wide: false, extra: true }), { wide: false, extra: true });
});
