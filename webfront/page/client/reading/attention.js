// Whether the user is looking at the page. Only then can a message count as seen, in a room, a thread or a list.

export const idleAfter = 5 * 60_000; // milliseconds without any input

/** Attention knows when the user has last used the page. All times are in milliseconds. */
export class Attention {
  #lastInput;

  /** @param {number} now */
  constructor(now) {
    this.#lastInput = now;
  }

  /**
   * idleFor also counts a step back of the clock, because then the pause is not known.
   * @param {number} now
   */
  idleFor(now) {
    return Math.abs(now - this.#lastInput);
  }

  /** @param {number} now */
  isIdle(now) {
    return this.idleFor(now) >= idleAfter;
  }

  /**
   * noteInput reports whether the user has returned from being idle.
   * @param {number} now
   */
  noteInput(now) {
    const wasIdle = this.isIdle(now);
    this.#lastInput = now;
    return wasIdle;
  }

  /**
   * isWatching reports whether the user sees what is on the screen.
   * @param {{hidden: boolean, focused: boolean}} page
   * @param {number} now
   */
  isWatching({ hidden, focused }, now) {
    return !hidden && focused && !this.isIdle(now);
  }
}
