// The visible part of a list of messages. It keeps what the user reads in its place when the list is drawn again or
// changes its size, and it tells the user's scrolling from every other movement.

import { endsInView, isAbove, isBelow } from "./seen.js";
import { Dwell, dwellTime } from "./dwell.js";

const endTolerance = 16; // pixels below the view with which it still follows the end

/** @param {Element} article @returns the id of its message; 0: it is not sent yet */
const idOf = (article) => (article.matches(".unsent") ? 0 : Number(article.id.slice(1)));

export class Viewport {
  atEnd = true; // the view follows the last message
  partial = false; // there are messages after the last one that is drawn
  /** @type {{id: number, offset: number}[]} the messages in view, with their distance from its top */
  #anchors = [];
  #noted = { width: 0, height: 0, top: 0 };
  #dwell = new Dwell();
  #dwellTimer = 0;
  #byHand = false; // the user scrolls with a wheel or a finger, and not with keys or the scroll bar
  #jumped = false; // the list was scrolled in another way since the last call of seen

  /**
   * @param {HTMLElement} list scrolls
   * @param {string} prefix the letter before the id of a message in that of its element
   * @param {string} [entries] selects these elements
   */
  constructor(list, prefix, entries = "article") {
    this.list = list;
    this.prefix = prefix;
    this.entries = entries;
    list.addEventListener("wheel", () => (this.#byHand = true), { passive: true });
    list.addEventListener("pointerdown", (e) => (this.#byHand = e.pointerType !== "mouse"));
    list.addEventListener("keydown", () => (this.#byHand = false));
  }

  reset() {
    this.atEnd = true;
    this.partial = false;
    this.#anchors = [];
    this.#dwell = new Dwell();
    this.#jumped = false;
  }

  get visible() {
    return this.list.clientHeight > 0;
  }

  /** anchor is the message that the user reads, or has read when the list was last visible. */
  get anchor() {
    return this.#anchors.at(0);
  }

  /** lastEntry is the id of the last message's element. */
  get lastEntry() {
    return [...this.list.querySelectorAll(this.entries)].at(-1)?.id;
  }

  /** outside has how many pixels of the list are above the view, and below it. */
  get outside() {
    const { scrollTop, scrollHeight, clientHeight } = this.list;
    return { above: scrollTop, below: scrollHeight - scrollTop - clientHeight };
  }

  /** sync takes note of the user's scrolling, and undoes what a new size has moved. Call it before measuring. */
  sync() {
    const { clientWidth, clientHeight, scrollTop } = this.list;
    const { width, height, top } = this.#noted;
    const clamped = scrollTop < top && this.outside.below < 1; // by the browser, because there is less to scroll
    const scrolled = this.visible && clientWidth === width && scrollTop !== top && !clamped;
    if (scrolled) {
      this.#jumped ||= !this.#byHand;
      this.#moved();
    } else if (clientWidth !== width || clientHeight !== height) {
      this.restore();
    } else {
      this.#note();
    }
  }

  /** restore puts what was in view back in its place. */
  restore() {
    const anchor = this.#anchors.find(({ id }) => this.find(id));
    if (this.atEnd) {
      this.toEnd();
    } else if (anchor && this.visible) {
      const height = this.list.clientHeight;
      const pushedOut = height < this.#noted.height && anchor.offset > height / 2; // as when a phone is turned
      this.put(anchor.id, pushedOut ? height / 2 : anchor.offset);
    } else {
      this.#note();
    }
  }

  /**
   * @param {number | undefined} id of a message
   * @param {number} [offset] in pixels from the top of the view; by default, it goes to the middle
   */
  put(id, offset) {
    const message = this.find(id);
    if (message && offset === undefined) {
      this.bring(message, 0.5);
    } else {
      this.#scrollBy(message ? this.#offsetOf(message) - (offset ?? 0) : 0);
    }
  }

  /**
   * bring scrolls the list, and not the page, to an element.
   * @param {Element} element @param {number} part of the free space that is above it
   */
  bring(element, part) {
    const covered = parseFloat(getComputedStyle(this.list).scrollPaddingTop) || 0; // by the date
    const free = Math.max(0, this.list.clientHeight - covered - element.getBoundingClientRect().height);
    this.#scrollBy(this.#offsetOf(element) - covered - part * free);
  }

  toEnd() {
    this.list.scrollTop = this.list.scrollHeight;
    this.atEnd = true;
    this.#note();
  }

  /** @param {number} id of a message @returns where its middle is; null: it is not drawn */
  side(id) {
    const message = this.find(id);
    if (!message) {
      return null;
    }
    const middle = this.#offsetOf(message) + message.getBoundingClientRect().height / 2;
    return middle <= 0 ? "above" : middle < this.list.clientHeight ? "in" : "below";
  }

  /** @param {number} id of a message */
  beginsAbove(id) {
    const message = this.find(id);
    return message !== null && this.#offsetOf(message) < 0;
  }

  /** onScreen returns the ids of the messages of which a part is in view, and of those whose end is in view. */
  onScreen() {
    const view = this.list.getBoundingClientRect();
    const all = this.#articlesInView();
    const ended = all.filter((article) => endsInView(article.getBoundingClientRect(), view));
    return { begun: all.map(idOf), ended: ended.map(idOf) };
  }

  /**
   * seen is onScreen without the messages that a jump may only be passing. The list gets another scroll event when
   * these have had their time.
   */
  seen() {
    const { begun, ended } = this.onScreen();
    const passing = this.#dwell.passing(begun, this.#jumped, performance.now());
    this.#jumped = false;
    clearTimeout(this.#dwellTimer);
    if (passing.length > 0) {
      this.#dwellTimer = setTimeout(() => this.list.dispatchEvent(new Event("scroll")), dwellTime);
    }
    const stays = (/** @type {number} */ id) => !passing.includes(id);
    return { begun: begun.filter(stays), ended: ended.filter(stays) };
  }

  #articlesInView() {
    const view = this.list.getBoundingClientRect();
    const all = [...this.list.querySelectorAll(this.entries)];
    const first = bisect(all, (article) => !isAbove(article.getBoundingClientRect(), view));
    const end = bisect(all, (article) => isBelow(article.getBoundingClientRect(), view));
    return all.slice(first, end).filter((article) => idOf(article) > 0);
  }

  /** @param {number | undefined} id @returns {HTMLElement | null} */
  find(id) {
    return this.list.querySelector("#" + this.prefix + id);
  }

  /** @param {Element} element */
  #offsetOf(element) {
    return element.getBoundingClientRect().top - this.list.getBoundingClientRect().top;
  }

  /** @param {number} pixels */
  #scrollBy(pixels) {
    if (Math.abs(pixels) > 0.5) {
      this.list.scrollTop += pixels; // this ends a smooth scrolling of the user
    }
    this.#moved();
  }

  #moved() {
    this.atEnd = this.visible && !this.partial && this.outside.below < endTolerance;
    this.#note();
  }

  #note() {
    this.#noted = { width: this.list.clientWidth, height: this.list.clientHeight, top: this.list.scrollTop };
    if (this.visible) {
      const all = this.#articlesInView().map((article) => ({ id: idOf(article), offset: this.#offsetOf(article) }));
      this.#anchors = all.sort((a, b) => Number(a.offset < 0) - Number(b.offset < 0)); // a cut message comes last
    }
  }
}

/**
 * bisect returns the index of the first element that passes a test, which all later ones pass too.
 * @param {Element[]} all @param {(element: Element) => boolean} passes
 */
function bisect(all, passes) {
  let low = 0;
  let high = all.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(all[middle])) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}
