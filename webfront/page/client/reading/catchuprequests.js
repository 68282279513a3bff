// The requests that mark many rooms as read. They are loaded on demand.

import { ask } from "../server/api.js";

/** @typedef {import("./catchup.js").Undo} Undo */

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
 * @param {Map<string, number>} upTo by room @param {Map<string, number>} positions by topic feed
 * @param {boolean} keepUrgent
 * @returns {AsyncGenerator<Undo>}
 */
export async function* sendRead(upTo, positions, keepUrgent) {
  for (const part of inParts([...upTo])) {
    /** @type {Undo} */
    const undo = await ask("POST", "/catch-up", { rooms: Object.fromEntries(part), keep_urgent: keepUrgent });
    yield* inParts(undo.rooms ?? []).map((rooms) => ({ rooms }));
    yield* inParts(undo.threads ?? []).map((threads) => ({ threads }));
  }
  if (positions.size > 0) {
    /** @type {Undo} */
    const undo = await ask("POST", "/catch-up", { topic_feeds: Object.fromEntries(positions) });
    yield* undo.topic_feeds ? [undo] : [];
  }
}
