// The panel beside a conversation. It shows one of its tabs for the current room, and stays open when the user goes to another room.

import { el, fill } from "../base/dom.js";
import { iconButton } from "../base/parts.js";
import { say } from "../languages/words.js";
import { isInputMethodKey } from "../base/keyboard.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {Pick<import("./frame.js").View, "view" | "close" | "changed"> & {update?: (room: Room) => void,
 *   expired?: (until: string) => void,
 *   shown?: () => void, subtitle?: Element, tool?: Element}} Content update is called whenever the room is drawn, shown
 *   once when the view is in the page; subtitle and tool stand in the header
 * @typedef {object} Tab
 * @property {import("../base/icons.js").Icon} icon
 * @property {string} name
 * @property {(room: Room) => unknown} [offered] false: the room does not have it
 * @property {boolean} [eager] it opens with the room if there is space beside it, until the user closes it there
 * @property {(room: Room) => number | string} [count] stands beside its icon
 * @property {(room: Room) => Content} open
 */

const order = ["about", "pins", "files", "addin"];

const covers = () => matchMedia("(max-width: 64em)").matches; // there is no space beside the conversation

export class Panel {
  /** @type {Record<string, Tab>} */
  tabs = {};
  key = ""; // of the tab that is shown
  /** @type {Content | null} */
  content = null;
  view = el("aside", { class: "panel", hidden: true, onkeydown: (/** @type {KeyboardEvent} */ e) => this.#key(e) });
  closeButton = iconButton("close", say("Close"), () => this.toggle(this.key));
  /** @type {(covering: boolean) => void} the user has opened or closed a tab */
  toggled = () => {};
  #room = "";
  #chosen = matchMedia("(min-width: 110em)").matches ? "about" : ""; // a wide window has the space for one from the start
  #declined = new Set(); // rooms in which the user has left an eager tab
  /** @type {Element | null} has the focus again when the panel is closed */
  #opener = null;
  /** @type {{key: string, room: string} | null} a tab that opens as soon as its room is shown */
  #wanted = null;

  /** @param {() => void} chosen the user has chosen a tab, or none */
  constructor(chosen) {
    this.chosen = chosen;
    // A link to a message of the room would lead behind the panel.
    this.view.addEventListener(
      "click",
      (e) => covers() && e.target instanceof Element && e.target.closest("a[href^='#']") && this.close(),
    );
  }

  /** covering reports whether the panel lies over the conversation, as on a phone or a tablet. */
  get covering() {
    return this.content !== null && covers();
  }

  /** wouldCover reports whether a tab that is opened now lies over the conversation. */
  get wouldCover() {
    return covers();
  }

  /** @param {KeyboardEvent} e */
  #key(e) {
    if (e.key === "Escape" && !e.shiftKey && !e.defaultPrevented && !isInputMethodKey(e)) {
      this.toggle(this.key);
    }
  }

  /**
   * want opens a tab anew when a room is drawn next. A tab without a button stays open only in that room.
   * @param {string} key empty: the panel closes @param {string} room
   */
  want(key, room) {
    this.#wanted = { key, room };
    this.#chosen = key && this.#chosen;
    this.#opener = document.activeElement;
    this.#declined.add(room);
  }

  /** @param {Room} room @returns the keys of its tabs */
  of(room) {
    return order.filter((key) => this.tabs[key] && (!this.tabs[key].offered || this.tabs[key].offered?.(room)));
  }

  /** @param {string} key of a tab that is opened, or closed if it is open */
  toggle(key) {
    this.#choose(this.key === key ? "" : key);
    this.toggled(this.covering);
  }

  /** close closes the panel for a step in the browser's history. */
  close() {
    this.#choose("");
  }

  /** @param {string} key empty: no tab */
  #choose(key) {
    if (!this.view.contains(document.activeElement)) {
      this.#opener = document.activeElement;
    }
    this.#chosen = key;
    if (this.tabs[this.key]?.eager) {
      this.#declined.add(this.#room);
    }
    this.chosen();
    /** @type {HTMLElement | null} */ (this.view.querySelector("h2") ?? this.#opener)?.focus({ preventScroll: true });
  }

  /** @param {Room} [room] */
  show(room) {
    const moved = this.#room !== (room?.id ?? "");
    this.#room = room?.id ?? "";
    if (moved && (covers() || !order.includes(this.#chosen))) {
      this.#chosen = "";
    }
    const wanted = this.#wanted?.room === this.#room ? this.#wanted.key : "";
    if (wanted || (moved && room)) {
      this.#chosen = wanted || this.#chosen;
      this.#wanted = null;
    }
    const unlisted = Object.keys(this.tabs).filter((key) => !order.includes(key));
    const keys = room ? [...this.of(room), ...unlisted] : [];
    const eager = keys.find((k) => this.tabs[k].eager && !covers() && !this.#declined.has(this.#room));
    const key = eager ?? (keys.includes(this.#chosen) ? this.#chosen : "");
    if (moved || wanted || key !== this.key) {
      this.key = key;
      this.content?.close?.();
      this.content = room && key ? this.tabs[key].open(room) : null;
      this.#draw();
      this.content?.shown?.();
    } else if (room) {
      this.content?.update?.(room);
    }
  }

  #draw() {
    this.view.hidden = !this.content;
    this.view.dataset.tab = this.key;
    if (!this.content) {
      fill(this.view);
      return;
    }
    const { name } = this.tabs[this.key];
    const { subtitle, tool } = this.content;
    const title = el("div", { class: "grow heading" }, el("h2", { class: "cut", tabindex: "-1" }, name), subtitle);
    const header = el("header", {}, title, tool, this.closeButton);
    this.view.setAttribute("aria-label", name);
    fill(this.view, header, el("div", { class: "content", tabindex: "0" }, this.content.view));
  }
}
