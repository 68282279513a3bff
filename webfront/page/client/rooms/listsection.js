// One section of the side bar: a heading that collapses it, and the lines of its rooms.

import { prefer } from "../account/forms.js";
import { el, renew, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @param {number} n @param {boolean} [quiet] the messages are unread, but not meant for the user */
export function count(n, quiet = false) {
  const most = quiet ? 999 : 99;
  return el("span", { class: quiet ? "count quiet" : "count", "data-count": n > most ? most + "+" : n, hidden: !n });
}

/** @param {number} unread @param {number} due mentions and direct messages @returns the numbers at the end of a line */
export const counts = (unread, due) => [
  ...(unread > due ? [count(unread, true)] : []),
  ...(due > 0 ? [count(due)] : []),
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
   * @param {boolean} collapsed @param {Record<"unread" | "due" | "mentions", number>} hidden
   */
  showToggle(collapsed, { unread, due, mentions }) {
    const words = [unread > 0 && say("{0} unread", unread), mentions > 0 && say("mentions you")];
    this.toggle.setAttribute("aria-label", this.#name.textContent ?? "");
    this.toggle.setAttribute("aria-expanded", String(!collapsed));
    this.toggle.setAttribute("aria-description", words.filter(Boolean).join(", "));
    this.toggle.classList.toggle("unread", unread > 0);
    renew(this.toggle, this.#arrow, this.#name, ...counts(unread, due));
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
