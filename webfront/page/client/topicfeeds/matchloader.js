// Reads what an open topic feed lacks, one request at a time. Each read is recorded, so a hidden tab reads nothing.

import { ask, Refusal } from "../server/api.js";
import { comparePlaces, keptWhileReadingBack, MatchList, placeOf } from "./matchlist.js";

/**
 * @typedef {import("../server/api.js").Told} Told
 * @typedef {import("./matchlist.js").Place} Place
 * @typedef {{hits: import("./matchlist.js").Hit[], before?: number, incomplete?: string, seen?: number,
 *   as_of?: number} & Warnings} Page
 * @typedef {{doubt?: string, hint?: string, lost_rooms?: number}} Warnings
 */

const textsAtOnce = 50; // the server's limit
const hitsPerPage = 20;
const maxPages = keptWhileReadingBack / hitsPerPage;
const shortestPause = 500; // milliseconds between two requests that the user has not asked for
const longestPause = 30_000;
const pausePerText = 40; // at most 1,500 a minute, so that a flood leaves most of limits.reads_per_minute for rooms

/** @param {Page} page @param {Place} place */
const reaches = (page, place) => page.hits.some((hit) => comparePlaces(placeOf(hit), place) <= 0);

export class MatchLoader {
  loaded = false;
  incomplete = ""; // why the search may have missed matches
  /** @type {Error | null} */
  error = null;
  /** @type {Warnings} */
  warnings = {};
  seen = 0; // the offset up to which the user had seen the topic feed, at the last search
  asOf = 0; // the offset up to which that search has looked
  #stale = true;
  #wantsEarlier = false;
  /** @type {Told[] | null} the events since the current request began; null: there is no request */
  #crossed = null;
  #pause = shortestPause;
  #timer = 0;

  /**
   * @param {string} id of the topic feed
   * @param {object} view
   * @param {() => boolean} view.isShown
   * @param {() => Place | undefined} view.readingAt the first match on the screen, unless the newest suffice
   * @param {() => void} view.keepPlace the list is about to be empty until the next search
   * @param {() => void} view.changed
   */
  constructor(id, view) {
    this.list = new MatchList(id);
    this.view = view;
  }

  /** isCurrent reports whether the list ends with the newest match. */
  get isCurrent() {
    return this.loaded && !this.#stale && !this.#crossed && !this.list.lacksNewest;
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

  loadEarlier() {
    this.#wantsEarlier = true;
    this.#endPause();
  }

  #endPause() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    this.resume();
  }

  /** resume makes the next request, if one is due. */
  async resume() {
    if (this.#stale && this.loaded && !this.view.isShown()) {
      this.view.keepPlace();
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
    this.loaded = false;
    this.list.clear();
  }

  #nextRequest() {
    if (this.#stale) {
      return () => this.#readNewest();
    }
    if (this.#wantsEarlier) {
      return () => this.#readEarlier();
    }
    return this.list.withoutText.length > 0 ? () => this.#readTexts() : null;
  }

  /** @param {number} before @returns {Promise<Page>} */
  #search(before) {
    return ask("GET", "/messages?" + new URLSearchParams({ topic_feed: this.list.id, before: String(before) }));
  }

  /** readNewest replaces the list. It reads as far back as the user is reading. */
  async #readNewest() {
    const { list } = this;
    const reach = this.view.readingAt();
    /** @type {Page[]} */
    const pages = [];
    let before = 0;
    this.#stale = false;
    try {
      do {
        const page = await this.#search(before);
        pages.push(page);
        before = page.before ?? 0;
      } while (before > 0 && reach && !pages.some((page) => reaches(page, reach)) && pages.length < maxPages);
    } catch (e) {
      this.#stale ||= e instanceof Refusal && e.again;
      this.#forget();
      throw e;
    }
    list.clear(pages[0].as_of);
    list.following &&= !reach; // so that it keeps all pages
    this.#addPage({ hits: pages.flatMap((page) => page.hits), before });
    this.loaded = true;
    const [{ doubt, hint, lost_rooms }] = pages;
    this.warnings = { doubt, hint, lost_rooms };
    this.seen = pages[0].seen ?? 0;
    this.asOf = pages[0].as_of ?? 0;
    this.incomplete = pages[0].incomplete ?? "";
    this.#stale ||= this.incomplete === "index_behind";
  }

  async #readEarlier() {
    const { before } = this.list;
    const page = await (before > 0 ? this.#search(before) : Promise.resolve()).finally(() => {
      this.#wantsEarlier = false;
    });
    // If the list has dropped its oldest matches meanwhile, the page would leave a gap.
    if (page && before === this.list.before) {
      this.incomplete = page.incomplete === "time_over" ? page.incomplete : "";
      this.#addPage(page);
    }
  }

  /** @param {Page} page */
  #addPage(page) {
    this.list.addPage(page);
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
