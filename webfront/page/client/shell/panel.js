// The panel beside a conversation. It shows one of its tabs for the current room, and stays open when the user goes to another room.

import { el, renew } from "../base/dom.js";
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
 * @property {boolean} [resident] it opens with the room if there is space beside it, until the user closes it there.
 *   Its content lasts until the user leaves the room, even while it is closed or another tab is shown.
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
  #declined = new Set(); // rooms in which the user has closed the resident tab
  #chosenHere = false; // the chosen tab is not just left open from another room, so it goes before the resident one
  /** @type {{key: string, content: Content, body: HTMLElement} | null} a frame is loaded again if its body is moved */
  #resident = null;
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
    this.#chosenHere = true;
    if (this.tabs[key]?.resident) {
      this.#declined.delete(this.#room);
    } else if (!key && this.tabs[this.key]?.resident) {
      this.#declined.add(this.#room);
    }
    this.chosen();
    const focused = (key && this.view.querySelector("h2")) || this.#opener;
    /** @type {HTMLElement | null} */ (focused)?.focus({ preventScroll: true });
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
      this.#chosenHere = wanted !== "";
      this.#wanted = null;
    }
    const key = room ? this.#keyFor(room) : "";
    const changes = moved || wanted || key !== this.key;
    if (changes && this.content !== this.#resident?.content) {
      this.content?.close?.();
    }
    this.#keepResident(moved ? undefined : room);
    if (changes) {
      this.key = key;
      this.content = room && key ? this.#open(key, room) : null;
      this.#draw();
      this.content?.shown?.();
    } else if (room && this.content !== this.#resident?.content) {
      this.content?.update?.(room);
    }
  }

  /** @param {Room} room @returns the key of the tab to show */
  #keyFor(room) {
    const keys = [...this.of(room), ...Object.keys(this.tabs).filter((key) => !order.includes(key))];
    const chosen = keys.includes(this.#chosen) ? this.#chosen : "";
    const resident = keys.find((key) => this.tabs[key].resident && !covers() && !this.#declined.has(room.id));
    return (this.#chosenHere && chosen) || resident || chosen;
  }

  /** @param {Room} [room] in which the user has stayed. The resident tab ends without it, or if it is not offered. */
  #keepResident(room) {
    const resident = this.#resident;
    if (room && resident && this.of(room).includes(resident.key)) {
      resident.content.update?.(room);
    } else {
      resident?.content.close?.();
      resident?.body.remove();
      this.#resident = null;
    }
  }

  /** @param {string} key @param {Room} room */
  #open(key, room) {
    if (this.#resident?.key === key) {
      return this.#resident.content;
    }
    const content = this.tabs[key].open(room);
    if (this.tabs[key].resident) {
      this.#resident = { key, content, body: bodyOf(content) };
    }
    return content;
  }

  #draw() {
    const [content, resident] = [this.content, this.#resident];
    const kept = resident ? [resident.body] : [];
    this.view.hidden = !content;
    this.view.dataset.tab = this.key;
    resident?.body.toggleAttribute("hidden", content !== resident.content);
    // What looks equal may belong to another room or thread, so only the resident tab stays.
    [...this.view.children].filter((child) => child !== resident?.body).forEach((child) => child.remove());
    if (!content) {
      return;
    }
    const { name } = this.tabs[this.key];
    const heading = el("h2", { class: "cut", tabindex: "-1" }, name);
    const title = el("div", { class: "grow heading" }, heading, content.subtitle);
    const header = el("header", {}, title, content.tool, this.closeButton);
    this.view.setAttribute("aria-label", name);
    renew(this.view, header, ...(content === resident?.content ? [] : [bodyOf(content)]), ...kept);
  }
}

/** @param {Content} content */
const bodyOf = (content) => el("div", { class: "content", tabindex: "0" }, content.view);
