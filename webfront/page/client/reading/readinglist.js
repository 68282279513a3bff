// The scrolling list of a room, a thread or a topic feed. It opens at the first new entry, follows the end, keeps what
// the user reads in its place, and points to what is out of view. Nothing else decides that an entry was seen.
// A reader loads and draws the entries, and stores what was seen.

import { NewLine } from "../messages/dividers.js";
import { AutoScroll } from "./autoscroll.js";
import { glance, ListPosition } from "./position.js";
import { Signposts } from "./signposts.js";
import { Viewport } from "./viewport.js";
import { dialogCoversMessages, onUserReturn, userIsIdle, userIsWatching } from "./watching.js";

/**
 * @typedef {import("./position.js").Contents} Contents
 * @typedef {object} Place
 * @property {number} id of an entry
 * @property {number} [offset] of that entry from the top of the view, in pixels; by default, it is in the middle
 * @property {number} [lineAt] the first entry below the line "New"
 * @property {boolean} [wasAtEnd] the list was following its end there
 *
 * @typedef {"unread" | "end" | Place} Goal of the view: the first unread entry, the newest one, or a place
 * @typedef {{begun: number[], ended: number[]}} Screen the entries of which a part, and the end, is in view
 * @typedef {{above: number, below: number, any: boolean, beforeUnread?: boolean}} UnreadCounts above and below the
 *   view. any: also in it; beforeUnread: the view has not got to the first unread entry
 *
 * @typedef {object} Reader has the entries of one room, thread or topic feed
 * @property {boolean} loaded there is something to draw
 * @property {boolean} partial there are newer entries than the loaded ones
 * @property {boolean} covered another part of the page hides the list
 * @property {() => Contents} contents
 * @property {(newFrom: number) => void} draw
 * @property {(goal: Goal) => Goal | undefined} begin returns where the view begins, once that is loaded
 * @property {() => void} [begun] the view is there
 * @property {(goal: "unread" | "end") => void} seek loads the entries there, and then draws the list
 * @property {(edge: "top" | "bottom") => void} [loadAt] the user has scrolled near it
 * @property {(id: number) => void} narrow gives up entries that are far from one; Infinity: from the end
 * @property {(screen: Screen | null) => void} see null: the user is not looking
 * @property {(looking: boolean) => UnreadCounts} countUnread
 * @property {() => void} skip the user has asked for the newest entries
 * @property {() => void} markAsRead
 */

const nearEdge = 300; // pixels

export class ReadingList {
  /** @type {Reader | null} */
  #reader = null;
  /** @type {Goal | null} where the view goes as soon as it can; null: it is placed */
  #goal = "unread";
  #askedForUnread = false; // the user has gone to the first unread entry, which is like scrolling there
  #hasUnread = false;
  #begunAt = 0; // the unread entry at which the view began: what is drawn late, such as a preview, must not push it out
  position = new ListPosition();

  /**
   * @param {HTMLElement} view scrolls @param {AbortSignal} signal ends the listeners on the window
   * @param {string} prefix stands before the id of an entry in that of its element
   * @param {string} [entries] selects these elements
   */
  constructor(view, signal, prefix, entries) {
    this.view = view;
    this.viewport = new Viewport(view, prefix, entries);
    this.autoScroll = new AutoScroll(this.viewport, () => this.#read());
    this.newLine = new NewLine(() => this.markAsRead());
    this.signposts = new Signposts(this);
    view.addEventListener("scroll", () => this.#scrolled());
    view.addEventListener("keydown", (e) => this.#keyPressed(e));
    const size = new ResizeObserver(() => (this.placed ? this.#scrolled() : this.draw()));
    size.observe(view);
    onUserReturn(() => this.draw(), signal);
    addEventListener("close", () => this.#read(), { signal, capture: true }); // of a dialog
    // A user who switches to the tab gives it the focus a moment after it is visible.
    document.addEventListener("visibilitychange", () => setTimeout(() => this.draw(), glance), { signal });
    signal.addEventListener("abort", () => {
      size.disconnect();
      this.autoScroll.reset();
      this.#reader = null;
    });
  }

  /** @param {Reader | null} reader @param {Goal} [goal] */
  open(reader, goal = "unread") {
    this.#reader = reader;
    this.#aim(goal);
    this.viewport.reset();
    this.signposts.clear();
  }

  /** @param {Goal} goal */
  #aim(goal) {
    this.#goal = goal;
    this.#askedForUnread = false;
    this.#begunAt = 0;
    this.position = new ListPosition();
    this.autoScroll.reset();
  }

  /** placed reports whether the view has gone to where the user should begin to read. */
  get placed() {
    return this.#goal === null;
  }

  /** @returns {Place | undefined} where the user is, for a later visit; undefined: at the end, with all entries read */
  get place() {
    const { anchor, atEnd } = this.viewport;
    if (this.#goal) {
      return typeof this.#goal === "object" ? this.#goal : undefined;
    }
    return anchor && (this.#hasUnread || !atEnd)
      ? { ...anchor, lineAt: this.position.lineAt, wasAtEnd: atEnd }
      : undefined;
  }

  /** line is the line "New", if it is drawn. */
  get line() {
    return this.view.contains(this.newLine.view) ? this.newLine.view : null;
  }

  get #visible() {
    return !document.hidden && this.viewport.visible;
  }

  /** watching reports whether the user sees what the list has in view. */
  get watching() {
    return userIsWatching() && this.viewport.visible && !this.#reader?.covered && !dialogCoversMessages();
  }

  /** showsArrivals reports whether the user sees an entry that arrives now. */
  get showsArrivals() {
    return this.watching && this.viewport.atEnd && !this.viewport.partial;
  }

  /** draw shows the reader's entries. What the user reads stays where it is. */
  draw() {
    const reader = this.#reader;
    if (!reader?.loaded) {
      return;
    }
    if (this.#goal) {
      this.#place(reader, this.#goal);
    } else {
      this.#read(); // what was in view before the news
      this.#update(reader);
    }
    if (this.autoScroll.resumes({ visible: this.#visible, watching: userIsWatching(), idle: userIsIdle() })) {
      this.toEnd();
    }
    this.#read();
  }

  /** @param {Reader} reader @param {number} [newFrom] moves the line */
  #drawEntries(reader, newFrom = this.position.newFrom) {
    this.position.newFrom = newFrom;
    reader.draw(newFrom);
    this.viewport.partial = reader.partial;
  }

  /** @param {Reader} reader @param {Goal} goal */
  #place(reader, goal) {
    const { viewport, position } = this;
    const contents = reader.contents();
    this.#drawEntries(reader, (typeof goal === "object" && goal.lineAt) || (contents.firstUnread ?? Infinity));
    const start = reader.begin(goal);
    if (!start) {
      return;
    }
    this.#goal = null;
    position.load(contents);
    const firstNew = start === "unread" && position.firstUnseen(contents, true);
    if (typeof start === "object") {
      const next = () => contents.incoming.find((id) => id > start.id) ?? contents.incoming.at(-1);
      viewport.put(viewport.find(start.id) ? start.id : next(), start.offset); // that entry may be gone
    } else if (firstNew) {
      this.#begunAt = firstNew;
      this.#stopAt(reader, firstNew);
    } else {
      viewport.toEnd();
    }
    if (typeof start === "object" ? start.wasAtEnd : !this.#askedForUnread) {
      this.autoScroll.noteStop(false);
    }
    reader.begun?.();
    this.#loadAtEdges();
  }

  /** @param {Reader} reader */
  #update(reader) {
    const { viewport, position } = this;
    const { atEnd, partial, anchor, lastEntry } = viewport;
    const follows = atEnd && !partial && this.#visible;
    if (follows && reader.partial) {
      this.#seek("end"); // more was missed than the reader holds
      return;
    }
    const contents = reader.contents();
    const view = { atEnd, watching: this.watching };
    const arrived = partial ? position.load(contents) : position.receive(contents, view, Date.now());
    const hasGoneOn = viewport.beginsAbove(this.#begunAt);
    reader.narrow(follows ? Infinity : ((atEnd ? undefined : anchor?.id) ?? arrived[0] ?? Infinity));
    this.#drawEntries(reader);
    viewport.restore();
    if (hasGoneOn || viewport.lastEntry !== lastEntry) {
      this.#begunAt = 0;
    }
    if (atEnd) {
      this.#keepUnseen(reader, contents, arrived.length > 0);
    }
  }

  /**
   * keepUnseen acts if following the end has pushed an entry out of the view that the user cannot have seen. A hidden
   * list stops there. A visible list goes on, but reads nothing until it is calm.
   * @param {Reader} reader @param {Contents} contents @param {boolean} hasNews
   */
  #keepUnseen(reader, contents, hasNews) {
    const { viewport, autoScroll } = this;
    const hidden = !this.#visible;
    const unseen = hasNews ? this.position.firstUnseen(contents, hidden) : this.#begunAt;
    if (!unseen || !viewport.beginsAbove(unseen)) {
      return;
    }
    if (hidden || !hasNews) {
      this.#stopAt(reader, unseen);
      if (hasNews || !this.#askedForUnread) {
        autoScroll.noteStop(hidden);
      }
    } else if (autoScroll.noteRush() && this.watching) {
      this.#drawEntries(reader, Math.min(unseen, contents.firstUnread ?? unseen));
      viewport.toEnd();
    }
  }

  /** @param {Reader} reader @param {number} id of the entry that goes to the top, below the line "New" */
  #stopAt(reader, id) {
    if (reader.contents().incoming.find((other) => other >= this.position.newFrom) !== id) {
      this.#drawEntries(reader, id);
    }
    this.viewport.bring(this.line ?? this.viewport.find(id) ?? this.view, 0);
  }

  /** read tells the reader what the user sees, and points to what is out of view. */
  #read() {
    const reader = this.#reader;
    const { viewport, signposts } = this;
    if (!reader?.loaded || !this.placed) {
      return;
    }
    viewport.sync();
    const screen = viewport.seen();
    const looking = this.watching && !this.autoScroll.rushing;
    this.position.see(looking ? screen.ended : []);
    reader.see(looking ? screen : null);
    const { above, below, any, beforeUnread } = reader.countUnread(looking);
    signposts.showAbove(above);
    signposts.showBelow(viewport.atEnd && !reader.partial, below, beforeUnread);
    this.#hasUnread = any;
    this.newLine.button.hidden = !any;
  }

  /** @param {number[]} ids of entries @returns how many are above the view, and how many end below it */
  countOutOfView(ids) {
    const { begun, ended } = this.viewport.onScreen();
    const hidden = ids.filter((id) => !ended.includes(id));
    const above = hidden.filter((id) => id < Math.min(...begun)).length;
    return { above, below: hidden.length - above };
  }

  #scrolled() {
    this.#read();
    this.#loadAtEdges();
  }

  #loadAtEdges() {
    const reader = this.#reader;
    if (!reader?.loaded || !this.placed || !this.viewport.visible) {
      return;
    }
    const { above, below } = this.viewport.outside;
    if (reader.partial && below < nearEdge) {
      reader.loadAt?.("bottom");
    } else if (above < nearEdge) {
      reader.loadAt?.("top");
    }
  }

  /** @param {KeyboardEvent} e */
  #keyPressed(e) {
    if (e.key === "End" && !e.ctrlKey && this.#reader?.loaded && this.#reader.partial) {
      e.preventDefault();
      this.#seek("end");
      this.view.focus({ preventScroll: true }); // the entry with the focus goes
    }
  }

  /** @param {"unread" | "end"} goal */
  #seek(goal) {
    this.#aim(goal);
    this.#askedForUnread = goal === "unread";
    this.#reader?.seek(goal);
  }

  /** toEnd shows the newest entry, and loads it if necessary. What it skips stays unread. */
  toEnd() {
    if (this.#reader?.loaded && this.#reader.partial) {
      this.#seek("end");
    } else {
      this.#begunAt = 0;
      this.viewport.toEnd();
      this.#read();
    }
  }

  /** toNewest is toEnd at the user's wish. */
  toNewest() {
    if (this.#reader?.loaded) {
      this.#reader.skip();
      this.toEnd();
    }
  }

  toUnread() {
    this.#seek("unread");
    this.view.focus({ preventScroll: true }); // the button goes
  }

  /** markAsRead reads all entries, seen or not. The view stays where it is. */
  markAsRead() {
    const reader = this.#reader;
    if (!reader?.loaded) {
      return;
    }
    reader.markAsRead();
    this.position.newFrom = reader.contents().firstUnread ?? Infinity;
    this.draw();
    if (!document.activeElement?.closest(".composer")) {
      this.view.focus({ preventScroll: true }); // the button is gone
    }
  }
}
