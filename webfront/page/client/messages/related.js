// What belongs to the messages of a room and is not in them: their reactions and numbers of replies, and the
// messages that replies and pins refer to. Those are never copies that stay: what may have changed is forgotten,
// and read again when it is shown.

import { ask, Refusal, roomPath } from "../server/api.js";

/** @typedef {import("../server/api.js").Message} Message @typedef {import("../server/api.js").Reactions} Reactions */

const most = 1000; // messages whose reactions are known, and that were read apart
const atOnce = 500; // messages that the server gives in one answer
const retryAfter = 2000; // milliseconds

export class Related {
  /** @type {Map<number, Reactions & {mineAt: number}>} mineAt: the offset as of which the user's own are known */
  #reactions = new Map();
  /** @type {Map<number, import("../server/api.js").Replies>} by the id of the first message of a thread */
  #replies = new Map();
  /** @type {Map<number, {message?: Message | null, asked?: boolean}>} */
  #apart = new Map();

  /** @param {{room: import("../server/api.js").Room, find: (id: number) => Message | undefined}} line */
  constructor(line) {
    this.line = line;
  }

  /** @param {number} id @returns another object whenever they have changed */
  reactions(id) {
    return this.#reactions.get(id);
  }

  /**
   * reacted takes the reactions to a message from the stream or from an answer, whichever comes first.
   * @param {number} id @param {Reactions} told
   */
  reacted(id, told) {
    const known = this.#reactions.get(id) ?? { offset: 0, list: [], mineAt: 0 };
    const [newer, own] = [told.offset > known.offset, told.mine && told.offset > known.mineAt];
    if (newer || own) {
      this.#reactions.set(id, {
        ...known,
        ...(newer && { offset: told.offset, list: told.list }),
        ...(own && { mine: told.mine, mineAt: told.offset }),
      });
    }
    if (this.#reactions.size > most) {
      this.#reactions = new Map([...this.#reactions].filter(([other]) => other === id || this.line.find(other)));
    }
  }

  /** @param {number} id of the first message of a thread @returns another object whenever they have changed */
  replies(id) {
    return this.#replies.get(id);
  }

  /**
   * replied takes the number of replies in a thread from the stream or from an answer, whichever is newer.
   * @param {number} id of its first message @param {import("../server/api.js").Replies} told
   */
  replied(id, told) {
    if (told.offset > (this.#replies.get(id)?.offset ?? 0)) {
      this.#replies.set(id, told);
    }
    if (this.#replies.size > most) {
      this.#replies = new Map([...this.#replies].filter(([other]) => other === id || this.line.find(other)));
    }
  }

  /** @param {Message[]} list from the history */
  read(list) {
    list.forEach((m) => m.reactions && this.reacted(m.replaces ?? m.id, m.reactions));
    list.forEach((m) => m.replies && this.replied(m.replaces ?? m.id, m.replies));
  }

  /**
   * message returns a message of the room, also one that the timeline does not have.
   * @param {number} id
   * @returns {Message | null | undefined} null: it is gone, or may not be read; undefined: fetch has to ask for it
   */
  message(id) {
    const here = this.line.find(id);
    if (here || !this.line.room.history) {
      return here && !here.hidden ? here : null;
    }
    const entry = this.#apart.get(id) ?? {};
    this.#apart.set(id, entry);
    return entry.message;
  }

  /** @param {number} [id] of a message that has changed; without it any may have */
  forget(id) {
    if (id === undefined) {
      this.#apart.clear();
    } else {
      this.#apart.delete(id);
    }
  }

  /** fetch reads the messages that are wanted, and reports whether to draw again. What was forgotten meanwhile stays forgotten. */
  async fetch() {
    const wanted = [...this.#apart].filter(([, entry]) => !entry.asked).slice(0, atOnce);
    if (wanted.length === 0) {
      return false;
    }
    [...this.#apart.keys()].slice(0, -most).forEach((id) => this.#apart.delete(id));
    wanted.forEach(([, entry]) => (entry.asked = true));
    /** @type {Message[]} */
    let found = [];
    try {
      found = (await ask("GET", roomPath(this.line.room.id) + "/posts?ids=" + wanted.map(([id]) => id))).messages;
    } catch (e) {
      if (e instanceof Refusal && e.again) {
        await new Promise((done) => {
          setTimeout(done, retryAfter);
        });
        wanted.forEach(([, entry]) => (entry.asked = false));
        return true;
      }
    }
    wanted.forEach(([id, entry]) => (entry.message = found.find((m) => m.id === id || m.version === id) ?? null));
    return true;
  }
}
