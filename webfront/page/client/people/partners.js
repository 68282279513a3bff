// The other people of a direct conversation, and whether they have left the company.

import { el } from "../base/dom.js";
import { initials } from "../base/parts.js";
import { presenceDot } from "./presence.js";
import { statusView } from "./userstatus.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room @typedef {import("../server/api.js").Person} Person */

/** @param {Room} room @returns {Person | undefined} the other person, if it is a conversation of two */
export const onlyPartner = (room) => (room.with?.length === 1 ? room.with[0] : undefined);

/** @param {Room} room @param {Person} person */
export const hasLeft = (room, person) => room.left?.some((p) => p.address === person.address) ?? false;

/** @param {Room} room @returns whether it is a direct conversation that nobody else can read */
export const allHaveLeft = (room) => Boolean(room.left) && room.left?.length === room.with?.length;

/** @param {Room} room @returns {string} what the user must know before writing there */
export const leaverNotice = (room) =>
  (room.left ?? [])
    .map((p) =>
      p.guest
        ? say("The guest access of {0} has ended.", p.name)
        : say("{0} has left the company, and will not read new messages.", p.name),
    )
    .join(" ");

/** @param {Room} room @param {Person} person @returns the person's presence in words, or that they have left */
export function partnerStatus(room, person) {
  return hasLeft(room, person) ? leftBadge() : (accountBadge(person) ?? presenceDot(person.address, "labelled"));
}

/** @param {Person} person @returns what kind of account it is, unless it is a colleague's */
export const accountKind = (person) => (person.guest ? say("Guest") : person.bot ? say("Bot") : "");

/** @param {Person} person */
export const accountBadge = (person) =>
  accountKind(person) ? el("span", { class: person.guest ? "badge warn" : "badge" }, accountKind(person)) : null;

/** @param {Person} person @returns the name for places that have no room for a badge */
export const markedName = (person) => (person.guest ? `${person.name} (${say("Guest")})` : person.name);

export const leftBadge = () => el("span", { class: "badge left" }, say("Has left"));

/**
 * personSummary returns the face, the name, the address and the profile of a person, with more below or beside them.
 * @param {import("../server/api.js").Profile} person
 * @param {import("../base/dom.js").Child} status
 * @param {import("../base/dom.js").Child} [action]
 */
export function personSummary(person, status, action) {
  const name = el("strong", { dir: "auto" }, person.name);
  const title = person.title && el("small", { dir: "auto" }, person.title);
  const about = el("div", {}, name, title, el("small", { class: "dim" }, person.address), status, statusView(person));
  return el("div", { class: "person" }, initials(person, "large"), about, action);
}
