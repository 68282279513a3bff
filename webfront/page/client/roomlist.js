// The list of rooms, with a box to search.

import { el, fill, renew } from "./dom.js";
import { roomIcon } from "./header.js";
import { icon } from "./icons.js";
import { searchEntry } from "./search.js";
import { unseen } from "./timeline.js";
import { compare, fold, say } from "./words.js";

/** @typedef {import("./api.js").Room} Room */

/** RoomList is the navigation. */
export class RoomList {
  /** @param {import("./chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.search = el("div", { onclick: () => setTimeout(() => this.clear()) });
    this.box = el("input", { type: "search", "aria-label": say("Search"), placeholder: say("Search"), autocomplete: "off", dir: "auto",
      oninput: () => this.typed(), onkeydown: (/** @type {KeyboardEvent} */ e) => this.key(e) });
    this.items = el("ul", { class: "rooms" });
    /** @type {WeakMap<Room, {says: string, item: Element}>} */
    this.lines = new WeakMap();
    this.view = el("div", { class: "roomlist" }, el("h2", {}, say("Rooms")), this.items, this.search,
      el("button", { type: "button", class: "entry", onclick: () => chat.edit(null) }, icon("plus"), say("Create room")));
  }

  /** first returns the room to begin with: one with unread messages, otherwise the one with the most people. */
  first() {
    return [...this.chat.state.rooms.values()].sort((a, b) => Number(unread(b) > 0) - Number(unread(a) > 0) || b.people - a.people || compare(a.name, b.name))[0];
  }

  /** show draws the list. */
  show() {
    const text = fold(this.box.value.trim());
    const mine = [...this.chat.state.rooms.values()].filter((r) => !text || fold(r.name).includes(text)).sort((a, b) => compare(a.name, b.name));
    renew(this.items, ...mine.map((r) => this.item(r)));
    const all = [...this.chat.state.rooms.values()].reduce((n, r) => n + unread(r), 0);
    this.chat.frame.count(all);
  }

  /**
   * item returns the line of a room. It stays the same element until something in it changes, because there may be thousands.
   * @param {Room} r
   */
  item(r) {
    const me = r.id !== this.chat.state.current && r.history && (this.chat.state.mentions.get(r.id) ?? []).length > 0;
    const n = r.id === this.chat.state.current ? 0 : unread(r);
    const failed = this.chat.state.timelines.get(r.id)?.unsent.some((d) => d.state === "failed") ?? false;
    const draft = r.id !== this.chat.state.current && this.chat.drafts.writing(r.id);
    const invited = r.id !== this.chat.state.current && Boolean(r.invited);
    const says = [r.name, r.description, r.id === this.chat.state.current, n, me, failed, draft, invited].join("\n");
    let line = this.lines.get(r);
    if (line?.says !== says) {
      line = { says, item: this.draw(r, n, me, failed, draft, invited) };
      this.lines.set(r, line);
    }
    return line.item;
  }

  /**
   * @param {Room} r @param {number} n unread messages @param {boolean} me a message mentions the user and was not in view
   * @param {boolean} failed a message was not sent @param {boolean} draft the user has begun to write one
   * @param {boolean} invited the user is a new member
   */
  draw(r, n, me, failed, draft, invited) {
    const marks = [invited && say("New"), failed && "!", draft && "✎", me && "@", n > 99 ? "99+" : n > 0 && n].filter(Boolean);
    return el("li", {}, el("a", { href: "#" + r.id, title: r.description, "aria-current": r.id === this.chat.state.current && "page", class: n > 0 || me ? "entry unread" : "entry",
      "aria-label": r.name, "aria-description": marks.length > 0 && [invited && say("New"), failed && say("not sent"), draft && say("draft"), n > 0 && say("{0} unread", n), me && say("mentions you")].filter(Boolean).join(", "), onclick: () => this.choose(r) },
    roomIcon(r), el("span", { class: "name cut", dir: "auto" }, r.name), marks.length > 0 && el("span", { class: me || failed ? "count me" : n > 0 || invited ? "count" : "count draft", "data-count": marks.join(" ") })));
  }

  /** @param {Room} r */
  choose(r) {
    if (!this.chat.state.rooms.has(r.id)) {
      this.chat.state.setRoom(r);
    }
    this.clear();
  }

  clear() {
    this.box.value = "";
    this.typed();
  }

  find() {
    this.chat.view?.classList.remove("inroom"); // on a phone the list is hidden while a room is open
    this.box.focus();
    this.box.select();
  }

  typed() {
    this.show();
    fill(this.search, this.box.value.trim() && searchEntry(this.box.value.trim()));
  }

  /** @param {KeyboardEvent} e */
  key(e) {
    if (e.key === "Escape") {
      this.box.value = "";
      this.typed();
    } else if (e.key === "Enter" && !e.isComposing) {
      /** @type {HTMLElement | null} */ (this.view.querySelector("a"))?.click();
    }
  }
}

/**
 * unread returns the number of unread messages, without imported ones, corrections, and those that their authors have deleted.
 * @param {Room} r
 */
export function unread(r) {
  const posted = (/** @type {number} */ id) => id > r.read && id <= r.last && !r.imports?.some(([from, to]) => id >= from && id <= to);
  return r.history && r.last_new > r.read ? unseen(r, r.read) - new Set(r.aside?.filter(posted)).size : 0;
}
