// The search box above the rooms. What is typed there finds rooms and people by name, and Enter takes the line that is chosen.

import { ask } from "./api.js";
import { el, renew } from "./dom.js";
import { initials } from "./parts.js";
import { searchEntry } from "./search.js";
import { fit } from "./unread.js";
import { fold, say } from "./words.js";

/** @typedef {import("./api.js").Room} Room @typedef {import("./api.js").Person} Person */

const pause = 200; // milliseconds after the last letter
const most = 30; // lines

export class Switcher {
  /** @type {{rooms: Room[], people: Person[], text: string}} what the server has found, and for which text */
  #found = { rooms: [], people: [], text: "" };
  #chosen = 0;
  #exact = false; // the first line has the whole name
  #timer = 0;

  /** @param {import("./chat.js").Chat} chat @param {(r: Room) => HTMLElement} item returns the line of a room */
  constructor(chat, item) {
    this.chat = chat;
    this.item = item;
    this.view = el("ul", { class: "rooms", id: "switcher", onclick: () => setTimeout(() => this.#clear()) });
    const name = say("Search");
    this.box = el("input", { type: "search", "aria-label": name, "aria-controls": "switcher", placeholder: name, autocomplete: "off", dir: "auto" });
    this.box.addEventListener("input", () => this.#typed());
    this.box.addEventListener("keydown", (e) => e.isComposing || this.#key(e));
  }

  get text() {
    return this.box.value.trim();
  }

  get active() {
    return this.text !== "";
  }

  /** @param {Room[]} mine come before other rooms that match as well */
  show(mine) {
    for (const old of this.view.querySelectorAll(".chosen")) {
      old.classList.remove("chosen");
      old.removeAttribute("id");
    }
    renew(this.view, ...(this.active ? [...this.#lines(mine), el("li", {}, searchEntry(this.text))] : []));
    this.#chosen = Math.max(0, Math.min(this.#chosen, this.view.children.length - 1));
    const chosen = this.view.children[this.#chosen]?.firstElementChild;
    chosen?.classList.add("chosen");
    chosen?.setAttribute("id", "chosen");
    this.box.setAttribute("aria-activedescendant", chosen ? "chosen" : "");
  }

  /** @param {Room[]} mine */
  #lines(mine) {
    const text = fold(this.text.replace(/^[#@](?=.)/u, ""));
    const known = new Set(mine.flatMap((r) => [r.id, r.with?.length === 1 && r.with[0].address]));
    const rooms = [...mine, ...this.#found.rooms.filter((r) => !known.has(r.id))];
    const people = this.#found.people.filter((p) => !known.has(p.address) && p.address !== this.chat.state.me.address);
    const all = [
      ...rooms.map((r) => ({ fit: fit(r.name, text), line: () => this.item(r) })),
      ...people.map((p) => ({ fit: Math.max(1, Math.min(fit(p.name, text), fit(p.address, text))), line: () => this.#person(p) })),
    ];
    const best = all.filter((m) => m.fit < 4).sort((a, b) => a.fit - b.fit);
    this.#exact = best[0]?.fit === 0;
    return best.slice(0, most).map((m) => m.line());
  }

  /** @param {Person} p */
  #person(p) {
    const attributes = { type: "button", class: "entry", title: p.address, onclick: () => this.chat.direct([p.address]) };
    return el("li", {}, el("button", attributes, initials(p, "small"), el("bdi", { class: "name cut" }, p.name)));
  }

  #typed() {
    clearTimeout(this.#timer);
    this.#chosen = 0;
    if (this.active) {
      this.#timer = setTimeout(() => this.#look(), pause);
    } else {
      this.#found = { rooms: [], people: [], text: "" };
    }
    this.chat.list.show();
  }

  async #look() {
    clearTimeout(this.#timer);
    const { text } = this;
    const find = (/** @type {string} */ path) => ask("GET", path + encodeURIComponent(text.replace(/^[#@]/u, ""))).catch(() => null);
    const [rooms, people] = await Promise.all([find("/rooms?find="), this.chat.state.me.direct ? find("/people?find=") : null]);
    if (text === this.text) {
      const moved = this.#chosen > 0 && this.view.children[this.#chosen];
      this.#found = { rooms: rooms?.rooms ?? [], people: people ?? [], text };
      this.chat.list.show();
      if (moved) {
        this.#choose([...this.view.children].findIndex((line) => line.textContent === moved.textContent)); // it stays the user's choice
      }
    }
  }

  /** @param {number} line */
  #choose(line) {
    const n = this.view.children.length;
    this.#chosen = (line + n) % n;
    this.chat.list.show();
    this.view.children[this.#chosen].scrollIntoView({ block: "nearest" });
  }

  #clear() {
    this.box.value = "";
    this.#typed();
  }

  /** @param {KeyboardEvent} e */
  async #key(e) {
    const by = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    const { text } = this;
    if (e.key === "Escape") {
      this.#clear();
    } else if (by && text) {
      e.preventDefault();
      this.#choose(this.#chosen + by);
    } else if (e.key === "Enter" && text) {
      if (this.#chosen === 0 && !this.#exact && this.#found.text !== text) {
        await this.#look(); // another room may have just this name
      }
      /** @type {HTMLElement | null} */ (text === this.text ? this.view.querySelector(".chosen") : null)?.click();
    }
  }
}
