// The room that is shown. It puts the header, the list of messages and the composer together, scrolls as the read position says, and
// hands what the user sends to the outbox. The parts do not know each other.

import { addInTab } from "../rooms/addin.js";
import { Composer } from "../writing/composer.js";
import { atMidnight, floatDay } from "./dividers.js";
import { el, fill, renew, setText } from "../base/dom.js";
import { filesTab } from "../files/files.js";
import { LinkFocus } from "../shell/focus.js";
import { AutoScroll } from "../reading/autoscroll.js";
import { Header } from "../rooms/header.js";
import { mayCorrect } from "./message.js";
import { MessageList } from "./messagelist.js";
import { Panel } from "../shell/panel.js";
import { leaverNotice } from "../people/partners.js";
import { empty, sure, toast } from "../base/parts.js";
import { glance, ReadPosition } from "../reading/position.js";
import { showPreviews } from "./previews.js";
import { saveItem, showSavedSign } from "./saved.js";
import { Signposts } from "../reading/signposts.js";
import { unread } from "../reading/unread.js";
import { say } from "../languages/words.js";
import { dialogCoversMessages, onUserReturn, userIsIdle, userIsWatching } from "../reading/watching.js";

/** @typedef {import("./timeline.js").Draft} Draft @typedef {import("./timeline.js").Timeline} Timeline */

export class Conversation {
  #fetching = false; // older or newer messages are being fetched
  #hasReadOn = false; // the user has read unread messages in this view, since it was opened
  #wasAtEnd = false; // the place that is resumed followed the newest message, as before an unattended reload
  #askedForUnread = false; // the user has gone to the first unread message, which is like scrolling there

  /**
   * @param {import("../shell/state.js").State} state
   * @param {import("../writing/outbox.js").Outbox} outbox with the drafts and the files that the composer keeps there
   * @param {AbortSignal} signal ends its listeners on the window
   * @param {object} on
   * @param {(room: import("../server/api.js").Room, upTo: number) => void} on.read the user has read so far
   * @param {(room: string, mentions: number[]) => void} on.saw these were in view
   * @param {(room: string, message: number) => void} on.unread it and those after it are to be unread again
   * @param {(room: string) => void} on.refill the timeline lacks messages
   * @param {(room: import("../server/api.js").Room) => void} on.skip the user wants all its messages to count as read
   * @param {(room: import("../server/api.js").Room) => void} on.readReplies and the replies in its threads
   * @param {(field: import("./dividers.js").Field) => void} on.setUp opens the room's settings at a field
   * @param {(root: number, how?: import("../threads/thread.js").Opening) => void} on.openThread in the panel
   * @param {() => void} on.back @param {() => void} on.settings
   */
  constructor(state, outbox, signal, on) {
    this.state = state;
    this.outbox = outbox;
    this.on = on;
    this.position = new ReadPosition(state.me.address, null);
    this.linkFocus = new LinkFocus(signal);
    this.panel = new Panel(() => this.show());
    this.panel.tabs.files = filesTab(state, (why) => this.tell(why));
    this.panel.tabs.addin = addInTab(state, (text) => this.composer.addToDraft(text));
    this.header = new Header(on, this.panel);
    this.composer = new Composer(state, outbox.drafts, outbox.attachments, {
      send: (what) => this.#send(what),
      withdraw: (m) => this.#withdraw(m),
      editLast: () => this.#editLast(),
      editing: () => this.show(),
      tell: (why) => this.tell(why),
    });
    this.list = new MessageList({
      reply: (m) => (state.room?.folds ? on.openThread(m.thread ?? m.id, { answer: m }) : this.composer.reply(m)),
      unreadReplies: (room, root) => state.threads.unread(room.id, root),
      toEnd: () => this.#toEnd(),
      edit: (m) => this.composer.beginEdit(m),
      withdraw: (m) => this.#withdraw(m),
      retry: (d) => state.line && outbox.retry(state.line, d),
      sendAnyway: (d) => state.line && outbox.sendAnyway(state.line, d),
      sendAnew: (d) => (d.foldedUnder ? on.openThread(d.foldedUnder) : this.#sendAnew(d)),
      rewrite: (d) => (d.foldedUnder ? on.openThread(d.foldedUnder) : this.#rewrite(d)),
      discard: (d) => this.#discard(d),
      tell: (why) => this.tell(why),
      saveItem: (m, room) => saveItem(state, room, m),
      decorate: (view, m, room) => {
        showSavedSign(state, room.id, view, m);
        return showPreviews(state, view, m);
      },
      unread: (m) => on.unread(state.current ?? "", m.id),
      markAsRead: () => this.markAsRead(),
      setUp: on.setUp,
      scrolled: () => this.#scrolled(),
      leave: (forward) => (forward ? this.composer : this.header.more).focus({ preventScroll: true }),
    });
    this.autoScroll = new AutoScroll(this.list.viewport, () => this.#read());
    signal.addEventListener("abort", () => this.autoScroll.reset());
    this.signposts = new Signposts({
      toUnread: () => this.#toUnread(),
      toNewest: () => this.toNewest(),
      markAsRead: () => this.markAsRead(),
    });
    this.unloaded = el("p", { class: "unloaded" }, say("The messages are shown when the connection is back."));
    this.leavers = el("p", { role: "status", class: "banner note leavers" });
    this.said = el("p", { role: "alert", class: "said" });
    this.instead = el("div", { class: "instead" }); // of the messages and the box
    this.view = el(
      "main",
      { class: "conversation" },
      this.header.view,
      this.instead,
      this.unloaded,
      this.signposts.above,
      this.list.view,
      this.signposts.below,
      this.signposts.newest,
      this.leavers,
      this.said,
      this.composer.view,
    );
    this.composer.takeFilesFrom(this.view);
    onUserReturn(() => this.show(), signal);
    addEventListener("close", () => this.#read(), { signal, capture: true }); // of a dialog
    // A user who switches to the tab gives it the focus a moment after it is visible.
    const showSoon = () => setTimeout(() => signal.aborted || document.hidden || this.show(), glance);
    document.addEventListener("visibilitychange", showSoon, { signal });
    atMidnight(() => this.show(), signal);
    new ResizeObserver(() => this.#scrolled()).observe(this.list.view);
  }

  /** sought is the message at which the view is to begin, until it is shown. */
  get sought() {
    const { placed, resumed, target } = this.position;
    return placed ? null : (resumed?.id ?? target);
  }

  /** @returns {import("../reading/readingplace.js").Place | null} where the user is; null: no messages are shown yet */
  get place() {
    const { room } = this.state;
    const { anchor, atEnd } = this.list.viewport;
    if (!room || !this.position.placed || !anchor) {
      return null;
    }
    const left = unread(room) > 0;
    const message = atEnd && !left ? null : anchor.id;
    const { read, rewinds } = room;
    const visited = this.position.target !== null && !this.#hasReadOn;
    return { room: room.id, message, offset: anchor.offset, read, rewinds, unread: left, visited, atEnd };
  }

  /** catchingUp reports whether the view has got as far as the unread messages. */
  get catchingUp() {
    const { room, line } = this.state;
    const inOrder = this.list.viewport.onScreen().begun.filter((id) => !line?.byTime(line.find(id)));
    const last = inOrder.at(-1) ?? 0;
    return room !== undefined && unread(room) > 0 && last >= room.read;
  }

  /** covered reports whether the messages are out of sight: behind the list of rooms, the panel or a dialog. */
  get #covered() {
    return !this.list.viewport.visible || this.panel.covering || dialogCoversMessages();
  }

  get #watching() {
    return userIsWatching() && !this.#covered && !this.autoScroll.rushing;
  }

  get #visible() {
    return !document.hidden && this.list.viewport.visible;
  }

  /** showsNewest reports whether a message that arrives comes into view. */
  get showsNewest() {
    return this.list.viewport.atEnd && !this.state.line?.apart;
  }

  /**
   * @param {number | null} target the message of the current room to begin at, null: the first unread one
   * @param {import("../reading/readingplace.js").Place} [place] where the user was before
   */
  open(target, place) {
    this.position = new ReadPosition(this.state.me.address, target, place);
    this.list.clear();
    this.autoScroll.reset();
    this.#askedForUnread = false;
    this.#wasAtEnd = Boolean(place?.atEnd);
    this.state.linked.forgetUnlisted();
    fill(this.said, "");
    fill(this.instead);
    this.signposts.clear();
    if (target === null) {
      this.linkFocus.cancel();
    }
    if (this.state.room) {
      this.view.classList.remove("roomless"); // a hidden box cannot take the focus
      this.loadDraft();
      if (matchMedia("(min-width: 45em)").matches) {
        this.focus();
      }
    }
    this.show();
  }

  focus() {
    this.composer.focus();
  }

  /** loadDraft shows what the drafts have for the room. */
  loadDraft() {
    this.composer.load();
  }

  /** @param {string} why something was not done */
  tell(why) {
    if (this.state.room) {
      fill(this.said, why);
    } else if (why) {
      toast(why);
    }
  }

  /** reconnected takes away an error that was about the outage. */
  reconnected() {
    if (this.said.textContent === say("The server cannot be reached.")) {
      fill(this.said);
    }
  }

  /**
   * refuse says why the user cannot read the room, until the user is in it. What the user has written and not sent stays in view.
   * @param {string} title @param {string} text @param {...import("../base/dom.js").Child} buttons
   */
  refuse(title, text, ...buttons) {
    const { line, current } = this.state;
    this.panel.show(); // drops its pins and files
    if (line?.unsent.length || this.outbox.drafts.writing(current ?? "")) {
      this.tell(text);
      return;
    }
    fill(this.instead, empty("lock", title, el("span", { role: "alert" }, text), ...buttons));
    if (!this.state.room) {
      this.header.showInstead(say("Room"));
    }
  }

  /** show draws the room. What the user reads stays where it is. */
  show() {
    const { list, position } = this;
    const { viewport } = list;
    const { room, line, current, people } = this.state;
    this.view.classList.toggle("roomless", !room);
    this.panel.show(room?.gone && !people.has(room.id) ? undefined : room);
    if (!current) {
      const browse = el("a", { class: "button main", href: "#/browse" }, say("Find rooms to join"));
      this.header.showInstead(say("Choose a room"));
      renew(
        this.instead,
        empty(
          "chat",
          say("Welcome, {0}", this.state.me.name),
          say("Rooms keep what is said, so you can catch up at any time."),
          browse,
        ),
      );
    } else if (people.has(current)) {
      fill(this.instead);
    }
    if (!room) {
      return;
    }
    const news = position.news(line);
    this.#read(); // what was in view before the news
    position.divide(room, news, { atEnd: viewport.atEnd, away: !this.#watching, hasMark: list.mark !== null });
    this.header.show(room);
    setText(this.leavers, leaverNotice(room));
    this.unloaded.hidden = !room.may_enter || Boolean(line?.begun && line.wanted === null);
    this.composer.show(room);
    if (!line) {
      return;
    }
    const follows = position.placed && viewport.atEnd && !viewport.partial && this.#visible;
    if (follows && line.apart) {
      this.#beginAnew(line, true); // more was missed than a timeline holds
      return;
    }
    const anchor = viewport.atEnd ? undefined : viewport.anchor;
    if (position.placed) {
      line.narrow(follows ? Infinity : (anchor?.id ?? news.ids[0] ?? Infinity));
    }
    if (position.begunAt && viewport.beginsAbove(position.begunAt)) {
      position.begunAt = undefined; // the user has gone on
    }
    this.#drawList(line);
    position.shown(line);
    if (!position.placed) {
      this.#place(line);
    } else if (viewport.atEnd) {
      this.#followEnd(line, position.firstUnseen(line, news, !this.#visible, Date.now()));
    } else {
      viewport.restore();
    }
    if (this.autoScroll.resumes({ visible: this.#visible, watching: userIsWatching(), idle: userIsIdle() })) {
      this.#beginAnew(line, true);
    }
    this.#read();
  }

  /** @param {Timeline} line */
  #drawList(line) {
    const { newAfter, target } = this.position;
    this.list.show({ line, me: this.state.me, newAfter: newAfter ?? 0, target, editing: this.composer.edit?.id });
    line.related.fetch().then((again) => again && line === this.state.line && this.show());
  }

  /**
   * followEnd scrolls to the end. A hidden list stops at the line "New", where the user will want to read on.
   * @param {Timeline} line @param {number} [unseen] the first message that the user cannot have seen
   */
  #followEnd(line, unseen) {
    const { list, position, autoScroll } = this;
    const { viewport } = list;
    const first = unseen ?? position.begunAt;
    viewport.toEnd();
    if (!first || !viewport.beginsAbove(first)) {
      return;
    }
    if (!unseen || !this.#visible) {
      position.newAfter = first - 1;
      this.#drawList(line);
      viewport.bring(list.mark ?? list.find(first) ?? list.view, 0);
      if (unseen || !this.#askedForUnread) {
        autoScroll.noteStop(!this.#visible);
      }
    } else if (autoScroll.noteRush()) {
      position.newAfter = line.room.read;
      this.#drawList(line);
      viewport.toEnd();
    }
  }

  /**
   * place scrolls to where the user was, to the target, to the first unread message, or to the end.
   * @param {Timeline} line
   */
  #place(line) {
    const { list, position } = this;
    if (!line.begun || line.wanted !== null) {
      return;
    }
    if (this.sought === null && !list.mark && !line.current && !line.apart) {
      list.viewport.toEnd(); // until the unread messages are here
      return;
    }
    const missing = position.aim(line, this.state.mentionsIn(line.room.id));
    if (missing !== null) {
      const shown = line.around(missing).then(() => this.show());
      shown.catch(() => {}); // the next connection enters the room again
      return;
    }
    if (this.#followIntoThread(line)) {
      return;
    }
    position.placed = true;
    this.#hasReadOn = false;
    const { target, resumed } = position;
    if (resumed) {
      list.viewport.put(line.nearest(resumed.id), resumed.offset);
      if (this.#wasAtEnd) {
        this.autoScroll.noteStop(false);
      }
      this.#scrolled();
      return;
    }
    if (target !== null && !list.find(target)) {
      this.tell(say("The message that the link leads to is no longer here."));
      if (this.state.mentionsIn(line.room.id).includes(target)) {
        this.on.saw(line.room.id, [target]); // any other id may be that of a message which is still to come
      }
    }
    const message = target === null ? null : list.find(line.nearest(target));
    const first = message ?? (line.skips ? null : list.mark);
    if (first && !message) {
      position.beginAtUnread(line);
    }
    if (first) {
      list.viewport.bring(first, message ? 0.5 : 0);
      if (!message && !this.#askedForUnread) {
        this.autoScroll.noteStop(false);
      }
      this.linkFocus.give("room", message);
      this.#scrolled();
    } else {
      list.viewport.toEnd();
    }
  }

  /**
   * followIntoThread aims at the first message of a thread in the place of a folded reply. After a link, it also opens
   * that thread.
   * @param {Timeline} line
   * @returns whether the view is drawn again before it can be placed
   */
  #followIntoThread(line) {
    const { position } = this;
    const { target } = position;
    if (target === null || position.resumed || !line.room.folds || line.find(target)) {
      return false;
    }
    const reply = line.related.message(target);
    const again = () => position === this.position && this.show();
    if (reply === undefined) {
      line.related.fetch().then((fetched) => fetched && again());
      return true;
    }
    const root = reply?.in_thread && reply.thread;
    if (root) {
      position.target = root;
      const isTyping = document.activeElement === this.composer.box && this.composer.box.value !== "";
      const open = () => this.on.openThread(root, { target: reply.id, keepFocus: isTyping });
      queueMicrotask(() => position === this.position && position.linked && open());
      line.around(root).then(again, () => {}); // the next connection enters the room again
    }
    return Boolean(root);
  }

  /** toEnd shows the newest messages if they are not drawn, and reports whether it has. What it skips stays unread. */
  #toEnd() {
    const { line } = this.state;
    if (line?.apart) {
      this.#beginAnew(line, true);
      this.list.view.focus({ preventScroll: true }); // the message with the focus is gone
      return true;
    }
    return false;
  }

  /** toNewest shows the end of the room, also if older messages are shown apart from it. All messages count as read. */
  toNewest() {
    const { line } = this.state;
    if (!line) {
      return;
    }
    this.on.skip(line.room);
    history.replaceState(history.state, "", "#" + line.room.id); // the address has led to another message
    if (line.apart || line.wanted !== null) {
      this.#beginAnew(line, true);
    } else {
      Object.assign(this.position, { target: null, resumed: null, seeksMentions: false, begunAt: undefined });
      this.list.viewport.toEnd();
      this.#read();
    }
  }

  #toUnread() {
    if (this.state.line) {
      this.#beginAnew(this.state.line, false);
      this.list.view.focus({ preventScroll: true }); // the button is gone
    }
  }

  /** @param {Timeline} line @param {boolean} atEnd otherwise at the first unread message */
  #beginAnew(line, atEnd) {
    this.position = new ReadPosition(this.state.me.address, null);
    this.position.seeksMentions = false;
    this.autoScroll.reset();
    this.#askedForUnread = !atEnd;
    line.latest(atEnd);
    this.on.refill(line.room.id);
  }

  /** markAsRead reads all messages, mentions and replies of the room. The view stays where it is. */
  markAsRead() {
    const { room } = this.state;
    if (!room) {
      return;
    }
    this.on.skip(room);
    this.on.saw(room.id, this.state.mentionsIn(room.id));
    this.on.readReplies(room);
    this.position.newAfter = room.last;
    this.show();
    if (!this.composer.view.contains(document.activeElement)) {
      this.list.view.focus({ preventScroll: true }); // the button is gone
    }
  }

  /** scrolled notes what the user reads, and fetches more messages near the edges of the list. */
  async #scrolled() {
    const { line } = this.state;
    const { viewport } = this.list;
    this.#read();
    if (!line?.begun || this.#fetching || !this.position.placed || !viewport.visible) {
      return;
    }
    const { above, below } = viewport.outside;
    const more = line.apart && below < 300 ? line.newer() : above < 300 && !line.whole ? line.older() : null;
    if (more) {
      this.#fetching = true;
      await more.catch(() => {});
      this.#fetching = false;
      this.show();
    }
  }

  /** read reports what the user has seen, and points to what is out of view. Nothing else reads messages unasked. */
  #read() {
    const { position, signposts } = this;
    const { line, me } = this.state;
    const { viewport } = this.list;
    if (!line?.begun || !position.placed) {
      position.lookAway();
      return;
    }
    const { room } = line;
    viewport.sync();
    const screen = viewport.seen();
    const atNewest = viewport.atEnd && !line.apart;
    if (!this.#watching) {
      position.lookAway();
      const top = screen.begun.find((id) => !line.byTime(line.find(id)));
      signposts.showAbove(top && unread(room) > 0 ? line.countUnseen(room.read, top, me.address) : 0);
    } else {
      position.see(line, screen);
      const mentions = position.meet(line, this.state.mentionsIn(room.id), (id) => viewport.side(id));
      const seen = mentions.seen.filter((id) => screen.begun.includes(position.placeOf(line, id)));
      if (seen.length > 0) {
        this.on.saw(room.id, seen);
      }
      const upTo = position.readUpTo(line);
      this.#hasReadOn ||= upTo > room.read;
      this.on.read(room, upTo);
      const linked = room.history ? mentions : { above: [], below: [], folded: [] };
      signposts.showMentions(room.id, { ...linked, below: atNewest ? [] : linked.below });
      signposts.showAbove(position.unreadAbove(line));
    }
    const passed = Math.max(room.read, ...viewport.onScreen().ended.filter((id) => !line.byTime(line.find(id))));
    const below = unread(room) > 0 ? line.countUnseen(passed, Infinity, me.address) : 0;
    signposts.showBelow(atNewest, below, below > 0 && !this.catchingUp);
    this.list.newLine.button.hidden = unread(room) === 0;
    floatDay(this.list.view);
  }

  /** @param {import("../writing/outbox.js").Content} what */
  #send(what) {
    const line = this.state.timeline(this.state.current ?? "");
    const hasUnread = unread(line.room) > 0 && line.countUnseen(line.room.read, Infinity, this.state.me.address) > 0;
    if (!what.replaces && !hasUnread) {
      this.toNewest();
    } else if (!what.replaces && !this.list.viewport.atEnd) {
      toast(say("Your message goes below the unread ones."));
    }
    this.outbox.add(line, what);
  }

  /** @param {import("../writing/composer.js").Original} m is deleted if the user confirms it */
  async #withdraw(m) {
    const room = this.state.current;
    const keeper = this.state.room?.archived
      ? el("span", { class: "archived" }, say("The archive of your organisation keeps it."))
      : say("Administrators can still read it.");
    const detail = el("span", {}, say("Others will no longer see it here."), " ", keeper);
    const agreed =
      (await sure(say("Delete this message?"), say("Delete"), { detail, danger: true })) && room === this.state.current;
    if (agreed) {
      this.#send({
        foldedUnder: m.in_thread ? m.thread : undefined,
        text: m.text,
        files: m.files ?? [],
        replaces: m.id,
        withdraws: true,
        version: m.version ?? m.id,
      });
    }
    return agreed;
  }

  /** editLast edits the user's last message, and reports whether there is one. One that is being sent can be edited in a moment. */
  #editLast() {
    const { line, me } = this.state;
    const last = line?.visible.filter((m) => mayCorrect(m, line.room, me) && !m.title).at(-1);
    const waiting = line?.unsent.filter((d) => !d.foldedUnder && (!d.replaces || d.replaces === last?.id)).at(-1);
    if (waiting?.state === "failed" && !waiting.withdraws) {
      this.#rewrite(waiting);
    } else if (last && !waiting) {
      this.composer.beginEdit(last);
    }
    return Boolean(last || waiting);
  }

  /** @param {Draft} d a message or a correction that was not sent: it goes back into the box */
  async #rewrite(d) {
    const files = /** @type {import("../server/api.js").Shared[]} */ (d.files); // a correction has no others
    if (!d.replaces) {
      this.composer.takeBack(this.state.current ?? "", d);
    } else if (
      !(await this.composer.beginEdit(
        this.state.line?.find(d.replaces) ?? { id: d.replaces, version: d.version, text: "", files },
        d.text,
      ))
    ) {
      return;
    }
    this.outbox.take(d);
    this.show();
  }

  /** @param {Draft} d a correction that came too late */
  #sendAnew(d) {
    this.outbox.drop(d);
    this.#send({ text: d.text, files: d.files });
  }

  /** @param {Draft} d */
  async #discard(d) {
    if (d.replaces || (await sure(say("Delete this message?"), say("Delete"), { danger: true }))) {
      this.outbox.discard(d);
      this.show();
    }
  }
}
