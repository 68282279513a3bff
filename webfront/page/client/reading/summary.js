// What is unread and urgent, for all that display it: the side bar, the title, the icon, All unread and notifications.
// No other module adds these numbers up. The rules: docs/develop/unread.md.

import { isRead, muted, unread } from "./unread.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../shell/state.js").State} State
 * @typedef {object} Counts of a line in the side bar
 * @property {number} unread messages that want attention, including the urgent ones
 * @property {number} urgent unseen mentions, important messages, and matches of topic feeds that notify
 * @property {number} due the number to show in red: the urgent ones, and all that is unread in a direct conversation
 * @property {number} mentions among the urgent ones
 * @typedef {object} RoomRow a line of All unread
 * @property {Room} room
 * @property {number} messages
 * @property {number} personal mentions of the user, or of one of the user's groups
 * @property {number} calls to everybody
 * @property {number} matches that are urgent, and no mentions
 * @property {number} replies in the threads that the user follows
 * @property {number} root of one of those threads
 * @property {number} target an urgent message to open, because reading the room would not lead to it; 0: none
 * @typedef {{feed: import("../server/api.js").TopicFeed} & Counts} TopicFeedRow
 */

/** @type {Counts} */
const nothing = { unread: 0, urgent: 0, due: 0, mentions: 0 };

/** @param {number} n @returns {Counts} */
const allUrgent = (n) => ({ ...nothing, unread: n, urgent: n, due: n });

/** @param {Counts[]} all @returns {Counts} */
const sum = (all) =>
  all.reduce(
    (a, b) => ({
      unread: a.unread + b.unread,
      urgent: a.urgent + b.urgent,
      due: a.due + b.due,
      mentions: a.mentions + b.mentions,
    }),
    nothing,
  );

/**
 * roomCounts counts only the urgent messages of a room that is muted, or is not the user's.
 * @param {State} state @param {Room} room
 */
export function roomCounts(state, room) {
  const urgent = state.urgentIn(room.id).length;
  const all = Math.max(muted(room) ? 0 : unread(room), urgent);
  return { unread: all, urgent, due: room.direct ? all : urgent, mentions: state.mentionsIn(room.id).length };
}

/** @param {State} state @param {Room[]} rooms of a collapsed section */
export const sectionCounts = (state, rooms) => sum(rooms.map((room) => roomCounts(state, room)));

/** @param {State} state @param {string[]} ids of topic feeds. A message counts once, even if it matches several. */
export function topicFeedCounts(state, ...ids) {
  const feeds = ids.map((id) => state.matches.of(id));
  const count = (/** @type {typeof feeds} */ some) =>
    new Set(some.flatMap(({ matches }) => matches.map((match) => match.offset))).size;
  return { ...allUrgent(count(feeds.filter((feed) => feed.urgent))), unread: count(feeds) };
}

/**
 * summarize returns the counts of the side bar's fixed entries, and the totals.
 * @param {State} state
 */
export function summarize(state) {
  const listed = [...state.rooms.values()].filter((room) => state.lists(room));
  const waiting = listed.map((room) => ({ id: room.id, ...roomCounts(state, room) })).filter((one) => one.unread > 0);
  const counted = new Set(waiting.map(({ id }) => id));
  const others = waiting.map((one) => (one.id === state.current ? allUrgent(one.urgent) : one));
  const unlisted = state.matches.rooms.filter((id) => !counted.has(id));
  const saved = allUrgent(state.dueReminders.length);
  const inFeedsOnly = unlisted.map((id) => ({
    ...allUrgent(state.matches.in(id, "urgent").length),
    unread: state.matches.in(id).length,
  }));
  const threads = { ...nothing, unread: state.unreadReplies };
  const allUnread = sum([...waiting, ...inFeedsOnly, threads]);
  const total = sum([allUnread, saved]);
  return {
    allUnread,
    mentions: { ...allUrgent(total.mentions), mentions: total.mentions },
    important: topicFeedCounts(state, "important"),
    threads,
    saved,
    total,
    /** @type {number | "•"} for the title and the icon: a dot if nothing is due, but something is unread */
    badge: total.due || (total.unread > 0 ? "•" : 0),
    /** for a phone's back arrow. Of the open room, it has only what is urgent: a panel may cover that room */
    elsewhere: sum([...others, ...inFeedsOnly, saved]),
  };
}

/** @param {Room} room @param {number} id of a message */
const isUnreadInRoom = (room, id) => unread({ ...room, read: Math.max(room.read, id - 1), last: id }) > 0;

/** @param {RoomRow} row */
const rank = ({ room, personal, matches, calls }) => [matches, room.direct, personal, calls, true].findIndex(Boolean);

/**
 * roomRows returns the rooms in which something waits: first those with urgent matches, then direct conversations,
 * rooms with personal mentions, with calls to everybody, and the others.
 * @param {State} state @param {Room[]} rooms
 * @returns {RoomRow[]}
 */
export function roomRows(state, rooms) {
  const threads = state.threads.withUnread.filter(({ room, root }) => state.threads.unread(room, root) > 0);
  const all = rooms.map((room) => {
    const [urgent, mentions] = [state.urgentIn(room.id), state.mentionsIn(room.id)];
    const toUser = mentions.filter((id) => state.personalMentions.get(room.id)?.has(id));
    const matches = urgent.filter((id) => !mentions.includes(id));
    const own = state.countsRepliesIn(room.id) ? threads.filter((thread) => thread.room === room.id) : [];
    const messages = muted(room) ? 0 : unread(room);
    const first = toUser[0] ?? matches[0] ?? (messages > 0 ? 0 : mentions[0]);
    return {
      room,
      messages,
      personal: toUser.length,
      calls: mentions.length - toUser.length,
      matches: matches.length,
      replies: own.reduce((n, { root }) => n + state.threads.unread(room.id, root), 0),
      root: own[0]?.root ?? 0,
      target: first && !isUnreadInRoom(room, first) ? first : 0,
    };
  });
  const waits = (/** @type {RoomRow} */ row) => row.messages + row.personal + row.calls + row.matches + row.replies > 0;
  return all.filter(waits).sort((a, b) => rank(a) - rank(b));
}

/** @param {State} state @returns {TopicFeedRow[]} the topic feeds with new matches, the urgent ones first */
export function topicFeedRows(state) {
  const all = (state.me.topic_feeds ?? []).map((feed) => ({ feed, ...topicFeedCounts(state, feed.id) }));
  return all.filter((row) => row.unread > 0).sort((a, b) => Number(b.urgent > 0) - Number(a.urgent > 0));
}

/** @param {State} state @param {Room} room @returns whether it is archived and nothing waits, so the list hides it */
export function isFinished(state, room) {
  const inUse = room.id === state.current || state.timelines.get(room.id)?.unsent.length;
  return Boolean(room.read_only) && !inUse && roomRows(state, [room]).length === 0;
}

/**
 * announcement decides how the page announces a message of which the user wants to be told.
 * @param {{urgent?: boolean, reason?: string, direct?: boolean}} message
 * @param {{inView: boolean, notifications: boolean, sound: boolean}} page inView: the user sees the message arrive
 * @returns {{shows: boolean, alerts: boolean, sounds: boolean}} alerts: even if it replaces a notification
 */
export function announcement({ urgent = false, reason, direct = false }, { inView, notifications, sound }) {
  return { shows: notifications && !inView, alerts: reason !== "all" || direct, sounds: sound && urgent && !inView };
}

/**
 * wasSeen reports whether the notification of a message has served its purpose.
 * @param {State} state @param {{room: string, message: number, thread?: number}} place
 */
export function wasSeen(state, { room, message, thread }) {
  const known = state.rooms.get(room);
  const read = thread ? !state.threads.isUnread(room, thread, message) : known !== undefined && isRead(known, message);
  return read && !state.urgentIn(room).includes(message);
}
