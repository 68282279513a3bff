// Tells the messages that the user can have seen from those that only fly past, as after Home or End, or while the
// scroll bar is dragged.

export const dwellTime = 150; // milliseconds that a message must stay in view after a jump

export class Dwell {
  /** @type {Map<number, number>} the messages in view, with the time from which each counts as seen */
  #due = new Map();

  /**
   * passing takes note of what is in view, and returns the messages that have not been there for long enough.
   * @param {number[]} inView ids @param {boolean} jumped a jump has brought those that are new
   * @param {number} now in milliseconds
   */
  passing(inView, jumped, now) {
    const due = jumped ? now + dwellTime : now;
    this.#due = new Map(inView.map((id) => [id, this.#due.get(id) ?? due]));
    return [...this.#due].filter(([, time]) => time > now).map(([id]) => id);
  }
}
