// The thread in the panel: a message with all its replies, and a box to write in.

import { Composer } from "../writing/composer.js";
import { button, el, fill, renew, setText } from "../base/dom.js";
import { mayCorrect, messageView, unsentView } from "../messages/message.js";
import { MessageKeys } from "../messages/messagekeys.js";
import { toast } from "../base/parts.js";
import { annotate, replyCount } from "../messages/replies.js";
import { ReadingList } from "../reading/readinglist.js";
import { maxOutlined, ThreadMessages } from "./threadmessages.js";
import { ThreadReader } from "./threadreader.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../messages/timeline.js").Timeline} Timeline
 * @typedef {{room: string, root: number, anchor?: import("../reading/readinglist.js").Place}} ThreadPlace
 * @typedef {{target?: number, answer?: Message, keepFocus?: boolean}} Opening target: the reply to show; answer: what
 *   the user replies to; keepFocus: the user is typing elsewhere
 */

const targetOffset = 60; // pixels above the reply that a link leads to

const dates = new Intl.DateTimeFormat(locales, { dateStyle: "long" });

/** ThreadPanel is the tab of the panel. A click on an element with data-thread opens the thread of that message. */
export class ThreadPanel {
  /** @type {import("../base/icons.js").Icon} */
  icon = "chat";
  name = say("Thread");
  /** @type {ThreadMessages | null} null: the panel shows something else */
  #thread = null;
  /** @type {ThreadReader | null} of that thread */
  #reader = null;
  #asked = 0; // the message whose thread the user has asked for
  #target = 0; // the reply that a link leads to
  #takesFocus = true;
  #room = el("small", { class: "cut dim" });
  #follow = button("", () => this.#toggleFollowing(), { class: "follow", hidden: true });
  /** @type {ThreadPlace["anchor"]} where the user was in that thread, before Back or a reload */
  #resumed;
  /** @type {ThreadPlace | undefined} the thread that a link has closed, because it covered the room */
  #left;
  /** @type {WeakMap<Message, {shows: string, view: HTMLElement}>} */
  #views = new WeakMap();

  /** @param {import("../shell/chat.js").Chat} chat */
  constructor(chat) {
    const { state, drafts, attachments, conversation } = chat;
    this.chat = chat;
    this.said = el("p", { role: "alert", class: "said" });
    const tell = (/** @type {string} */ why) => fill(this.said, why);
    this.composer = new Composer(
      state,
      drafts,
      attachments,
      {
        send: (what) => this.#send(what),
        withdraw: async (m) => Boolean(await conversation.list.on.withdraw(/** @type {Message} */ (m))),
        editLast: () => this.#editLast(),
        editing: () => this.#draw(),
        tell,
      },
      () => this.#thread?.root ?? this.#asked,
    );
    /** @type {typeof conversation.list.on} */
    this.actions = {
      ...conversation.list.on,
      reply: (m) => this.composer.reply(m),
      edit: (m) => this.composer.beginEdit(m),
      unread: (m) => (m.in_thread ? this.#reader?.markAsUnread(m.id) : conversation.list.on.unread(m)),
      rewrite: (d) => this.#rewrite(d),
      sendAnew: (d) => {
        chat.outbox.drop(d);
        this.#send({ text: d.text, files: d.files });
      },
      tell,
    };
    const { signal } = chat.listeners;
    this.list = new ReadingList(el("div", { class: "messages", tabindex: "0" }), signal, "t");
    const { view: list, viewport, signposts } = this.list;
    this.keys = new MessageKeys(viewport, () => this.#leaveList());
    this.earlier = button(say("Show earlier messages"), () => this.load("earlier"), { class: "earlier" });
    this.later = button(say("Show later messages"), () => this.load("later"), { class: "later" });
    const region = { role: "region", class: "thread", "aria-label": this.name };
    this.view = el("section", region, signposts.above, list, signposts.newest, this.said, this.composer.view);
    this.view.addEventListener("click", (e) => this.#clickedInside(e));
    this.composer.takeFilesFrom(this.view);
    addEventListener("click", (e) => this.#clicked(e), { signal });
    addEventListener("storage", (e) => this.#stored(e), { signal });
  }

  /** @param {Message | null} m @returns {boolean} whether it is a reply in the thread that is open */
  includes(m) {
    return this.#thread !== null && (m?.thread ?? m?.reply_to) === this.#thread.root;
  }

  /** @returns {ThreadPlace | undefined} */
  get #place() {
    const thread = this.#thread;
    return thread ? { room: thread.line.room.id, root: thread.root, anchor: this.list.place } : undefined;
  }

  /** rememberPlace keeps the open thread with the entry of the browser's history that the user leaves. */
  rememberPlace() {
    this.chat.navigation.rememberThread(this.#place ?? this.#left);
    this.#left = undefined;
  }

  /** resume opens the thread again that was open in the entry to which Back, Forward or a reload has led. */
  resume() {
    const { state, navigation, conversation } = this.chat;
    const before = navigation.thread;
    const now = this.#place;
    if (before?.room === state.current && !(before.room === now?.room && before.root === now.root)) {
      this.#asked = before.root;
      this.#resumed = before.anchor;
      this.#target = 0;
      conversation.panel.want("thread", before.room);
    } else if (!before && now && navigation.returned && conversation.panel.covering) {
      conversation.panel.want("", now.room); // Back leads from a thread that covers its room to that room
    }
  }

  /** @param {number} root of a thread in the room that is shown @param {Opening} how */
  show(root, { target, answer, keepFocus } = {}) {
    const { state, conversation, navigation } = this.chat;
    const isOpening = target === this.#target && !this.#thread?.loaded;
    const isOpen = this.#thread?.root === root && (answer !== undefined || isOpening);
    if (!isOpen) {
      const wasCovered = conversation.panel.covering;
      this.want(state.current ?? "", root, target);
      this.#takesFocus = !keepFocus;
      if (!wasCovered && !target && conversation.panel.wouldCover) {
        this.chat.rememberPlace();
        navigation.push(location.hash);
      }
      conversation.show();
    }
    if (answer && answer.id !== root) {
      this.composer.reply(answer);
    } else if (answer) {
      this.composer.focus();
    }
  }

  /**
   * want opens a thread as soon as its room is shown.
   * @param {string} room @param {number} root @param {number} [target]
   */
  want(room, root, target = 0) {
    this.#takesFocus = true;
    this.#asked = root;
    this.#target = target;
    this.#resumed = target ? { id: target, offset: targetOffset } : undefined;
    this.chat.conversation.panel.want("thread", room);
  }

  #toggleFollowing() {
    const { state, threadMarks } = this.chat;
    if (this.#thread) {
      const { root, line } = this.#thread;
      threadMarks.follow(line.room.id, root, !state.threads.follows(line.room.id, root));
    }
  }

  /** @param {string} room @param {Message} m is the user's own, which the stream may not have yet */
  sent(room, m) {
    if (this.#thread?.line.room.id === room) {
      this.#thread.heard(m);
    }
  }

  /** @param {MouseEvent} e */
  #clickedInside(e) {
    if (this.chat.conversation.panel.covering && e.target instanceof Element && e.target.closest("a[href^='#']")) {
      this.#left = this.#place;
    }
  }

  #leaveList() {
    if (this.composer.box.disabled) {
      this.chat.conversation.panel.toggle("thread");
    } else {
      this.composer.focus({ preventScroll: true });
    }
  }

  /** @param {MouseEvent} e */
  #clicked(e) {
    const { state } = this.chat;
    const opener = e.target instanceof Element ? e.target.closest("[data-thread]") : null;
    if (opener instanceof HTMLElement && !e.ctrlKey && !e.metaKey && !e.shiftKey) {
      const room = opener.dataset.room ?? state.current ?? "";
      const id = Number(opener.dataset.thread);
      const root = state.timelines.get(room)?.find(id)?.thread ?? id;
      if (opener.localName === "a") {
        this.want(room, root, Number(opener.dataset.reply ?? 0)); // a link leads to the room by itself
      } else {
        this.show(root);
      }
    }
  }

  /** @param {StorageEvent} e tells what the user has written in another tab */
  #stored(e) {
    if (this.#thread && e.key?.endsWith(" " + this.composer.draftKey)) {
      setTimeout(() => this.composer.load()); // after the drafts have heard it
    }
  }

  /** @param {Room} room @returns {import("../shell/panel.js").Content} */
  open(room) {
    this.#thread = new ThreadMessages(this.chat.state.timeline(room.id), this.#asked, this.chat.state.me.address);
    this.#reader = new ThreadReader(this, this.#thread);
    this.list.open(this.#reader, this.#resumed);
    this.keys.reset();
    fill(this.list.view);
    fill(this.said);
    this.composer.show(room);
    this.#drawHeader(this.#thread);
    this.load();
    return {
      view: this.view,
      subtitle: this.#room,
      tool: this.#follow,
      update: () => this.#draw(),
      shown: () => {
        this.composer.load();
        if (this.#takesFocus && !matchMedia("(pointer: coarse)").matches) {
          this.composer.focus();
        }
        this.#takesFocus = true;
      },
      close: () => {
        this.#thread = null;
        this.#reader = null;
        this.list.open(null);
        fill(this.list.view);
      },
    };
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream */
  told(t) {
    if (this.#thread?.told(t)) {
      this.load();
    }
  }

  /** @param {"newest" | "earlier" | "later"} [part] of the replies */
  async load(part = "newest") {
    const earlier = part === "earlier";
    const thread = this.#thread;
    const reader = this.#reader;
    const { draftKey } = this.composer;
    const focused = [this.earlier, this.later].find((more) => more === document.activeElement);
    const firstUnread = reader?.unreadEarlier().at(0)?.id ?? Infinity;
    try {
      if (part === "later") {
        await thread?.loadLater();
      } else {
        await thread?.load(earlier, (root, before) =>
          earlier ? firstUnread < before : Boolean(reader?.needs(root, before)),
        );
      }
    } catch (e) {
      if (thread === this.#thread) {
        fill(
          this.said,
          e instanceof Error ? e.message : String(e),
          " ",
          button(say("Try again"), () => this.load(part)),
        );
      }
      return;
    }
    if (thread && thread === this.#thread) {
      fill(this.said);
      if (thread.followed) {
        this.chat.state.threads.take(thread.followed);
      }
      this.#followRoot(thread.root, draftKey);
      this.chat.showRoom(thread.line.room.id);
      if (focused && !focused.isConnected) {
        this.list.view.focus({ preventScroll: true });
      }
    }
  }

  /**
   * followRoot keeps what the user has typed before it was known that the message asked for is a reply itself.
   * @param {number} root @param {string} formerKey of the draft in the box
   */
  #followRoot(root, formerKey) {
    this.#asked = root;
    if (formerKey === this.composer.draftKey) {
      return;
    }
    if (this.chat.drafts.writing(formerKey)) {
      this.composer.takeOver(formerKey);
    } else {
      this.composer.load();
    }
  }

  #draw() {
    if (this.#thread) {
      this.composer.show(this.#thread.line.room);
      this.#drawHeader(this.#thread);
      this.list.draw();
      if (this.#thread.later.length > maxOutlined && this.list.placed) {
        this.list.toEnd();
      }
    }
  }

  /** @param {ThreadMessages} thread */
  #drawHeader({ line: { room }, root, loaded }) {
    setText(this.#room, room.name);
    this.#follow.hidden = !loaded || !room.folds;
    const follows = this.chat.state.threads.follows(room.id, root);
    setText(this.#follow, follows ? say("Unfollow thread") : say("Follow thread"));
  }

  /** @param {ThreadMessages} thread @param {Message[]} news the replies that the line "New" counts */
  drawMessages(thread, news) {
    const { line, root, count } = thread;
    const { first, replies, unsent } = thread.current();
    /** @type {Element[]} */
    const all = [];
    let date = dates.format(Date.now());
    const add = (/** @type {Message} */ m, /** @type {Message | undefined} */ before) => {
      if (date !== dates.format(new Date(m.at))) {
        date = dates.format(new Date(m.at));
        all.push(el("p", { class: "date" }, date));
      }
      all.push(this.#article(line, m, m.reply_to !== root && m.reply_to !== before?.id));
    };
    if (first) {
      add(first, undefined);
    } else {
      all.push(el("p", { class: "erased" }, say("A message that is not available")));
    }
    all.push(el("p", { class: "total" }, count > 0 ? replyCount(count) : say("No replies yet")));
    if (thread.earlier) {
      all.push(this.earlier);
    }
    replies.forEach((m, i) => {
      if (m === news[0]) {
        all.push(this.list.newLine.show(news.length, new Date(m.at)));
      }
      add(m, replies[i - 1]);
    });
    if (thread.later.length > 0) {
      all.push(this.later);
    }
    for (const d of unsent) {
      const view = unsentView(d, line, this.chat.state.me, this.actions);
      view.id = "t" + d.key;
      all.push(view);
    }
    renew(this.list.view, ...all);
  }

  /** @param {Timeline} line @param {Message} m @param {boolean} quotes it is not obvious what the message answers */
  #article(line, m, quotes) {
    const { room } = line;
    const { me } = this.chat.state;
    const edits = m.id === this.composer.edit?.id;
    const target = m.id === this.#target;
    const rights = [room.may_post, room.may_react, mayCorrect(m, room, me)];
    const shows = JSON.stringify([m.version, m.text, m.erased, m.by_admin, edits, quotes, rights, target]);
    let known = this.#views.get(m);
    if (known?.shows !== shows) {
      known = { shows, view: messageView(m, room, me, this.actions, { follows: false, target, edits }) };
      known.view.id = "t" + m.id;
      this.#views.set(m, known);
    }
    if (annotate(known.view, quotes ? m : { ...m, reply_to: undefined }, line, this.actions)) {
      this.keys.drawn(known.view);
    }
    return known.view;
  }

  /** @param {import("../writing/outbox.js").Content} what */
  #send(what) {
    const { state, outbox } = this.chat;
    const line = state.timeline(state.current ?? ""); // the panel may have closed while the box loaded the emoji
    if (this.#reader) {
      this.#reader.held = false;
    }
    if (!what.replaces && this.#reader?.countUnread().below) {
      toast(say("Your message goes below the unread ones."));
    } else if (!what.replaces) {
      this.list.toEnd();
    }
    const folded = what.replaces ? !line.find(what.replaces) : !what.also_in_room;
    const placed = { ...what, foldedUnder: line.room.folds && folded ? this.#asked : undefined };
    outbox.add(line, what.replaces ? placed : { ...placed, reply_to: what.reply_to ?? this.#asked });
  }

  /** editLast edits the user's last reply, and reports whether there is one. */
  #editLast() {
    const { room, me } = this.chat.state;
    if (!this.#thread || this.#thread.later.length > 0) {
      return false;
    }
    const { replies, unsent } = this.#thread.current();
    const last = replies.filter((m) => room && mayCorrect(m, room, me) && !m.title).at(-1);
    if (last && unsent.length === 0) {
      this.composer.beginEdit(last);
    }
    return Boolean(last);
  }

  /** @param {import("../messages/timeline.js").Draft} d was not sent: it goes back into the box */
  async #rewrite(d) {
    const original = this.#thread?.find(d.replaces);
    if (!original) {
      const reply_to = d.reply_to === this.#thread?.root ? undefined : d.reply_to;
      this.composer.takeBack(this.composer.draftKey, { ...d, reply_to });
    } else if (!(await this.composer.beginEdit(original, d.text))) {
      return;
    }
    this.chat.outbox.take(d);
    this.chat.conversation.show();
  }
}
