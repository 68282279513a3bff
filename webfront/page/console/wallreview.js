// What an information barrier did not stop: people who left a side, people on neither side, administrators, and
// indirect access. And what it did stop.

import { el } from "../client/base/dom.js";
import { stamp } from "./deskparts.js";
import { badge, banner, card, later, link, number, pagesOf, person } from "./parts.js";
import { at, get } from "./request.js";

/** @typedef {import("./parts.js").Column} Column */

/** Each list has so many entries. */
const most = 1000;

/** @param {{id: string, name: string}[]} list @param {number} [total] */
function rooms(list, total = list.length) {
  const links = list.flatMap((room, i) => [i > 0 && ", ", link(room.name, ["rooms", room.id])]);
  return el("span", {}, ...links, total > list.length && ` and ${number(total - list.length)} more`);
}

/** @param {{used: {id: string, name: string}[], any_room?: boolean}} leaver */
function usedAcross({ used, any_room }) {
  if (used.length === 0) {
    return any_room ? "Any room, through the admin API" : "No room";
  }
  return el("span", {}, rooms(used), any_room ? "; any room, through the admin API" : "");
}

/** @type {Column} */
const who = { title: "Person", cell: (row) => person(row.user, row.name) };

/** @type {Column} */
const side = { title: "Side", cell: (act) => el("bdi", {}, act.side || "Neither") };

/** @type {Column[]} */
const howOften = [
  { title: "Times", cell: (act) => number(act.times), number: true },
  { title: "Last", cell: (act) => stamp(act.last) },
];

/** @type {Column[]} */
const leavers = [
  who,
  { title: "Side", cell: (l) => el("bdi", {}, l.side) },
  { title: "Left", cell: (l) => stamp(l.left) },
  { title: "Returned", cell: (l) => l.returned && stamp(l.returned) },
  { title: "Then used across the barrier", cell: usedAcross },
  { title: "Then wrote to the old side", cell: (l) => rooms(l.wrote_to) },
];

/** @type {Column[]} */
const adminActs = [
  who,
  side,
  { title: "Room", cell: (act) => (act.room ? rooms([act.room]) : "Any") },
  { title: "Side of the room", cell: (act) => el("bdi", {}, act.room_side) },
  { title: "What", cell: (act) => el("span", {}, act.what, " ", act.perhaps && badge("Perhaps", "warn")) },
  ...howOften,
];

/** @type {Column[]} */
const indirectAccess = [
  who,
  side,
  { title: "What", cell: (x) => el("span", {}, el("bdi", {}, x.what), " ", x.to_review && badge("To review", "warn")) },
  { title: "Rooms reached", cell: (x) => (x.any_room ? "Any" : rooms(x.rooms, x.room_count)) },
  ...howOften,
];

/** @type {Column[]} */
const attempts = [
  who,
  side,
  { title: "Room", cell: (x) => x.room && rooms([x.room]) },
  {
    title: "What",
    cell: (x) => el("div", {}, x.what, x.at_limit && el("small", {}, "Later attempts of that hour are not recorded.")),
  },
  ...howOften,
];

/**
 * @param {string} title @param {Column[]} columns
 * @param {any[]} rows the first of them @param {number} total
 */
function part(title, columns, rows, total) {
  return card(
    title,
    pagesOf(title, columns, rows, "None."),
    total > rows.length && el("p", { class: "dim" }, `And ${number(total - rows.length)} more. The proof lists all.`),
  );
}

/** @param {any} wall with its review */
function lists({ review, between, and }) {
  if (review.unavailable) {
    return banner("warn", `The lists of what the barrier did not stop are missing: ${review.unavailable}.`);
  }
  /** @type {Column[]} */
  const bridges = [
    who,
    { title: "Rooms of " + between.name, cell: (b) => rooms(b.between, b.between_count) },
    { title: "Rooms of " + and.name, cell: (b) => rooms(b.and, b.and_count) },
  ];
  return el(
    "div",
    { class: "stack" },
    part("People who left a side", leavers, review.leavers, review.leaver_count),
    part("People on neither side who are in rooms of both", bridges, review.bridges, review.bridge_count),
    part("Reads and writes by administrators across the barrier", adminActs, review.admin_acts, review.admin_act_count),
    part("Indirect access to a side", indirectAccess, review.indirect_access, review.indirect_access_count),
    part("Refused attempts of users", attempts, review.refused_attempts, review.refused_attempt_count),
  );
}

/**
 * review is filled in later, because the node reads the audit log for it.
 * @param {string} id of the barrier @param {AbortSignal} signal
 */
export const review = (id, signal) => later(get(at`/walls/${id}`, { list_size: most }, signal).then(lists));
