// Where the user reads in a thread: the line above new replies, and the reply at which the view stops. These are the
// rules of a room (position.js), but replies are read one by one, and not up to a marker.

import { glance } from "../reading/position.js";

/** ThreadPosition lasts as long as one thread is shown. All lists of ids are in the order of the thread. */
export class ThreadPosition {
  placed = false; // the view has gone to where the user should begin to read
  newFrom = 0; // the line "New" stands above the reply with this id; 0: there is none
  #shownUpTo = 0; // the newest reply of others that was drawn
  #reached = 0; // the newest message whose end the user has seen
  /** @type {{id: number, at: number}[]} replies that arrived in the last moments, while the end was in view */
  #arrivals = [];

  /**
   * take notes the replies that are about to be drawn, and moves the line to those that come unwatched.
   * @param {number[]} replies of others @param {number[]} unread those of them that are unread
   * @param {{atEnd: boolean, watching: boolean}} view @param {number} now in milliseconds
   * @returns {number | undefined} the first reply that must not leave the view when it follows the end
   */
  take(replies, unread, { atEnd, watching }, now) {
    const fresh = this.placed ? replies.filter((id) => id > this.#shownUpTo) : [];
    const caughtUp = this.#reached >= this.#shownUpTo;
    this.#shownUpTo = Math.max(this.#shownUpTo, ...replies);
    if (!this.placed) {
      this.newFrom ||= unread[0] ?? 0;
    } else if (fresh.length > 0 && !(atEnd && watching) && (caughtUp || this.newFrom === 0)) {
      this.newFrom = fresh[0];
    }
    const recent = this.#arrivals.filter((arrival) => now - arrival.at < glance);
    this.#arrivals = atEnd ? [...recent, ...fresh.map((id) => ({ id, at: now }))] : [];
    if (this.placed && fresh.length === 0) {
      return undefined;
    }
    const burst = this.#arrivals.at(0)?.id;
    return replies.find((id) => id === burst || (id > this.#reached && unread.includes(id)));
  }

  /** @param {number} id of the reply at which the view has stopped following the end */
  stopAt(id) {
    this.newFrom = id;
    this.#arrivals = [];
  }

  /** @param {number[]} ended messages whose end the user sees */
  see(ended) {
    this.#reached = Math.max(this.#reached, ...ended);
  }
}
