// Catching up: Mark all as read, and how far it goes.

import { button } from "../base/dom.js";
import { toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../shell/state.js").State} State
 * @typedef {{rooms?: object[], threads?: object[], topic_feeds?: Record<string, number>}} Undo as the server sent it
 */

const undoOfferedFor = 15_000; // milliseconds; the view offers it for as long as the page is open

/**
 * markAllAsRead marks all rooms of the user's list and all topic feeds, except what is urgent, and offers to undo that.
 * @param {import("../shell/chat.js").Chat} chat
 */
export async function markAllAsRead({ state, marks }) {
  const rooms = [...state.rooms.values()].filter((room) => state.lists(room));
  const topicFeeds = (state.me.topic_feeds ?? []).map(({ id }) => id).filter((id) => !state.matches.of(id).urgent);
  if ((await marks.readAll(rooms, { topicFeeds, keepUrgent: true })) && location.hash !== "#/unread") {
    const earlier = marks.undoable - 1;
    const undo = button(say("Undo"), () => {
      undo.parentElement?.remove();
      marks.undo(earlier);
    });
    toast(say("Marked as read. Urgent messages are kept."), undoOfferedFor, undo);
  }
}

/** @param {State} state @param {Room[]} rooms @returns the newest message of each that this tab has heard of */
export function newestKnown(state, rooms) {
  const newest = new Map(rooms.map((room) => [room.id, Math.max(room.last, ...state.awaitedIn(room.id))]));
  for (const { room, last = 0 } of state.threads.withUnread.filter((thread) => newest.has(thread.room))) {
    newest.set(room, Math.max(newest.get(room) ?? 0, last));
  }
  return newest;
}

/** @param {State} state @param {string[]} topicFeeds @returns the offset of the newest match of those that have one */
export function newestMatches(state, topicFeeds) {
  return new Map(topicFeeds.flatMap((id) => state.matches.of(id).matches.map(({ offset }) => [id, offset])));
}
