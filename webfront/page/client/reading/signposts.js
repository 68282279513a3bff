// The buttons that float over a conversation and lead to what is out of view: unread messages and mentions above, and
// the newest messages below.

import { button, el, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { say } from "../languages/words.js";

export class Signposts {
  #mentions = el("a", { class: "button", hidden: true });
  #count = el("span", { class: "count", hidden: true });
  #unread;
  #markAsRead;

  /** @param {Record<"toUnread" | "toNewest" | "markAsRead", () => void>} on */
  constructor(on) {
    this.#unread = button("", on.toUnread, { hidden: true });
    this.#markAsRead = button(say("Mark as read"), on.markAsRead, { hidden: true });
    this.above = el("div", { class: "above" }, this.#unread, this.#markAsRead, this.#mentions);
    const name = say("Newest messages");
    this.newest = button(el("span", { class: "unseen" }, name), on.toNewest, { class: "newest", title: name });
    this.newest.append(icon("down"), this.#count);
    this.#count.setAttribute("aria-hidden", "true");
    this.clear();
  }

  clear() {
    this.showAbove(0);
    this.showMentions("", []);
    this.showBelow(true, 0);
  }

  /** @param {number} unread messages above the view */
  showAbove(unread) {
    this.#unread.hidden = unread === 0;
    this.#markAsRead.hidden = unread === 0;
    setText(this.#unread, unread > 0 ? say("Unread above: {0} ↑", unread) : "");
  }

  /** @param {string} room @param {number[]} mentions above the view */
  showMentions(room, mentions) {
    this.#mentions.hidden = mentions.length === 0;
    if (mentions.length > 0) {
      this.#mentions.href = "#" + room + "/" + Math.max(...mentions);
      setText(this.#mentions, say("Mentions above: {0} ↑", mentions.length));
    }
  }

  /** @param {boolean} atEnd the newest message is in view @param {number} unread messages below the view */
  showBelow(atEnd, unread) {
    this.newest.hidden = atEnd;
    this.newest.setAttribute("aria-description", unread > 0 ? say("{0} unread", unread) : "");
    this.#count.hidden = unread === 0;
    this.#count.dataset.count = unread > 999 ? "999+" : String(unread);
  }
}
