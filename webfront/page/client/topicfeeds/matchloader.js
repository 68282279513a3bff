// Reads what an open topic feed lacks, one request at a time. Each read is recorded, so a hidden tab reads nothing.

import { ask, Refusal } from "../server/api.js";
import { MatchList } from "./matchlist.js";

/**
 * @typedef {import("../server/api.js").Told} Told
 * @typedef {{hits: import("./matchlist.js").Hit[], before?: number, after?: number, incomplete?: string,
 *   new_after?: number, as_of?: number} & Warnings} Page
 * @typedef {{doubt?: string, hint?: string, lost_rooms?: number}} Warnings
 */

const textsAtOnce = 50; // the server's limit
const pagesAhead = 2; // from the user's place, which fill a window
const shortestPause = 500; // milliseconds between two requests that the user has not asked for
const longestPause = 30_000;
const pausePerText = 40; // at most 1,500 a minute, so that a flood leaves most of limits.reads_per_minute for rooms

/** @param {Page} newest page of a topic feed @returns whether its first new match is on an earlier page */
function lacksFirstNew({ hits, before, new_after = Infinity, as_of = 0 }) {
  return (
    Boolean(before) && new_after < as_of && hits.every((hit) => hit.message.importer || hit.offset > new_after + 1)
  );
}

export class MatchLoader {
  loaded = false;
  incomplete = ""; // why the search may have missed matches
  /** @type {Error | null} */
  error = null;
  /** @type {Warnings} */
  warnings = {};
  /** @type {"unread" | "end" | number | undefined} the place to load, such as an offset; undefined: it is loaded */
  goal = "unread";
  newAfter = 0; // up to this offset, no match was new at the last search
  asOf = 0; // the offset up to which that search has looked
  #stale = true;
  #reloading = false;
  /** @type {"top" | "bottom" | null} where the user wants more matches */
  #edge = null;
  /** @type {Told[] | null} the events since the current request began; null: there is no request */
  #crossed = null;
  #pause = shortestPause;
  #timer = 0;

  /**
   * @param {string} id of the topic feed
   * @param {object} view
   * @param {() => boolean} view.isShown
   * @param {() => number} view.position the offset up to which the user has seen the topic feed
   * @param {() => void} view.keepPlace the list is about to be empty until the next search
   * @param {() => void} view.changed
   */
  constructor(id, view) {
    this.list = new MatchList(id);
    this.view = view;
  }

  /** @param {number} offset @returns whether the list lacks no match between that offset and its end */
  hasAllAfter(offset) {
    return this.loaded && !this.#stale && !this.#reloading && this.list.reachesBackTo(offset);
  }

  /** @param {Told} t is any event of the stream */
  told(t) {
    if (t.type === "revised" || t.type === "topic_matches") {
      this.#crossed?.push(t);
    }
    this.#apply(t);
    if (t.type === "state") {
      this.reload();
    } else {
      this.resume();
    }
  }

  /** @param {Told} t */
  #apply(t) {
    if (this.list.apply(t)) {
      this.#stale = true;
    }
  }

  reload() {
    this.#stale = true;
    this.#endPause();
  }

  /** @param {"top" | "bottom"} edge of the list, where the next page is wanted */
  loadAt(edge) {
    if (this.#cursorAt(edge) > 0) {
      this.#edge = edge;
      this.#endPause();
    }
  }

  /** @param {"top" | "bottom"} edge */
  #cursorAt(edge) {
    return edge === "top" ? this.list.before : this.list.after;
  }

  #endPause() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    this.resume();
  }

  /** resume makes the next request, if one is due. */
  async resume() {
    if (this.#stale && this.loaded && !this.view.isShown()) {
      this.#forget();
    }
    if (this.#crossed || this.#timer || !this.view.isShown()) {
      return;
    }
    const request = this.#nextRequest();
    if (!request) {
      return;
    }
    this.#crossed = [];
    let texts = 0;
    try {
      texts = (await request()) ?? 0;
      this.error = null;
    } catch (e) {
      this.error = /** @type {Error} */ (e);
    }
    this.#crossed = null;
    const repeats = this.error || this.incomplete === "index_behind";
    this.#pause = repeats ? Math.min(2 * this.#pause, longestPause) : Math.max(shortestPause, texts * pausePerText);
    this.#timer = setTimeout(() => this.#endPause(), this.#pause);
    this.view.changed();
  }

  /** forget drops matches that may have been erased, or to which the user may have lost the right. */
  #forget() {
    this.view.keepPlace();
    this.loaded = false;
    this.list.clear();
  }

  #nextRequest() {
    if (this.#stale) {
      return () => this.#readAnew();
    }
    const edge = this.#edge;
    if (edge) {
      return () => this.#readMore(edge).finally(() => (this.#edge = null));
    }
    return this.list.withoutText.length > 0 ? () => this.#readTexts() : null;
  }

  /** @param {{before?: number, after?: number, seen?: number}} query @returns {Promise<Page>} */
  #search(query) {
    const values = Object.entries({ topic_feed: this.list.id, ...query }).map(([name, value]) => [name, String(value)]);
    return ask("GET", "/messages?" + new URLSearchParams(values));
  }

  /** readAnew replaces the list by the matches at the goal, or else at the user's place. */
  async #readAnew() {
    const { list, goal } = this;
    const place = goal ?? (list.readingAt === Infinity ? "end" : list.readingAt);
    let first;
    let page;
    this.#stale = false;
    this.#reloading = true;
    try {
      first = await this.#search({ before: typeof place === "number" ? place : 0, seen: this.view.position() });
      page = typeof place === "number" ? await this.#readOn(first) : first;
      if (place === "unread" && lacksFirstNew(first)) {
        page = await this.#readOn(await this.#search({ before: (first.new_after ?? 0) + 1 }));
      }
    } catch (e) {
      this.#stale ||= e instanceof Refusal && e.again;
      this.#forget();
      throw e;
    } finally {
      this.#reloading = false;
    }
    list.clear(page.as_of);
    list.after = page.after ?? 0;
    list.addPage(page);
    this.#applyCrossed();
    this.loaded = true;
    this.goal = this.goal === goal ? undefined : this.goal;
    const { doubt, hint, lost_rooms } = first;
    this.warnings = { doubt, hint, lost_rooms };
    this.newAfter = first.new_after ?? 0;
    this.asOf = page.as_of ?? 0;
    this.incomplete = page.incomplete ?? "";
    this.#stale ||= this.incomplete === "index_behind";
  }

  /** @param {Page} page @returns {Promise<Page>} that page together with the next newer ones */
  async #readOn({ hits, before }) {
    /** @type {Page} */
    let all = { hits, after: hits[0]?.offset ?? before ?? 0 };
    for (let pages = 0; pages === 0 || (pages < pagesAhead && all.after); pages++) {
      const later = await this.#search({ after: all.after });
      all = { ...later, hits: [...later.hits, ...all.hits], before };
    }
    return all;
  }

  /** @param {"top" | "bottom"} edge */
  async #readMore(edge) {
    const cursor = this.#cursorAt(edge);
    const page = cursor > 0 && (await this.#search(edge === "top" ? { before: cursor } : { after: cursor }));
    if (!page || cursor !== this.#cursorAt(edge)) {
      return; // if the list has dropped matches at that edge meanwhile, the page would leave a gap
    }
    this.incomplete = page.incomplete === "time_over" ? page.incomplete : "";
    if (edge === "top") {
      this.list.addPage(page);
    } else {
      this.list.addLaterPage(page);
      this.#stale ||= page.incomplete === "index_behind";
    }
    this.#applyCrossed();
  }

  #applyCrossed() {
    this.#crossed?.forEach((t) => this.#apply(t));
  }

  /** readTexts returns how many it has asked for. */
  async #readTexts() {
    const asked = this.list.withoutText.slice(-textsAtOnce);
    const matches = asked.map(({ room, message }) => ({ room, message }));
    const answer = await ask("POST", "/me/topic-matches", { matches });
    const read = asked.filter((match) => !answer.failed_rooms?.includes(match.room));
    this.list.addTexts(read, answer.hits ?? []);
    return asked.length;
  }
}
