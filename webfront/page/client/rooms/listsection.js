// One section of the side bar: a heading that collapses it, and the lines of its rooms.

import { prefer } from "../account/forms.js";
import { el, renew, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("../reading/summary.js").Counts} Counts */

/**
 * countBadge returns the one number of a line: in red what is due, and otherwise in grey what is unread.
 * @param {Pick<Counts, "unread" | "due">} counts
 */
export function countBadge({ unread, due }) {
  const n = due || unread;
  return el("span", { class: due ? "count" : "count quiet", "data-count": n > 99 ? "99+" : n, hidden: !n });
}

/** @param {Counts} counts @returns {string[]} them in words, for screen readers */
export const countWords = ({ unread, urgent, mentions }) => [
  ...(unread > 0 ? [say("{0} unread", unread)] : []),
  ...(mentions > 0 ? [say("mentions you")] : []),
  ...(urgent > mentions ? [say("{0} urgent", urgent)] : []),
];

export class ListSection {
  items = el("ul", { class: "rooms" });
  #name = el("span", { class: "name cut", dir: "auto" });
  #arrow = icon("down");
  #title = el("h2", { class: "grow" }, this.#name);
  toggle = el("button", { type: "button", class: "entry fold" });

  /** @param {string} id under which it is stored as collapsed; "": it is always open @param {string} name */
  constructor(id, name) {
    this.id = id;
    this.header = el("header", {}, this.#title);
    this.view = el("div", {}, this.header, this.items);
    this.rename(name);
  }

  /** @param {string} name */
  rename(name) {
    setText(this.#name, name);
    this.items.setAttribute("aria-label", name);
  }

  /** @param {import("../shell/state.js").State} state */
  isCollapsed(state) {
    return Boolean(state.me.preferences?.collapsed?.includes(this.id));
  }

  /** @param {import("../shell/state.js").State} state @param {() => void} changed */
  collapseOnClick(state, changed) {
    this.toggle.addEventListener("click", async () => {
      const change = this.isCollapsed(state) ? { expand: this.id } : { collapse: this.id };
      await prefer(state, change).catch((e) => toast(e.message));
      changed();
    });
  }

  /**
   * showToggle makes the heading a button, with the sums of the rooms that it hides.
   * @param {boolean} collapsed @param {Counts} hidden
   */
  showToggle(collapsed, hidden) {
    this.toggle.setAttribute("aria-label", this.#name.textContent ?? "");
    this.toggle.setAttribute("aria-expanded", String(!collapsed));
    this.toggle.setAttribute("aria-description", countWords(hidden).join(", "));
    this.toggle.classList.toggle("unread", hidden.unread > 0);
    renew(this.toggle, this.#arrow, this.#name, countBadge(hidden));
    renew(this.#title, this.toggle);
  }

  /** @param {(room: string) => unknown} dropped gets the id in a link that was dragged here */
  acceptRooms(dropped) {
    const { view } = this;
    view.addEventListener("dragover", (e) => {
      if (e.dataTransfer?.types.includes(draggedRoom)) {
        e.preventDefault();
        view.classList.add("drop-target");
      }
    });
    view.addEventListener("dragleave", () => view.classList.remove("drop-target"));
    view.addEventListener("drop", (e) => {
      e.preventDefault();
      view.classList.remove("drop-target");
      dropped(e.dataTransfer?.getData(draggedRoom) ?? "");
    });
  }
}

export const draggedRoom = "application/x-parley-room";
