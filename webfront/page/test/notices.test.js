import { bob, message, room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Notices } from "../client/notices.js";

test("a browser that grants notices and cannot make them does not stop the page", () => {
  let tried = 0;
  class Notification {
    static permission = "granted";

    constructor() {
      tried++;
      throw new TypeError("Illegal constructor");
    }
  }
  Object.assign(globalThis, { Notification, window: { Notification }, document: { hidden: true } });
  const chat = { drafts: { read: () => JSON.stringify({ mentions: true, words: "text" }) } };
  const notices = new Notices(chat);
  notices.mentioned("lobby", "Lobby", bob.name, 1);
  notices.heard(room(), message(2));
  assert.equal(tried, 1);
  assert.equal(notices.tryOut(), false);

  Notification.permission = "default";
  assert.equal(new Notices(chat).tryOut(), false);
});
