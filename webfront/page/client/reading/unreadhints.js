// The buttons in the rules above and below the list of rooms, which point to unread rooms out of view.

import { el } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { say } from "../languages/words.js";

/** @typedef {{line: HTMLElement, number: number}} UnreadLine number: the red one of the line */

/** Hint is the button of one edge. */
class Hint {
  /** @type {UnreadLine[]} the nearest first */
  #lines = [];
  #count = el("span", { class: "count" });

  /** @param {"up" | "down"} direction @param {string} name */
  constructor(direction, name) {
    const attributes = { type: "button", hidden: true, onclick: () => this.#reveal() };
    this.button = el("button", attributes, icon(direction), name, this.#count);
    this.view = el("div", { class: "unread-hint " + direction }, this.button);
  }

  /** @param {UnreadLine[]} lines */
  show(lines) {
    this.#lines = lines;
    const number = lines.reduce((sum, line) => sum + line.number, 0);
    this.button.hidden = lines.length === 0;
    this.#count.hidden = number === 0;
    this.#count.dataset.count = number > 99 ? "99+" : String(number);
  }

  #reveal() {
    const { line } = this.#lines.find(({ number }) => number > 0) ?? this.#lines[0];
    line.scrollIntoView({ block: "center" });
    (line.querySelector("a") ?? line.querySelector("button"))?.focus({ preventScroll: true });
  }
}

export class UnreadHints {
  /** @type {UnreadLine[]} */
  #lines = [];
  #frame = 0;
  above = new Hint("up", say("Unread above"));
  below = new Hint("down", say("Unread below"));

  /** @param {HTMLElement} list the element that scrolls */
  constructor(list) {
    this.list = list;
    list.addEventListener("scroll", () => this.#measureSoon());
    new ResizeObserver(() => this.#measureSoon()).observe(list);
  }

  /** @param {UnreadLine[]} lines in the order of the list */
  show(lines) {
    this.#lines = lines;
    this.#measureSoon();
  }

  #measureSoon() {
    cancelAnimationFrame(this.#frame);
    this.#frame = requestAnimationFrame(() => {
      const { top, bottom } = this.list.getBoundingClientRect();
      const placed = this.#lines.map((unread) => {
        const box = unread.line.getBoundingClientRect();
        return { ...unread, middle: box.top + box.height / 2 };
      });
      this.above.show(placed.filter(({ middle }) => middle < top).reverse());
      this.below.show(placed.filter(({ middle }) => middle > bottom));
    });
  }
}
