// How far the user has seen a topic feed. Each report is an event in the audit log, so reports are rare.

import { ask } from "../server/api.js";

const reportEvery = 30_000; // milliseconds

export class SeenMarker {
  #seen = 0;
  #reported = 0;
  #timer = 0;

  /** @param {string} id of the topic feed */
  constructor(id) {
    this.path = `/me/topic-feeds/${encodeURIComponent(id)}/seen`;
  }

  /** @param {number} offset up to which the user has seen the matches */
  advance(offset) {
    this.#seen = Math.max(this.#seen, offset);
    if (!this.#timer) {
      this.flush();
    }
  }

  /** flush reports at once. If the server is busy or away, the timer repeats the report. */
  flush() {
    if (this.#seen <= this.#reported) {
      return;
    }
    this.#reported = this.#seen;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = 0;
      this.flush();
    }, reportEvery);
    ask("POST", this.path, { up_to: this.#seen }, { keepalive: true }).catch((e) => {
      if (e.again) {
        this.#reported = 0;
      }
    });
  }

  /** close stops the timer, which must not report in the name of the next user. */
  close() {
    clearTimeout(this.#timer);
  }
}
