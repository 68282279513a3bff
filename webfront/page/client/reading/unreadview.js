// The view "All unread": one line for each room and topic feed in which something waits. It shows no messages.

import { markAllAsRead } from "./catchup.js";
import { topicFeedAddress, topicFeedName } from "../topicfeeds/naming.js";
import { icon } from "../base/icons.js";
import { roomRows, summarize, topicFeedRows } from "./summary.js";
import { button, el, fill, renew, setText } from "../base/dom.js";
import { roomIcon } from "../rooms/header.js";
import { empty, iconButton } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("./summary.js").RoomRow} RoomRow @typedef {import("../shell/chat.js").Chat} Chat */

/**
 * keepOrder leaves the rows that are shown in their order, and puts others after them.
 * @template T
 * @param {T[]} rows @param {string[]} shown @param {(row: T) => string} idOf
 */
export function keepOrder(rows, shown, idOf) {
  const places = new Map(shown.map((id, i) => [id, i]));
  const place = (/** @type {T} */ row) => places.get(idOf(row)) ?? shown.length;
  return [...rows].sort((a, b) => place(a) - place(b));
}

/** @param {number} n @param {string} text @param {string} [kind] */
const badge = (n, text, kind = "") => n > 0 && el("span", { class: ("badge " + kind).trim() }, text);

/** Line shows one room or one topic feed. */
class Line {
  #link = el("a");
  #drawn = "";

  /** @param {Record<string, string>} attributes @param {() => void} markAsRead */
  constructor(attributes, markAsRead) {
    this.button = iconButton("check", say("Mark as read"), markAsRead);
    this.view = el("li", attributes, this.#link, this.button);
  }

  /** @param {import("./summary.js").TopicFeedRow} row */
  showTopicFeed({ feed, unread, urgent }) {
    const name = topicFeedName(feed);
    const number = unread > 99 ? "99+" : unread;
    const fact =
      urgent > 0
        ? badge(urgent, say("Urgent: {0}", number), "warn")
        : el("small", { class: "dim" }, say("New matches: {0}", number));
    const shows = JSON.stringify([name, number, urgent > 0]);
    if (shows !== this.#drawn) {
      this.#drawn = shows;
      fill(
        this.#link,
        icon(feed.id === "important" ? "alert" : "feed"),
        el("div", {}, el("bdi", {}, name), el("div", {}, fact)),
      );
      this.#link.href = topicFeedAddress(feed.id);
      this.button.setAttribute("aria-description", name);
    }
  }

  /** @param {RoomRow} row */
  show({ room, ...counts }) {
    const shows = JSON.stringify([room.name, room.privacy, room.read_only, counts]);
    if (shows === this.#drawn) {
      return;
    }
    this.#drawn = shows;
    const { messages, personal, calls, matches, replies, root, target } = counts;
    const facts = [
      badge(matches, say("Urgent: {0}", matches), "warn"),
      badge(personal, say("To you: {0}", personal), "warn"),
      badge(calls, say("To everybody: {0}", calls)),
      badge(replies, say("In threads: {0}", replies), "main"),
      messages > 0 && el("small", { class: "dim" }, say("{0} unread", messages)),
    ];
    fill(this.#link, roomIcon(room), el("div", {}, el("bdi", {}, room.name), el("div", {}, ...facts)));
    this.button.setAttribute("aria-description", room.name);
    if (messages + personal + calls + matches > 0) {
      this.#link.href = target ? `#${room.id}/${target}` : "#" + room.id;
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
  /** @type {Map<string, Line>} by topic feed */
  #feedLines = new Map();
  #list = el("ul");
  #feedList = el("ul", { "aria-label": say("Topic feeds") });
  #feeds = el("section", {}, el("h2", {}, say("Topic feeds")), this.#feedList);
  #summary = el("p", { class: "dim", role: "status", tabindex: "-1" });
  #none = empty("check", say("You have read everything"), say("New messages of your rooms will be listed here."));
  #undo = button(say("Undo"), () => this.chat.marks.undo());
  #markAll = button(say("Mark all as read"), () => markAllAsRead(this.chat));
  #markUrgent = button(say("Mark urgent messages as read"), () =>
    this.#markAsRead([...this.#lines.keys()], [...this.#feedLines.keys()]),
  );

  /** @param {Chat} chat */
  constructor(chat) {
    this.chat = chat;
    const head = el("header", {}, this.#summary, this.#undo, this.#markAll);
    this.view = el("div", { class: "all-unread" }, head, this.#list, this.#feeds, this.#markUrgent, this.#none);
    // The second half of a double click would hit the button that has taken the place of the first.
    head.addEventListener("click", (e) => e.detail > 1 && e.stopPropagation(), true);
    for (const list of [this.#list, this.#feedList]) {
      list.addEventListener("click", (e) => e.detail === 2 && e.stopPropagation(), true);
      list.addEventListener("mouseleave", () => this.listChanged());
    }
    this.listChanged();
  }

  /** @param {string[]} rooms @param {string[]} [topicFeeds] */
  #markAsRead(rooms, topicFeeds) {
    this.chat.marks.readAll(this.chat.state.known(rooms), { topicFeeds });
  }

  /** resume keeps the view, and with it the focus, for Back. */
  resume() {
    this.listChanged();
  }

  get #allLines() {
    return [...this.#lines.values(), ...this.#feedLines.values()];
  }

  listChanged() {
    const focused = this.view.querySelector(":focus");
    const focusedLine = this.#allLines.findIndex((line) => line.view.contains(focused));
    const rooms = roomRows(this.chat.state, this.chat.list.mine);
    const feeds = topicFeedRows(this.chat.state);
    // Another line's button must not move under the pointer. On a touch screen, :hover outlasts the touch.
    const pointedAt = matchMedia("(pointer: coarse)").matches ? null : this.view.querySelector("li button:hover");
    const feedsStay = this.#feedList.contains(pointedAt) && feeds.some(({ feed }) => this.#feedLines.has(feed.id));
    this.#showRooms(feedsStay ? rooms.filter(({ room }) => this.#lines.has(room.id)) : rooms, pointedAt !== null);
    this.#showTopicFeeds(feeds, pointedAt !== null);
    this.#showHead(rooms, feeds);
    if (focused instanceof HTMLElement) {
      const lines = this.#allLines;
      const next = lines[Math.min(focusedLine, lines.length - 1)]?.button ?? this.#summary;
      (focused.isConnected && !focused.hidden ? focused : next).focus({ preventScroll: true });
    }
  }

  /** @param {RoomRow[]} rows @param {boolean} keepsOrder */
  #showRooms(rows, keepsOrder) {
    const known = this.#lines;
    this.#lines = new Map();
    for (const row of keepsOrder ? keepOrder(rows, [...known.keys()], ({ room }) => room.id) : rows) {
      const { id } = row.room;
      const line = known.get(id) ?? new Line({ "data-room": id }, () => this.#markAsRead([id]));
      line.show(row);
      this.#lines.set(id, line);
    }
    renew(this.#list, ...[...this.#lines.values()].map((line) => line.view));
  }

  /** @param {import("./summary.js").TopicFeedRow[]} rows @param {boolean} keepsOrder */
  #showTopicFeeds(rows, keepsOrder) {
    const known = this.#feedLines;
    this.#feedLines = new Map();
    for (const row of keepsOrder ? keepOrder(rows, [...known.keys()], ({ feed }) => feed.id) : rows) {
      const { id } = row.feed;
      const line = known.get(id) ?? new Line({ "data-topic-feed": id }, () => this.#markAsRead([], [id]));
      line.showTopicFeed(row);
      this.#feedLines.set(id, line);
    }
    renew(this.#feedList, ...[...this.#feedLines.values()].map((line) => line.view));
    this.#feeds.hidden = rows.length === 0;
  }

  /** @param {RoomRow[]} rooms @param {import("./summary.js").TopicFeedRow[]} feeds */
  #showHead(rooms, feeds) {
    const { state, marks } = this.chat;
    const isEmpty = rooms.length + feeds.length === 0;
    const hasOrdinary = rooms.some((row) => row.messages + row.replies > 0) || feeds.some((row) => row.urgent === 0);
    const onlyUrgent = !isEmpty && !hasOrdinary;
    const summary = onlyUrgent
      ? say("Urgent messages that you have not seen: {0}", summarize(state).allUnread.urgent)
      : say("Conversations with unread messages: {0}", rooms.length);
    setText(this.#summary, summary);
    this.#summary.classList.toggle("unseen", rooms.length === 0 && !onlyUrgent);
    this.#markAll.hidden = !hasOrdinary;
    this.#markUrgent.hidden = !onlyUrgent;
    this.#undo.hidden = marks.undoable === 0;
    this.#none.hidden = !isEmpty || state.matches.counting;
  }
}
