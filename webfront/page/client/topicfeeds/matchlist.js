// The matches of a topic feed that a tab keeps: a bounded run without gaps, from pages of the search and the stream.

/**
 * @typedef {import("../search/hits.js").Hit & {offset: number}} Hit offset: its place in the audit log
 * @typedef {object} Match
 * @property {string} room
 * @property {number} original the id of the message's first version
 * @property {number} message the id of the version that matches
 * @property {number} offset of that version
 * @property {import("../search/hits.js").Hit} [hit] without it, the text is still to be read
 */

export const keptWhileFollowing = 100;
export const keptWhileReadingBack = 400;

/** @param {Pick<Match, "room" | "original">} match @returns what all versions of a message have in common */
export const matchKey = ({ room, original }) => room + "/" + original;

/** @param {Hit} hit @returns {Match} */
function matchOf(hit) {
  const { id, version = id } = hit.message;
  return { room: hit.room, original: id, message: version, offset: hit.offset, hit };
}

export class MatchList {
  /** @type {Match[]} the oldest first */
  matches = [];
  before = 0; // the offset at which the search continues with older matches; 0: there are none
  following = true; // the user is at the newest match
  lacksNewest = false; // newer matches were given up for those that the user is reading

  /** @param {string} id of the topic feed */
  constructor(id) {
    this.id = id;
  }

  clear() {
    this.matches = [];
    this.before = 0;
    this.lacksNewest = false;
  }

  /** @param {{hits: Hit[], before?: number}} page of the search: the first one, or the one at this.before */
  addPage(page) {
    this.before = page.before ?? 0;
    this.#merge(page.hits.map(matchOf));
  }

  /**
   * apply follows an event of the stream. Events can be applied again, in their order, to a page that has crossed them.
   * @param {import("../server/api.js").Told} t
   * @returns {boolean} whether only a new search can tell what matches now
   */
  apply(t) {
    if (t.type === "topic_matches" && !this.lacksNewest) {
      this.#merge((t.matches ?? []).filter((m) => m.topic_feeds.includes(this.id) && m.offset >= this.before));
    } else if (t.type === "revised") {
      const { length } = this.matches;
      this.matches = this.matches.filter((m) => m.room !== t.room || (t.messages && !t.messages.includes(m.original)));
      return !t.messages && this.matches.length < length;
    }
    return t.type === "state" || t.type === "topic_stale";
  }

  /** withoutText has the matches that the stream has only named. */
  get withoutText() {
    return this.matches.filter((match) => !match.hit);
  }

  /**
   * addTexts completes matches, and drops those that the server has left out. A match that was revised meanwhile is no
   * longer in the list, so a late answer does not bring its text back.
   * @param {Match[]} asked @param {import("../search/hits.js").Hit[]} hits
   */
  addTexts(asked, hits) {
    for (const match of asked) {
      match.hit = hits.find((hit) => hit.room === match.room && hit.message.id === match.original);
    }
    this.matches = this.matches.filter((match) => match.hit || !asked.includes(match));
    this.#dropOldest();
  }

  /** @param {Match[]} added */
  #merge(added) {
    const byKey = new Map(this.matches.map((match) => [matchKey(match), match]));
    for (const match of added) {
      if (match.offset > (byKey.get(matchKey(match))?.offset ?? 0)) {
        byKey.set(matchKey(match), { ...match });
      }
    }
    this.matches = [...byKey.values()].sort((a, b) => a.offset - b.offset);
    if (this.following && this.matches.length > keptWhileFollowing) {
      this.before = Math.max(this.before, this.matches[this.matches.length - keptWhileFollowing].offset);
    } else if (this.matches.length > keptWhileReadingBack) {
      this.matches.length = keptWhileReadingBack;
      this.lacksNewest = true;
    }
    this.#dropOldest();
  }

  /** dropOldest keeps old texts until a newer match has one. Otherwise a burst of matches would blank the view. */
  #dropOldest() {
    const kept = this.matches.filter((match) => match.offset >= this.before);
    const awaitsTexts = kept.length > 0 && kept.every((match) => !match.hit);
    this.matches = awaitsTexts ? [...this.matches.filter((match) => match.hit), ...kept] : kept;
  }
}
