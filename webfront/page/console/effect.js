// What a change that needs an approval would do to messages and people.

import { el } from "../client/base/dom.js";
import { count, number, plain, table } from "./parts.js";
import { sentence } from "./request.js";

/**
 * @typedef {{room: string, erased: number, released: number}} RoomEffect
 * @typedef {{user: string, name: string, released: number}} PersonEffect
 * @typedef {object} Effect as in the API
 * @property {string[]} summary
 * @property {number} erased
 * @property {number} released
 * @property {RoomEffect[]} rooms
 * @property {PersonEffect[]} people
 * @property {number} room_count
 * @property {number} people_count
 * @property {number} uncounted_rooms
 * @property {string} [replacement]
 */

const mostRows = 20;

/** @param {string} label @param {import("./parts.js").Column[]} columns @param {object[]} rows @param {number} total */
const firstRows = (label, columns, rows, total) =>
  rows.length > 0 && [
    table(label, columns, rows.slice(0, mostRows)),
    total > mostRows && el("p", { class: "dim" }, `And ${number(total - mostRows)} more.`),
  ];

/** @param {"erased" | "released"} field @param {string} title @returns {import("./parts.js").Column} */
const amount = (field, title) => ({ title, number: true, cell: (row) => number(row[field]) });

/** @param {Effect} effect @returns {string} the sums, or why there are none */
function headline({ summary, erased, released, rooms, people, room_count: roomCount, uncounted_rooms: uncounted }) {
  if (rooms.length === 0) {
    const isAboutRooms = people.length === 0 || /^(?:no existing message|not counted)/u.test(summary[0]);
    return isAboutRooms ? sentence(summary[0]) : "";
  }
  const sums = [
    released > 0 && count(released, "message") + " released from a legal hold",
    erased > 0 && count(erased, "message") + " erased",
  ];
  const more = uncounted > 0 ? ` There may be many more: ${count(uncounted, "room")} had too many to count.` : "";
  return `${sums.filter(Boolean).join(", ")}, in ${count(roomCount, "room")}.${more}`;
}

/** @param {Effect | undefined} effect @returns {Element | null} null if there is nothing to say */
export function effectView(effect) {
  if (!effect?.summary.length) {
    return null;
  }
  const releases = effect.released > 0 ? [amount("released", "Released")] : [];
  const roomColumns = [
    { title: "Room", cell: (/** @type {RoomEffect} */ r) => el("bdi", {}, r.room) },
    ...releases,
    ...(effect.erased > 0 ? [amount("erased", "Erased")] : []),
  ];
  const who = (/** @type {PersonEffect} */ p) =>
    el("div", {}, el("bdi", {}, p.name), " ", el("small", {}, plain(p.user)));
  const personColumns = [{ title: "Who loses coverage", cell: who }, ...releases];
  const sums = headline(effect);
  return el(
    "div",
    { class: "stack" },
    sums && el("p", {}, sums),
    ...(firstRows("Effect on rooms", roomColumns, effect.rooms, effect.room_count) || []),
    ...(firstRows("Effect on people", personColumns, effect.people, effect.people_count) || []),
    effect.replacement && el("p", {}, "The replacement text is ", el("q", {}, effect.replacement)),
  );
}
