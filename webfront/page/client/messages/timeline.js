// The messages of one room, in the order of posting: that of their ids, but for imported ones. Live messages have ids that rise by one,
// so a missing one is noticed and fetched. A timeline is one part of the history, without holes. It has a limit: messages far from those
// in view are given up, and are fetched again when the user scrolls there.

import { ask, roomPath } from "../server/api.js";
import { Related } from "./related.js";
import { noteFolded, unread } from "../reading/unread.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("../server/api.js").Shared} Shared
 * @typedef {import("../writing/drafts.js").Extra & import("../writing/drafts.js").PolicyState &
 *   {key: string, text: string, state: "sending" | "failed", why:
 *   string, files: (Shared | import("../files/attachments.js").Attachment)[],
 *   at: number, taken?: boolean, replaces?: number, withdraws?: boolean, version?: number, changed?: boolean,
 *   foldedUnder?: number}} Draft a message that is not committed; at: since when it waits, in milliseconds;
 *   taken: the user has taken it back; replaces: the message
 *   that it corrects or, with withdraws, deletes; version: the one that the user saw; changed: there is a newer one from another device
 *   foldedUnder: the first message of its thread, if the room will not show it. Such a reply is called folded. In a
 *   Message, thread_only says that its author wanted that, and in_thread that it is folded now
 */

const unreadAtOnce = 280; // with more unread messages, a room begins with those around the first unread one
const most = 400; // messages that a timeline has
const kept = 300; // messages that are left when it has more
const keptUnopened = 20; // of a room that is only heard: opening it fetches its history anyway
const atOnce = 500; // messages that the server gives in one answer

/**
 * shows returns what users see of a message that can change.
 * @param {Message} m
 */
const shows = (m) => JSON.stringify([m.text, m.files ?? [], Boolean(m.erased), Boolean(m.withdrawn), Boolean(m.by_admin), m.version]);

/** @param {import("../server/api.js").Room} room @returns the ranges of ids that are imported or folded, ascending */
const skippedRanges = ({ imports = [], folded = [] }) => [...imports, ...folded].sort((a, b) => a[0] - b[0]);

/**
 * unseen returns how many ids of a room after one are neither those of imported messages nor of folded replies.
 * @param {import("../server/api.js").Room} room @param {number} id
 */
export const unseen = (room, id) =>
  skippedRanges(room).reduce(
    (n, [from, to]) => n - Math.max(Math.min(to, room.last) - Math.max(from - 1, id), 0),
    room.last - id,
  );

/**
 * earlier compares the times of two messages. They are in UTC, without zeros at the end of a fraction, and finer than a Date.
 * @param {Message} a @param {Message} b
 */
const earlier = (a, b) => Number(a.at.slice(0, -1) > b.at.slice(0, -1)) - Number(a.at.slice(0, -1) < b.at.slice(0, -1));

/** @param {Message} m @param {string} time */
export const isUpTo = (m, time) => Date.parse(m.at) <= Date.parse(time);

/** Timeline keeps what this tab knows of a room's messages. */
export class Timeline {
  /**
   * @param {import("../server/api.js").Room} room
   * @param {boolean} [ofThread] it keeps the replies that are shown only in their threads, which that of a room drops
   */
  constructor(room, ofThread = false) {
    this.room = room;
    this.ofThread = ofThread;
    /** @type {Message[]} */
    this.messages = [];
    /** @type {Map<number, Message>} the newest correction of each message, by the id of its first version, which may come later */
    this.corrections = new Map();
    /** @type {Draft[]} */
    this.unsent = [];
    this.related = new Related(this);
    this.begun = false; // messages were fetched
    this.skips = false; // the user wants the newest messages, and not the first unread one
    this.whole = false; // there is nothing older
    this.cut = false; // older messages were here
    this.live = 0; // messages that were heard since the conversation was drawn
    this.newest = 0; // everything up to this id was fetched or heard
    this.apart = false; // these messages are older: the newest ones are not among them
    /** @type {number | null} id of a message: those around it are still to be fetched, and take the place of these */
    this.wanted = null;
    this.outdated = false; // while there was no connection, messages may have been removed or replaced
    this.stale = false; // messages were imported, which may belong between these
    this.inView = 0; // the message at which the user reads; Infinity: the end
    this.breaks = 0; // of the connection: an answer from before one may be outdated too
    this.part = 0; // changes when other messages take the place of these: answers that come later do not belong here
    /** @type {Set<((list: Message[]) => void)[]>} for each answer that is on its way, the removals that have overtaken it */
    this.overtakers = new Set();
    /** @type {Promise<void> | null} */
    this.filling = null;
  }

  /**
   * add adds messages and reports whether one of them is new here. Corrections go to the place of the first version.
   * @param {Message[]} list ascending
   */
  add(list) {
    const known = new Set(this.messages.map((m) => m.id));
    const fresh = list.filter((m) => !known.has(m.id) && (this.ofThread || !m.in_thread));
    if (fresh.length > 0) {
      const last = this.messages.at(-1);
      this.messages.push(...fresh);
      const order = (/** @type {Message} */ a, /** @type {Message} */ b) => (this.byTime(a) || this.byTime(b)) && earlier(a, b) || a.id - b.id;
      if (last && order(fresh[0], last) < 0) {
        this.messages.sort(order);
      }
      fresh.forEach((m) => this.correct(m));
    }
    return fresh.length > 0;
  }

  /**
   * correct puts the newest version of a message into the place of the first one, whichever of them has come last.
   * @param {Message} fresh a message or a correction
   */
  correct(fresh) {
    const first = fresh.replaces ?? fresh.id;
    if (fresh.replaces && !fresh.version) { // otherwise it has a place of its own
      fresh.hidden = true;
      if (fresh.id > (this.corrections.get(first)?.id ?? 0)) {
        this.corrections.set(first, fresh);
        for (const old of [...this.corrections.keys()].slice(0, -most)) {
          this.corrections.delete(old); // the history has them
        }
      }
    }
    const c = this.corrections.get(first);
    const m = c && this.messages.find((x) => x.id === first || x.version && x.replaces === first);
    if (m && c.id > (m.version ?? m.id)) {
      m.text = c.text;
      m.spans = c.spans;
      m.my_groups = c.my_groups;
      m.files = c.files;
      m.withdrawn = c.withdrawn;
      m.erased = c.erased;
      m.by_admin = c.by_admin;
      m.edited = c.at;
      m.version = c.id;
    }
  }

  /** @param {Message | undefined} m @returns whether its id says nothing about its place */
  byTime(m) {
    return Boolean(this.room.by_time && m?.importer);
  }

  /** @param {Message} m @returns whether it is in the part without holes, and not after messages that are still to be fetched */
  fetched(m) {
    return m.id <= this.newest || this.byTime(m);
  }

  /** @param {number} id of a message that was posted in this pool @returns whether it comes before those that are here */
  above(id) {
    const [first] = this.messages;
    return this.byTime(first) ? this.cut && id < (this.messages.find((m) => !m.importer)?.id ?? 0) : id < first?.id;
  }

  /** firstUnread is the first id after the read ones that is neither of an imported message nor of a folded reply. */
  get firstUnread() {
    const skipped = skippedRanges(this.room);
    return skipped.reduce((id, [from, to]) => (id >= from && id <= to ? to + 1 : id), this.room.read + 1);
  }

  /**
   * countBetween returns how many messages between two ids can be unread. Of those that are here, the user's own are
   * left out.
   * @param {number} after @param {number} before @param {string} user @param {Set<number>} [seen] are left out too
   */
  countBetween(after, before, user, seen) {
    const here = this.visible.filter(
      (m) => m.id > after && m.id < before && m.id <= this.newest && !m.importer && !m.withdrawn && !m.erased,
    );
    const last = Math.min(before - 1, this.room.last);
    const later = unread({ ...this.room, read: Math.max(after, this.newest), last });
    return this.countMissing(after, before) + here.filter((m) => m.by.address !== user && !seen?.has(m.id)).length + later;
  }

  /**
   * countUnseen is countBetween without the messages that the user has seen elsewhere, as in a thread.
   * @param {number} after @param {number} before @param {string} user
   */
  countUnseen(after, before, user) {
    return this.countBetween(after, before, user, new Set(this.room.seen));
  }

  /**
   * countMissing returns how many messages between two ids can be unread, and are older than those that are here.
   * @param {number} after @param {number} [before]
   */
  countMissing(after, before = Infinity) {
    const first = this.messages.find((m) => !m.importer)?.id ?? this.newest + 1;
    return this.whole ? 0 : unread({ ...this.room, read: after, last: Math.min(first, before) - 1 });
  }

  /** visible has the messages that are shown. */
  get visible() {
    return this.messages.filter((m) => !m.hidden);
  }

  /** @param {number | null | undefined} id */
  find(id) {
    return this.messages.find((m) => m.id === id);
  }

  /** @param {number} id @returns the id of the visible message that is nearest to it */
  nearest(id) {
    return this.visible.sort((a, b) => Math.abs(a.id - id) - Math.abs(b.id - id))[0]?.id;
  }

  /**
   * narrow gives up the messages that are farthest from one, if there are too many.
   * @param {number} id of the message that stays in the middle; one beyond the end keeps the newest ones
   */
  narrow(id) {
    this.inView = id;
    if (!this.begun) {
      this.messages = this.messages.slice(this.room.history ? -keptUnopened : -most);
    }
    if (this.messages.length <= most) {
      return;
    }
    const all = this.messages.filter((m) => this.fetched(m) || !this.room.history); // those after a gap are being fetched
    const exactly = this.byTime(this.find(id));
    const reached = (/** @type {Message} */ m) => (exactly || this.byTime(m) ? m.id === id : m.id >= id);
    const at = this.room.history ? all.findIndex(reached) : -1; // the newest ones, if nothing can be fetched again
    const from = Math.max(Math.min((at < 0 ? all.length : at) - kept / 2, all.length - kept), 0);
    this.messages = all.slice(from, from + kept);
    if (from > 0) {
      this.whole = false;
      this.cut = true;
    }
    if (from + kept < all.length) {
      this.apart = true;
      this.newest = Math.min(this.newest, this.messages.filter((m) => !this.byTime(m)).at(-1)?.id ?? 0);
    }
  }

  /** @param {Draft} d @returns the message that it corrects, if that is known. A folded one is fetched for it. */
  corrected(d) {
    return this.find(d.replaces) ?? (d.replaces && d.foldedUnder ? this.related.message(d.replaces) : undefined);
  }

  /**
   * heard takes a live message. false: messages before it are missing, fetch them.
   * @param {Message} m
   */
  heard(m) {
    this.room.last = Math.max(this.room.last, m.id);
    if (m.in_thread) {
      noteFolded(this.room, [[m.id, m.id]]);
    }
    if (!m.replaces) {
      this.room.last_new = Math.max(this.room.last_new, m.id);
    } else {
      this.related.forget(m.replaces);
      this.room.aside = [...(this.room.aside ?? []).filter((id) => id > this.room.read), m.id, ...(m.withdrawn ? [m.replaces] : [])];
    }
    if (this.apart || this.room.history && m.id <= this.newest && this.above(m.id)) {
      this.correct(m);
      return true;
    }
    this.add([m]);
    this.live += m.in_thread ? 0 : 1;
    if (!this.begun) {
      return true; // those before it are still to come
    }
    if (m.id > this.newest + 1 && (this.newest > 0 || this.room.history)) {
      return false;
    }
    this.newest = Math.max(this.newest, m.id);
    return true;
  }

  /**
   * fill fetches what is missing: the messages that are wanted, or those up to the newest one. If this tab has none it begins with
   * the unread ones: with all, or with the first of very many.
   * @returns {Promise<void>}
   */
  fill() {
    if (this.apart && this.wanted === null && !this.outdated) {
      return Promise.resolve();
    }
    if (!this.filling) {
      const filling = (this.wanted === null ? this.fetchNew() : this.fetchAround(this.wanted)).finally(() => {
        if (this.filling === filling) {
          this.filling = null;
        }
      });
      this.filling = filling;
    }
    return this.filling;
  }

  /**
   * ask reads a part of the history. null: other messages have taken the place of these meanwhile.
   * @param {string} query
   * @returns {Promise<{messages: Message[], first: number, last: number, whole: boolean, reach: number} | null>} whole: there is nothing
   *   older; reach: what newest is with these messages
   */
  async ask(query) {
    const { part, breaks, overtakers } = this;
    /** @type {((list: Message[]) => void)[]} */
    const removals = [];
    overtakers.add(removals);
    const path = roomPath(this.room.id) + "/history?" + query + (this.room.folds ? "&fold=true" : "");
    const h = await ask("GET", path).finally(() => overtakers.delete(removals));
    removals.forEach((remove) => remove(h.messages));
    this.related.read(h.messages);
    Object.assign(h, h.by_time ?? { whole: h.first <= 1, reach: h.last });
    if (h.by_time) {
      this.room.by_time = true;
    }
    return part !== this.part ? null : breaks === this.breaks ? h : this.ask(query);
  }

  /** @param {number} limit of messages after those that are here. The server takes after=0 for the newest ones. */
  askNext(limit) {
    const last = this.room.by_time && this.messages.filter((m) => this.fetched(m)).at(-1);
    if (last) {
      return this.ask("limit=" + limit + "&after=" + last.id);
    }
    return this.ask("limit=" + limit + (this.newest > 0 ? "&after=" + this.newest : "&before=" + (limit + 1)));
  }

  async fetchNew() {
    const { part } = this;
    if (!this.begun) {
      const unmarked = this.room.read === 0 && unread(this.room) === 0; // as in a room that the user only visits
      const due = this.skips || unmarked ? 0 : unseen(this.room, this.room.read);
      if (due > unreadAtOnce) {
        await this.fetchAround(this.firstUnread);
        return;
      }
      const { last } = this.room;
      const h = await this.ask("limit=" + Math.max(due + 20, 50));
      if (!h) {
        return;
      }
      const posted = h.messages.filter((m) => !m.importer && !m.replaces && !m.in_thread).map((m) => m.id);
      const newest = Math.max(this.room.last_new, ...posted);
      const lacksUnread = unread({ ...this.room, last_new: newest, last: (posted[0] ?? 0) - 1 }) > 0;
      if (lacksUnread && newest > last && !h.whole && !this.skips) { // the room has more messages than this tab knew
        Object.assign(this.room, { last: Math.max(this.room.last, newest), last_new: newest });
        await this.fetchNew();
        return;
      }
      this.begun = true;
      this.whole = h.whole;
      this.messages = this.messages.filter((m) => m.id > h.reach); // those heard earlier may be outdated, or have a hole after them
      this.add(h.messages);
      this.newest = Math.max(this.newest, h.reach);
    } else if (this.room.by_time && (this.outdated || this.messages.length === 0 && this.newest < this.room.last)) {
      await this.reviewByTime();
    } else if (this.outdated) {
      await this.review();
    }
    while (this.newest < this.room.last && !this.apart && part === this.part) {
      const h = await this.askNext(200);
      if (!h || this.apart) {
        return;
      }
      this.add(h.messages);
      if (h.last === 0) { // the room keeps no history
        this.newest = this.room.last;
        return;
      }
      this.newest = Math.max(this.newest, h.reach);
      if (this.messages.length > most && this.newest < this.room.last) {
        this.apart = true; // the user goes on where these begin
        this.messages = this.messages.filter((m) => this.fetched(m));
      }
    }
  }

  /** review fetches the messages again that are here. Those that are as they were stay the same objects. */
  async review() {
    const { breaks } = this;
    const last = this.messages.at(-1)?.id ?? 0;
    const h = last && await this.ask("limit=" + Math.min(last + 1 - this.messages[0].id, atOnce) + "&before=" + (last + 1));
    if (!h) {
      return;
    }
    this.outdated = breaks !== this.breaks; // then there may be more messages than were asked for
    const now = new Map(h.messages.map((m) => [m.id, m]));
    this.messages = this.messages.flatMap((m) => {
      const is = now.get(m.id);
      const newer = (m.version ?? m.id) > (is?.version ?? is?.id ?? h.last); // it was heard meanwhile
      return m.id < h.first || newer || is && shows(is) === shows(m) ? [m] : is ?? [];
    });
    h.messages.forEach((m) => this.correct(m));
  }

  /** reviewByTime is review for a room with imported messages, which may have come between those that are here. */
  async reviewByTime() {
    const { breaks } = this;
    const here = this.messages.filter((m) => this.fetched(m));
    const limit = Math.min(here.length + 100, atOnce);
    const inView = this.inView === Infinity ? here.at(-1) : this.find(this.inView);
    const middle = (this.stale && inView) || here[here.length >> 1]; // an import must not push away what the user reads
    const h = await this.ask("limit=" + limit + (middle ? "&around=" + middle.id : ""));
    if (!h) {
      return;
    }
    this.outdated = breaks !== this.breaks;
    this.whole = h.whole;
    this.apart ||= h.reach < this.newest;
    const was = new Map(this.messages.map((m) => [m.id, m]));
    const heard = this.messages.filter((m) => m.id > h.reach && !m.importer && !this.apart);
    this.messages = [];
    this.add(h.messages.map((m) => [was.get(m.id)].find((old) => old && shows(old) === shows(m)) ?? m));
    this.add(heard);
    this.newest = h.reach;
    this.apart &&= this.newest < this.room.last;
  }

  /**
   * imported notes that the room has got history. A few messages are fetched again at once, because nobody can scroll to more.
   * @returns whether to fill
   */
  imported() {
    this.whole = false;
    this.stale = true;
    this.outdated ||= this.begun && this.messages.length < 50;
    return this.outdated;
  }

  /**
   * around fetches the messages around one. If there is no such message any more, it fetches the nearest ones.
   * @param {number} id
   */
  around(id) {
    this.leave();
    if (!this.find(id)) {
      this.wanted = id;
    }
    return this.fill();
  }

  /** current reports whether the newest messages are here. */
  get current() {
    return this.begun && !this.apart && this.newest >= this.room.last;
  }

  /** @param {number} id */
  async fetchAround(id) {
    const { by_time: known } = this.room;
    let h = await this.ask(known ? "limit=100&around=" + id : "limit=100&before=" + (id + 50));
    if (h && this.room.by_time && !known) {
      h = await this.ask("limit=100&around=" + id);
    }
    if (h?.last === 0) { // no message has reached this id
      h = await this.ask("limit=100");
    }
    if (h && h.last > 0 && h.messages.length === 0) {
      h = await this.firstKept(h.last);
    }
    if (!h) {
      return;
    }
    this.leave();
    this.messages = [];
    this.outdated = false;
    this.add(h.messages);
    this.begun = true;
    this.whole = h.whole;
    this.cut = false;
    this.newest = h.reach || (this.room.history ? 0 : this.room.last); // 0: the room was empty, or keeps no history
    this.apart = this.newest < this.room.last;
  }

  /**
   * firstKept finds the oldest messages that are left in a room after old ones were removed.
   * @param {number} gone up to this id there is nothing
   */
  async firstKept(gone) {
    let h = await this.ask("limit=100");
    while (h && h.messages[0]?.id === h.first && h.first > gone + 1) {
      const earlier = await this.ask("limit=100&after=" + Math.floor((gone + h.first - 1) / 2));
      if (earlier?.messages.length === 0) {
        gone = earlier.last;
      } else {
        h = earlier;
      }
    }
    return h;
  }

  /** newer fetches the messages after those that are apart from the newest ones. */
  async newer() {
    const after = this.newest;
    const h = await this.askNext(100);
    if (h && after === this.newest) {
      this.add(h.messages);
      this.newest = Math.max(this.newest, h.reach);
      this.apart = h.last > 0 && this.newest < this.room.last;
    }
  }

  /** older fetches older messages. */
  async older() {
    const first = this.messages[0]?.id ?? 0;
    if (this.whole || first <= (this.room.by_time ? 0 : 1)) {
      this.whole = true;
      return;
    }
    const h = await this.ask("limit=100&before=" + first);
    if (h && first === this.messages[0]?.id) {
      this.whole = h.whole || h.messages.length === 0; // nothing is kept there
      this.add(h.messages);
    }
  }

  /**
   * removed takes the text of messages away, or replaces it.
   * @param {number[]} ids
   * @param {string | undefined} text
   * @param {Message["spans"]} [spans]
   */
  removed(ids, text, spans) {
    const now = { text: text ?? "", spans, my_groups: [], files: [], erased: !text, by_admin: Boolean(text) };
    const remove = (/** @type {Message[]} */ list) => list.forEach((m) => ids.includes(m.version ?? m.id) && Object.assign(m, now));
    remove([...this.messages, ...this.corrections.values()]);
    this.overtakers.forEach((removals) => removals.push(remove));
    this.related.forget();
  }

  /**
   * expired notes that the messages up to a time are past their maximum retention.
   * @param {string} until @returns whether the messages must be read again
   */
  expired(until) {
    this.related.forget();
    if (!this.room.history) {
      this.messages = this.messages.filter((m) => !isUpTo(m, until));
    } else if (this.overtakers.size > 0 || this.messages.some((m) => isUpTo(m, until))) {
      this.interrupted();
    }
    return this.outdated;
  }

  /** interrupted notes that the connection is lost, or back: what happens in between is not heard. */
  interrupted() {
    this.outdated = true;
    this.breaks++;
    this.related.forget();
  }

  /** leave gives up what is still being fetched. */
  leave() {
    this.part++;
    this.filling = null;
    this.wanted = null;
  }

  /**
   * latest goes back to the unread messages and the newest ones, if older ones are shown or wanted. fill fetches them.
   * @param {boolean} [skips] the user does not want to see the unread ones first
   */
  latest(skips = false) {
    this.skips = skips;
    const lacksUnread = this.cut && this.above(this.firstUnread) || this.begun && this.countMissing(this.room.read) > 0;
    if (this.apart || this.room.history && (lacksUnread || this.stale && !skips || unseen(this.room, this.newest) > unreadAtOnce)) {
      this.forget();
    } else if (this.wanted !== null) {
      this.leave();
    }
  }

  /** forget begins anew: fill fetches the newest messages. */
  forget() {
    this.leave();
    this.related.forget();
    this.messages = [];
    this.outdated = false;
    this.stale = false;
    this.begun = false;
    this.newest = 0;
    this.whole = false;
    this.cut = false;
    this.apart = false;
  }
}
