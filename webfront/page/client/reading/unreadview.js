// The view "All unread": each room with unread messages, and the first of these. Looking at it marks nothing as read.

import { endsInView } from "./seen.js";
import { ask, roomPath } from "../server/api.js";
import { button, el, fill, renew, setText } from "../base/dom.js";
import { roomIcon } from "../rooms/header.js";
import { hitView } from "../search/hits.js";
import { empty } from "../base/parts.js";
import { reloadWhenConnected } from "../server/retry.js";
import { firstUnreadIds, listedUpTo, muted, weight } from "./unread.js";
import { say } from "../languages/words.js";
import { dialogCoversMessages, userIsWatching } from "./watching.js";

/** @typedef {import("../server/api.js").Room} Room @typedef {import("../shell/chat.js").Chat} Chat */

const previewed = 5; // unread messages of a room, and as many mentions
const roomsAtOnce = 20; // each is a recorded read

/** Card shows one room. */
class Card {
  #name = el("a", { class: "cut" });
  #count = el("small", { class: "dim grow" });
  #messages = el("ul", { class: "hits" });
  #problem = el("p", { class: "said", role: "alert" });
  #rest = el("a");
  #asked = ""; // describes the messages that are shown or on their way
  #turn = 0;
  /** @type {number[]} the messages that are drawn */
  #ids = [];
  /** @type {Set<number>} the messages that were on the screen */
  shown = new Set();

  /** @param {Chat} chat @param {Room} room @param {(change: () => void) => void} keepPlace makes a change of height */
  constructor(chat, room, keepPlace) {
    this.keepPlace = keepPlace;
    this.chat = chat;
    this.room = room;
    this.#name.href = "#" + room.id;
    this.#rest.href = "#" + room.id;
    this.markRead = button(say("Mark as read"), () => chat.marks.readAll([room]));
    const head = el("header", {}, el("h2", { class: "cut" }, this.#name), this.#count, this.markRead);
    this.view = el("li", { "data-room": room.id }, head, this.#messages, this.#problem, this.#rest);
  }

  update() {
    const { room } = this;
    const mentions = this.chat.state.mentionsIn(room.id);
    const total = weight(room, mentions.length);
    const first = muted(room) ? [] : firstUnreadIds(room, previewed);
    const ids = [...new Set([...first, ...mentions.slice(0, previewed)])];
    renew(this.#name, roomIcon(room), el("bdi", {}, room.name));
    this.markRead.setAttribute("aria-description", room.name);
    fill(this.#count, say("{0} unread", total));
    fill(this.#rest, say("Open the room for {0} more", total - ids.length));
    this.#rest.hidden = total <= ids.length;
    const wanted = JSON.stringify([ids, room.aside, room.removed]); // an edit adds to aside
    if (wanted !== this.#asked && room.history) {
      this.#asked = wanted;
      this.load(ids);
    }
  }

  /** forget drops the texts, some of which have changed. The next update reads them again. */
  forget() {
    this.#asked = "";
    this.#turn++;
    this.keepPlace(() => fill(this.#messages));
  }

  /** @param {number} top @param {number} bottom of the part of the window in which the user sees cards */
  noteShown(top, bottom) {
    [...this.#messages.children].forEach((message, i) => {
      if (endsInView(message.getBoundingClientRect(), { top, bottom })) {
        this.shown.add(this.#ids[i]);
      }
    });
  }

  /** @param {number[]} ids */
  async load(ids) {
    const turn = ++this.#turn;
    const answer = await ask("GET", `${roomPath(this.room.id)}/posts?ids=${ids}`).catch((e) => e);
    if (turn !== this.#turn) {
      return;
    }
    /** @type {import("../server/api.js").Message[]} */
    const messages = answer.messages ?? [];
    const shown = messages.filter((m) => !m.withdrawn && !m.erased).sort((a, b) => a.id - b.id);
    const look = { room: this.room, me: this.chat.state.me.address };
    this.keepPlace(() => {
      this.#ids = shown.map((m) => m.id);
      renew(this.#messages, ...shown.map((message) => hitView({ room: this.room.id, name: "", message }, look)));
      fill(this.#problem, answer instanceof Error && answer.message);
    });
    reloadWhenConnected(answer, this.view, () => turn === this.#turn && this.load(ids));
  }
}

export class UnreadView {
  title = say("All unread");
  icon = /** @type {const} */ ("unread");
  /** @type {Map<Room, Card>} */
  #cards = new Map();
  /** @type {Set<Room>} all rooms with unread messages, in the order of their cards */
  #order = new Set();
  /** @type {Map<Room, number>} the newest message of each room when the user last had the view drawn */
  #counted = new Map();
  /** @type {Room[]} direct conversations that were put above what the user reads, until they are on the screen */
  #above = [];
  #limit = roomsAtOnce;
  #head = el("div", { class: "choices" });
  #hint = button(say("Unread above"), () => this.#toTop(), { class: "main arrived", hidden: true });
  #scrolled = () => this.#noteShown();
  #threads = el("a", { class: "button", href: "#/threads" });
  #list = el("ul");
  #summary = el("p", { class: "dim grow", role: "status", tabindex: "-1" });
  #none = empty("check", say("You have read everything"), say("New messages of your rooms will be listed here."));

  /** @param {Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.markAll = el("button", { type: "button" }, say("Mark all as read"));
    this.markAll.addEventListener("click", (e) => e.detail < 2 && this.#markAllAsRead()); // a double click is one
    this.more = button(say("More"), () => {
      const next = this.#limit;
      this.#limit += roomsAtOnce;
      this.#count(chat.list.unreadRooms.filter((room) => !this.#cards.has(room)));
      this.listChanged();
      this.#list.children[next]?.querySelector("a")?.focus();
    });
    fill(this.#head, this.#summary, this.#threads, this.markAll, this.#hint);
    this.view = el("div", { class: "all-unread" }, this.#head, this.#list, this.more, this.#none);
    this.#count(chat.list.unreadRooms);
    this.resume();
    this.listChanged();
  }

  /** Back shows the cards that the view has: loading them again would be more recorded reads. */
  resume() {
    addEventListener("scroll", this.#scrolled, true);
  }

  close() {
    removeEventListener("scroll", this.#scrolled, true);
  }

  /** @param {Room[]} rooms are listed for the user, with the messages that they have */
  #count(rooms) {
    rooms.forEach((room) => this.#counted.set(room, this.chat.marks.newestIn(room)));
  }

  /** markAllAsRead leaves the rooms that have no card, and messages that came meanwhile and were not on the screen. */
  async #markAllAsRead() {
    const { marks, list } = this.chat;
    this.#noteShown();
    const cards = this.#cards;
    const shown = (/** @type {Room} */ room) => cards.get(room)?.shown ?? new Set();
    const upTo = (/** @type {Room} */ room) => listedUpTo(room, this.#counted.get(room) ?? 0, shown(room));
    if (await marks.readAll([...cards.keys()], upTo)) {
      this.#count(list.unreadRooms); // what is left is the next list
      this.view.parentElement?.scrollTo(0, 0);
    }
  }

  #toTop() {
    this.#above = [];
    this.#list.querySelector("a")?.focus({ preventScroll: true });
    this.view.parentElement?.scrollTo(0, 0);
    this.#noteShown();
  }

  /** visiblePart has the edges of the part of the window in which the user sees cards. */
  get #visiblePart() {
    const { top = 0, bottom = 0 } = this.view.parentElement?.getBoundingClientRect() ?? {};
    return { top: Math.max(top, this.#head.getBoundingClientRect().bottom), bottom };
  }

  #noteShown() {
    const { top, bottom } = this.#visiblePart;
    if (userIsWatching() && !dialogCoversMessages()) {
      this.#cards.forEach((card) => card.noteShown(top, bottom));
    }
    this.#above = this.#above.filter((room) => this.#cards.get(room)?.shown.size === 0);
    this.#hint.hidden = this.#above.length === 0;
  }

  /** @param {() => void} change of the cards, by which the first one in view does not move */
  #keepPlace(change) {
    const scroller = this.view.parentElement;
    const { top } = this.#visiblePart;
    const anchor = [...this.#list.children].find((card) => card.getBoundingClientRect().bottom > top + 1);
    const before = anchor?.getBoundingClientRect().top ?? 0;
    change();
    const moved = (anchor?.getBoundingClientRect().top ?? 0) - before;
    if (!scroller || !anchor?.isConnected) {
      this.view.style.minHeight = "";
    } else if (Math.abs(moved) > 0.5) {
      const scrollTop = scroller.scrollTop + moved;
      this.view.style.minHeight = `${scrollTop + scroller.clientHeight}px`; // a short list could not scroll so far
      scroller.scrollTop = scrollTop;
    }
    this.#noteShown();
  }

  /** listChanged follows the list of rooms. */
  listChanged() {
    this.#keepPlace(() => this.#draw(this.chat.list.unreadRooms));
  }

  /**
   * arrange keeps the order of the cards. Further direct conversations come first, and further rooms last.
   * @param {Room[]} rooms with unread messages
   */
  #arrange(rooms) {
    const stillUnread = new Set(rooms);
    const kept = [...this.#order].filter((room) => stillUnread.has(room));
    const first = kept.length > 0 ? rooms.filter((room) => room.direct && !this.#order.has(room)) : [];
    this.#order = new Set([...first, ...kept, ...rooms]);
    this.#limit += first.length; // the last card stays
    this.#above.push(...first);
  }

  /** @param {Room[]} rooms with unread messages */
  #draw(rooms) {
    const focused = this.view.contains(document.activeElement) ? document.activeElement : null;
    const focusedCard = [...this.#list.children].findIndex((card) => card.contains(focused));
    this.#arrange(rooms);
    const shown = [...this.#order].slice(0, this.#limit);
    const newCard = (/** @type {Room} */ room) => new Card(this.chat, room, (change) => this.#keepPlace(change));
    this.#cards = new Map(shown.map((room) => [room, this.#cards.get(room) ?? newCard(room)]));
    const cards = [...this.#cards.values()];
    cards.forEach((card) => card.update());
    renew(this.#list, ...cards.map((card) => card.view));
    setText(this.#summary, say("Conversations with unread messages: {0}", rooms.length));
    this.#summary.classList.toggle("unseen", rooms.length === 0);
    this.markAll.hidden = rooms.length === 0;
    const replies = this.chat.state.unreadReplies;
    setText(this.#threads, say("Unread replies in threads: {0}", replies));
    this.#threads.hidden = replies === 0;
    this.#none.hidden = rooms.length > 0 || replies > 0;
    this.more.hidden = rooms.length <= this.#limit;
    if (focused && (!focused.isConnected || rooms.length === 0)) {
      (cards[Math.min(focusedCard, cards.length - 1)]?.markRead ?? this.#summary).focus();
    }
  }

  /** @param {string} id of a room whose messages were edited or removed */
  changed(id) {
    for (const card of this.#cards.values()) {
      if (card.room.id === id) {
        card.forget();
      }
    }
  }
}
