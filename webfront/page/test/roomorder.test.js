import { room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { RoomOrder } from "../client/rooms/roomorder.js";

test("unread direct conversations come first, the newest on top, and the open one does not move", () => {
  const direct = (name, fields) => room({ id: name, name, direct: true, last: 1, read: 1, ...fields });
  const [ann, ben, cy] = [direct("Ann"), direct("Ben"), direct("Cy", { followed: true })];
  const all = [room(), ann, ben, cy];
  const order = new RoomOrder();
  order.begin(all, { Ann: "2026-01-01T08:00:00Z", Ben: "2026-01-01T09:00:00Z", Cy: "2026-01-01T07:00:00Z" });
  const list = (current) => {
    const sections = order.arrange(all, current, (r) => r.last_new > r.read);
    return Object.values(sections).map((rooms) => rooms.map((r) => r.name).join(" "));
  };
  assert.deepEqual(list(null), ["", "Cy", "Lobby", "Ben Ann"]);
  ann.last_new++;
  assert.deepEqual(list(null), ["Ann", "Cy", "Lobby", "Ben"]);
  cy.last_new++;
  assert.deepEqual(list(null), ["Cy Ann", "", "Lobby", "Ben"]);
  ann.read = ann.last_new;
  assert.deepEqual(list("Ann"), ["Cy Ann", "", "Lobby", "Ben"]);
  assert.deepEqual(list("Ben"), ["Cy", "", "Lobby", "Ann Ben"]);
  ben.last_new++;
  assert.deepEqual(list("Ben"), ["Cy", "", "Lobby", "Ben Ann"]);
});

test("own sections keep their order, take favourites, and give up unread direct conversations", () => {
  const named = (name, fields) => room({ id: name, name, ...fields });
  const all = [named("fx", { followed: true }), named("bonds"), named("lunch"), named("Ann", { direct: true })];
  const own = [
    { id: "rooms", name: "Desk", rooms: ["fx", "left long ago", "bonds"] },
    { id: "2", name: "People", rooms: ["Ann"] },
    { id: "1", name: "Empty" },
  ];
  const list = (unread) =>
    Object.values(new RoomOrder().arrange(all, null, () => unread, own)).map((rooms) => rooms.map((r) => r.id).join());
  assert.deepEqual(list(false), ["", "", "bonds,fx", "Ann", "", "lunch", ""]);
  assert.deepEqual(list(true), ["Ann", "", "bonds,fx", "", "", "lunch", ""]);
});

test("numbers in names are in their order", () => {
  const all = ["Desk 10", "desk 9", "Desk 2"].map((name) => room({ id: name, name }));
  const { rooms } = new RoomOrder().arrange(all, null, () => false);
  assert.equal(rooms.map((r) => r.name).join(), "Desk 2,desk 9,Desk 10");
});

test("direct conversations keep their places while the pointer is over the list", () => {
  const direct = (name) => room({ id: name, name, direct: true, last: 1, read: 1 });
  const all = [direct("Ann"), direct("Ben"), direct("Cy")];
  const order = new RoomOrder();
  const list = () => {
    const { waiting, direct: others } = order.arrange(all, null, (r) => r.last_new > r.read);
    return [waiting, others].map((rooms) => rooms.map((r) => r.name).join(" "));
  };
  all[1].last_new++;
  assert.deepEqual(list(), ["Ben", "Cy Ann"]);
  order.held = true;
  all[0].last_new++;
  all[1].read++;
  all.push({ ...direct("Di"), read: 0 });
  assert.deepEqual(list(), ["Ben", "Cy Ann Di"]);
  order.held = false;
  assert.deepEqual(list(), ["Di Ann", "Cy Ben"]);
});
