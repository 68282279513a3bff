// The reading place: where the user continues when a room is opened again. It is not always where the view was last,
// because a search result, a mention or a thread only visits a message.

import { unread } from "./unread.js";

/**
 * @typedef {object} Place where the view was in a room
 * @property {string} room
 * @property {number | null} message the first one in view; null: the user was at the end, and had read everything
 * @property {number} offset of that message from the top of the view, in pixels
 * @property {number} read the room's read marker at that time
 * @property {number} [rewinds] how often messages of the room had been marked as unread
 * @property {boolean} unread messages were left
 * @property {boolean} [atEnd] the newest message was in view
 * @property {boolean} [held] the user had marked them as unread
 * @property {boolean} [visited] a link had led there, and the user has not read on from there
 */

/**
 * isReadingPlace reports whether a place replaces the room's reading place. A visit must not hide unread messages.
 * @param {Place} place
 */
export const isReadingPlace = (place) => !(place.visited && place.unread);

/**
 * resumedPlace returns where a room opens, or undefined for its first unread message. The reading place is outdated if
 * the user has read on elsewhere, or had read everything and there are new messages.
 * @param {Place | undefined} place
 * @param {import("../server/api.js").Room | undefined} room if the tab knows it
 * @returns {Place | undefined}
 */
export function resumedPlace(place, room) {
  const current = place?.message && room && room.read <= place.read && (place.unread || unread(room) === 0);
  return current ? { ...place, held: false } : undefined;
}
