// Where new entries begin in a list, and which of them must not leave the view unseen. These are rules only:
// readinglist.js tells what is in view, and scrolls.

export const glance = 2000; // milliseconds: nobody reads a whole window of messages within this time

/**
 * @typedef {object} Contents of a list that is about to be drawn
 * @property {number[]} incoming the ids of the entries that can be new, ascending: others have posted them
 * @property {number} [firstUnread] no entry before this id is unread. Without it, none is
 * @property {number} [heard] so many entries have arrived live since the last drawing; by default, all
 */

export class ListPosition {
  newFrom = Infinity; // the line "New" stands above the first incoming entry from this id on
  #shownUpTo = 0; // the newest incoming entry that was drawn
  #caughtUp = false; // the user has seen it
  /** @type {{id: number, at: number}[]} entries that arrived in the last moments, while the end was in view */
  #arrivals = [];

  /** lineAt is newFrom if a drawn entry is below the line, and otherwise 0. */
  get lineAt() {
    return this.newFrom <= this.#shownUpTo ? this.newFrom : 0;
  }

  /**
   * load notes entries that are no news: the first ones, or a page that the user has scrolled to.
   * @param {Contents} contents
   * @returns {number[]} no ids
   */
  load({ incoming }) {
    this.#show(incoming);
    return [];
  }

  /**
   * receive notes entries, and returns those that have arrived since the last drawing. What arrives before the user's
   * eyes gets no line. Otherwise the line moves there, unless the user is still reading on from it.
   * @param {Contents} contents @param {{atEnd: boolean, watching: boolean}} view @param {number} now in milliseconds
   */
  receive({ incoming, firstUnread, heard = Infinity }, { atEnd, watching }, now) {
    const arrived = incoming.filter((id) => id > this.#shownUpTo);
    if (arrived.length === 0) {
      return arrived;
    }
    if (atEnd && watching && arrived.length <= heard) {
      this.newFrom = this.lineAt || Infinity;
    } else if (!this.lineAt || this.#caughtUp) {
      this.newFrom = firstUnread ?? arrived[0];
    } else if (!watching) {
      this.newFrom = Math.max(this.newFrom, firstUnread ?? 0);
    }
    const recent = this.#arrivals.filter(({ at }) => now - at < glance);
    this.#arrivals = atEnd ? [...recent, ...arrived.map((id) => ({ id, at: now }))] : [];
    this.#show(arrived);
    return arrived;
  }

  /** @param {number[]} incoming */
  #show(incoming) {
    const newest = incoming.at(-1) ?? 0;
    this.#caughtUp &&= newest <= this.#shownUpTo;
    this.#shownUpTo = Math.max(this.#shownUpTo, newest);
  }

  /**
   * firstUnseen returns the first entry that the user cannot have seen, after some have arrived: of those that came at
   * once, or in a hidden list of all that are unread.
   * @param {Contents} contents @param {boolean} hidden
   */
  firstUnseen({ incoming, firstUnread = this.newFrom }, hidden) {
    const from = hidden ? firstUnread : (this.#arrivals.at(0)?.id ?? Infinity);
    return incoming.find((id) => id >= from);
  }

  /** @param {number[]} ended entries whose end the user sees */
  see(ended) {
    this.#caughtUp ||= ended.includes(this.#shownUpTo);
  }
}
