// The chat page: its parts, and how the user moves between rooms and views.

import { actFor } from "../server/api.js";
import { Attachments } from "../files/attachments.js";
import { Conversation } from "../messages/conversation.js";
import { conversationWith, newMessage } from "../people/direct.js";
import { el, fill } from "../base/dom.js";
import { Drafts } from "../writing/drafts.js";
import { Frame } from "./frame.js";
import { laterItems } from "../messages/lateritems.js";
import { Marks } from "../reading/marks.js";
import { MemberCounts } from "../rooms/membercounts.js";
import { linkedPlace, Navigation } from "./navigation.js";
import { Notices } from "../notifications/notices.js";
import { Outbox } from "../writing/outbox.js";
import { iconButton, toast } from "../base/parts.js";
import { closeRemoved } from "../files/viewers.js";
import { Presence } from "../people/presence.js";
import { cancelRetries, retryNow } from "../server/retry.js";
import { RoomList } from "../rooms/roomlist.js";
import { State } from "./state.js";
import { applyEvent } from "./streamevents.js";
import { ThreadPanel } from "../threads/thread.js";
import { TopicFeeds } from "../topicfeeds/topicfeeds.js";
import { Upkeep } from "./upkeep.js";
import { ThreadMarks } from "../threads/threadmarks.js";
import { followUserInput } from "../reading/watching.js";
import { say } from "../languages/words.js";
import { takeKeysUntilOpen } from "../writing/opening.js";
import { afterPaint } from "../base/paint.js";
import { addFeatures } from "./features.js";
import { listenToPage } from "./pageevents.js";
import { enterRoom, refillRoom } from "./entering.js";
import { DrawingPace } from "./drawingpace.js";
import { editOrCreateRoom } from "../rooms/roomform.js";
import { signOut } from "../signin/signout.js";

/** @typedef {import("../server/api.js").Room} Room */

const importPause = 3000; // milliseconds without imported messages, after which the open room shows them
const restoreNoticeFor = 20_000; // milliseconds

/** Chat is the page of a user who has signed in. */
export class Chat {
  #importTimer = 0;
  #watchesReminders = false;
  /** @type {import("../notifications/missed.js").MissedMessages | undefined} */
  #missed;
  #pace = new DrawingPace(() => this.#drawNow());
  noteFirstView = () => {};
  /** @type {Promise<void>} the first messages, or a view without a room, are on the screen. Other requests wait. */
  firstView = new Promise((done) => (this.noteFirstView = () => afterPaint(done)));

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
    /** @type {Set<string>} rooms in which something has happened since the page was drawn */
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
      setUp: (field) => editOrCreateRoom(this, this.state.current, field),
      openThread: (root, how) => this.thread.show(root, how),
      laterItems: (m, room) => laterItems(this, room, m),
      back: () => this.backToList(),
      settings: () => editOrCreateRoom(this, this.state.current),
    });
    this.frame = new Frame(this.state, offer, this.list, this.conversation, this.listeners.signal, () => signOut(this));
    this.thread = new ThreadPanel(this);
    addFeatures(this);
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
    listenToPage(this);
    this.connection.listen({
      room: () => this.state.current ?? linkedPlace()[0],
      told: (t) => {
        this.#missed?.told(t);
        applyEvent(this, t);
        if (t.type === "state") {
          this.#watchMissed();
        }
        this.state.linked.told(t);
        this.presence.told(t);
        this.#watchReminders();
      },
      status: (connected, notice) => this.connected(connected, notice),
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
    this.firstView.then(() => this.notices.device.worker()); // it keeps the page for a start without a network
    return ended.finally(() => {
      actFor("");
      cancelRetries();
      this.marks.close();
      this.threadMarks.close();
      this.connection.close();
      this.outbox.close();
      this.#pace.cancel();
      clearTimeout(this.#importTimer);
      this.listeners.abort();
    });
  }

  /** watchMissed loads its code ahead, because a server that was upgraded meanwhile no longer has it. */
  async #watchMissed() {
    if (!document.hidden) {
      await this.firstView; // which a hidden tab does not have
    }
    await import("../notifications/missed.js").then(
      ({ MissedMessages }) => (this.#missed ??= new MissedMessages(this)),
      () => {}, // the side bar shows the messages anyway
    );
  }

  /** watchReminders loads the code for reminders once the user has one. */
  #watchReminders() {
    if (this.state.me.preferences?.reminders && !this.#watchesReminders) {
      this.#watchesReminders = true;
      import("../reminders/reminderalarm.js").then(
        ({ watchReminders }) => watchReminders(this),
        () => (this.#watchesReminders = false),
      );
    }
  }

  tellWhatWasRead() {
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
        this.conversation.reader.rewound(now.read);
      }
    }
    if ((now.imports?.at(-1)?.[1] ?? 0) > (was.imports?.at(-1)?.[1] ?? 0)) {
      this.#showImported(r.id);
    }
    if (r.id === state.current && (was.may_enter === false || r.id === this.putOut) && now.may_enter) {
      this.putOut = "";
      this.conversation.tell("");
      enterRoom(this, r.id);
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
    const others = person.address === this.state.me.address ? [] : [person.address];
    this.openWhenFound(person.name, async () => ({ room: await conversationWith(others), confirmed: true }));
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

  /** @param {boolean} yes @param {string} [notice] why not */
  connected(yes, notice = say("The connection is lost. Trying again…")) {
    if (!yes || this.view?.classList.contains("lost")) {
      this.state.timelines.forEach((line) => line.interrupted());
      this.frame.forget();
    }
    fill(this.status, yes ? "" : notice);
    this.view?.classList.toggle("lost", !yes);
    if (yes) {
      this.outbox.send();
      this.conversation.reconnected();
      retryNow();
    }
  }

  /** tidy takes rooms that are gone out of the list, except the open room and rooms with unsent texts. */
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
   * lose takes the messages of a room that the user cannot read out of the page. The open room shows the reason.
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
    this.#pace.request();
  }

  #drawNow() {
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
  }

  /**
   * changed tells notifications and views that messages were corrected, deleted, removed or replaced.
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
    if (again && conversation.reader.catchingUp) {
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
    const here = this.conversation.reader.place;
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
      enterRoom(this, id, sought);
    }
    this.list.show();
    this.thread.resume();
    this.conversation.open(message, before);
  }

  /** @param {string} id of a room whose missing messages are fetched @returns {Promise<void>} */
  refill(id) {
    return refillRoom(this, id);
  }
}
