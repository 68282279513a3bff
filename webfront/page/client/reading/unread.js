// What is unread. The server says which rooms are the user's and how far the user has read
// (docs/reference/rules.md, Lists and unread messages); the page only counts.

/** @typedef {import("../server/api.js").Room} Room */

/**
 * unreadRanges returns the first and last id of each run of unread messages: the ids after the read ones, but for
 * those that the room sets aside, the replies that are shown only in their threads, and those that were in view.
 * @param {Room} r
 */
function unreadRanges(r) {
  if (r.visitor || !r.history || !r.may_enter || r.last_new <= r.read) {
    return [];
  }
  const single = [...(r.aside ?? []), ...(r.seen ?? [])];
  const aside = [...(r.imports ?? []), ...(r.removed ?? []), ...(r.folded ?? []), ...single.map((id) => [id, id])];
  const ranges = [];
  let counted = r.read;
  for (const [from, to] of [...aside.sort((a, b) => a[0] - b[0]), [Infinity, Infinity]]) {
    ranges.push([counted + 1, Math.min(from - 1, r.last)]);
    counted = Math.max(counted, to);
  }
  return ranges.filter(([first, last]) => first <= last);
}

/** @param {Room} r @returns the number of its unread messages */
export const unread = (r) => unreadRanges(r).reduce((n, [first, last]) => n + last - first + 1, 0);

/** @param {Room} r @param {number} limit @returns the ids of its first unread messages */
export function firstUnreadIds(r, limit) {
  const ids = [];
  for (const [first, last] of unreadRanges(r)) {
    for (let id = first; id <= last && ids.length < limit; id++) {
      ids.push(id);
    }
  }
  return ids;
}

/** @param {Room} r @param {number} id @returns whether the message is up to the read marker, or was in view */
export const isRead = (r, id) => id <= r.read || Boolean(r.seen?.includes(id));

/**
 * noteFolded adds to the ranges of a room's replies that are shown only in their threads.
 * @param {Room} r
 * @param {number[][]} ranges the first and the last id of each
 */
export const noteFolded = (r, ranges) => noteRanges(r, "folded", ranges);

/** @param {Room} r @param {"folded" | "removed"} kind @param {number[][]} ranges are added to those of the room */
export function noteRanges(r, kind, ranges) {
  /** @type {number[][]} */
  const merged = [];
  for (const [from, to] of [...(r[kind] ?? []), ...ranges].sort((a, b) => a[0] - b[0])) {
    const previous = merged.at(-1);
    if (previous && from <= previous[1] + 1) {
      previous[1] = Math.max(previous[1], to);
    } else if (to > r.read) {
      merged.push([from, to]);
    }
  }
  if (r[kind] || merged.length > 0) {
    r[kind] = merged;
  }
}

/** @param {Room} r */
export const muted = (r) => r.notify === "none";
