// Where the user reads in a room: the message to begin at, the line above new messages, and what counts as read. These are rules only:
// the conversation tells what is in view, and scrolls.

import { names } from "./spans.js";

/**
 * @typedef {import("./timeline.js").Timeline} Timeline
 * @typedef {{ids: number[], live: boolean}} News messages of others that were not shown yet; live: they were just heard, and not fetched
 */

const glance = 2000; // milliseconds: nobody reads a whole window of messages within this time

/** ReadPosition lasts as long as one room is shown. */
export class ReadPosition {
  placed = false; // the view has gone to where the user should begin to read
  targetIsMention = false; // the target is an older message that mentions the user, and no link has led there
  /** @type {number | null} the line "New" stands after the message with this id */
  newAfter = null;
  shownUpTo = 0; // the room was drawn with everything up to this id
  /** @type {{id: number, at: number}[]} messages that arrived in the last moments, while the end was in view */
  arrivals = [];

  /** @param {string} user @param {number | null} target id of the message to begin at; null: the first unread one */
  constructor(user, target) {
    this.user = user;
    this.target = target;
  }

  /** @param {Timeline | undefined} line @returns {News} */
  news(line) {
    if (!line || !this.placed) {
      return { ids: [], live: false };
    }
    const ids = line.visible.filter((m) => m.id > this.shownUpTo && !m.importer && m.by.address !== this.user).map((m) => m.id);
    return { ids, live: ids.length > 0 && ids.length <= line.live && ids[ids.length - 1] <= line.newest };
  }

  /** @param {Timeline} line was drawn: what it has is no news any more */
  shown(line) {
    this.shownUpTo = Math.max(this.shownUpTo, line.newest);
    line.live = 0;
  }

  /**
   * divide sets where the line above new messages is. Messages that arrive while the user looks at the end of the room are not new.
   * When they arrive while the user is away, or are fetched after a lost connection, the line moves to the first of them.
   * @param {import("./api.js").Room} room @param {News} news
   * @param {{atEnd: boolean, away: boolean, hasMark: boolean}} view hasMark: the line is drawn
   */
  divide(room, { ids, live }, { atEnd, away, hasMark }) {
    const missed = (away || (atEnd && ids.length > 1 && !live)) && room.last > room.read;
    if (this.newAfter === null) {
      this.newAfter = room.read;
    } else if (this.placed && (!hasMark || missed)) {
      this.newAfter = Math.max(this.newAfter, live && atEnd && !away ? ids[ids.length - 1] : room.read);
    }
  }

  /**
   * firstUnseen returns the first message that must not leave the view when it follows the end: the user cannot have seen those that
   * came at once, as after a lost connection, or while the page was in the background.
   * @param {Timeline} line @param {News} news @param {boolean} hidden the page is in the background @param {number} now in milliseconds
   */
  firstUnseen(line, { ids, live }, hidden, now) {
    const recent = this.arrivals.filter((a) => now - a.at < glance && (live || ids.length === 0));
    this.arrivals = [...recent, ...ids.map((id) => ({ id, at: now }))];
    if (ids.length === 0) {
      return undefined;
    }
    return hidden
      ? line.visible.find((m) => m.id > line.room.read && !m.importer && m.by.address !== this.user)?.id
      : Math.min(...this.arrivals.map((a) => a.id));
  }

  /**
   * aim settles the target. A link to a correction leads to the first version, in whose place it is shown. Without a link, the target
   * is the oldest mention that was not in view although newer messages count as read.
   * @param {Timeline} line @param {number[]} mentions
   * @returns {number | null} a message to fetch first; null: the view can be placed
   */
  aim(line, mentions) {
    const asked = this.target;
    if (asked !== null) {
      this.target = line.messages.find((m) => m.id === asked && m.hidden)?.replaces ?? asked;
    } else if (!line.skips) {
      const skipped = mentions.map((id) => this.placeOf(line, id)).filter((id) => id <= line.room.read);
      this.targetIsMention = skipped.length > 0 && line.room.history;
      this.target = this.targetIsMention ? Math.min(...skipped) : null;
    }
    return this.target !== asked && !line.find(this.target) ? this.target : null;
  }

  /**
   * placeOf returns the message in whose place a version is shown that mentions the user.
   * @param {Timeline} line @param {number} id
   */
  placeOf(line, id) {
    const m = line.find(id);
    if (m && !m.hidden) {
      return id;
    }
    return m?.replaces ?? line.visible.find((x) => x.id < id && (x.version ?? 0) >= id && names(x, this.user))?.id ?? id;
  }

  /**
   * meet returns the mentions that are in view, and the places of those above it.
   * @param {Timeline} line @param {number[]} mentions
   * @param {(id: number) => "above" | "in" | "below" | null} side of the view on which a message is; null: it is not drawn
   */
  meet(line, mentions, side) {
    const all = mentions.map((id) => {
      const place = this.placeOf(line, id);
      return { id, place, side: side(place) ?? (line.above(place) ? "above" : "below") };
    });
    return { seen: all.filter((m) => m.side === "in").map((m) => m.id), above: all.filter((m) => m.side === "above").map((m) => m.place) };
  }

  /**
   * readUpTo returns the last message that the user has seen: everything that is shown, when the end is in view, otherwise the messages
   * down to the last one in view. Corrections have no place of their own: they are read when all messages are.
   * @param {Timeline} line @param {{atEnd: boolean, lastInView: () => number}} view
   */
  readUpTo(line, view) {
    const { room, apart } = line;
    const end = view.atEnd && !apart;
    if (room.read >= room.last || (!end && this.target !== null && !this.targetIsMention)) {
      return room.read; // a link skips messages
    }
    const seen = end ? this.shownUpTo : view.lastInView();
    const last = !end && room.by_time && line.byTime(line.find(seen)) ? room.read : Math.max(room.read, seen);
    return room.last_new <= last ? room.last : last;
  }
}
