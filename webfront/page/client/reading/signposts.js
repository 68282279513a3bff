// The buttons that float over a list and lead to what is out of view: unread and urgent messages above or below, and
// the newest messages.

import { button, el, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { say } from "../languages/words.js";

/** @param {number} count Infinity: the server has stopped counting, at 100 */
const countText = (count) => (count === Infinity ? "99+" : String(count));

export class Signposts {
  #urgent = el("a", { class: "button", hidden: true });
  #urgentBelow = el("a", { class: "button", hidden: true });
  #urgentInThreads = el("a", { class: "button", hidden: true });
  below = el("div", { class: "below" }, this.#urgentBelow);
  #newestName = el("span", { class: "unseen" });
  #beforeUnread = false; // the round button leads to the first unread message
  #count = el("span", { class: "count", hidden: true });
  #unread;
  #markAsRead;

  /** @param {Record<"toUnread" | "toNewest" | "markAsRead", () => void>} on */
  constructor(on) {
    this.#unread = button("", () => on.toUnread(), { hidden: true });
    this.#markAsRead = button(say("Mark as read"), () => on.markAsRead(), { hidden: true });
    this.above = el("div", { class: "above" }, this.#unread, this.#markAsRead, this.#urgent);
    this.above.append(this.#urgentInThreads);
    // The second click of a double click must not skip what the first one has led to.
    const down = (/** @type {MouseEvent} */ e) => e.detail < 2 && (this.#beforeUnread ? on.toUnread() : on.toNewest());
    this.newest = button(this.#newestName, down, { class: "newest" });
    this.newest.append(icon("down"), this.#count);
    this.#count.setAttribute("aria-hidden", "true");
    this.clear();
  }

  clear() {
    this.showAbove(0);
    this.showUrgent("", { above: [], below: [], folded: [] });
    this.showBelow(true, 0);
  }

  /** @param {number} unread messages above the view */
  showAbove(unread) {
    this.#unread.hidden = unread === 0;
    this.#markAsRead.hidden = unread === 0;
    setText(this.#unread, unread > 0 ? say("Unread above: {0} ↑", countText(unread)) : "");
  }

  /** @param {string} room @param {Record<"above" | "below" | "folded", number[]>} ids of messages out of view */
  showUrgent(room, { above, below, folded }) {
    this.#urgentInThreads.hidden = folded.length === 0;
    if (folded.length > 0) {
      this.#urgentInThreads.href = "#" + room + "/" + Math.min(...folded);
      setText(this.#urgentInThreads, say("Urgent in threads: {0}", folded.length));
    }
    this.#urgent.hidden = above.length === 0;
    if (above.length > 0) {
      this.#urgent.href = "#" + room + "/" + Math.max(...above);
      setText(this.#urgent, say("Urgent above: {0} ↑", above.length));
    }
    this.#urgentBelow.hidden = below.length === 0;
    if (below.length > 0) {
      this.#urgentBelow.href = "#" + room + "/" + Math.min(...below);
      setText(this.#urgentBelow, say("Urgent below: {0} ↓", below.length));
    }
  }

  /**
   * @param {boolean} atEnd the newest message is in view
   * @param {number} unread messages below the view
   * @param {boolean} [beforeUnread] the view has not got to the first of them
   */
  showBelow(atEnd, unread, beforeUnread = false) {
    this.#beforeUnread = beforeUnread;
    this.newest.title = beforeUnread ? say("First unread message") : say("Newest messages");
    setText(this.#newestName, this.newest.title);
    this.newest.hidden = atEnd;
    this.newest.setAttribute("aria-description", unread > 0 ? say("{0} unread", countText(unread)) : "");
    this.#count.hidden = unread === 0;
    this.#count.dataset.count = unread > 999 && unread < Infinity ? "999+" : countText(unread);
  }
}
