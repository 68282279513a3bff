// A thread in the reading list. Its replies are read one by one, and the rest of the room stays unread.

import { isRead, unread } from "../reading/unread.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("./threadmessages.js").Outlined} Outlined
 */

/** @param {Outlined[]} messages */
const idsOf = (messages) => messages.map((m) => m.id);

/** ThreadReader lasts as long as one thread is shown. It is a Reader of readinglist.js. */
export class ThreadReader {
  #seeking = false; // the replies that the user has asked for are being loaded
  held = false; // replies were marked as unread: they stay so until the user leaves the thread or writes

  /** @param {import("./thread.js").ThreadPanel} panel @param {import("./threadmessages.js").ThreadMessages} thread */
  constructor(panel, thread) {
    this.panel = panel;
    this.chat = panel.chat;
    this.list = panel.list;
    this.thread = thread;
  }

  get loaded() {
    return this.thread.loaded;
  }

  get partial() {
    return this.thread.later.length > 0;
  }

  get covered() {
    return Boolean(this.chat.frame.shown);
  }

  /**
   * needs reports whether the user's place, or an unread reply, may be among the earlier replies of a thread.
   * @param {number} root @param {number} before id of a reply
   */
  needs(root, before) {
    const { room } = this.thread.line;
    return (
      (this.list.place?.id ?? Infinity) < before ||
      this.chat.state.threads.unreadFrom(room.id, root) < before ||
      unread({ ...room, read: Math.max(room.read, root), last: before - 1 }) > 0 ||
      this.chat.state.urgentIn(room.id).some((id) => id > root && id < before)
    );
  }

  /** awaited has the room's messages that count as seen only once they were in view: urgent ones, and new matches. */
  get #awaited() {
    return this.chat.state.awaitedIn(this.thread.line.room.id);
  }

  /** messages returns the first message and the replies. */
  #messages() {
    const { first, replies } = this.thread.current();
    return first ? [first, ...replies] : replies;
  }

  /** @param {Message} m */
  #isReplyOfOthers(m) {
    return m.id !== this.thread.root && !m.importer && m.by.address !== this.chat.state.me.address;
  }

  #repliesOfOthers() {
    return this.#messages().filter((m) => this.#isReplyOfOthers(m));
  }

  /** unread returns the loaded messages that are unread or awaited, oldest first. */
  #unread() {
    return this.#unreadAmong(this.#messages(), (m) => (m.thread_only ? this.#isReplyOfOthers(m) : !m.importer));
  }

  #unreadReplies() {
    return idsOf(this.#unread().filter((m) => this.#isReplyOfOthers(m)));
  }

  /** unreadEarlier is unread for the replies before the loaded ones. */
  unreadEarlier() {
    return this.#unreadAmong(this.thread.outline, () => true);
  }

  #unreadLater() {
    return this.#unreadAmong(this.thread.later, (m) => m.canBeUnread);
  }

  /**
   * @template {Outlined} T
   * @param {T[]} messages @param {(m: T) => boolean} canBeUnread
   */
  #unreadAmong(messages, canBeUnread) {
    const { root, line } = this.thread;
    const { room } = line;
    const awaited = new Set(this.#awaited);
    const isAwaited = (/** @type {T} */ m) => awaited.has(m.id) || awaited.has(m.version ?? m.id);
    const isUnread = (/** @type {T} */ m) =>
      m.thread_only ? this.chat.state.threads.isUnread(room.id, root, m.id) : !room.visitor && !isRead(room, m.id);
    return messages.filter((m) => (canBeUnread(m) && isUnread(m)) || isAwaited(m));
  }

  contents() {
    return { incoming: idsOf(this.#repliesOfOthers()), firstUnread: this.#unreadReplies().at(0) };
  }

  /** @param {number} newFrom */
  draw(newFrom) {
    const news = this.#repliesOfOthers().filter((m) => m.id >= newFrom);
    this.panel.drawMessages(this.thread, news);
  }

  /** @param {import("../reading/readinglist.js").Goal} goal */
  begin(goal) {
    return this.#seeking || !this.list.viewport.visible ? undefined : goal;
  }

  begun() {
    const { viewport } = this.list;
    this.chat.conversation.linkFocus.give("thread", viewport.find(viewport.anchor?.id));
  }

  /** @param {"unread" | "end"} goal */
  async seek(goal) {
    if (goal === "end" || this.unreadEarlier().length > 0) {
      this.#seeking = true;
      await this.panel.load(goal === "end" ? "newest" : "earlier");
      this.#seeking = false;
    }
    this.list.draw();
    queueMicrotask(() => this.list.draw()); // gives up the replies that are far from the new place
  }

  /** @param {number} id */
  narrow(id) {
    this.thread.narrow(id);
  }

  /** @param {import("../reading/readinglist.js").Screen | null} screen */
  see(screen) {
    if (screen && !this.held && this.chat.marks.held !== this.thread.line.room.id) {
      this.#markSeen(this.#unread().filter((m) => screen.ended.includes(m.id)));
    }
  }

  countUnread() {
    const loaded = this.#unreadReplies();
    const { above, below } = this.list.countOutOfView(loaded);
    const any = loaded.length > 0;
    return { above: above + this.unreadEarlier().length, below: below + this.#unreadLater().length, any };
  }

  /** @param {Outlined[]} messages @param {number[]} [kept] those that stay unseen in the room */
  #markSeen(messages, kept = []) {
    const { thread, chat } = this;
    const { room } = thread.line;
    if (messages.length === 0) {
      return;
    }
    const awaited = this.#awaited;
    const ids = messages.flatMap((m) => (m.version && awaited.includes(m.version) ? [m.id, m.version] : [m.id]));
    const folded = idsOf(messages.filter((m) => m.thread_only));
    const forRoom = ids.filter((id) => (!folded.includes(id) || awaited.includes(id)) && !kept.includes(id));
    if (forRoom.length > 0) {
      chat.marks.sawInThread(room, forRoom);
    }
    const replies = idsOf(this.#repliesOfOthers().filter((m) => m.thread_only));
    const upTo = chat.state.threads.see(room.id, thread.root, folded, { replies, from: thread.earlier });
    if (upTo > 0) {
      chat.threadMarks.read(room.id, thread.root, upTo);
    }
    chat.changes.add(room.id); // its conversation counts what is unread
    setTimeout(() => chat.draw());
  }

  /** skip lets all replies count as read, but not the awaited ones. */
  skip() {
    this.#readAll(this.#awaited);
  }

  markAsRead() {
    this.#readAll([]);
  }

  /** @param {number[]} kept messages that stay unseen in the room */
  #readAll(kept) {
    const { chat } = this;
    const { line, root, outline, earlier } = this.thread;
    const later = this.#unreadLater();
    const newest = [...outline, ...this.#repliesOfOthers(), ...later].at(-1);
    this.held = false;
    chat.marks.held = "";
    this.#markSeen([...this.unreadEarlier(), ...this.#unread(), ...later], kept);
    const hasEarlier = chat.state.threads.unreadFrom(line.room.id, root) < earlier;
    if (newest && (hasEarlier || later.some((m) => m.thread_only))) {
      chat.threadMarks.markAsRead(line.room.id, root, newest.id); // also those that are not loaded
    }
  }

  /** @param {number} first folded reply that is unread again */
  markAsUnread(first) {
    this.held = true;
    this.list.position.newFrom = first;
    this.chat.threadMarks.markAsUnread(this.thread.line.room.id, this.thread.root, first);
  }
}
