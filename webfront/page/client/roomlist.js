// The list of the user's rooms, and the keys that go from one to the next.

import { ask } from "./api.js";
import { el, renew } from "./dom.js";
import { roomIcon } from "./header.js";
import { icon } from "./icons.js";
import { initials, menuButton, toast } from "./parts.js";
import { Switcher } from "./switcher.js";
import { due, muted, unread, weight } from "./unread.js";
import { compare, say } from "./words.js";

/** @typedef {import("./api.js").Room} Room */

const few = 10; // a user with fewer rooms is offered some

/** @param {import("./icons.js").Icon} sign @param {string} name @param {Record<string, any>} attributes */
const entry = (sign, name, attributes) =>
  el(attributes.href ? "a" : "button", { class: "entry", ...attributes }, icon(sign), el("span", { class: "name cut" }, name));

/** @param {number} n */
const count = (n) => el("span", { class: "count", "data-count": n > 99 ? "99+" : n, hidden: n === 0 });

/** @param {string} title @param {...Element} tools */
function section(title, ...tools) {
  const items = el("ul", { class: "rooms", "aria-label": title });
  return { items, view: el("div", {}, el("header", {}, el("h2", { class: "grow" }, title), ...tools), items) };
}

/** RoomList is the navigation. */
export class RoomList {
  /** @type {WeakMap<Room, {says: string, item: HTMLElement}>} */
  #lines = new WeakMap();
  /** @type {Room[]} that the user could join */
  #offers = [];

  /** @param {import("./chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.switcher = new Switcher(chat, (r) => this.item(r));
    this.box = this.switcher.box;
    this.mentions = entry("at", say("Mentions"), { href: "#/mentions" });
    this.mentions.append(count(0));
    this.browse = entry("browse", say("Browse rooms"), { href: "#/browse" });
    this.favourites = section(say("Favourites"));
    this.rooms = section(
      say("Rooms"),
      menuButton("more", say("Options of the list"), () => this.#menu()),
    );
    this.rooms.view.append(entry("plus", say("Create room"), { type: "button", onclick: () => chat.edit(null) }));
    this.direct = section(say("Direct messages"));
    this.offers = section(say("Rooms to join"));
    this.offers.view.className = "offers";
    this.offers.items.addEventListener("click", (e) => {
      const id = e.target instanceof Element && e.target.closest("a")?.hash.slice(1);
      return id && chat.marks.set(id, { joined: true });
    });
    const sections = [this.favourites, this.rooms, this.direct, this.offers].map((s) => s.view);
    this.all = el("div", {}, this.mentions, this.browse, ...sections);
    this.view = el("div", { class: "roomlist" }, this.all, this.switcher.view);
  }

  /** mine has the rooms of the list, in its order. */
  get mine() {
    const { state, drafts } = this.chat;
    const part = (/** @type {Room} */ r) => (r.followed ? 0 : r.direct ? 2 : 1);
    const all = [...state.rooms.values()].filter((r) => state.lists(r) || r.id === state.current || drafts.in(r.id));
    return all.sort((a, b) => part(a) - part(b) || compare(a.name, b.name));
  }

  /** @param {Room} r */
  #weight(r) {
    return weight(r, this.chat.state.mentionsIn(r.id).length);
  }

  /** first returns the room to begin with: one with unread messages, otherwise the one with the most people. */
  first() {
    const open = this.mine.filter((r) => r.may_enter);
    return open.sort((a, b) => Number(this.#weight(b) > 0) - Number(this.#weight(a) > 0) || b.people - a.people)[0];
  }

  /** offer fetches rooms to join, if the user has few. */
  async offer() {
    const short = [...this.chat.state.rooms.values()].filter((r) => !r.direct).length < few;
    const found = short ? await ask("GET", "/rooms?suggest=true").catch(() => null) : null;
    this.#offers = (found?.rooms ?? []).filter((/** @type {Room} */ r) => r.visitor).slice(0, few / 2);
    this.show();
  }

  /** show draws the list. */
  show() {
    const { state, frame, drafts } = this.chat;
    const { mine } = this;
    const brief = drafts.read("unread only");
    const shown = mine.filter((r) => !brief || r.id === state.current || r.invited || this.#weight(r) > 0);
    const ids = new Set(mine.map((r) => r.id));
    this.#offers = this.#offers.filter((r) => state.rooms.get(r.id)?.visitor ?? true);
    this.all.hidden = this.switcher.active;
    /** @type {[ReturnType<section>, Room[]][]} */
    const parts = [
      [this.favourites, shown.filter((r) => r.followed)],
      [this.rooms, shown.filter((r) => !r.followed && !r.direct)],
      [this.direct, shown.filter((r) => !r.followed && r.direct)],
      [this.offers, this.#offers.filter((r) => !ids.has(r.id))],
    ];
    for (const [part, rooms] of parts) {
      part.view.hidden = rooms.length === 0 && part !== this.rooms;
      renew(part.items, ...(this.switcher.active ? [] : rooms.map((r) => this.item(r))));
    }
    this.switcher.show(mine);
    const mentions = mine.reduce((n, r) => n + state.mentionsIn(r.id).length, 0);
    renew(this.mentions, ...[...this.mentions.children].slice(0, -1), count(mentions));
    this.mentions.setAttribute("aria-description", mentions > 0 ? say("{0} unread", mentions) : "");
    for (const link of [this.mentions, this.browse]) {
      link.ariaCurrent = link.getAttribute("href") === location.hash ? "page" : null;
    }
    const number = mine.reduce((n, r) => n + due(r, state.mentionsIn(r.id).length), 0);
    frame.count(number || (mine.some((r) => this.#weight(r) > 0) ? "•" : 0));
  }

  /**
   * item returns the line of a room. It stays the same element until something in it changes, because there may be thousands.
   * @param {Room} r
   */
  item(r) {
    const { state, drafts, marks } = this.chat;
    const current = r.id === state.current;
    const away = !current || marks.held === r.id;
    const has = {
      current,
      unread: away && !muted(r) ? unread(r) : 0,
      mentions: away && r.history ? state.mentionsIn(r.id).length : 0,
      failed: state.timelines.get(r.id)?.unsent.some((d) => d.state === "failed") ?? false,
      draft: !current && drafts.writing(r.id),
      invited: !current && Boolean(r.invited),
    };
    const says = [r.name, r.description, r.privacy, r.auditorium, r.notify, r.disabled, ...Object.values(has)].join("\n");
    let line = this.#lines.get(r);
    if (line?.says !== says) {
      line = { says, item: el("li", { onclick: () => this.chat.state.know(r) }, link(r, has)) };
      this.#lines.set(r, line);
    }
    return line.item;
  }

  /**
   * step opens the next room of the list or the one before, with Shift one with unread messages.
   * @param {KeyboardEvent} e
   */
  step(e) {
    const by = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    if (by && e.altKey && !e.ctrlKey && !e.metaKey && !document.querySelector("dialog")) {
      e.preventDefault();
      e.stopPropagation();
      this.#go(by, e.shiftKey);
    }
  }

  /** @param {number} by @param {boolean} onlyUnread */
  #go(by, onlyUnread) {
    const all = by > 0 ? this.mine : this.mine.reverse();
    const at = all.findIndex((r) => r.id === this.chat.state.current);
    const next = [...all.slice(at + 1), ...all.slice(0, Math.max(at, 0))].find((r) => !onlyUnread || this.#weight(r) > 0);
    if (next) {
      this.chat.open(next.id);
      this.#lines.get(next)?.item.scrollIntoView({ block: "nearest" });
    } else if (onlyUnread) {
      toast(say("No other room has unread messages."));
    }
  }

  /** @returns {import("./parts.js").Item[]} */
  #menu() {
    const { drafts, marks } = this.chat;
    const checked = Boolean(drafts.read("unread only"));
    const toggle = () => {
      drafts.write("unread only", checked ? "" : "yes");
      this.show();
    };
    return [
      { name: say("Next unread room (Alt+Shift+↓)"), icon: "down", run: () => this.#go(1, true) },
      { name: say("Mark all as read"), icon: "check", run: () => marks.readAll(this.mine) },
      { name: say("Show only unread rooms"), icon: "unread", checked, run: toggle },
    ];
  }

  find() {
    this.chat.view?.classList.remove("inroom"); // on a phone the list is hidden while a room is open
    this.box.focus();
    this.box.select();
  }
}

/**
 * link shows a room in bold if it has unread messages, and with a number if they are meant for the user.
 * @param {Room} r
 * @param {Record<"unread" | "mentions", number> & Record<"current" | "failed" | "draft" | "invited", boolean>} has
 */
function link(r, { current, unread: n, mentions, failed, draft, invited }) {
  const badge = r.disabled ? say("Disabled") : invited && say("Invited");
  const words = [
    badge,
    muted(r) && say("muted"),
    failed && say("not sent"),
    draft && say("draft"),
    n > 0 && say("{0} unread", n),
    mentions > 0 && say("mentions you"),
  ];
  const number = Math.max(mentions, r.direct ? n : 0);
  return el(
    "a",
    {
      href: "#" + r.id,
      title: r.description,
      class: ["entry", n + mentions > 0 && "unread", muted(r) && "muted"].filter(Boolean).join(" "),
      "aria-current": current && "page",
      "aria-label": r.name,
      "aria-description": words.filter(Boolean).join(", ") || null,
    },
    r.with?.length === 1 ? initials(r.with[0], "small") : roomIcon(r),
    el("span", { class: "name cut", dir: "auto" }, r.name),
    badge && el("span", { class: "badge", "data-text": badge }),
    (failed || draft || muted(r)) && icon(failed ? "alert" : draft ? "edit" : "muted"),
    number > 0 && count(number),
  );
}
