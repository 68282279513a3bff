// The view "All unread": each room with unread messages, and the first of these. Looking at it marks nothing as read.

import { ask, roomPath } from "./api.js";
import { button, el, fill, renew, setText } from "./dom.js";
import { roomIcon } from "./header.js";
import { hitView } from "./hits.js";
import { empty } from "./parts.js";
import { reloadWhenConnected } from "./retry.js";
import { firstUnreadIds, muted, weight } from "./unread.js";
import { say } from "./words.js";

/** @typedef {import("./api.js").Room} Room @typedef {import("./chat.js").Chat} Chat */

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

  /** @param {Chat} chat @param {Room} room */
  constructor(chat, room) {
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
    fill(this.#messages);
  }

  /** @param {number[]} ids */
  async load(ids) {
    const turn = ++this.#turn;
    const answer = await ask("GET", `${roomPath(this.room.id)}/posts?ids=${ids}`).catch((e) => e);
    if (turn !== this.#turn) {
      return;
    }
    /** @type {import("./api.js").Message[]} */
    const messages = answer.messages ?? [];
    const shown = messages.filter((m) => !m.withdrawn && !m.erased).sort((a, b) => a.id - b.id);
    const look = { room: this.room, me: this.chat.state.me.address };
    renew(this.#messages, ...shown.map((message) => hitView({ room: this.room.id, name: "", message }, look)));
    fill(this.#problem, answer instanceof Error && answer.message);
    reloadWhenConnected(answer, this.view, () => turn === this.#turn && this.load(ids));
  }
}

export class UnreadView {
  title = say("All unread");
  icon = /** @type {const} */ ("unread");
  /** @type {Map<Room, Card>} */
  #cards = new Map();
  #limit = roomsAtOnce;
  #list = el("ul");
  #summary = el("p", { class: "dim grow", role: "status", tabindex: "-1" });
  #none = empty("check", say("You have read everything"), say("New messages of your rooms will be listed here."));

  /** @param {Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.markAll = button(say("Mark all as read"), () => chat.marks.readAll(chat.list.unreadRooms));
    this.more = button(say("More"), () => {
      const next = this.#limit;
      this.#limit += roomsAtOnce;
      this.listChanged();
      this.#list.children[next]?.querySelector("a")?.focus();
    });
    const head = el("div", { class: "choices" }, this.#summary, this.markAll);
    this.view = el("div", { class: "all-unread" }, head, this.#list, this.more, this.#none);
    this.listChanged();
  }

  /** Back shows the cards that the view has: loading them again would be more recorded reads. */
  resume() {}

  /** listChanged follows the list of rooms. Cards keep their places while the user reads; further rooms come last. */
  listChanged() {
    const rooms = this.chat.list.unreadRooms;
    const stillUnread = new Set(rooms);
    const focused = this.view.contains(document.activeElement) ? document.activeElement : null;
    const focusedCard = [...this.#list.children].findIndex((card) => card.contains(focused));
    const ordered = new Set([...[...this.#cards.keys()].filter((room) => stillUnread.has(room)), ...rooms]);
    const shown = [...ordered].slice(0, this.#limit);
    this.#cards = new Map(shown.map((room) => [room, this.#cards.get(room) ?? new Card(this.chat, room)]));
    const cards = [...this.#cards.values()];
    cards.forEach((card) => card.update());
    renew(this.#list, ...cards.map((card) => card.view));
    setText(this.#summary, say("Conversations with unread messages: {0}", rooms.length));
    this.#summary.classList.toggle("unseen", rooms.length === 0);
    this.markAll.hidden = rooms.length === 0;
    this.#none.hidden = rooms.length > 0;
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
