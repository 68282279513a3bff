// The scrolling list of a topic feed. It stays at its end, or else keeps the match in place that the user is reading.

import { el, renew } from "../base/dom.js";
import { say } from "../languages/words.js";
import { comparePlaces } from "./matchlist.js";

const nearEnd = 8; // pixels
const holdOnMatch = 2000; // milliseconds after the mouse has moved; a resting one must not stop the list
const holdOnButton = 10_000;

/** @param {Element} row @returns {import("./matchlist.js").Place} */
const placeOfRow = (row) => ({
  time: Number(row.getAttribute("data-time")),
  offset: Number(row.getAttribute("data-offset")),
});

/** @param {MouseEvent} e the box for the answer moves the list, so a double click on Reply ends on another match */
function ignoreSecondClick(e) {
  if (e.detail > 1) {
    e.stopPropagation();
  }
}

export class MatchScroller {
  #rows = el("ul", { class: "hits" });
  #top = 0; // where the list was scrolled to when it was last looked at
  #holdTimer = 0;
  holdsBack = false; // new matches wait, because they would move another one under the mouse

  /**
   * @param {import("./matchlist.js").MatchList} list @param {Element} above stands before the matches
   * @param {() => void} moved the user has left the end, has reached it, or lets it move on @param {AbortSignal} signal
   */
  constructor(list, above, moved, signal) {
    this.list = list;
    const region = { class: "messages", role: "region", "aria-label": say("Matches"), tabindex: "0" };
    this.view = el("div", region, above, this.#rows);
    this.view.addEventListener("scroll", () => this.#followScrolling() && moved());
    this.view.addEventListener("keydown", (e) => this.#step(e));
    this.#rows.addEventListener("click", ignoreSecondClick, { capture: true });
    this.#holdWhileAiming(moved);
    const sizes = new ResizeObserver(() => list.following && this.#scrollTo(this.view.scrollHeight));
    [this.view, above, this.#rows].forEach((part) => sizes.observe(part));
    signal.addEventListener("abort", () => sizes.disconnect());
  }

  /** @param {() => void} released */
  #holdWhileAiming(released) {
    const release = () => {
      clearTimeout(this.#holdTimer);
      this.#holdTimer = 0;
      if (this.holdsBack) {
        released();
      }
    };
    this.#rows.addEventListener("mousemove", ({ target }) => {
      const onButton = target instanceof Element && target.closest("button");
      clearTimeout(this.#holdTimer);
      this.#holdTimer = setTimeout(release, onButton ? holdOnButton : holdOnMatch);
    });
    this.#rows.addEventListener("mouseleave", release);
    this.#rows.addEventListener("click", release);
  }

  /** rowsFromTop has the rows that are not above the screen. */
  get rowsFromTop() {
    const { top } = this.view.getBoundingClientRect();
    return [...this.#rows.children].filter((row) => row.getBoundingClientRect().bottom > top);
  }

  /** readingAt is the place of the first match on the screen, unless the list is at its end. */
  get readingAt() {
    const first = this.list.following ? undefined : this.rowsFromTop[0];
    return first && placeOfRow(first);
  }

  /** @param {import("./matchlist.js").Place | undefined} place that readingAt had */
  returnTo(place) {
    [...this.#rows.children].find((row) => place && comparePlaces(placeOfRow(row), place) >= 0)?.scrollIntoView();
    this.#followScrolling();
  }

  /** @param {Element[]} all rows */
  show(all) {
    const { view, list } = this;
    this.#followScrolling(); // its event may still be on the way
    const lastShown = this.#holdTimer && list.following ? all.map((row) => row.isConnected).lastIndexOf(true) : -1;
    const rows = lastShown < 0 ? all : all.slice(0, lastShown + 1);
    this.holdsBack = rows.length < all.length;
    const anchor = list.following ? undefined : this.rowsFromTop.find((row) => rows.includes(row));
    const anchorTop = anchor?.getBoundingClientRect().top ?? 0;
    const hadFocus = view.contains(document.activeElement);
    renew(this.#rows, ...rows);
    const shift = (anchor?.getBoundingClientRect().top ?? 0) - anchorTop;
    if (list.following || shift !== 0) {
      this.#scrollTo(list.following ? view.scrollHeight : view.scrollTop + shift);
    }
    if (hadFocus && !view.contains(document.activeElement)) {
      view.focus({ preventScroll: true });
    }
  }

  /** @param {number} top */
  #scrollTo(top) {
    this.view.scrollTop = top;
    this.#top = this.view.scrollTop;
  }

  /** followScrolling reports whether the user has left the end, or has reached it. */
  #followScrolling() {
    const { view, list } = this;
    const { following } = list;
    if (view.scrollHeight - view.scrollTop - view.clientHeight <= nearEnd) {
      list.following ||= !list.lacksNewest;
    } else if (view.scrollTop < this.#top) {
      list.following = false;
    }
    this.#top = view.scrollTop;
    return following !== list.following;
  }

  /** @param {KeyboardEvent} e the arrows lead from match to match, beginning with the newest */
  #step(e) {
    const direction = { ArrowUp: -1, ArrowDown: 1 }[e.key];
    if (direction && !e.altKey && !e.ctrlKey && !e.metaKey && !e.shiftKey) {
      const rows = [...this.#rows.children];
      const at = rows.findIndex((row) => row.contains(document.activeElement));
      const first = this.list.following ? rows.at(-1) : this.rowsFromTop[0];
      const link = (at < 0 ? first : rows[at + direction])?.querySelector("a");
      if (link) {
        e.preventDefault();
        link.focus();
      }
    }
  }
}
