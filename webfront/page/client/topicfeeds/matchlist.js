// The matches of a topic feed that a tab keeps: a bounded run without gaps, from pages of the search and the stream.
// They are in the order of the search. That is the order of their offsets, except for imported messages.

/**
 * @typedef {import("../search/hits.js").Hit & {offset: number}} Hit offset: its place in the audit log
 * @typedef {object} Match
 * @property {string} room
 * @property {number} original the id of the message's first version
 * @property {number} message the id of the version that matches
 * @property {number} offset of that version
 * @property {import("../search/hits.js").Hit} [hit] without it, the text is still to be read
 * @property {boolean} [leaving] it is older than the run, and stays only until a newer match has its text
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

/** @param {Match} match */
export const isImported = ({ hit }) => Boolean(hit?.message.importer);

/** @param {Match[]} matches */
const postedOffsets = (matches) => matches.filter((match) => !isImported(match)).map((match) => match.offset);

/**
 * isOutdated reports whether an event replaces or removes a match. The edit's own version stays: the search may have
 * found it before the event came, and no event would add it again.
 * @param {Match} match @param {import("../server/api.js").Told} revised
 */
function isOutdated({ room, original, message }, revised) {
  const newVersion = revised.versions?.[original] ?? Infinity;
  return room === revised.room && (revised.messages?.includes(original) ?? true) && message < newVersion;
}

export class MatchList {
  /** @type {Match[]} the oldest first */
  matches = [];
  before = 0; // the cursor with which the search continues with older matches; 0: there are none
  after = 0; // and that for newer matches; 0: the run ends with the newest one, and follows the stream
  readingAt = Infinity; // the offset of the match at which the user reads; Infinity: the end
  #liveFrom = 0; // a match of the stream below this offset is older than the run

  /** @param {string} id of the topic feed */
  constructor(id) {
    this.id = id;
  }

  /** @param {number} [asOf] the offset up to which the search has looked whose pages follow */
  clear(asOf = 0) {
    this.#liveFrom = asOf + 1;
    this.matches = [];
    this.before = 0;
    this.after = 0;
  }

  /** @param {number} offset @returns whether the run lacks no match between that offset and its end */
  reachesBackTo(offset) {
    return this.#liveFrom <= offset + 1;
  }

  /** @param {{hits: Hit[], after?: number}} page of the search at this.after */
  addLaterPage(page) {
    this.after = page.after ?? 0;
    const newer = page.hits.map(matchOf).reverse();
    const keys = new Set(newer.map(matchKey));
    this.#liveFrom = Math.min(this.#liveFrom, ...postedOffsets(newer));
    this.matches = [...this.matches.filter((match) => !keys.has(matchKey(match))), ...newer];
    this.#trim();
  }

  /** @param {{hits: Hit[], before?: number}} page of the search: the first one, or the one at this.before */
  addPage(page) {
    this.before = page.before ?? 0;
    const older = page.hits.map(matchOf).reverse();
    const newer = this.matches.filter((match) => !match.leaving);
    const known = new Set(newer.map(matchKey));
    this.#liveFrom = this.before === 0 ? 0 : (postedOffsets(older)[0] ?? this.#liveFrom);
    this.matches = [...older.filter((match) => !known.has(matchKey(match))), ...newer];
    this.#trim();
  }

  /**
   * apply follows an event of the stream. Events can be applied again, in their order, to a page that has crossed them.
   * @param {import("../server/api.js").Told} t
   * @returns {boolean} whether only a new search can tell what matches now
   */
  apply(t) {
    if (t.type === "topic_matches" && this.after === 0) {
      t.matches?.filter((match) => match.topic_feeds.includes(this.id)).forEach((match) => this.#addLive(match));
      this.#trim();
    } else if (t.type === "revised") {
      const { length } = this.matches;
      this.matches = this.matches.filter((match) => !isOutdated(match, t));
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

  /** @param {Match} match is the newest, unless a page has overtaken the stream */
  #addLive(match) {
    const known = this.matches.find((other) => other.original === match.original && other.room === match.room);
    if (match.offset < this.#liveFrom || (known && known.offset >= match.offset)) {
      return;
    }
    this.matches = this.matches.filter((other) => other !== known);
    const next = this.matches.findIndex((other) => other.offset > match.offset && !isImported(other));
    this.matches.splice(next < 0 ? this.matches.length : next, 0, { ...match });
  }

  /** trim gives up the matches that are farthest from the user's place, if there are too many. */
  #trim() {
    const run = this.matches.filter((match) => !match.leaving);
    const following = this.readingAt === Infinity && this.after === 0;
    const kept = following ? keptWhileFollowing : keptWhileReadingBack;
    const at = this.readingAt === Infinity ? run.length : this.#indexOfPlace(run);
    const from = Math.max(Math.min(at - kept / 2, run.length - kept), 0);
    if (from + kept < run.length) {
      this.after = run[from + kept - 1].offset;
      this.matches.length -= run.length - from - kept;
    }
    if (from > 0) {
      const oldest = run.splice(0, from);
      oldest.forEach((match) => (match.leaving = true));
      this.before = run[0].offset;
      this.#liveFrom = postedOffsets(run)[0] ?? Math.max(this.#liveFrom - 1, ...postedOffsets(oldest)) + 1;
    }
    this.#dropOldest();
  }

  /** @param {Match[]} run @returns the index of the match at which the user reads, or of the next one */
  #indexOfPlace(run) {
    const { readingAt } = this;
    return run.findIndex((match) => (isImported(match) ? match.offset === readingAt : match.offset >= readingAt));
  }

  /** dropOldest keeps old texts until a newer match has one. Otherwise a burst of matches would blank the view. */
  #dropOldest() {
    const kept = this.matches.filter((match) => !match.leaving);
    const awaitsTexts = kept.length > 0 && kept.every((match) => !match.hit);
    this.matches = awaitsTexts ? [...this.matches.filter((match) => match.hit), ...kept] : kept;
  }
}
