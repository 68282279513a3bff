import { bob, Browser, message, room, settle } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Notices } from "../client/notifications/notices.js";
import { NewMatches } from "../client/reading/newmatches.js";

/** android is a browser that grants notifications, and leaves them to a service worker. */
function android(registration) {
  const browser = new Browser();
  class Notification {
    static permission = "granted";
    static requestPermission = async () => "granted";

    constructor() {
      throw new TypeError("Illegal constructor");
    }
  }
  Object.assign(globalThis, { Notification, document: { hidden: true, documentElement: { lang: "en" } } });
  navigator.serviceWorker = registration && {
    register: async () => {},
    ready: registration,
    addEventListener() {},
    startMessages() {},
  };
  const state = { me: bob, rooms: new Map([["lobby", room()]]), mentions: new Map() };
  const chat = { state, drafts: { read: () => null, write() {} } };
  const notices = new Notices(chat, new AbortController().signal);
  const notify = (id) => notices.notify({ room: "lobby", messages: [id], people: [bob], reason: "word" });
  return { browser, notices, notify };
}

test("a browser that grants notifications and cannot make them does not stop the page", async () => {
  const { notices, notify } = android();
  localStorage.setItem(notices.key, "on");
  notices.heard({ room: "lobby", message: message(1) });
  notify(1);
  await assert.doesNotReject(notices.done);
});

test("the worker shows what the page has read, and a deletion does not overtake it", async () => {
  let shown = [];
  const { browser, notices, notify } = android({
    showNotification: async (title, options) => (shown = [{ title, ...options, close: () => (shown = []) }]),
    getNotifications: async () => shown,
  });
  notify(1);
  await settle();
  assert.deepEqual(browser.requests, [], "nothing is read while notifications are off");
  localStorage.setItem(notices.key, "on");
  notify(1);
  await settle();
  await browser.requests[0].answer({ messages: [message(1)] });
  assert.deepEqual([shown[0].title, shown[0].body], ["Lobby", "Bob: text 1"]);
  notify(2);
  notices.changed("lobby", [2]);
  await settle();
  await browser.requests[0].answer({ messages: [message(2)] });
  await notices.done;
  assert.deepEqual(shown, []);
});

test("a later message replaces only a notification that is not urgent, and an edit keeps its author", async () => {
  const shown = new Map();
  const { notices } = android({
    showNotification: async (title, options) => shown.set(options.tag, { title, ...options }),
    getNotifications: async ({ tag } = {}) => [...shown.values()].filter((notice) => !tag || notice.tag === tag),
  });
  localStorage.setItem(notices.key, "on");
  for (const [id, name, urgent] of [
    [1, "Ann", false],
    [2, "Ben", true],
    [3, "Cy", true],
    [4, "Di", false],
  ]) {
    notices.heard({ room: "lobby", message: message(id) });
    notices.notify({ room: "lobby", messages: [id], people: [{ name }], reason: "all", urgent });
  }
  notices.changed("lobby", [2], "edited");
  await notices.done;
  const bodies = [...shown.values()].map((notice) => notice.body);
  assert.deepEqual(bodies.sort(), ["Ben: edited", "Cy: text 3", "Di: text 4"]);
});

test("each direct message alerts again, and a plain message of a room does not", async () => {
  const alerts = [];
  const showNotification = async (title, { renotify }) => alerts.push([title, renotify]);
  const { notices } = android({ showNotification, getNotifications: async () => [] });
  localStorage.setItem(notices.key, "on");
  notices.chat.state.rooms.set("bob", room({ id: "bob", name: "Bob", direct: true }));
  for (const id of ["bob", "lobby"]) {
    notices.heard({ room: id, message: message(2) });
    notices.notify({ room: id, messages: [2], people: [bob], reason: "all" });
    await notices.done;
  }
  assert.deepEqual(Object.fromEntries(alerts), { Bob: true, Lobby: false });
});

test("a subscription for another key is replaced", async () => {
  const done = [];
  const subscription = { endpoint: "https://push.contoso.test/a", keys: { auth: "a", p256dh: "b" } };
  const pushManager = {
    getSubscription: async () => ({
      options: { applicationServerKey: Uint8Array.of(1).buffer },
      unsubscribe: () => done.push("ended"),
    }),
    subscribe: async ({ applicationServerKey }) =>
      done.push(...applicationServerKey) && { toJSON: () => ({ ...subscription, expirationTime: null }) },
  };
  const { browser, notices } = android({ pushManager });
  const turned = notices.turn(true);
  await settle();
  await browser.requests[0].answer({ key: "-_8" });
  assert.deepEqual([done, browser.requests[0].body], [["ended", 251, 255], subscription]);
  await browser.requests[0].answer(null, 204);
  assert.match(await turned, /closed/u);
});

test("the notification of an urgent match outlasts its edit, and goes when the new version was seen", async () => {
  let shown = [];
  const { notices } = android({
    showNotification: async (title, options) => (shown = [{ title, ...options, close: () => (shown = []) }]),
    getNotifications: async () => shown,
  });
  const matches = new NewMatches();
  Object.assign(notices.chat.state, { matches, urgentIn: (id) => matches.in(id, "urgent") });
  const countAsUrgent = async (...lobby) => {
    matches.take({ words: { urgent: true, rooms: { lobby } } }, false, () => false);
    notices.read();
    await notices.done;
    return shown.length;
  };
  localStorage.setItem(notices.key, "on");
  notices.heard({ room: "lobby", message: message(1) });
  notices.notify({ room: "lobby", messages: [1], people: [bob], reason: "word", urgent: true });
  await countAsUrgent([1, 100, 0]);
  assert.deepEqual([await countAsUrgent([2, 101, 1]), await countAsUrgent()], [1, 0]);
});
