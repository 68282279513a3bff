// The requests that mark many rooms as read. They are loaded on demand.

import { ask, roomPath } from "../server/api.js";
import { say } from "../languages/words.js";
import { unread } from "./unread.js";

/**
 * @typedef {import("../shell/state.js").State} State
 * @typedef {import("./catchup.js").Undo} Undo
 */

const maxItems = 1000; // in one request
const maxBytes = 200_000;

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
 * sendRead marks rooms, their threads and topic feeds as read. It yields the requests that undo each part that has
 * succeeded.
 * @param {State} state @param {Map<string, number>} upTo by room @param {Map<string, number>} positions by topic feed
 * @param {boolean} keepUrgent
 * @returns {AsyncGenerator<Undo>}
 */
export async function* sendRead(state, upTo, positions, keepUrgent) {
  const { format_06, format_07 } = state.me;
  if (keepUrgent && !format_07 && state.matches.counting) {
    throw new Error(say("The search is still catching up. Newer messages may be missing."));
  }
  // Until the upgrade is finished, a node may not know how to keep urgent matches.
  const isForOldRequests = (/** @type {[string, number]} */ [id]) =>
    !format_06 || (keepUrgent && !format_07 && state.matches.in(id, "urgent").length > 0);
  await sendReadBeforeUpgrade(state, new Map([...upTo].filter(isForOldRequests)), keepUrgent);
  const keep = { [format_07 ? "keep_urgent" : "keep_mentions"]: keepUrgent };
  for (const part of inParts([...upTo].filter((room) => !isForOldRequests(room)))) {
    /** @type {Undo} */
    const undo = await ask("POST", "/catch-up", { rooms: Object.fromEntries(part), ...keep });
    yield* inParts(undo.rooms ?? []).map((rooms) => ({ rooms }));
    yield* inParts(undo.threads ?? []).map((threads) => ({ threads }));
  }
  if (format_07 && positions.size > 0) {
    /** @type {Undo} */
    const undo = await ask("POST", "/catch-up", { topic_feeds: Object.fromEntries(positions) });
    yield* undo.topic_feeds ? [undo] : [];
    return;
  }
  for (const [id, offset] of positions) {
    await ask("POST", `/me/topic-feeds/${encodeURIComponent(id)}/seen`, { up_to: offset });
  }
}

/**
 * sendReadBeforeUpgrade is sendRead with the requests of release 0.5, which cannot be undone.
 * @param {State} state @param {Map<string, number>} upTo @param {boolean} keepUrgent
 */
async function sendReadBeforeUpgrade(state, upTo, keepUrgent) {
  const due = state.known([...upTo.keys()]).filter((room) => unread(room) + state.urgentIn(room.id).length > 0);
  const keeping = due.filter((room) => keepUrgent && state.urgentIn(room.id).length > 0);
  for (const part of inParts(due.filter((room) => !keeping.includes(room)).map(({ id }) => [id, upTo.get(id)]))) {
    await ask("POST", "/read", { rooms: Object.fromEntries(part) });
  }
  for (const { id } of keeping) {
    await ask("PUT", roomPath(id) + "/read", { id: upTo.get(id), skipped: state.urgentIn(id), visit: true });
  }
  for (const { room, root } of state.threads.withUnread.filter((thread) => upTo.has(thread.room))) {
    await ask("PUT", `${roomPath(room)}/posts/${root}/thread`, { read: upTo.get(room) });
  }
}
