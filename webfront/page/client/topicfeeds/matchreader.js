// A topic feed in the reading list. The id of a match is its offset. The topic feed's position moves like a room's
// read marker: never past a new match that was not shown. No message of a room becomes read.

import { isImported } from "./matchlist.js";
import { MatchLoader } from "./matchloader.js";
import { SeenMarker } from "./seenmarker.js";

/** @typedef {import("./matchlist.js").Match} Match @typedef {import("../reading/readinglist.js").Goal} Goal */

/** MatchReader lasts as long as one topic feed is shown. It is a Reader of readinglist.js. */
export class MatchReader {
  loaded = true;
  covered = false;
  /** @type {Match[]} those that the view has rows for */
  drawn = [];
  /** @type {Set<number>} new matches that were in view, and that the position has not passed yet */
  #shown = new Set();
  #position = 0; // when it was last looked at

  /**
   * @param {import("../shell/state.js").State} state @param {string} id of the topic feed
   * @param {import("../reading/readinglist.js").ReadingList} list
   * @param {object} view
   * @param {() => boolean} view.isShown
   * @param {() => void} view.changed the matches have
   * @param {() => void} view.drawRows
   * @param {(watched: boolean, advanced: boolean) => void} view.looked watched: at the newest match; advanced: fewer
   *   matches are new
   */
  constructor(state, id, list, view) {
    this.state = state;
    this.id = id;
    this.list = list;
    this.view = view;
    this.marker = new SeenMarker(id);
    /** @type {MatchLoader} */
    this.loader = new MatchLoader(id, {
      isShown: view.isShown,
      changed: view.changed,
      position: () => state.matches.position(id),
      keepPlace: () => list.placed && this.open(list.viewport.atEnd && view.isShown() ? "end" : list.place),
    });
  }

  /** @param {Goal} [goal] */
  open(goal = "unread") {
    this.loader.goal = typeof goal === "object" ? goal.id : goal;
    this.list.open(this, goal);
  }

  get partial() {
    return this.loader.list.after > 0;
  }

  /** newAfter is an offset up to which no match is new. */
  get #newAfter() {
    return Math.max(this.state.matches.position(this.id), this.loader.newAfter);
  }

  /** namedFrom is the offset from which the stream has named all new matches. */
  get #namedFrom() {
    return this.state.matches.counting ? Infinity : this.state.matches.of(this.id).namedFrom;
  }

  /** @param {Match} match */
  isIncoming(match) {
    return !isImported(match) && match.hit?.message.by.address !== this.state.me.address;
  }

  /** newOffsets has the new matches, ascending: loaded ones that may be new, then those that the stream names. */
  get newOffsets() {
    const [after, namedFrom] = [this.#newAfter, this.#namedFrom];
    const unnamed = this.loader.list.matches.filter(
      (m) => m.offset > after && m.offset < namedFrom && this.isIncoming(m),
    );
    const named = this.state.matches.of(this.id).matches.filter((m) => m.offset >= namedFrom);
    return [...unnamed, ...named].map((match) => match.offset);
  }

  /** knownUpTo is the offset up to which newOffsets lacks no new match. */
  get #knownUpTo() {
    const [after, namedFrom] = [this.#newAfter, this.#namedFrom];
    if (namedFrom <= after + 1) {
      return Infinity;
    }
    if (!this.loader.hasAllAfter(after)) {
      return after;
    }
    const loadedUpTo = this.loader.list.after || Infinity;
    return loadedUpTo < namedFrom ? loadedUpTo : Infinity;
  }

  contents() {
    const incoming = this.drawn.filter((match) => this.isIncoming(match)).map((match) => match.offset);
    return { incoming, firstUnread: Math.max(this.#newAfter + 1, this.newOffsets[0] ?? 0) };
  }

  draw() {
    this.view.drawRows();
  }

  /** @param {Goal} goal */
  begin(goal) {
    return this.loader.goal === undefined ? goal : undefined;
  }

  /** @param {"unread" | "end"} goal */
  seek(goal) {
    this.loader.goal = goal;
    this.loader.reload();
  }

  /** @param {"top" | "bottom"} edge */
  loadAt(edge) {
    if (!this.loader.error) {
      this.loader.loadAt(edge);
    }
  }

  /** @param {number} offset */
  narrow(offset) {
    this.loader.list.readingAt = offset;
  }

  /** @param {import("../reading/readinglist.js").Screen | null} screen */
  see(screen) {
    const { viewport, watching } = this.list;
    const position = this.state.matches.position(this.id);
    if (position < this.#position) {
      this.loader.newAfter = position; // Undo has moved it back
    }
    this.#position = position;
    this.narrow(viewport.atEnd ? Infinity : (viewport.anchor?.id ?? Infinity));
    const due = this.newOffsets;
    this.#shown = new Set(due.filter((offset) => this.#shown.has(offset) || screen?.ended.includes(offset)));
    const firstUnseen = due.find((offset) => !this.#shown.has(offset)) ?? Infinity;
    const knownUpTo = this.#knownUpTo;
    const upTo = due.filter((offset) => offset < firstUnseen && offset <= knownUpTo).at(-1);
    if (upTo) {
      this.#advance(upTo);
    }
    if (!watching) {
      this.marker.flush();
    }
    this.view.looked(watching && viewport.atEnd, Boolean(upTo));
  }

  /** @param {number} offset */
  #advance(offset) {
    this.state.matches.advance(this.id, offset);
    this.marker.advance(offset);
  }

  countUnread() {
    const { more, namedFrom } = this.state.matches.of(this.id);
    const { above, below } = this.list.countOutOfView(this.newOffsets.filter((offset) => !this.#shown.has(offset)));
    return {
      above: more && !this.loader.list.reachesBackTo(this.#newAfter) ? Infinity : above,
      below: more && this.partial && this.loader.list.after < namedFrom ? Infinity : below,
      any: more || above + below > 0,
    };
  }

  /** skip leaves the matches new: unlike the messages of a room, they are what the user has asked for. */
  skip() {
    this.list.view.focus({ preventScroll: true }); // the button goes
  }

  markAsRead() {
    const told = this.state.matches.of(this.id).matches.at(-1)?.offset ?? 0;
    this.#advance(Math.max(told, this.loader.asOf, ...this.newOffsets));
    this.marker.flush();
    this.view.looked(false, true);
  }
}
