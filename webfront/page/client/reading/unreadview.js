// The view "All unread": one line for each room in which something waits. It shows no messages.

import { markAllAsRead } from "./catchup.js";
import { roomRows } from "./summary.js";
import { button, el, fill, renew, setText } from "../base/dom.js";
import { roomIcon } from "../rooms/header.js";
import { empty, iconButton } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("./summary.js").RoomRow} Waiting @typedef {import("../shell/chat.js").Chat} Chat */

/**
 * keepOrder leaves the rooms that are shown in their order, and puts others after them.
 * @param {Waiting[]} waiting @param {string[]} shown
 */
export function keepOrder(waiting, shown) {
  const places = new Map(shown.map((id, i) => [id, i]));
  const place = (/** @type {Waiting} */ { room }) => places.get(room.id) ?? shown.length;
  return [...waiting].sort((a, b) => place(a) - place(b));
}

/** Line shows one room. */
class Line {
  #link = el("a");
  #drawn = "";

  /** @param {string} id of the room @param {() => void} markAsRead */
  constructor(id, markAsRead) {
    this.button = iconButton("check", say("Mark as read"), markAsRead);
    this.view = el("li", { "data-room": id }, this.#link, this.button);
  }

  /** @param {Waiting} waiting */
  show({ room, ...counts }) {
    const shows = JSON.stringify([room.name, room.privacy, room.read_only, counts]);
    if (shows === this.#drawn) {
      return;
    }
    this.#drawn = shows;
    const { messages, personal, calls, replies, root, target: mention } = counts;
    const facts = [
      personal > 0 && el("span", { class: "badge warn" }, say("To you: {0}", personal)),
      calls > 0 && el("span", { class: "badge" }, say("To everybody: {0}", calls)),
      replies > 0 && el("span", { class: "badge main" }, say("In threads: {0}", replies)),
      messages > 0 && el("small", { class: "dim" }, say("{0} unread", messages)),
    ];
    fill(this.#link, roomIcon(room), el("div", {}, el("bdi", {}, room.name), el("div", {}, ...facts)));
    this.button.setAttribute("aria-description", room.name);
    if (messages + personal + calls > 0) {
      this.#link.href = mention ? `#${room.id}/${mention}` : "#" + room.id;
      delete this.#link.dataset.thread;
    } else {
      this.#link.href = `#${room.id}/${root}`;
      Object.assign(this.#link.dataset, { room: room.id, thread: root });
    }
  }
}

export class UnreadView {
  /** @type {Map<string, Line>} by room */
  #lines = new Map();
  #list = el("ul");
  #summary = el("p", { class: "dim", role: "status", tabindex: "-1" });
  #none = empty("check", say("You have read everything"), say("New messages of your rooms will be listed here."));
  #undo = button(say("Undo"), () => this.chat.marks.undo());
  #markAll = button(say("Mark all as read"), () => markAllAsRead(this.chat));
  #markMentions = button(say("Mark mentions as read"), () => this.#markAsRead([...this.#lines.keys()]));

  /** @param {Chat} chat */
  constructor(chat) {
    this.chat = chat;
    const head = el("header", {}, this.#summary, this.#undo, this.#markAll);
    this.view = el("div", { class: "all-unread" }, head, this.#list, this.#markMentions, this.#none);
    // The second half of a double click would hit the button that has taken the place of the first.
    head.addEventListener("click", (e) => e.detail > 1 && e.stopPropagation(), true);
    this.#list.addEventListener("click", (e) => e.detail === 2 && e.stopPropagation(), true);
    this.#list.addEventListener("mouseleave", () => this.listChanged());
    this.listChanged();
  }

  /** @param {string[]} rooms */
  #markAsRead(rooms) {
    this.chat.marks.readAll(this.chat.state.known(rooms));
  }

  /** resume keeps the view, and with it the focus, for Back. */
  resume() {
    this.listChanged();
  }

  listChanged() {
    const focused = this.view.querySelector(":focus");
    const focusedLine = [...this.#list.children].findIndex((line) => line.contains(focused));
    const waiting = roomRows(this.chat.state, this.chat.list.mine);
    const known = this.#lines;
    // Another room's button must not move under the pointer. On a touch screen, :hover outlasts the touch.
    const pointedAt = this.#list.querySelector("button:hover") && !matchMedia("(pointer: coarse)").matches;
    this.#lines = new Map();
    for (const one of pointedAt ? keepOrder(waiting, [...known.keys()]) : waiting) {
      const { id } = one.room;
      const line = known.get(id) ?? new Line(id, () => this.#markAsRead([id]));
      line.show(one);
      this.#lines.set(id, line);
    }
    const lines = [...this.#lines.values()];
    renew(this.#list, ...lines.map((line) => line.view));
    this.#showHead(waiting);
    if (focused instanceof HTMLElement) {
      const next = lines[Math.min(focusedLine, lines.length - 1)]?.button ?? this.#summary;
      (focused.isConnected && !focused.hidden ? focused : next).focus({ preventScroll: true });
    }
  }

  /** @param {Waiting[]} waiting */
  #showHead(waiting) {
    const mentions = waiting.reduce((sum, one) => sum + one.personal + one.calls, 0);
    const hasMessages = waiting.some((one) => one.messages + one.replies > 0);
    const onlyMentions = !hasMessages && mentions > 0;
    const summary = onlyMentions
      ? say("Mentions that you have not seen: {0}", mentions)
      : say("Conversations with unread messages: {0}", waiting.length);
    setText(this.#summary, summary);
    this.#summary.classList.toggle("unseen", waiting.length === 0);
    this.#markAll.hidden = !hasMessages;
    this.#markMentions.hidden = !onlyMentions;
    this.#undo.hidden = this.chat.marks.undoable === 0;
    this.#none.hidden = waiting.length > 0;
  }
}
