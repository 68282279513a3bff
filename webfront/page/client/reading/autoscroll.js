// A visible list keeps showing its newest message, unless the user has scrolled away. What rushes past is not read, and
// a list that the page has stopped moves on once nobody attends to it.

import { glance } from "./position.js";

export class AutoScroll {
  rushing = false; // messages leave the view faster than anybody reads
  #timer = 0;
  /** @type {{id: number, offset: number, wasFollowing: boolean} | undefined} */
  #stop;

  /**
   * @param {{anchor?: {id: number, offset: number}, atEnd: boolean}} viewport
   * @param {() => void} settled is called when a rush is over
   */
  constructor(viewport, settled) {
    this.viewport = viewport;
    this.settled = settled;
  }

  reset() {
    clearTimeout(this.#timer);
    this.rushing = false;
    this.#stop = undefined;
  }

  /** noteRush notes that a message has left the view just after it came, and reports whether a rush begins. */
  noteRush() {
    const begins = !this.rushing;
    this.rushing = true;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.rushing = false;
      this.settled();
    }, glance);
    return begins;
  }

  /**
   * noteStop notes that the page, and not the user, has put the view at the first unread message.
   * @param {boolean} wasFollowing the list has stopped because it was hidden; otherwise it was just opened
   */
  noteStop(wasFollowing) {
    const { anchor, atEnd } = this.viewport;
    this.#stop = anchor && !atEnd ? { ...anchor, wasFollowing } : undefined;
  }

  /**
   * resumes reports, once, that a stopped list is to show its newest message again.
   * @param {{visible: boolean, watching: boolean, idle: boolean}} page
   */
  resumes({ visible, watching, idle }) {
    const { anchor } = this.viewport;
    const stop = this.#stop;
    if (!stop || !visible) {
      return false;
    }
    const untouched = anchor?.id === stop.id && Math.abs(anchor.offset - stop.offset) < 2;
    const unattended = stop.wasFollowing ? !watching : idle;
    if (unattended || !untouched) {
      this.#stop = undefined;
    }
    return untouched && unattended;
  }
}
