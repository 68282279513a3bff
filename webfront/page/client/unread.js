// What is unread, and in which order rooms are found. The server says which rooms are the user's and how far the user has read
// (docs/rules.md, Lists and unread messages); the page only counts.

import { fold } from "./words.js";

/** @typedef {import("./api.js").Room} Room */

/**
 * unread returns the number of unread messages: the ids after the read ones, but for those that the room sets aside.
 * @param {Room} r
 */
export function unread(r) {
  if (r.visitor || !r.history || !r.may_enter || r.last_new <= r.read) {
    return 0;
  }
  const ranges = [...(r.imports ?? []), ...(r.removed ?? []), ...(r.aside ?? []).map((id) => [id, id])].sort((a, b) => a[0] - b[0]);
  let n = 0;
  let counted = r.read;
  for (const [from, to] of [...ranges, [Infinity, Infinity]]) {
    n += Math.max(Math.min(from - 1, r.last) - counted, 0);
    counted = Math.max(counted, to);
  }
  return n;
}

/** @param {Room} r */
export const muted = (r) => r.notify === "none";

/**
 * weight returns how many messages of a room want attention: in a muted one, and in one that is not the user's, only the mentions.
 * @param {Room} r @param {number} mentions that were not in view
 */
export const weight = (r, mentions) => Math.max(muted(r) ? 0 : unread(r), mentions);

/**
 * due returns the number that a room shows: its mentions, and in a direct conversation all that is unread.
 * @param {Room} r @param {number} mentions that were not in view
 */
export const due = (r, mentions) => (r.direct ? weight(r, mentions) : mentions);

/**
 * fit says how well a name matches a folded text: 0 wholly, 1 at its beginning, 2 at that of a word, 3 inside, 4 not.
 * @param {string} name @param {string} text
 */
export function fit(name, text) {
  const plain = fold(name);
  const at = plain.indexOf(text);
  return at < 0 ? 4 : plain === text ? 0 : at === 0 ? 1 : /[\p{L}\p{N}]/u.test(plain[at - 1]) ? 3 : 2;
}
