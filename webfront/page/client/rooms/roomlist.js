// The list of the user's rooms, and the keys that go from one to the next.

import { compactItem } from "../account/account.js";
import { ask } from "../server/api.js";
import { el, fill, renew } from "../base/dom.js";
import { roomIcon } from "./header.js";
import { icon } from "../base/icons.js";
import { count, counts, draggedRoom, ListSection } from "./listsection.js";
import { afterPaint } from "../base/paint.js";
import { allHaveLeft, onlyPartner } from "../people/partners.js";
import { iconButton, menuButton, toast } from "../base/parts.js";
import { avatar } from "../people/presence.js";
import { ownKey, RoomOrder } from "./roomorder.js";
import { Switcher } from "../search/switcher.js";
import { isFinished } from "../reading/summary.js";
import { due, muted, unread, weight } from "../reading/unread.js";
import { UnreadHints } from "../reading/unreadhints.js";
import { userIsWatching } from "../reading/watching.js";
import { markAllAsRead } from "../reading/catchup.js";
import { editOrCreateRoom } from "./roomform.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

const few = 10; // a user with fewer rooms is offered some
const fewInvitations = 3; // with more personal invitations, each is only a dot
const firstLines = 50; // of each section are drawn before its other lines
const linesAtOnce = 150; // are added in a step, so that the page answers keys meanwhile; more in a very long list
const firstMessagesWithin = 500; // milliseconds that a long list waits for the first messages

/** @param {import("../base/icons.js").Icon} sign @param {string} name @param {Record<string, any>} attributes */
const entry = (sign, name, attributes) =>
  el(
    attributes.href ? "a" : "button",
    { class: "entry", ...attributes },
    icon(sign),
    el("span", { class: "name cut" }, name),
  );

/** @param {(module: typeof import("./ownsections.js")) => unknown} use */
const withOwnSections = (use) =>
  import("./ownsections.js").then(use, () => toast(say("The server cannot be reached.")));

/** RoomList is the navigation. */
export class RoomList {
  /** @type {WeakMap<Room, {says: string, item: HTMLElement}>} */
  #lines = new WeakMap();
  /** @type {Room[]} that the user could join */
  #offers = [];
  #lineLimit = 0; // a long list is drawn in steps
  #waitTimer = 0;
  /** @type {string | null} the open room to which the list has scrolled */
  #scrolledTo = null;
  /** @type {Set<string>} rooms with a draft */
  #drafted = new Set();
  #namesInvitations = true;
  /** @type {Map<string, ListSection>} by the keys of RoomOrder */
  #parts = new Map();
  order = new RoomOrder();

  /** @param {import("../shell/chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.switcher = new Switcher(chat, (r) => this.item(r));
    this.box = this.switcher.box;
    this.allUnread = entry("unread", say("All unread"), { href: "#/unread" });
    this.mentions = entry("at", say("Mentions"), { href: "#/mentions" });
    this.mentions.append(count(0));
    this.threads = entry("chat", say("Threads"), { href: "#/threads" });
    this.threads.append(count(0));
    this.directory = entry("users", say("Directory"), { href: "#/directory" });
    const mayInvite = chat.state.me.may_invite && chat.offer.console;
    const invite = () =>
      import("../people/invite.js").then(
        ({ invitePeople }) => invitePeople(chat, Boolean(chat.offer.mail)),
        () => toast(say("The server cannot be reached.")),
      );
    this.invite = mayInvite && entry("plus", say("Invite people"), { type: "button", onclick: invite });
    this.saved = entry("bookmark", say("Saved messages"), { href: "#/saved" });
    this.browse = entry("browse", say("Browse rooms"), { href: "#/browse" });
    const forStaff = chat.state.me.guest ? [] : [this.browse, this.directory, this.invite];
    this.links = el("div", { class: "list-links" }, this.saved, ...forStaff);
    this.#addSection("waiting", "", say("Unread direct messages")).items.ariaLabel = say("Direct messages");
    this.#addSection("favourites", "favourites", say("Favourites"));
    this.rooms = this.#addSection("rooms", "rooms", say("Rooms"));
    this.rooms.header.append(menuButton("more", say("Options of the list"), () => this.#menu()));
    this.newSection = entry("folder", say("New section"), { type: "button", onclick: () => this.#createSection() });
    const createRoom = entry("plus", say("Create room"), {
      type: "button",
      onclick: () => editOrCreateRoom(chat, null),
    });
    this.rooms.view.append(...(chat.state.me.guest ? [] : [createRoom]), this.newSection);
    for (const part of [this.rooms, this.#addSection("direct", "direct", say("Direct messages"))]) {
      part.acceptRooms((room) => withOwnSections((own) => own.moveRoom(chat, room, "")));
    }
    this.offers = this.#addSection("offers", "", say("Rooms to join"));
    this.offers.view.className = "offers";
    this.offers.items.addEventListener("click", (e) => {
      const id = e.target instanceof Element && e.target.closest("a")?.hash.slice(1);
      return id && chat.marks.set(id, { joined: true });
    });
    this.inboxes = el("div", { class: "inboxes" }, this.allUnread, this.mentions, this.threads); // they do not scroll
    this.all = el("div", {}, this.links, this.rooms.view);
    this.view = el("div", { class: "roomlist" }, this.all, this.switcher.view);
    this.hints = new UnreadHints(this.view);
  }

  /** @param {string} key @param {string} id @param {string} name */
  #addSection(key, id, name) {
    const part = new ListSection(id, name);
    part.collapseOnClick(this.chat.state, () => this.show());
    this.#parts.set(key, part);
    return part;
  }

  get ownSections() {
    return this.chat.state.me.preferences?.sections ?? [];
  }

  /** @param {import("../server/api.js").Section} section gets its element, or its new name */
  #prepareOwnSection({ id, name }) {
    let part = this.#parts.get(ownKey(id));
    if (!part) {
      part = this.#addSection(ownKey(id), id, name);
      const open = (/** @type {Element} */ at) => withOwnSections((own) => own.openSectionMenu(this.chat, id, at));
      const label = say("Options of the section");
      part.header.append(iconButton("more", label, (e) => open(e.currentTarget), { "aria-haspopup": "menu" }));
      part.acceptRooms((room) => withOwnSections((own) => own.moveRoom(this.chat, room, id)));
    }
    part.rename(name);
    part.header.lastElementChild?.setAttribute("aria-description", name);
  }

  #createSection() {
    withOwnSections((own) => own.editSection(this.chat));
  }

  /** @param {string} id of one of the user's sections, which is scrolled into view */
  reveal(id) {
    afterPaint(() => this.#parts.get(ownKey(id))?.header.scrollIntoView({ block: "nearest" }));
  }

  /** @param {Room} room @param {Element} anchor of the next menu @returns {import("../base/parts.js").Item} */
  moveItem(room, anchor) {
    const run = () => withOwnSections((own) => own.openMoveMenu(this.chat, room.id, anchor));
    return this.chat.state.me.format_06 && !room.visitor && { name: say("Move to section"), icon: "folder", run };
  }

  /** @param {string} key of a section */
  #isCollapsed(key) {
    return Boolean(this.#parts.get(key)?.isCollapsed(this.chat.state));
  }

  #sections() {
    const { state, drafts } = this.chat;
    const all = [...state.rooms.values()].filter((r) => state.lists(r) || r.id === state.current || drafts.in(r.id));
    return this.order.arrange(all, state.current, (r) => this.#weight(r) > 0, this.ownSections);
  }

  /** mine has the user's rooms in the order of the list, including those that it hides. */
  get mine() {
    return Object.values(this.#sections()).flat();
  }

  /** @param {Room} r */
  #due(r) {
    return due(r, this.chat.state.mentionsIn(r.id).length);
  }

  /** @param {Room} r */
  #weight(r) {
    return weight(r, this.chat.state.mentionsIn(r.id).length);
  }

  /**
   * first returns the room to begin with: one with unread messages, otherwise the one with the most people.
   * It skips unread direct messages, whose senders expect an answer: the user opens those.
   */
  first() {
    const open = this.mine.filter(
      (r) => r.may_enter && !isFinished(this.chat.state, r) && !(r.direct && this.#weight(r) > 0),
    );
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
    if (this.#waitsForMessages()) {
      return;
    }
    const { state, frame, drafts } = this.chat;
    const sections = this.#sections();
    const mine = Object.values(sections).flat();
    this.#drafted = new Set([...drafts.rooms().keys()].filter((id) => drafts.writing(id)));
    this.#namesInvitations = mine.filter((r) => r.invited_by_name).length <= fewInvitations;
    this.switcher.show(mine);
    const ids = new Set(mine.map((r) => r.id));
    this.#offers = this.#offers.filter((r) => state.rooms.get(r.id)?.visitor ?? true);
    this.all.hidden = this.switcher.active;
    this.inboxes.hidden = this.switcher.active;
    const unreadLines = this.#drawSections({ ...sections, offers: this.#offers.filter((r) => !ids.has(r.id)) });
    this.hints.show(this.switcher.active ? [] : unreadLines);
    const withUnread = mine.filter((r) => this.#weight(r) > 0);
    this.#pointToUnread(withUnread.filter((r) => r.id !== state.current));
    frame.shown?.listChanged?.();
    this.chat.topicFeeds.show();
    const mentions = mine.reduce((n, r) => n + state.mentionsIn(r.id).length, 0);
    renew(this.mentions, ...[...this.mentions.children].slice(0, -1), count(mentions));
    this.mentions.setAttribute("aria-description", mentions > 0 ? say("{0} unread", mentions) : "");
    const replies = state.unreadReplies;
    renew(this.threads, ...[...this.threads.children].slice(0, -1), count(replies));
    this.threads.classList.toggle("unread", replies > 0);
    this.threads.setAttribute("aria-description", replies > 0 ? say("{0} unread", replies) : "");
    for (const link of [this.allUnread, this.mentions, this.threads, this.saved, this.browse, this.directory]) {
      link.ariaCurrent = link.getAttribute("href") === location.hash ? "page" : null;
    }
    const number = withUnread.reduce((n, r) => n + this.#due(r), 0);
    frame.count(number || (withUnread.length + replies > 0 ? "•" : 0));
  }

  /** @param {Record<string, Room[]>} sections @returns the lines that stand for unread messages, in their order */
  #drawSections(sections) {
    const { me } = this.chat.state;
    const focused = this.all.querySelector(":focus");
    const limit = this.#lineLimit || firstLines;
    this.ownSections.forEach((section) => this.#prepareOwnSection(section));
    this.#parts.forEach((_, key) => key in sections || this.#parts.delete(key));
    this.newSection.hidden = !me.format_06;
    const drawn = Object.entries(sections).map(([key, rooms]) => this.#drawSection(key, rooms, limit));
    const views = [this.chat.topicFeeds.view, ...drawn.map(({ view }) => view)];
    const needsSpace = me.preferences?.compact || me.topic_feeds?.some((feed) => !feed.built_in);
    renew(this.all, ...(needsSpace ? [...views, this.links] : [this.links, ...views]));
    if (focused instanceof HTMLElement && focused !== document.activeElement) {
      focused.focus({ preventScroll: true }); // it has moved
    }
    if (drawn.some(({ complete }) => !complete)) {
      afterPaint(() => this.#growTo(limit + Math.max(linesAtOnce, Math.ceil(limit / 2))));
    } else {
      this.#scrollToCurrent();
    }
    return drawn.flatMap(({ unreadLines }) => unreadLines);
  }

  /**
   * drawSection leaves only the open room in a collapsed section. The heading counts for the others.
   * @param {string} key @param {Room[]} all @param {number} limit of lines
   */
  #drawSection(key, all, limit) {
    const { state, drafts } = this.chat;
    const part = /** @type {ListSection} */ (this.#parts.get(key));
    const collapsed = this.#isCollapsed(key);
    const unreadOnly = part.id !== "" && Boolean(drafts.read("unread only"));
    const wanted = (/** @type {Room} */ r) => !unreadOnly || r.id === state.current || r.invited || this.#weight(r) > 0;
    const rooms = all.filter((r) => wanted(r) && !isFinished(this.chat.state, r));
    const shown = collapsed ? rooms.filter((r) => r.id === state.current) : rooms;
    const waiting = rooms.filter((r) => r.id !== state.current && this.#weight(r) > 0);
    part.view.hidden = rooms.length === 0 && part !== this.rooms && (unreadOnly || key !== ownKey(part.id));
    renew(part.items, ...(this.switcher.active ? [] : shown.slice(0, limit)).map((r) => this.item(r)));
    if (part.id && state.me.format_06) {
      const sum = (/** @type {(r: Room) => number} */ of) => (collapsed ? waiting.reduce((n, r) => n + of(r), 0) : 0);
      const mentions = sum((r) => state.mentionsIn(r.id).length);
      part.showToggle(collapsed, { unread: sum((r) => this.#weight(r)), due: sum((r) => this.#due(r)), mentions });
    }
    const unreadLines = waiting.flatMap((r) => {
      const line = collapsed ? part.header : this.#lines.get(r)?.item;
      return line?.parentElement ? { line, number: this.#due(r) } : [];
    });
    return { view: part.view, complete: shown.length <= limit, unreadLines };
  }

  /** waitsForMessages reports whether a long list is not drawn yet, because the first messages go before it. */
  #waitsForMessages() {
    const { current, line, rooms } = this.chat.state;
    if (this.#lineLimit > 0 || rooms.size <= firstLines || !current || this.switcher.active) {
      return false;
    }
    if (this.#waitTimer === 0) {
      this.#waitTimer = setTimeout(() => this.#growTo(firstLines), firstMessagesWithin);
    }
    if (line?.begun) {
      afterPaint(() => this.#growTo(firstLines));
    }
    return true;
  }

  /** @param {number} limit of lines in each section */
  #growTo(limit) {
    if (limit > this.#lineLimit && this.view.isConnected) {
      this.#lineLimit = limit;
      this.show();
    }
  }

  /** scrollToCurrent brings a room into view once after it was opened. From then on the user scrolls. */
  #scrollToCurrent() {
    const { current, room } = this.chat.state;
    if (this.switcher.active || !room) {
      this.#scrolledTo = null;
    } else if (current !== this.#scrolledTo) {
      this.#scrolledTo = current;
      requestAnimationFrame(() => this.#lines.get(room)?.item.scrollIntoView({ block: "nearest" }));
    }
  }

  /**
   * pointToUnread shows that other rooms have unread messages: on All unread, and on a phone's back arrow
   * and the button that closes the panel above it.
   * @param {Room[]} others
   */
  #pointToUnread(others) {
    const { frame, conversation } = this.chat;
    const { closeButton } = conversation.panel;
    const phone = matchMedia("(max-width: 45em)").matches;
    const says = others.length > 0 ? say("Conversations with unread messages: {0}", others.length) : "";
    const number = others.reduce((n, r) => n + this.#due(r), 0);
    this.allUnread.classList.toggle("unread", others.length > 0);
    this.allUnread.setAttribute("aria-description", says);
    for (const back of [...frame.view.querySelectorAll("main > header > .back"), closeButton]) {
      back.setAttribute("aria-description", phone || back !== closeButton ? says : "");
      if (says) {
        back.setAttribute("data-unread", number > 99 ? "99+" : String(number || ""));
      } else {
        back.removeAttribute("data-unread");
      }
    }
  }

  /**
   * item returns the line of a room. It is drawn only when something in it changes, because there may be thousands.
   * @param {Room} r
   */
  item(r) {
    const { state, marks } = this.chat;
    const current = r.id === state.current;
    const away = !current || marks.held === r.id || !userIsWatching();
    const has = {
      current,
      unread: away && !muted(r) ? unread(r) : 0,
      mentions: away && r.history ? state.mentionsIn(r.id).length : 0,
      failed: state.timelines.get(r.id)?.unsent.some((d) => d.state === "failed") ?? false,
      draft: !current && this.#drafted.has(r.id),
      invited: !current && Boolean(r.invited),
      left: allHaveLeft(r),
      personal: Boolean(r.invited_by_name) && this.#namesInvitations,
    };
    const says = [
      r.name,
      r.description,
      r.privacy,
      r.auditorium,
      r.notify,
      r.disabled,
      ...Object.values(has),
      r.read_only,
      onlyPartner(r)?.picture,
    ].join("\n");
    let line = this.#lines.get(r);
    if (!line) {
      const ondragstart = (/** @type {DragEvent} */ e) => e.dataTransfer?.setData(draggedRoom, r.id);
      line = { says, item: el("li", { onclick: () => state.know(r), ondragstart }, link(r, has)) };
      this.#lines.set(r, line);
    } else if (line.says !== says) {
      line.says = says;
      updateLink(line.item.children[0], link(r, has));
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
    const reachable = Object.entries(this.#sections()).flatMap(([key, rooms]) =>
      onlyUnread || !this.#isCollapsed(key) ? rooms : rooms.filter((r) => r.id === this.chat.state.current),
    );
    const all = (by > 0 ? reachable : reachable.reverse()).filter((r) => !isFinished(this.chat.state, r));
    const at = all.findIndex((r) => r.id === this.chat.state.current);
    const next = [...all.slice(at + 1), ...all.slice(0, Math.max(at, 0))].find(
      (r) => !onlyUnread || this.#weight(r) > 0,
    );
    if (next) {
      this.chat.open(next.id);
    } else if (onlyUnread) {
      toast(say("No other room has unread messages."));
    }
  }

  /** @returns {import("../base/parts.js").Item[]} */
  #menu() {
    const { drafts } = this.chat;
    const checked = Boolean(drafts.read("unread only"));
    const toggle = () => {
      drafts.write("unread only", checked ? "" : "yes");
      this.show();
    };
    return [
      { name: say("Next unread room (Alt+Shift+↓)"), icon: "down", run: () => this.#go(1, true) },
      { name: say("Mark all as read"), icon: "check", run: () => markAllAsRead(this.chat) },
      { name: say("Show only unread rooms"), icon: "unread", checked, run: toggle },
      compactItem(this.chat),
      this.chat.state.me.format_06 && {
        name: say("New section"),
        icon: "folder",
        run: () => this.#createSection(),
      },
    ];
  }

  find() {
    this.chat.view?.classList.remove("inroom"); // on a phone the list is hidden while a room is open
    this.box.focus();
    this.box.select();
    this.switcher.offerRecent();
  }
}

/**
 * updateLink changes a link in place. In a busy room, a new element would lose the focus, or a click that has begun.
 * @param {Element} shown @param {Element} fresh
 */
function updateLink(shown, fresh) {
  shown.getAttributeNames().forEach((name) => fresh.hasAttribute(name) || shown.removeAttribute(name));
  [...fresh.attributes].forEach(({ name, value }) => shown.setAttribute(name, value));
  const replace = fresh.querySelector(".avatar") ? fill : renew; // a new dot adds its status to the description
  replace(shown, ...fresh.children);
}

/**
 * link shows a room with the number of its unread messages, and in red those that are meant for the user.
 * @param {Room} r
 * @param {Record<"unread" | "mentions", number> &
 *   Record<"current" | "failed" | "draft" | "invited" | "personal" | "left", boolean>} has
 */
function link(r, { current, unread: n, mentions, failed, draft, invited, personal, left }) {
  const partner = onlyPartner(r);
  const state = r.disabled ? say("Disabled") : (left && say("Has left")) || (invited && personal && say("Invited"));
  const badge = state || (r.with?.some((p) => p.guest) && say("Guest"));
  const words = [
    badge || (invited && say("Invited")),
    muted(r) && say("muted"),
    failed && say("not sent"),
    draft && say("draft"),
    n > 0 && say("{0} unread", n),
    mentions > 0 && say("mentions you"),
  ];
  const description = words.filter(Boolean).join(", ");
  const number = Math.max(mentions, r.direct ? n : 0);
  return el(
    "a",
    {
      href: "#" + r.id,
      title: r.description,
      class: ["entry", n + mentions > 0 && "unread", muted(r) && "muted"].filter(Boolean).join(" "),
      "aria-current": current && "page",
      "aria-label": r.name,
      "aria-description": description || null,
      "data-description": description, // a dot of presence adds its status
    },
    partner ? avatar(partner, "small") : roomIcon(r),
    el("span", { class: "name cut", dir: "auto" }, r.name),
    badge && el("span", { class: "badge", "data-text": badge }),
    (failed || draft || muted(r)) && icon(failed ? "alert" : draft ? "edit" : "muted"),
    invited && !badge && number === 0 && el("span", { class: "invited-dot", title: say("Invited") }),
    ...counts(n, number),
  );
}
