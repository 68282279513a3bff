// Where the user reads in a room: the message to begin at, and what counts as read. These are rules only.

import { names } from "../markup/spans.js";
import { unread } from "./unread.js";

/** @typedef {import("../messages/timeline.js").Timeline} Timeline */

export class RoomPosition {
  /** @type {{from: number, to: number}[] | null} the runs of ids that were on the screen, in order */
  #seen = null;
  #runBegins = Infinity; // the first id of the run that is on the screen
  shownUpTo = 0; // the room was drawn with everything up to this id

  /**
   * @param {string} user @param {number | null} target id of the message to begin at; null: the first unread one
   * @param {import("./readingplace.js").Place} [resumed] where the user was before, which goes before the target
   */
  constructor(user, target, resumed) {
    this.user = user;
    this.seeksUrgent = !resumed; // without a target, the view begins at an urgent message that was skipped
    this.target = resumed?.message === null ? null : target;
    this.linked = target !== null; // otherwise the page itself chooses any target
    this.resumed = resumed?.message ? { id: resumed.message, offset: resumed.offset, wasAtEnd: resumed.atEnd } : null;
  }

  /** forgetTarget lets the view begin at the first unread message, or at the end. */
  forgetTarget() {
    this.target = null;
    this.resumed = null;
    this.seeksUrgent = false;
  }

  /** @param {Timeline} line was drawn */
  shown(line) {
    this.shownUpTo = Math.max(this.shownUpTo, line.newest);
    line.live = 0;
  }

  /**
   * aim settles the target. A link to a correction leads to the first version, in whose place it is shown. Without a
   * link, the target is the oldest urgent message that was not in view although newer messages count as read.
   * @param {Timeline} line @param {number[]} urgent
   * @returns {number | null} a message to fetch first; null: the view can be placed
   */
  aim(line, urgent) {
    const asked = this.target;
    if (this.resumed) {
      return null;
    }
    if (asked !== null) {
      this.target = line.messages.find((m) => m.id === asked && m.hidden)?.replaces ?? asked;
    } else if (this.seeksUrgent) {
      const places = urgent.map((id) => this.placeOf(line, id));
      const isFolded = (/** @type {number} */ id) => line.room.folded?.some(([from, to]) => from <= id && id <= to);
      const skipped = places.filter((id) => id <= line.room.read && !isFolded(id));
      this.target = skipped.length > 0 && line.room.history ? Math.min(...skipped) : null;
    }
    return this.target !== asked && !line.find(this.target) ? this.target : null;
  }

  /**
   * placeOf returns the message in whose place a version is shown that is urgent or a new match.
   * @param {Timeline} line @param {number} id
   */
  placeOf(line, id) {
    const m = line.find(id);
    if (m && !m.hidden) {
      return id;
    }
    const showsIt = (/** @type {import("../server/api.js").Message} */ x) =>
      x.id < id && (x.version === id || ((x.version ?? 0) > id && names(x, this.user)));
    return m?.replaces ?? line.visible.find(showsIt)?.id ?? id;
  }

  /**
   * meet returns which of some messages are in view, and the places of the others: above, below, or in folded replies.
   * @param {Timeline} line @param {number[]} ids
   * @param {(id: number) => "above" | "in" | "below" | null} side of the view on which a message is; null: not drawn
   */
  meet(line, ids, side) {
    const isFolded = (/** @type {number} */ id) => Boolean(line.room.folds) && id <= line.newest && !line.find(id);
    const all = ids.map((id) => {
      const place = this.placeOf(line, id);
      const undrawn = isFolded(place) ? "folded" : "below";
      return { id, place, side: side(place) ?? (line.above(place) ? "above" : undrawn) };
    });
    return {
      seen: all.filter((m) => m.side === "in").map((m) => m.id),
      above: all.filter((m) => m.side === "above").map((m) => m.place),
      below: all.filter((m) => m.side === "below").map((m) => m.place),
      folded: all.filter((m) => m.side === "folded").map((m) => m.place),
    };
  }

  /**
   * see notes what is on the screen. What lies between two screens is not seen, however the view has moved.
   * Corrections have no place of their own, and are seen with the last message.
   * @param {Timeline} line @param {{begun: number[], ended: number[]}} screen messages of which a part, and the end, is
   *   in view
   */
  see(line, { begun, ended }) {
    const ordered = (/** @type {number} */ id) => !line.byTime(line.find(id));
    const { visible } = line;
    const last = visible.filter((m) => m.id <= this.shownUpTo || line.byTime(m)).at(-1);
    const atEnd = !line.apart && (!last || ended.includes(last.id));
    const to = atEnd ? this.shownUpTo : (ended.filter(ordered).at(-1) ?? 0);
    const from = begun.find(ordered) ?? (atEnd ? to + 1 : Infinity);
    this.#seen ??= [];
    if (from < Infinity) {
      this.#addRun(this.#seen, from, Math.max(to, from - 1));
    }
  }

  /** @param {{from: number, to: number}[]} runs that were seen before @param {number} from @param {number} to */
  #addRun(runs, from, to) {
    const before = runs.filter((run) => run.to + 1 < from);
    const after = runs.filter((run) => run.from - 1 > to);
    const touching = runs.slice(before.length, runs.length - after.length);
    const joined = { from: Math.min(from, touching[0]?.from ?? from), to: Math.max(to, touching.at(-1)?.to ?? to) };
    this.#seen = [...before, joined, ...after];
    this.#runBegins = joined.from;
  }

  /** lookAway notes that the user does not see the messages: what passes meanwhile stays unread. */
  lookAway() {
    this.#seen = null;
    this.#runBegins = Infinity;
  }

  /**
   * unreadAbove returns the number of unread messages before those that the user is going through.
   * @param {Timeline} line
   */
  unreadAbove(line) {
    return this.#runBegins < Infinity ? this.#unreadBetween(line, line.room.read, this.#runBegins) : 0;
  }

  /** @param {Timeline} line @param {number} after @param {number} before */
  #unreadBetween(line, after, before) {
    return unread(line.room) > 0 ? line.countUnseen(after, before, this.user) : 0;
  }

  /**
   * readUpTo returns where the read marker belongs. It is one id, so it cannot pass a message that was not seen.
   * @param {Timeline} line
   */
  readUpTo(line) {
    const { room } = line;
    if (!this.#seen || room.read >= room.last) {
      return room.read;
    }
    let last = room.read;
    for (const { from, to } of this.#seen.filter((run) => run.to > room.read)) {
      if (this.#unreadBetween(line, last, from) > 0) {
        break;
      }
      last = to;
    }
    return room.last_new <= last ? room.last : last;
  }
}
