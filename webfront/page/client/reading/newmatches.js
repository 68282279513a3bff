// The new matches of the user's topic feeds. The server says which they are, and which are urgent. This tab leaves out
// those that it has shown since, because the server learns of them later.

/**
 * @typedef {{room: string, message: number, offset: number, outOfLine: boolean}} NewMatch outOfLine: a folded reply
 *   or a correction, which a read marker can pass without showing it
 * @typedef {{seen: number, urgent: boolean, more: boolean, namedFrom: number, matches: NewMatch[]}} Feed namedFrom:
 *   the offset from which matches has all new ones
 * @typedef {object} ToldFeed as the event topic_counts has it
 * @property {number} [seen] the position: an offset up to which no match is new
 * @property {boolean} [urgent] its new matches are
 * @property {boolean} [more] it may have new matches that are older than the named ones
 * @property {Record<string, number[][]>} [rooms] the id, the offset and outOfLine of each new match
 */

export class NewMatches {
  /** @type {Map<string, Feed>} */
  #feeds = new Map();
  /** @type {Map<string, {all: Set<number>, urgent: Set<number>}> | null} made when it is needed */
  #byRoom = null;
  /** @type {Map<string, number>} positions of which the server may not know yet */
  #shownUpTo = new Map();
  counting = false; // the stream has not yet told the matches from before its beginning or an edit

  /** isComplete reports whether the tab knows all new matches. */
  get isComplete() {
    return !this.counting && ![...this.#feeds.values()].some((feed) => feed.more);
  }

  /** lacksUrgent reports whether there may be more urgent matches than the stream names. */
  get lacksUrgent() {
    return [...this.#feeds.values()].some((feed) => feed.urgent && feed.more);
  }

  /**
   * take replaces the matches of some topic feeds. While the server is counting, those of an earlier stream stay.
   * @param {Record<string, ToldFeed>} changed @param {boolean} counting
   * @param {(match: NewMatch) => boolean} wasShown in this tab
   */
  take(changed, counting, wasShown) {
    for (const [id, { seen = 0, urgent = false, more = false, rooms = {} }] of Object.entries(changed)) {
      const before = this.#feeds.get(id);
      if (seen < (before?.seen ?? 0) || seen >= this.position(id)) {
        this.#shownUpTo.delete(id); // Undo has moved the position back, or the server knows it
      }
      const told = Object.entries(rooms).flatMap(([room, all]) =>
        all.map(([message, offset, outOfLine]) => ({ room, message, offset, outOfLine: outOfLine === 1 })),
      );
      const byOffset = new Map([...((counting && before?.matches) || []), ...told].map((m) => [m.offset, m]));
      const position = Math.max(seen, this.#shownUpTo.get(id) ?? 0);
      const matches = [...byOffset.values()].filter((match) => match.offset > position && !wasShown(match));
      matches.sort((a, b) => a.offset - b.offset);
      const namedFrom = more ? Math.min(...told.map((match) => match.offset)) : 0;
      this.#feeds.set(id, { seen, urgent, more: namedFrom > position, namedFrom, matches });
    }
    if (this.counting && !counting) {
      this.#feeds.forEach((_, id) => id in changed || this.#feeds.delete(id)); // deleted while the tab was away
    }
    this.counting = counting;
    this.#byRoom = null;
  }

  /** @param {string} id of a topic feed @returns {Feed} with its oldest match first */
  of(id) {
    return this.#feeds.get(id) ?? { seen: 0, urgent: false, more: false, namedFrom: 0, matches: [] };
  }

  /** @param {string} id of a topic feed @returns the offset up to which none of its matches is new */
  position(id) {
    return Math.max(this.of(id).seen, this.#shownUpTo.get(id) ?? 0);
  }

  /** @param {string} id of a topic feed @param {number} offset up to which it has shown all new matches */
  advance(id, offset) {
    const feed = this.of(id);
    this.#shownUpTo.set(id, Math.max(this.position(id), offset));
    feed.matches = feed.matches.filter((match) => match.offset > offset);
    feed.more &&= feed.namedFrom > offset;
    this.#byRoom = null;
  }

  /** @param {string} room @param {(message: number) => boolean} isSeen */
  drop(room, isSeen) {
    if (this.in(room).some(isSeen)) {
      this.#feeds.forEach((feed) => (feed.matches = feed.matches.filter((m) => m.room !== room || !isSeen(m.message))));
      this.#byRoom = null;
    }
  }

  /** @param {string} room @param {"all" | "urgent"} which @returns the ids of its messages that are new matches */
  in(room, which = "all") {
    return [...(this.#index.get(room)?.[which] ?? [])];
  }

  /** @param {string} room @param {number} message @returns whether an urgent match can be a newer version of it */
  mayBeEdited(room, message) {
    const isCandidate = (/** @type {NewMatch} */ m) => m.room === room && m.outOfLine && m.message > message;
    return [...this.#feeds.values()].some((feed) => feed.urgent && feed.matches.some(isCandidate));
  }

  /** rooms has the ids of the rooms with new matches. The user's list may lack some. */
  get rooms() {
    return [...this.#index.keys()];
  }

  get #index() {
    if (!this.#byRoom) {
      this.#byRoom = new Map();
      for (const { urgent, matches } of this.#feeds.values()) {
        for (const { room, message } of matches) {
          const ids = this.#byRoom.get(room) ?? { all: new Set(), urgent: new Set() };
          this.#byRoom.set(room, ids);
          ids.all.add(message);
          if (urgent) {
            ids.urgent.add(message);
          }
        }
      }
    }
    return this.#byRoom;
  }
}
