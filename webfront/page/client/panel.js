// The panel beside a conversation. It shows one of its tabs for the current room, and stays open when the user goes to another room.

import { el, fill } from "./dom.js";
import { iconButton } from "./parts.js";
import { say } from "./words.js";

/**
 * @typedef {import("./api.js").Room} Room
 * @typedef {{view: Element, update?: (room: Room) => void, close?: () => void}} Content update is called whenever the room is drawn
 * @typedef {object} Tab
 * @property {import("./icons.js").Icon} icon
 * @property {string} name
 * @property {(room: Room) => unknown} [offered] false: the room does not have it
 * @property {(room: Room) => number} [count] stands beside its icon
 * @property {(room: Room) => Content} open
 */

const order = ["about", "pins", "files", "addin"];

export class Panel {
  /** @type {Record<string, Tab>} */
  tabs = {};
  /** chosen is the key of the tab that the user wants to see. A wide window has the space for one from the start. */
  chosen = matchMedia("(min-width: 110em)").matches ? "about" : "";
  view = el("aside", { class: "panel", hidden: true, onkeydown: (/** @type {KeyboardEvent} */ e) => e.key === "Escape" && this.#close() });
  /** @type {{key: string, room: string, content: Content} | null} */
  #shown = null;
  /** @type {Element | null} has the focus again when the panel is closed */
  #opener = null;

  /** @param {() => void} changed the user has chosen a tab, or none */
  constructor(changed) {
    this.changed = changed;
  }

  /** @param {Room} room @returns the keys of its tabs */
  of(room) {
    return order.filter((key) => this.tabs[key] && (!this.tabs[key].offered || this.tabs[key].offered?.(room)));
  }

  /** @param {string} key of a tab that is opened, or closed if it is open */
  toggle(key) {
    this.#opener = document.activeElement;
    this.chosen = this.#shown?.key === key ? "" : key;
    this.changed();
    this.view.querySelector("h2")?.focus();
  }

  #close() {
    this.chosen = "";
    this.changed();
    if (this.#opener instanceof HTMLElement) {
      this.#opener.focus();
    }
  }

  /** @param {Room} [room] */
  show(room) {
    if (this.#shown && this.#shown.room !== room?.id && matchMedia("(max-width: 64em)").matches) {
      this.chosen = ""; // it would cover the next room
    }
    const key = room && this.of(room).includes(this.chosen) ? this.chosen : "";
    if (room && this.#shown?.key === key && this.#shown.room === room.id) {
      this.#shown.content.update?.(room);
      return;
    }
    this.#shown?.content.close?.();
    this.#shown = room && key ? { key, room: room.id, content: this.tabs[key].open(room) } : null;
    this.view.hidden = !this.#shown;
    fill(this.view);
    if (this.#shown) {
      const { name } = this.tabs[key];
      const close = iconButton("close", say("Close"), () => this.#close());
      this.view.setAttribute("aria-label", name);
      this.view.dataset.tab = key;
      const content = el("div", { class: "content", tabindex: "0" }, this.#shown.content.view);
      fill(this.view, el("header", {}, el("h2", { class: "grow cut", tabindex: "-1" }, name), close), content);
    }
  }
}
