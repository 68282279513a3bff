// The requests that mark many rooms as read. They are loaded on demand.

import { ask, roomPath } from "../server/api.js";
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
