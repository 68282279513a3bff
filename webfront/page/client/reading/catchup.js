// Catching up: what waits in each room, in which order, and the requests that mark many rooms as read.

import { ask, roomPath } from "../server/api.js";
import { muted, unread } from "./unread.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../shell/state.js").State} State
 * @typedef {object} Waiting what is unread in a room
 * @property {Room} room
 * @property {number} messages
 * @property {number} personal mentions of the user, or of one of the user's groups
 * @property {number} calls to everybody
 * @property {number} replies in the threads that the user follows
 * @property {number} root of one of those threads
 * @property {number} mention to open, because reading the room would not lead to it, as in a thread; 0: none
 * @typedef {{rooms?: object[], threads?: object[]}} Undo as the server has answered
 */

const maxItems = 1000; // in one request
const maxBytes = 200_000;

/** @param {Waiting} waiting */
const rank = ({ room, personal, calls }) => [room.direct, personal, calls, true].findIndex(Boolean);

/** @param {Room} room @param {number} id of a message */
const isUnreadInRoom = (room, id) => unread({ ...room, read: Math.max(room.read, id - 1), last: id }) > 0;

/**
 * waitingIn returns direct conversations first, then rooms with personal mentions, with calls to everybody, and others.
 * @param {State} state @param {Room[]} rooms
 * @returns {Waiting[]}
 */
export function waitingIn(state, rooms) {
  const threads = state.threads.withUnread.filter(({ room, root }) => state.threads.unread(room, root) > 0);
  const all = rooms.map((room) => {
    const mentions = state.mentionsIn(room.id);
    const toUser = mentions.filter((id) => state.personalMentions.get(room.id)?.has(id));
    const personal = toUser.length;
    const own = state.countsRepliesIn(room.id) ? threads.filter((thread) => thread.room === room.id) : [];
    const replies = own.reduce((sum, { root }) => sum + state.threads.unread(room.id, root), 0);
    const messages = muted(room) ? 0 : unread(room);
    const [first] = personal + messages > 0 ? toUser : mentions;
    const mention = first && !isUnreadInRoom(room, first) ? first : 0;
    return { room, messages, personal, mention, calls: mentions.length - personal, replies, root: own[0]?.root ?? 0 };
  });
  return all.filter((w) => w.messages + w.personal + w.calls + w.replies > 0).sort((a, b) => rank(a) - rank(b));
}

/**
 * keepOrder leaves the rooms that are shown in their order, and puts others after them.
 * @param {Waiting[]} waiting @param {string[]} shown
 */
export function keepOrder(waiting, shown) {
  const places = new Map(shown.map((id, i) => [id, i]));
  const place = (/** @type {Waiting} */ { room }) => places.get(room.id) ?? shown.length;
  return [...waiting].sort((a, b) => place(a) - place(b));
}

/** @param {State} state @param {Room} room @returns whether it is archived and nothing waits, so the list hides it */
export function isFinished(state, room) {
  const inUse = room.id === state.current || state.timelines.get(room.id)?.unsent.length;
  return Boolean(room.read_only) && !inUse && waitingIn(state, [room]).length === 0;
}

/** @param {State} state @param {Room[]} rooms @returns the newest message of each that this tab has heard of */
export function newestKnown(state, rooms) {
  const newest = new Map(rooms.map((room) => [room.id, Math.max(room.last, ...state.mentionsIn(room.id))]));
  for (const { room, last = 0 } of state.threads.withUnread.filter((thread) => newest.has(thread.room))) {
    newest.set(room, Math.max(newest.get(room) ?? 0, last));
  }
  return newest;
}

/**
 * inParts divides a list so that each part fits into a request.
 * @template T
 * @param {T[]} items
 */
export function inParts(items) {
  /** @type {T[][]} */
  const parts = [];
  let bytes = Infinity;
  for (const item of items) {
    const size = JSON.stringify(item).length + 1;
    if (bytes + size > maxBytes || parts.at(-1)?.length === maxItems) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(item);
    bytes += size;
  }
  return parts;
}

/**
 * sendRead marks rooms and their threads as read. It yields the requests that undo each part that has succeeded.
 * @param {Map<string, number>} upTo by room @param {boolean} keepMentions
 * @returns {AsyncGenerator<Undo>}
 */
export async function* sendRead(upTo, keepMentions) {
  for (const part of inParts([...upTo])) {
    /** @type {Undo} */
    const undo = await ask("POST", "/catch-up", { rooms: Object.fromEntries(part), keep_mentions: keepMentions });
    yield* inParts(undo.rooms ?? []).map((rooms) => ({ rooms }));
    yield* inParts(undo.threads ?? []).map((threads) => ({ threads }));
  }
}

/**
 * sendReadBeforeUpgrade is sendRead with the requests of release 0.5, which cannot be undone.
 * @param {State} state @param {Map<string, number>} upTo @param {boolean} keepMentions
 */
export async function sendReadBeforeUpgrade(state, upTo, keepMentions) {
  const due = state.known([...upTo.keys()]).filter((room) => unread(room) + state.mentionsIn(room.id).length > 0);
  const mentioning = due.filter((room) => keepMentions && state.mentionsIn(room.id).length > 0);
  for (const part of inParts(due.filter((room) => !mentioning.includes(room)).map(({ id }) => [id, upTo.get(id)]))) {
    await ask("POST", "/read", { rooms: Object.fromEntries(part) });
  }
  for (const { id } of mentioning) {
    await ask("PUT", roomPath(id) + "/read", { id: upTo.get(id), skipped: state.mentionsIn(id), visit: true });
  }
  for (const { room, root } of state.threads.withUnread.filter((thread) => upTo.has(thread.room))) {
    await ask("PUT", `${roomPath(room)}/posts/${root}/thread`, { read: upTo.get(room) });
  }
}
