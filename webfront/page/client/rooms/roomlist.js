// The list of the user's rooms, and the keys that go from one to the next.

import { compactItem } from "../account/account.js";
import { ask } from "../server/api.js";
import { el, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { iconLink, Inboxes } from "./inboxes.js";
import { draggedRoom, ListSection } from "./listsection.js";
import { afterPaint } from "../base/paint.js";
import { allHaveLeft, onlyPartner } from "../people/partners.js";
import { iconButton, menu, menuButton, toast } from "../base/parts.js";
import { roomLink, updateLink } from "./roomlink.js";
import { listItems } from "./roommenu.js";
import { ownKey, RoomOrder } from "./roomorder.js";
import { SteadyPointer } from "./steadypointer.js";
import { Switcher } from "../search/switcher.js";
import { roomNotifications } from "../notifications/notifications.js";
import { isFinished, roomCounts, sectionCounts, summarize } from "../reading/summary.js";
import { UnreadHints } from "../reading/unreadhints.js";
import { userIsWatching } from "../reading/watching.js";
import { markAllAsRead } from "../reading/catchup.js";
import { topicFeedAddress, topicFeedName } from "../topicfeeds/naming.js";
import { editOrCreateRoom } from "./roomform.js";
import { onDemand } from "../shell/ondemand.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

const few = 10; // a user with fewer rooms is offered some
const fewInvitations = 3; // with more personal invitations, each is only a dot
const firstLines = 50; // of each section are drawn before its other lines
const linesAtOnce = 150; // are added in a step, so that the page answers keys meanwhile; more in a very long list
const firstMessagesWithin = 500; // milliseconds that a long list waits for the first messages

/** @param {import("../base/icons.js").Icon} sign @param {string} name @param {() => unknown} onclick */
const action = (sign, name, onclick) =>
  el("button", { type: "button", class: "entry", onclick }, icon(sign), el("span", { class: "name cut" }, name));

/** @param {(module: typeof import("./ownsections.js")) => unknown} use */
const withOwnSections = (use) => onDemand(import("./ownsections.js"), use);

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
  inboxes = new Inboxes();
  /** @type {import("./inboxes.js").Place[]} beside the search; a guest has none */
  #catalogues = [];

  /** @param {import("../shell/chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.switcher = new Switcher(chat, (r) => this.item(r));
    this.box = this.switcher.box;
    if (!chat.state.me.guest) {
      this.#catalogues = [
        { href: "#/browse", name: say("Browse rooms"), sign: "browse" },
        { href: "#/directory", name: say("Directory"), sign: "users" },
      ];
    }
    this.links = this.#catalogues.map(iconLink);
    const mayInvite = chat.state.me.may_invite && chat.offer.console && !chat.state.me.guest;
    const invite = () =>
      onDemand(import("../people/invite.js"), ({ invitePeople }) => invitePeople(chat, Boolean(chat.offer.mail)));
    this.invite = el("div", { class: "list-end" }, mayInvite && action("plus", say("Invite people"), invite));
    this.#addSection("waiting", "", say("Direct messages")).header.remove(); // their faces say what they are
    this.#addSection("favourites", "favourites", say("Favourites"));
    this.rooms = this.#addSection("rooms", "rooms", say("Rooms"));
    this.rooms.header.append(menuButton("more", say("Options of the list"), () => this.#menu()));
    const newSection = action("folder", say("New section"), () => this.#createSection());
    const createRoom = action("plus", say("Create room"), () => editOrCreateRoom(chat, null));
    this.rooms.view.append(...(chat.state.me.guest ? [] : [createRoom]), newSection);
    for (const part of [this.rooms, this.#addSection("direct", "direct", say("Direct messages"))]) {
      part.acceptRooms((room) => withOwnSections((own) => own.moveRoom(chat, room, "")));
    }
    this.offers = this.#addSection("offers", "", say("Rooms to join"));
    this.offers.view.className = "offers";
    this.offers.items.addEventListener("click", (e) => {
      const id = e.target instanceof Element && e.target.closest("a")?.hash.slice(1);
      return id && chat.marks.set(id, { joined: true });
    });
    this.all = el("div", {}, this.rooms.view);
    this.view = el("div", { class: "roomlist" }, this.all, this.switcher.view);
    this.hints = new UnreadHints(this.view);
    this.pointer = new SteadyPointer(this.view, this.all, () => this.show());
  }

  /** @returns {import("./inboxes.js").Place[]} all that the side bar leads to, except rooms */
  get places() {
    const { topicFeeds } = this.chat;
    /** @type {import("./inboxes.js").Place[]} */
    const feeds = topicFeeds.listed.map((f) => ({
      href: topicFeedAddress(f.id),
      name: topicFeedName(f),
      sign: "feed",
    }));
    const inboxes = this.inboxes.places.filter(({ key }) => key !== "important" || topicFeeds.find(key));
    return [...feeds, ...inboxes, ...this.#catalogues];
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
    return !room.visitor && { name: say("Move to section"), icon: "folder", run };
  }

  /** @param {string} key of a section */
  #isCollapsed(key) {
    return Boolean(this.#parts.get(key)?.isCollapsed(this.chat.state));
  }

  #sections() {
    const { state, drafts } = this.chat;
    const all = [...state.rooms.values()].filter((r) => state.lists(r) || r.id === state.current || drafts.in(r.id));
    this.order.held = this.pointer.inside;
    return this.order.arrange(all, state.current, (r) => this.#isUnread(r), this.ownSections);
  }

  /** mine has the user's rooms in the order of the list, including those that it hides. */
  get mine() {
    return Object.values(this.#sections()).flat();
  }

  /** @param {Room} r */
  #isUnread(r) {
    return roomCounts(this.chat.state, r).unread > 0;
  }

  /**
   * first returns the room to begin with: one with unread messages, otherwise the one with the most people.
   * It skips unread direct messages, whose senders expect an answer: the user opens those.
   */
  first() {
    const open = this.mine.filter(
      (r) => r.may_enter && !isFinished(this.chat.state, r) && !(r.direct && this.#isUnread(r)),
    );
    return open.sort((a, b) => Number(this.#isUnread(b)) - Number(this.#isUnread(a)) || b.people - a.people)[0];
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
    this.pointer.during(() => {
      this.chat.topicFeeds.show();
      const unreadLines = this.#drawSections({ ...sections, offers: this.#offers.filter((r) => !ids.has(r.id)) });
      this.hints.show(this.switcher.active ? [] : unreadLines);
    });
    frame.shown?.listChanged?.();
    const summary = summarize(state);
    this.inboxes.show(summary);
    this.links.forEach((link) => (link.ariaCurrent = link.hash === location.hash ? "page" : null));
    this.#pointToUnread(summary.elsewhere);
    frame.count(summary.badge);
  }

  /** @param {Record<string, Room[]>} sections @returns the lines that stand for unread messages, in their order */
  #drawSections(sections) {
    const focused = this.all.querySelector(":focus");
    const limit = this.#lineLimit || firstLines;
    this.ownSections.forEach((section) => this.#prepareOwnSection(section));
    this.#parts.forEach((_, key) => key in sections || this.#parts.delete(key));
    const drawn = Object.entries(sections).map(([key, rooms]) => this.#drawSection(key, rooms, limit));
    const [waiting, ...others] = drawn.map(({ view }) => view);
    renew(this.all, waiting, this.chat.topicFeeds.view, ...others, this.invite);
    if (focused instanceof HTMLElement && focused !== document.activeElement) {
      focused.focus({ preventScroll: true }); // it has moved
    }
    if (drawn.some(({ complete }) => !complete)) {
      afterPaint(() => this.#growTo(limit + Math.max(linesAtOnce, Math.ceil(limit / 2))));
    } else {
      this.#scrollToCurrent();
    }
    const [first, ...later] = drawn.map(({ unreadLines }) => unreadLines);
    return [first, this.chat.topicFeeds.unreadLines, ...later].flat();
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
    const wanted = (/** @type {Room} */ r) => !unreadOnly || r.id === state.current || r.invited || this.#isUnread(r);
    const rooms = all.filter((r) => wanted(r) && !isFinished(this.chat.state, r));
    const shown = collapsed ? rooms.filter((r) => r.id === state.current) : rooms;
    const waiting = rooms.filter((r) => r.id !== state.current && this.#isUnread(r));
    part.view.hidden = rooms.length === 0 && part !== this.rooms && (unreadOnly || key !== ownKey(part.id));
    renew(part.items, ...(this.switcher.active ? [] : shown.slice(0, limit)).map((r) => this.item(r)));
    if (part.id) {
      part.showToggle(collapsed, sectionCounts(state, collapsed ? waiting : []));
    }
    const unreadLines = waiting.flatMap((r) => {
      const line = collapsed ? part.header : this.#lines.get(r)?.item;
      return line?.parentElement ? { line, number: roomCounts(state, r).due } : [];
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
   * pointToUnread shows that something waits outside the open room, where a phone hides the side bar: on the back
   * arrow, and on the button that closes the panel above it.
   * @param {ReturnType<typeof summarize>["elsewhere"]} elsewhere
   */
  #pointToUnread({ unread, due: number }) {
    const { frame, conversation } = this.chat;
    const { closeButton } = conversation.panel;
    const phone = matchMedia("(max-width: 45em)").matches;
    const says = unread > 0 ? say("{0} unread", unread) : "";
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
    const counts = roomCounts(state, r);
    const has = {
      current,
      ...counts,
      ...(!away && { unread: counts.urgent, due: counts.urgent }),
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
      const oncontextmenu = (/** @type {MouseEvent} */ e) => this.#openRoomMenu(r, e);
      line = { says, item: el("li", { onclick: () => state.know(r), ondragstart, oncontextmenu }, roomLink(r, has)) };
      this.#lines.set(r, line);
    } else if (line.says !== says) {
      line.says = says;
      updateLink(line.item.children[0], roomLink(r, has));
    }
    return line.item;
  }

  /** @param {Room} room @param {MouseEvent} e on its line. With Shift, the browser shows its own menu. */
  #openRoomMenu(room, e) {
    const link = /** @type {Element} */ (e.currentTarget).querySelector("a");
    if (!link || room.visitor || room.gone || (e.shiftKey && e.button === 2)) {
      return;
    }
    e.preventDefault();
    menu(link, [
      { name: say("Open in a new tab"), icon: "open", run: () => open(link.href, "_blank", "noopener") },
      "-",
      { name: say("Notifications"), icon: "bell", run: () => roomNotifications(this.chat, room) },
      this.moveItem(room, link),
      ...listItems(this.chat.marks, room),
    ]);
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
    const next = [...all.slice(at + 1), ...all.slice(0, Math.max(at, 0))].find((r) => !onlyUnread || this.#isUnread(r));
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
      { name: say("New section"), icon: "folder", run: () => this.#createSection() },
    ];
  }

  find() {
    this.chat.view?.classList.remove("inroom"); // on a phone the list is hidden while a room is open
    this.box.focus();
    this.box.select();
    this.switcher.offerRecent();
  }
}
