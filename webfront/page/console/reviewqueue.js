// The loaded part of the review queue, in the order in which a reviewer goes through it. It has no texts.

/**
 * @typedef {"no-issue" | "false-positive" | "violation" | "escalated"} Verdict
 * @typedef {object} Item as in the API
 * @property {string} item its id
 * @property {string} supervision
 * @property {string[]} sources
 * @property {"open" | "escalated" | "closed"} status
 * @property {Verdict} [verdict]
 * @property {string} room
 * @property {string} room_id
 * @property {number} [message_id]
 * @property {string} author
 * @property {string} author_name
 * @property {string} at
 * @property {string} due
 * @property {boolean} overdue
 * @property {boolean} bulk_allowed
 * @property {import("./reviewactions.js").Action[]} [actions]
 */

/** The server closes at most so many items together. */
const bulkLimit = 50;

/** @param {Item} item @returns its room and its day in UTC. Reports stay apart, so that all of them come first */
const groupOf = (item) => [isReport(item), item.room_id, new Date(item.at).toISOString().slice(0, 10)].join(" ");

/** @param {Item} item */
export const fitsBulk = (item) => item.bulk_allowed && item.status === "open";

/** @param {Item} item */
export const isReport = (item) => item.sources.includes("reported");

export class ReviewQueue {
  /** @type {Map<string, Item[]>} by room and day */
  groups = new Map();
  /** @type {Set<string>} the items that got a verdict after they were listed */
  #decided = new Set();

  get items() {
    return [...this.groups.values()].flat();
  }

  /** @param {Item[]} page of the server's list */
  add(page) {
    for (const item of page) {
      this.groups.set(groupOf(item), [...(this.groups.get(groupOf(item)) ?? []), item]);
    }
  }

  /**
   * update notes the latest verdict on an item, which may be a colleague's. The item stays listed for a correction.
   * @param {string} id @param {Verdict} verdict
   */
  update(id, verdict) {
    const item = this.items.find((listed) => listed.item === id);
    if (item && item.verdict !== verdict) {
      item.verdict = verdict;
      item.status = verdict === "escalated" ? "escalated" : "closed";
      this.#decided.add(id);
    }
  }

  /** @param {Item | undefined} item none: the end of the list @param {1 | -1} step @returns {Item | undefined} */
  neighbour(item, step) {
    const { items } = this;
    return items[(item ? items.indexOf(item) : items.length) + step];
  }

  /** @param {Item} [item] @returns the next item that waits: after this one, or else one that was skipped */
  nextWaiting(item) {
    const { items } = this;
    const start = item ? items.indexOf(item) + 1 : 0;
    return [...items.slice(start), ...items.slice(0, start)].find((next) => !this.#decided.has(next.item));
  }

  /** @param {Item} item @returns the items of its room and day that can be closed together */
  bulkWith(item) {
    const fitting = (this.groups.get(groupOf(item)) ?? []).filter(fitsBulk);
    const start = Math.max(0, fitting.indexOf(item) + 1 - bulkLimit); // so that the limit does not cut the item off
    return fitting.slice(start, start + bulkLimit);
  }
}
