// The chat page: its parts, and how the user moves between rooms and views.

import { aboutRoom, aboutTab } from "../rooms/about.js";
import { accountItems } from "../account/account.js";
import { actFor, ask, Refusal, roomPath } from "../server/api.js";
import { Attachments } from "../files/attachments.js";
import { browseView, mentionsView } from "../rooms/browse.js";
import { Conversation } from "../messages/conversation.js";
import { conversationWith, newMessage, personCard } from "../people/direct.js";
import { el, fill } from "../base/dom.js";
import { Drafts } from "../writing/drafts.js";
import { keepBoxReady } from "./focus.js";
import { Frame } from "./frame.js";
import { isInputMethodKey, shortcutLetter } from "../base/keyboard.js";
import { Marks } from "../reading/marks.js";
import { MemberCounts } from "../rooms/membercounts.js";
import { linkedPlace, Navigation } from "./navigation.js";
import { Notices } from "../notifications/notices.js";
import { chooseNotifications, offerNotifications, roomNotifications } from "../notifications/notifications.js";
import { Outbox } from "../writing/outbox.js";
import { iconButton, sure, toast } from "../base/parts.js";
import { closeRemoved } from "../files/picture.js";
import { Presence } from "../people/presence.js";
import { pollLinkedMessages } from "../messages/previews.js";
import { pinsTab } from "../messages/replies.js";
import { cancelRetries, retryNow } from "../server/retry.js";
import { RoomList } from "../rooms/roomlist.js";
import { jumpItem, listButton, listItems } from "../rooms/roommenu.js";
import { savedView } from "../messages/saved.js";
import { Search } from "../search/search.js";
import { showShortcuts } from "./shortcuts.js";
import { State } from "./state.js";
import { applyEvent } from "./streamevents.js";
import { ThreadPanel } from "../threads/thread.js";
import { threadsView } from "../threads/threadlist.js";
import { UnreadView } from "../reading/unreadview.js";
import { TopicFeeds } from "../topicfeeds/topicfeeds.js";
import { Upkeep } from "./upkeep.js";
import { ThreadMarks } from "../threads/threadmarks.js";
import { roomActions } from "../rooms/roomactions.js";
import { readQuestionsFrom, redrawQuestions } from "../search/questions.js";
import { directoryView } from "../people/directory.js";
import { editProfile } from "../account/profile.js";
import { reportAway } from "../people/away.js";
import { followUserInput } from "../reading/watching.js";
import { say } from "../languages/words.js";
import { copyWithMarkup } from "../clipboard/copy.js";
import { takeKeysUntilOpen } from "../writing/opening.js";

/** @typedef {import("../server/api.js").Room} Room */

const retryAfter = 2000; // milliseconds, if the server was busy
const importPause = 3000; // milliseconds without imported messages, after which the open room shows them
const restoreNoticeFor = 20_000; // milliseconds
const rest = 100; // milliseconds between two times that the page is drawn: in a busy room, several messages are drawn together
const flood = 10; // with more events between two drawings, a slow device rests longer, or it would fall behind
const longestRest = 3000; // milliseconds

/** Chat is the page of a user who has signed in. */
export class Chat {
  #importTimer = 0;
  #undrawn = 0; // events since the page was drawn
  #drawingTook = 0; // milliseconds

  /**
   * @param {import("../server/api.js").Me} me @param {import("../signin/signin.js").Offer} offer
   * @param {import("../server/connection.js").Connection} connection is closed when run ends
   */
  constructor(me, offer, connection) {
    this.connection = connection;
    this.offer = offer;
    this.state = new State(me);
    this.drafts = new Drafts(me.address, (id) => this.state.rooms.get(id)?.name ?? id);
    const read = () => {
      this.notices.read();
      this.list.show();
    };
    /** @type {() => Promise<void>} */
    const flushThreads = () => this.threadMarks.flush();
    this.marks = new Marks(this.state, { room: (r) => this.took(r), changed: read, flushThreads });
    this.threadMarks = new ThreadMarks(this.state.threads, (id) => {
      this.changes.add(id);
      this.draw();
    });
    this.navigation = new Navigation(me.address);
    this.drawn = -rest; // when the page was drawn
    this.timer = 0; // until it is drawn again
    /** @type {Set<string>} rooms in which something has happened since then */
    this.changes = new Set();
    this.removed = false; // since then, a message was changed or removed
    this.putOut = ""; // the room that was shown when the user was put out of it
    /** @type {number | null} of the pool when this page first connected; a restore or a recovery changes it */
    this.idFloor = null;
    this.toldOfReports = false; // so that a new connection does not repeat it
    this.status = el("p", { role: "status", class: "status" });
    this.spoken = el("p", { "aria-live": "polite", class: "unseen" });
    this.topicFeeds = new TopicFeeds(this);
    this.list = new RoomList(this);
    this.listeners = new AbortController(); // on the window, until the user is signed out
    followUserInput(this.listeners.signal);
    this.upkeep = new Upkeep(this, this.listeners.signal);
    this.notices = new Notices(this, this.listeners.signal);
    const tab = () => (this.connection.connected ? this.connection.tab : null);
    this.presence = new Presence(tab, this.listeners.signal);
    this.memberCounts = new MemberCounts((id) => this.showRoom(id));
    /** @type {Promise<unknown> | null} a new password, which ends the sign-in a moment before the next one is there */
    this.renewing = null;
    const uploaded = () => {
      this.conversation.show();
      this.outbox.send();
    };
    this.attachments = new Attachments(uploaded, this.drafts);
    this.outbox = new Outbox(this.state, this.drafts, this.attachments, {
      changed: (id) => this.showRoom(id),
      sent: (d, room, stored) => {
        this.thread.sent(room, stored);
        this.sent(d, room);
      },
      refill: (id) => this.refill(id),
      rests: () => this.list.show(),
    });
    this.conversation = new Conversation(this.state, this.outbox, this.listeners.signal, {
      read: (room, upTo) => this.marks.read(room, upTo),
      saw: (id, mentions) => this.marks.saw(id, mentions),
      unread: (id, message) => this.marks.unreadFrom(id, message),
      refill: (id) => this.refill(id),
      skip: (room) => this.marks.skip(room),
      readReplies: (room) => this.marks.readReplies(room),
      setUp: (field) => this.edit(this.state.current, field),
      openThread: (root, how) => this.thread.show(root, how),
      back: () => this.backToList(),
      settings: () => this.edit(this.state.current),
    });
    this.frame = new Frame(this.state, offer, this.list, this.conversation, this.listeners.signal, () =>
      this.signOut(),
    );
    this.frame.views.search = (text) => new Search(this.state, text, (query) => this.topicFeeds.create(query));
    this.frame.views.topicfeed = (id) => this.topicFeeds.open(id);
    this.conversation.panel.toggled = (covering) => this.navigation.setPanel(covering);
    this.conversation.panel.tabs.pins = pinsTab(this.state, this.conversation);
    this.frame.account.push(() => [
      this.state.me.format_05 && { name: say("Profile"), icon: "user", run: () => editProfile(this.state) },
      { name: say("Notifications"), icon: "bell", run: () => chooseNotifications(this) },
      ...accountItems(this),
    ]);
    const openTab = (/** @type {string | undefined} */ path) => () => open(path, "_blank", "noopener");
    this.frame.account.push(() => [
      "-",
      { name: say("Keyboard shortcuts"), icon: "info", run: showShortcuts },
      { name: say("Help"), icon: "story", run: openTab("/help/use/web-client") },
      Boolean(this.state.me.has_role && offer.console) && {
        name: say("Console"),
        icon: "settings",
        run: openTab(offer.console),
      },
    ]);
    this.frame.foot.prepend(offerNotifications(this));
    this.conversation.header.items.push((room) => [
      !room.visitor && { name: say("Notifications"), icon: "bell", run: () => roomNotifications(this, room) },
    ]);
    this.conversation.panel.tabs.about = aboutTab(this.state, this.conversation.on.setUp, this.memberCounts);
    this.conversation.header.buttons.push((room) => listButton(this.marks, room));
    this.conversation.header.items.push((room) => [this.list.moveItem(room, this.conversation.header.more)]);
    this.conversation.header.items.push((room) => listItems(this.marks, room));
    this.conversation.header.items.push((room) => [jumpItem(room, this.conversation.header.more)]);
    this.conversation.header.items.push((room) => roomActions(this, room));
    this.thread = new ThreadPanel(this);
    this.conversation.panel.tabs.thread = this.thread;
    this.frame.views.threads = () => threadsView(this);
    this.frame.views.saved = () => savedView(this.state);
    this.state.linked.redraw = () => {
      this.conversation.show();
      this.frame.shown?.listChanged?.();
      redrawQuestions();
    };
    readQuestionsFrom(this.state.linked);
    this.frame.views.directory = () => directoryView(this);
    this.frame.views.browse = () => browseView(this);
    this.frame.views.unread = () => new UnreadView(this);
    this.frame.views.mentions = () => mentionsView(this.state);
    this.compose = iconButton("compose", say("New message"), () => newMessage(me, (r) => this.took(r, true)), {
      hidden: !me.direct,
    });
    this.frame.tools.append(this.compose);
    /** @type {(why: string) => void} */
    this.end = () => {};
  }

  /**
   * run shows the page until the user is signed out or the pool is restored, and returns why.
   * @param {boolean} afterRestore the previous Chat has ended because the pool was restored
   */
  run(afterRestore) {
    /** @type {Promise<string>} */
    const ended = new Promise((done) => (this.end = done));
    actFor(this.state.me.address);
    localStorage.setItem("parley user", this.state.me.address); // tells the other tabs
    this.view = this.frame.view;
    this.view.append(this.upkeep.view, this.status, this.spoken);
    // A dialog that has asked for a new sign-in goes on with its work.
    [...document.body.childNodes].forEach((old) => (old instanceof Element && old.matches(".lasting")) || old.remove());
    document.body.prepend(this.view);
    if (afterRestore) {
      toast(say("The server was restored. The latest messages may be missing."), restoreNoticeFor);
    }
    const moved = (/** @type {Event} */ e) => {
      if (this.navigation.moved || !e.isTrusted) {
        this.followAddress();
      } else if (this.navigation.leftPanel() && this.conversation.panel.covering) {
        this.conversation.panel.close();
      }
    };
    const keys = (/** @type {KeyboardEvent} */ e) => {
      if (shortcutLetter(e) === "k") {
        e.preventDefault();
        this.list.find();
      } else if (["/", "slash"].includes(shortcutLetter(e))) {
        e.preventDefault();
        showShortcuts();
      } else if (e.key === "Escape" && e.shiftKey && !document.querySelector("dialog[open]")) {
        (this.thread.view.contains(document.activeElement) ? this.thread.reader : this.conversation).markAsRead();
      } else if (e.key === "Escape" && !isInputMethodKey(e) && e.target === this.list.box && this.state.current) {
        this.view?.classList.add("inroom");
        this.conversation.focus();
      }
    };
    const clicked = (/** @type {MouseEvent} */ e) => {
      const name = e.target instanceof Element ? e.target.closest("[data-person]") : null;
      if (name instanceof HTMLElement) {
        personCard(name, this.state.me, (person) => this.writeTo(person));
      }
      const link = e.target instanceof Element ? e.target.closest("a") : null;
      if (link?.hash && link.href === location.href && !e.ctrlKey && !e.metaKey && !e.shiftKey) {
        e.preventDefault(); // the browser would drop the entry's state, and tell nothing
        this.followAddress();
      }
    };
    const { signal } = this.listeners;
    addEventListener("hashchange", moved, { signal });
    addEventListener("popstate", (e) => e.state && moved(e), { signal }); // two entries may have the same address
    addEventListener("pagehide", () => this.rememberPlace(), { signal });
    document.addEventListener("visibilitychange", () => document.hidden && this.#tellWhatWasRead(), { signal });
    reportAway(() => Boolean(this.state.me.format_05), signal);
    addEventListener("keydown", keys, { signal });
    addEventListener("keydown", (e) => this.list.step(e), { signal, capture: true });
    document.addEventListener("copy", copyWithMarkup, { signal });
    keepBoxReady(signal);
    pollLinkedMessages(this.state, signal);
    addEventListener("beforeunload", (e) => this.outbox.files.some((f) => f.uploading) && e.preventDefault(), {
      signal,
    });
    addEventListener("storage", (e) => this.stored(e), { signal });
    addEventListener("focus", () => this.outbox.restore(), { signal });
    this.view.addEventListener("click", clicked);
    this.connection.listen({
      room: () => this.state.current ?? linkedPlace()[0],
      told: (t) => {
        applyEvent(this, t);
        this.state.linked.told(t);
        this.presence.told(t);
      },
      status: (connected) => this.connected(connected),
      signedOut: async () => {
        await this.renewing;
        this.end(
          this.drafts.any()
            ? say("You have been signed out. What you typed is kept.")
            : say("You have been signed out."),
        );
      },
    });
    this.notices.start().catch(() => {}); // the next load tries again
    return ended.finally(() => {
      actFor("");
      cancelRetries();
      this.marks.close();
      this.threadMarks.close();
      this.connection.close();
      this.outbox.close();
      clearTimeout(this.timer);
      clearTimeout(this.#importTimer);
      this.listeners.abort();
    });
  }

  #tellWhatWasRead() {
    return Promise.all([this.marks.flush(), this.threadMarks.flush()]);
  }

  /**
   * signInAgain asks for the user's credentials, and reports whether the browser has a new sign-in. The next Chat
   * then takes the place of this one.
   * @param {string} why
   */
  async signInAgain(why) {
    const { signInAgain } = await import("../signin/again.js");
    const signedIn = signInAgain(why);
    this.renewing = signedIn.catch(() => {});
    return signedIn;
  }

  /** @param {StorageEvent} e tells what the user has written, sent or taken back in another tab */
  stored(e) {
    const what = this.drafts.heard(e);
    if (!what) {
      return;
    }
    if (what.kind === "unsent" && what.gone) {
      this.outbox.forget(what.id);
    } else if (what.kind === "files") {
      this.attachments.renew(what.id);
    }
    if (what.id === this.state.current) {
      this.conversation.loadDraft();
    }
    if (what.kind !== "draft") {
      this.conversation.show();
    }
    this.list.show();
  }

  /** @param {import("../messages/timeline.js").Draft} d which the server has now @param {string} room */
  sent(d, room) {
    if (d.reply_to) {
      this.topicFeeds.replied.add(`${room}/${d.reply_to}`);
    }
    if (this.frame.shown?.writesTo?.(room)) {
      toast(say("Sent to {0}", this.state.timeline(room).room.name)); // the view need not show the message
      this.frame.shown.listChanged?.();
    }
    if (d.replaces) {
      fill(this.spoken, d.withdraws ? say("Your message is deleted.") : say("Your message is changed."));
    }
    if (d.taken) {
      this.conversation.tell(say("The message was already sent."));
    }
  }

  /** @param {string} id of a room that has changed, whether it is shown or not */
  showRoom(id) {
    if (id === this.state.current) {
      this.conversation.show();
    } else if (this.frame.shown?.writesTo?.(id)) {
      this.frame.shown.listChanged?.();
    }
  }

  /** @param {Room} r as the server has it now */
  update(r) {
    const { state } = this;
    const was = { ...state.rooms.get(r.id) };
    state.setRoom(r);
    const now = /** @type {Room} */ (state.rooms.get(r.id));
    this.changes.add(r.id);
    if (was.id && now.rewinds !== was.rewinds) {
      this.marks.rewound(r.id);
      if (r.id === state.current) {
        this.conversation.position.newAfter = now.read;
        this.conversation.position.lookAway();
      }
    }
    if ((now.imports?.at(-1)?.[1] ?? 0) > (was.imports?.at(-1)?.[1] ?? 0)) {
      this.#showImported(r.id);
    }
    if (r.id === state.current && (was.may_enter === false || r.id === this.putOut) && now.may_enter) {
      this.putOut = "";
      this.conversation.tell("");
      this.enter(r.id);
    } else if (r.id === state.current && was.id && !was.gone && !was.visitor && now.visitor && now.may_enter) {
      this.drafts.setLastRoom(""); // the user has left it, perhaps on another device
      this.open(null);
    }
  }

  /** @param {string} id of a room that has got history. Each read is recorded, so a long room waits for a pause. */
  #showImported(id) {
    if (this.state.timelines.get(id)?.imported()) {
      this.refill(id);
    } else if (id === this.state.current) {
      clearTimeout(this.#importTimer);
      this.#importTimer = setTimeout(() => id === this.state.current && this.reread(id), importPause);
    }
  }

  /** @param {string} id of a room whose loaded messages are read again */
  async reread(id) {
    const line = this.state.timeline(id);
    await line.filling?.catch(() => {}); // its caller tries again
    line.interrupted();
    await this.refill(id);
    this.removed = true;
    this.draw();
  }

  /** @param {Room} r is the answer to something that the user has done @param {boolean} [open] */
  took(r, open = false) {
    this.update(r);
    if (open) {
      this.open(r.id);
    }
    this.draw();
  }

  /** @param {import("../server/api.js").Person} person with whom a direct conversation is opened */
  writeTo(person) {
    this.openWhenFound(person.name, async () => ({ room: await conversationWith([person.address]), confirmed: true }));
  }

  /**
   * openWhenFound opens a conversation that the server has to find first. What the user types meanwhile goes there.
   * @param {string} name
   * @param {(cancelled: AbortSignal) => Promise<{room: Room, confirmed: boolean} | null>} find confirmed: it is the
   *   conversation that the user has seen named
   * @returns {Promise<"opened" | "not found" | "stopped">} stopped: cancelled, or the user was told of a failure
   */
  async openWhenFound(name, find) {
    const outcome = await takeKeysUntilOpen(name, find);
    if (!outcome?.found) {
      return outcome ? "not found" : "stopped";
    }
    const { room, confirmed } = outcome.found;
    if (room.id === this.state.current) {
      this.followAddress(); // as after a click on the open room
    }
    this.took(room, true);
    if (outcome.early.text) {
      this.conversation.composer.takeEarlyText(outcome.early, confirmed);
    }
    return "opened";
  }

  async signOut() {
    if (
      this.drafts.any() &&
      !(await sure(say("Some messages are not sent yet and will be lost. Sign out?"), say("Sign out"), {
        danger: true,
      }))
    ) {
      return;
    }
    await this.#tellWhatWasRead();
    try {
      await ask("DELETE", "/session");
    } catch (e) {
      if (!(e instanceof Refusal) || e.status !== 401) {
        this.conversation.tell(say("You are still signed in. Try again when the connection is back."));
        return;
      }
    }
    this.drafts.clear();
    this.notices.device.unsubscribe().catch(() => {}); // the pool sends nothing more anyway
    this.end("");
  }

  /** @param {boolean} yes */
  connected(yes) {
    if (!yes || this.view?.classList.contains("lost")) {
      this.state.timelines.forEach((line) => line.interrupted());
      this.frame.forget();
    }
    fill(this.status, yes ? "" : say("The connection is lost. Trying again…"));
    this.view?.classList.toggle("lost", !yes);
    if (yes) {
      this.outbox.send();
      this.conversation.reconnected();
      retryNow();
    }
  }

  /** tidy takes rooms that are gone out of the list. The room that is shown stays, and so do rooms with texts that were not sent. */
  tidy() {
    for (const [id, r] of this.state.rooms) {
      const inUse = id === this.state.current || this.frame.shown?.writesTo?.(id);
      if (!this.state.lists(r) && !inUse && !this.drafts.in(id)) {
        this.state.rooms.delete(id);
        this.state.timelines.delete(id);
        this.state.people.delete(id);
      }
    }
  }

  /**
   * lose takes the messages of a room that the user cannot read out of the page. If it is the one that is shown, the reason stands there.
   * @param {string} id @param {string} why
   */
  lose(id, why) {
    this.state.people.delete(id);
    this.state.timelines.get(id)?.forget();
    this.frame.forget();
    this.notices.changed(id);
    this.removed = true;
    if (id === this.state.current) {
      this.putOut = id;
      this.conversation.refuse(say("You cannot read this room"), why);
    }
  }

  /** draw shows what has happened: at once, or a moment later if the page has just been drawn. */
  draw() {
    clearTimeout(this.timer);
    this.#undrawn++;
    const began = performance.now();
    const floodRest = this.#undrawn > flood ? Math.min(4 * this.#drawingTook, longestRest) : 0;
    const wait = this.drawn + Math.max(rest, floodRest) - began;
    if (wait > 0) {
      this.timer = setTimeout(() => this.draw(), wait);
      return;
    }
    this.notices.read();
    this.list.show();
    if (this.state.current && this.changes.has(this.state.current)) {
      this.conversation.show();
    }
    if (this.removed) {
      closeRemoved();
    }
    this.changes.clear();
    this.removed = false;
    this.drawn = performance.now();
    this.#drawingTook = this.drawn - began;
    this.#undrawn = 0;
  }

  /**
   * changed passes on that messages were corrected, deleted, removed or replaced, to what shows them beside the conversation.
   * @param {string} room @param {number[]} messages @param {string} [text] the new one, undefined: there is none
   */
  changed(room, messages, text) {
    this.notices.changed(room, messages, text);
    this.frame.changed(room, messages, text);
  }

  /**
   * open shows a room and enters it.
   * @param {string | null} id
   * @param {number | null} [message] to show, null: the first unread one
   */
  open(id, message = null) {
    if (id === this.state.current && !message) {
      return;
    }
    const hash = id ? "#" + id + (message ? "/" + message : "") : "";
    this.rememberPlace();
    if (hash === location.hash) {
      this.navigation.arrive();
    } else {
      this.navigation.push(hash);
    }
    this.show(id, message);
  }

  /** followAddress shows what the page's address names, after a link, Back or Forward. */
  followAddress() {
    const { navigation, conversation } = this;
    const [id, message] = linkedPlace();
    this.rememberPlace();
    navigation.arrive();
    const again = id !== null && id === this.state.current && !message && !navigation.returned;
    if (again && conversation.catchingUp) {
      this.frame.show(navigation.key); // a click on the open room does not page through its unread messages
    } else {
      this.show(id, message, !again);
    }
  }

  /** backToList is the back arrow of a phone. It adds nothing to the browser's history. */
  backToList() {
    if (!this.navigation.backToList()) {
      this.rememberPlace();
      this.navigation.replace("");
      this.show(null, null);
    }
  }

  rememberPlace() {
    if (this.state.current) {
      this.thread.rememberPlace();
    }
    const here = this.conversation.place;
    if (here) {
      this.navigation.remember({ ...here, held: this.marks.held === here.room });
    }
  }

  /**
   * show shows a room, or the view that the page's address names.
   * @param {string | null} id @param {number | null} message
   * @param {boolean} [resume] the view goes to where the user was before
   */
  show(id, message, resume = true) {
    const room = this.state.rooms.get(id ?? "");
    const before = id && resume ? this.navigation.placeIn(id, room, message !== null) : undefined;
    const sought = before ? before.message : message;
    this.marks.flush();
    this.marks.held = before?.held && before.read === room?.read ? before.room : "";
    if (room && before && before.rewinds === room.rewinds && before.read > room.read && before.read <= room.last) {
      this.marks.read(room, before.read); // a reload has overtaken the read marker
    }
    this.putOut = "";
    this.state.current = id;
    this.tidy();
    this.frame.show(this.navigation.key);
    if (id) {
      if (!sought) {
        this.state.timelines.get(id)?.latest();
      }
      this.drafts.setLastRoom(id);
      this.list.switcher.remember(id);
      this.enter(id, sought);
    }
    this.list.show();
    this.thread.resume();
    this.conversation.open(message, before);
  }

  /** provisioned opens the form that Microsoft's clients lead to: /rooms, for an existing room with its id. */
  provisioned() {
    if (location.pathname === "/rooms") {
      const id = new URLSearchParams(location.search).get("id");
      history.replaceState(history.state, "", "/" + (id ? "#" + id.toLowerCase() : location.hash));
      this.#showRoomForm(id?.toLowerCase() ?? null); // the organisation's own page may lead here too
    }
  }

  /**
   * edit lets the user change a room, or create one: on the organisation's own page, if there is one.
   * @param {string | null} id @param {import("../messages/dividers.js").Field} [field] gets the focus
   */
  async edit(id, field) {
    const ownPage = this.state.me.room_management_url ?? "";
    if (id === null && /^https?:\/\//iu.test(ownPage)) {
      window.open(ownPage, "_blank", "noopener,noreferrer");
    } else {
      await this.#showRoomForm(id, field);
    }
  }

  /** @param {string | null} id @param {import("../messages/dividers.js").Field} [field] */
  async #showRoomForm(id, field) {
    try {
      const unreachable = () => Promise.reject(new Error(say("The server cannot be reached.")));
      const { editRoom } = await import("../rooms/settings.js").catch(unreachable);
      const room = await editRoom(this.state.me, id, field);
      if (room) {
        this.took(room, true);
      }
    } catch (e) {
      this.conversation.tell(e instanceof Error ? e.message : String(e));
    }
  }

  /**
   * present notes who is in the room that is shown. The server tells it of no other.
   * @param {string} id @param {import("../server/api.js").Person[]} people
   */
  present(id, people) {
    if (id === this.state.current) {
      this.state.people.clear();
      this.state.people.set(id, new Map(people.map((p) => [p.address, p])));
    }
  }

  /**
   * subscribe enters a room, and makes the stream tell who is in it. If the user has opened another room meanwhile, the
   * requests may have overtaken each other, so that one is asked for again.
   * @param {string} id
   * @returns {Promise<{room: import("../server/api.js").Room, people: import("../server/api.js").Person[], members?:
   *   number}>}
   */
  async subscribe(id) {
    const inside = await ask("POST", `${roomPath(id)}/enter?tab=${this.connection.tab}`);
    const shown = this.state.current;
    if (shown && shown !== id) {
      this.subscribe(shown).catch(() => {}); // its own request reports a refusal
    }
    return inside;
  }

  /** @param {string} id @param {number | null} [message] */
  async enter(id, message = null) {
    const fetched = () => (message ? this.state.timeline(id).around(message) : this.state.timeline(id).fill());
    // The messages of a known room are fetched meanwhile.
    const early = this.state.rooms.has(id) ? fetched().then(() => this.showRoom(id)) : null;
    early?.catch(() => {}); // it is awaited below
    try {
      const inside = await this.subscribe(id);
      this.state.setRoom(inside.room);
      this.memberCounts.set(inside.room, inside.members);
      if (!this.state.people.has(id)) {
        this.present(id, inside.people); // until the stream tells it
      }
      await (early ?? fetched());
      await this.state.timeline(id).fill(); // what was posted before this browser heard the room
    } catch (e) {
      if (e instanceof Refusal && !e.again && id === this.state.current) {
        await this.refused(id, e);
        return;
      }
      // Without a connection the next one enters the room again.
      setTimeout(
        () => this.connection.connected && id === this.state.current && this.enter(id, this.conversation.sought),
        retryAfter,
      );
    }
    this.list.show();
    this.showRoom(id);
  }

  /**
   * refused says why the user cannot enter a room, and whom to ask.
   * @param {string} id @param {Refusal} why
   */
  async refused(id, why) {
    const about = why.status === 404 ? null : await aboutRoom(id);
    if (id !== this.state.current) {
      return;
    }
    if (about) {
      this.state.setRoom(about.room);
      this.list.show();
      this.conversation.show();
    }
    const managers = (about?.members ?? []).flatMap((m) => (m.manager ? m.name : [])).slice(0, 5);
    const whom =
      managers.length > 0
        ? say("Only members may enter this room. Ask {0}.", managers.join(", "))
        : say("You may not enter this room. Ask an administrator.");
    const advice = this.state.room?.manager
      ? say("Only members may enter this room. You manage it: add yourself to its members in the settings.")
      : whom;
    this.lose(id, why.status === 403 ? advice : why.message);
    this.changes.add(id);
    this.draw();
  }

  /** @param {string} id */
  async refill(id) {
    try {
      await this.state.timeline(id).fill();
    } catch {
      setTimeout(() => this.connection.connected && this.state.timelines.has(id) && this.refill(id), retryAfter);
    }
    this.showRoom(id);
  }
}
