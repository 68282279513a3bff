import assert from "node:assert/strict";
import { test } from "node:test";

import { parseInvitees } from "../client/people/invitees.js";

test("lists from mail programs and spreadsheets", () => {
  const text = '"Doe, Janet" <Janet@Example.com>; bob@example.com, eve@example.com\r\nJosé García\tjose@example.com\n';
  assert.deepEqual(parseInvitees(text + "BOB@example.com"), {
    invitees: [
      { address: "janet@example.com", name: "Doe, Janet" },
      { address: "bob@example.com", name: "" },
      { address: "eve@example.com", name: "" },
      { address: "jose@example.com", name: "José García" },
    ],
    unparsed: [],
  });
});

test("text that belongs to no address is reported", () => {
  assert.deepEqual(parseInvitees("Tom Baker\nann@localhost"), {
    invitees: [],
    unparsed: ["Tom Baker", "ann@localhost"],
  });
});
