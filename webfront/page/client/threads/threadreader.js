// The scrolling list of the thread in the panel. It scrolls as the position says, marks what the user has seen as
// read, and points to unread replies that are out of view.

import { NewLine } from "../messages/dividers.js";
import { el, fill, renew } from "../base/dom.js";
import { AutoScroll } from "../reading/autoscroll.js";
import { Signposts } from "../reading/signposts.js";
import { maxOutlined } from "./threadmessages.js";
import { ThreadPosition } from "./threadposition.js";
import { isRead, unread } from "../reading/unread.js";
import { Viewport } from "../reading/viewport.js";
import { dialogCoversMessages, onUserReturn, userIsIdle, userIsWatching } from "../reading/watching.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("./threadmessages.js").ThreadMessages} ThreadMessages
 * @typedef {import("./threadmessages.js").Outlined} Outlined
 * @typedef {{message: number, offset: number, newFrom: number}} Anchor the first message in view, its distance in
 *   pixels from the top of the view, and the first reply below the line "New"
 */

/** @param {Outlined[]} messages */
const idsOf = (messages) => messages.map((m) => m.id);

export class ThreadReader {
  /** @type {ThreadMessages | null} */
  #thread = null;
  #position = new ThreadPosition();
  /** @type {Anchor | undefined} where the user was before */
  #resumed;
  /** @type {"" | "unread" | "end"} where the view goes as soon as those replies are loaded */
  #seeks = "";
  held = false; // replies were marked as unread: they stay so until the user leaves the thread or writes

  /**
   * @param {import("../shell/chat.js").Chat} chat
   * @param {(thread: ThreadMessages) => Element[]} elements returns the content of the list
   * @param {(part: "newest" | "earlier") => Promise<void>} load
   */
  constructor(chat, elements, load) {
    this.chat = chat;
    this.elements = elements;
    this.load = load;
    this.list = el("div", { class: "messages", tabindex: "0", onscroll: () => this.#read() });
    this.viewport = new Viewport(this.list, "t");
    this.autoScroll = new AutoScroll(this.viewport, () => this.#read());
    this.newLine = new NewLine(() => this.markAsRead());
    this.signposts = new Signposts({
      toUnread: () => this.#toUnread(),
      toNewest: () => this.#toNewest(),
      markAsRead: () => this.markAsRead(),
    });
    new ResizeObserver(() => (this.#position.placed ? this.#read() : this.draw())).observe(this.list);
    const { signal } = chat.listeners;
    onUserReturn(() => this.#read(), signal);
    addEventListener("close", () => this.#read(), { signal, capture: true }); // of a dialog
  }

  /** @param {ThreadMessages | null} thread null: none is shown @param {Anchor} [resumed] */
  open(thread, resumed) {
    this.#thread = thread;
    this.#resumed = resumed;
    this.#seeks = "";
    this.#position = new ThreadPosition();
    this.#position.newFrom = resumed?.newFrom ?? 0;
    this.held = false;
    this.viewport.reset();
    this.autoScroll.reset();
    this.signposts.clear();
    fill(this.list);
  }

  /** @returns {Anchor | undefined} where the user is; undefined: at the end, with everything read */
  get anchor() {
    const { anchor, atEnd } = this.viewport;
    const { placed, newFrom } = this.#position;
    if (!placed) {
      return this.#resumed;
    }
    const finished = atEnd && this.#unreadReplies().length === 0;
    return anchor && !finished ? { message: anchor.id, offset: anchor.offset, newFrom } : undefined;
  }

  /** news has the replies that the line "New" counts. */
  get news() {
    const { newFrom } = this.#position;
    return newFrom > 0 ? this.#messages().filter((m) => m.id >= newFrom && this.#isReplyOfOthers(m)) : [];
  }

  /** catchingUp reports whether there are unread replies below the view. */
  get catchingUp() {
    return this.#outOfView().below.length + this.#unreadLater().length > 0;
  }

  /**
   * needs reports whether the user's place, or an unread reply, may be among the earlier replies of a thread.
   * @param {import("../server/api.js").Room} room @param {number} root @param {number} before id of a reply
   */
  needs(room, root, before) {
    return (
      (this.anchor?.message ?? Infinity) < before ||
      this.chat.state.threads.unreadFrom(room.id, root) < before ||
      unread({ ...room, read: Math.max(room.read, root), last: before - 1 }) > 0 ||
      this.chat.state.mentionsIn(room.id).some((id) => id > root && id < before)
    );
  }

  /** draw shows the thread. What the user reads stays put, and a hidden list stops at the first unseen reply. */
  draw() {
    const { list, viewport } = this;
    const thread = this.#thread;
    const position = this.#position;
    if (!thread?.loaded || !(position.placed || viewport.visible)) {
      return;
    }
    this.#read(); // what was in view before
    this.#limitReplies(thread);
    const replies = idsOf(this.#messages().filter((m) => this.#isReplyOfOthers(m)));
    const view = { atEnd: viewport.atEnd, watching: this.#watching };
    const unseen = position.take(replies, this.#unreadReplies(), view, Date.now());
    renew(list, ...this.elements(thread));
    viewport.restore();
    const resumed = position.placed ? undefined : this.#resumed;
    const resumeAt = resumed && this.#messages().find((m) => m.id >= resumed.message);
    if (resumeAt) {
      viewport.put(resumeAt.id, resumed.offset);
    } else if (unseen && viewport.atEnd && viewport.beginsAbove(unseen)) {
      this.#leavesView(thread, unseen);
    }
    if (!position.placed) {
      position.placed = true;
      this.chat.conversation.linkFocus.give("thread", list.querySelector("#t" + viewport.anchor?.id));
    }
    if (this.autoScroll.resumes({ visible: this.#visible, watching: userIsWatching(), idle: userIsIdle() })) {
      this.showEnd();
    }
    this.#read();
  }

  /** @param {ThreadMessages} thread gives up the replies that are far from the view */
  #limitReplies(thread) {
    const { viewport } = this;
    if (this.#position.placed && !this.#seeks) {
      thread.narrow(viewport.atEnd ? Infinity : (viewport.anchor?.id ?? Infinity));
    }
    viewport.partial = thread.later.length > 0;
    if (this.#seeks === "end" && !viewport.partial) {
      this.#seeks = "";
      viewport.toEnd();
    } else if (thread.later.length > maxOutlined && !this.#seeks) {
      this.showEnd();
    }
  }

  /** showEnd goes to the newest reply, and loads it if necessary. What it skips stays unread. */
  showEnd() {
    if (this.#thread?.later.length) {
      this.#seeks = "end";
      this.load("newest");
    } else {
      this.viewport.toEnd();
    }
  }

  /** @param {ThreadMessages} thread @param {number} unseen a reply that newer ones push out of the view */
  #leavesView(thread, unseen) {
    const { placed } = this.#position;
    if (!placed || !this.#visible) {
      this.#stopAt(thread, unseen);
      this.autoScroll.noteStop(placed);
    } else if (this.autoScroll.noteRush() && this.#watching) {
      this.#position.newFrom = unseen;
      renew(this.list, ...this.elements(thread));
      this.viewport.toEnd();
    }
  }

  get #visible() {
    return !document.hidden && this.viewport.visible;
  }

  /** @param {ThreadMessages} thread @param {number} id of the reply that goes to the top, below the line "New" */
  #stopAt(thread, id) {
    this.#position.stopAt(id);
    renew(this.list, ...this.elements(thread));
    this.viewport.bring(this.newLine.view, 0);
  }

  get #watching() {
    return userIsWatching() && this.viewport.visible && !this.chat.frame.shown && !dialogCoversMessages();
  }

  /** messages returns the first message and the replies. */
  #messages() {
    if (!this.#thread) {
      return [];
    }
    const { first, replies } = this.#thread.current();
    return first ? [first, ...replies] : replies;
  }

  /** @param {Message} m */
  #isReplyOfOthers(m) {
    return m.id !== this.#thread?.root && !m.importer && m.by.address !== this.chat.state.me.address;
  }

  /** unread returns the loaded messages that are unread or are unseen mentions, oldest first. */
  #unread() {
    return this.#unreadAmong(this.#messages(), (m) => (m.thread_only ? this.#isReplyOfOthers(m) : !m.importer));
  }

  /** unreadEarlier is unread for the replies before the loaded ones. */
  unreadEarlier() {
    return this.#unreadAmong(this.#thread?.outline ?? [], () => true);
  }

  #unreadLater() {
    return this.#unreadAmong(this.#thread?.later ?? [], (m) => m.canBeUnread);
  }

  /**
   * @template {Outlined} T
   * @param {T[]} messages @param {(m: T) => boolean} canBeUnread
   */
  #unreadAmong(messages, canBeUnread) {
    if (!this.#thread) {
      return [];
    }
    const { root, line } = this.#thread;
    const { room } = line;
    const { state } = this.chat;
    const mentions = new Set(state.mentionsIn(room.id));
    const isMention = (/** @type {T} */ m) => mentions.has(m.id) || mentions.has(m.version ?? m.id);
    const isUnread = (/** @type {T} */ m) =>
      m.thread_only ? state.threads.isUnread(room.id, root, m.id) : !room.visitor && !isRead(room, m.id);
    return messages.filter((m) => (canBeUnread(m) && isUnread(m)) || isMention(m));
  }

  #unreadReplies() {
    return idsOf(this.#unread().filter((m) => this.#isReplyOfOthers(m)));
  }

  /** outOfView returns the unread replies above the view, and those whose end is below it. */
  #outOfView() {
    const { begun, ended } = this.viewport.onScreen();
    const hidden = this.#unreadReplies().filter((id) => !ended.includes(id));
    const above = hidden.filter((id) => !begun.includes(id) && this.viewport.beginsAbove(id));
    return { above, below: hidden.slice(above.length) };
  }

  /** read reports what the user has seen, and points to what is out of view. The rest of the room stays unread. */
  #read() {
    const { viewport, signposts } = this;
    const position = this.#position;
    if (!this.#thread || !position.placed || !viewport.visible) {
      return;
    }
    viewport.sync();
    const { ended } = viewport.seen();
    if (this.#watching) {
      position.see(ended);
      if (!this.held && !this.autoScroll.rushing && this.chat.marks.held !== this.#thread.line.room.id) {
        this.#markSeen(this.#unread().filter((m) => ended.includes(m.id)));
      }
    }
    const { above, below } = this.#outOfView();
    signposts.showAbove(above.length + this.unreadEarlier().length);
    signposts.showBelow(viewport.atEnd, below.length + this.#unreadLater().length);
    this.newLine.button.hidden = this.#unreadReplies().length === 0;
  }

  /** @param {Outlined[]} messages */
  #markSeen(messages) {
    const thread = this.#thread;
    if (!thread || messages.length === 0) {
      return;
    }
    const { room } = thread.line;
    const mentions = this.chat.state.mentionsIn(room.id);
    const ids = messages.flatMap((m) => (m.version && mentions.includes(m.version) ? [m.id, m.version] : [m.id]));
    const folded = idsOf(messages.filter((m) => m.thread_only));
    const forRoom = ids.filter((id) => !folded.includes(id) || mentions.includes(id));
    if (forRoom.length > 0) {
      this.chat.marks.sawInThread(room, forRoom);
    }
    const replies = idsOf(this.#messages().filter((m) => m.thread_only && this.#isReplyOfOthers(m)));
    const upTo = this.chat.state.threads.see(room.id, thread.root, folded, { replies, from: thread.earlier });
    if (upTo > 0) {
      this.chat.threadMarks.read(room.id, thread.root, upTo);
    }
    this.chat.changes.add(room.id); // its conversation counts what is unread
    setTimeout(() => this.chat.draw());
  }

  /** readAll marks the whole thread as read, after a click on a button that goes away with that. */
  #readAll() {
    const thread = this.#thread;
    const later = this.#unreadLater();
    const loaded = this.#messages().filter((m) => this.#isReplyOfOthers(m));
    const newest = [...(thread?.outline ?? []), ...loaded, ...later].at(-1);
    this.held = false;
    this.chat.marks.held = "";
    this.#markSeen([...this.unreadEarlier(), ...this.#unread(), ...later]);
    const hasEarlier = thread && this.chat.state.threads.unreadFrom(thread.line.room.id, thread.root) < thread.earlier;
    if (thread && newest && (hasEarlier || later.some((m) => m.thread_only))) {
      this.chat.threadMarks.markAsRead(thread.line.room.id, thread.root, newest.id); // also those that are not loaded
    }
    this.draw();
    if (!(document.activeElement instanceof HTMLTextAreaElement)) {
      this.list.focus({ preventScroll: true });
    }
  }

  markAsRead() {
    this.#position.newFrom = 0;
    this.#readAll();
  }

  /** @param {number} first folded reply that is unread again */
  markAsUnread(first) {
    if (this.#thread) {
      this.held = true;
      this.#position.newFrom = first;
      this.chat.threadMarks.markAsUnread(this.#thread.line.room.id, this.#thread.root, first);
    }
  }

  #toNewest() {
    this.showEnd();
    this.#readAll();
  }

  async #toUnread() {
    const thread = this.#thread;
    if (this.unreadEarlier().length > 0) {
      this.#seeks = "unread";
      await this.load("earlier");
      if (thread !== this.#thread) {
        return;
      }
      this.#seeks = "";
    }
    const [first] = this.#unreadReplies();
    if (this.#thread && first) {
      this.autoScroll.reset();
      this.#stopAt(this.#thread, first);
      this.draw();
    }
    this.list.focus({ preventScroll: true }); // the button is gone
  }
}
