// Messages of other rooms that links and bookmarks refer to. Each is read from the server, which checks the right
// and records the read. A message is read again when it may have changed, if it is still drawn.

import { ask, fetchRoom, Refusal, roomPath } from "../server/api.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {{message?: Message | null, asked: boolean, wanted: boolean}} Entry
 */

const retryAfter = 5000; // milliseconds
const atOnce = 500; // messages that the server gives in one answer
const mostKept = 1000; // messages, beyond which those that are not drawn can be forgotten
const trustedFor = 60_000; // milliseconds, in rooms of which the stream tells nothing

/**
 * linksToMessages returns the messages that a text links to, each once. The host does not matter, because a pool has
 * several addresses. The server records the same links as forwards, in the same order (package forwards).
 * @param {{spans?: import("../server/api.js").Span[]}} text
 */
export function linksToMessages({ spans = [] }) {
  const found = new Map();
  for (const { type, url = "" } of spans) {
    const afterHost = url.replace(/^https?:\/\/[^/?#\s]+/iu, "");
    const parts = type === "link" && /^\/?#([\da-f-]{36})\/([1-9]\d{0,14})$/u.exec(afterHost);
    if (parts) {
      found.set(parts[1] + parts[2], { room: parts[1], id: Number(parts[2]) });
    }
  }
  return /** @type {{room: string, id: number}[]} */ ([...found.values()]);
}

export class LinkedMessages {
  /** @type {Map<string, {entries: Map<number, Entry>, readAt: number, name?: string}>} by room */
  #rooms = new Map();
  #scheduled = false;
  /** redraw must draw at once what shows these messages. */
  redraw = () => {};

  /** @param {{rooms: Map<string, import("../server/api.js").Room>}} state */
  constructor(state) {
    this.state = state;
  }

  /**
   * @param {string} room @param {number} id
   * @returns {Message | null | undefined} null: it is gone, or the user may not read it; undefined: it is on its way
   */
  get(room, id) {
    const known = this.#rooms.get(room) ?? { entries: new Map(), readAt: Date.now() };
    this.#rooms.set(room, known);
    const entry = known.entries.get(id) ?? { asked: false, wanted: true };
    known.entries.set(id, entry);
    entry.wanted = true;
    if (!entry.asked && !this.#scheduled) {
      this.#scheduled = true;
      queueMicrotask(() => this.#fetchWanted());
    }
    return entry.message;
  }

  /** @param {string} room from which a message was read */
  roomName(room) {
    return this.state.rooms.get(room)?.name ?? this.#rooms.get(room)?.name ?? "";
  }

  /**
   * told follows the stream. Of a room in the user's list it may tell only that something has changed.
   * @param {import("../server/api.js").Told} t
   */
  told(t) {
    if (t.type === "state") {
      this.#refresh([...this.#rooms.keys()]);
    } else if (t.type === "message" && t.message.replaces) {
      this.#changed(t.room, [t.message.replaces], Boolean(t.message.withdrawn));
    } else if (t.type === "removed") {
      this.#changed(t.room, t.messages, true);
    } else if (t.type === "revised" && t.messages && this.#isUnlisted(t.room)) {
      this.#changed(t.room, t.messages, true);
    } else if (t.type === "revised" && !t.messages) {
      this.#refresh([t.room], true);
    } else if (t.type === "aside") {
      this.#refresh(Object.keys(t.aside));
    } else if (t.type === "room" || t.type === "invited") {
      this.#refresh((t.rooms ?? []).map((room) => room.id));
    } else if (t.type === "cleared" || t.type === "expelled" || t.type === "gone") {
      this.#refresh(t.gone ?? [t.room], true);
    }
  }

  /** @param {string[]} rooms whose messages are on the screen. Those outside the user's list are read again in time. */
  poll(rooms) {
    const isOld = (/** @type {string} */ id) => Date.now() - (this.#rooms.get(id)?.readAt ?? 0) >= trustedFor;
    this.#refresh([...new Set(rooms)].filter((id) => this.#isUnlisted(id) && isOld(id)));
  }

  /** forgetUnlisted makes the next view read anew from rooms outside the user's list, whose changes nobody tells. */
  forgetUnlisted() {
    [...this.#rooms.keys()].filter((id) => this.#isUnlisted(id)).forEach((id) => this.#rooms.delete(id));
  }

  /** limitMemory forgets the messages that are no longer drawn, if there are many. */
  limitMemory() {
    const lists = [...this.#rooms.values()].map((known) => known.entries);
    if (lists.reduce((sum, entries) => sum + entries.size, 0) > mostKept) {
      lists.forEach((entries) => entries.forEach((entry) => (entry.wanted = false)));
      this.#keepDrawn(lists);
    }
  }

  /** @param {Map<number, Entry>[]} lists lose the entries that are still not wanted after drawing */
  #keepDrawn(lists) {
    this.redraw();
    lists.forEach((entries) => entries.forEach((entry, id) => entry.wanted || entries.delete(id)));
  }

  /** @param {string} id */
  #isUnlisted(id) {
    const room = this.state.rooms.get(id);
    return !room || room.visitor || room.gone;
  }

  /** @param {string} room @param {number[]} ids of first or newest versions @param {boolean} hide */
  #changed(room, ids, hide) {
    const affected = (/** @type {number} */ id, /** @type {Entry} */ { message }) =>
      message === undefined || [id, message?.id, message?.version].some((known) => ids.includes(known ?? 0));
    this.#refresh([room], hide, affected);
  }

  /**
   * refresh reads the messages again that are still drawn, and forgets the others. Answers on their way are void.
   * @param {string[]} rooms @param {boolean} [hide] the old texts go at once, even if the server does not answer
   * @param {(id: number, entry: Entry) => boolean} [affected]
   */
  #refresh(rooms, hide = false, affected = () => true) {
    const lists = rooms.flatMap((room) => this.#rooms.get(room)?.entries ?? []);
    let any = false;
    for (const entries of lists) {
      for (const [id, entry] of entries) {
        if (affected(id, entry)) {
          entries.set(id, { message: hide ? undefined : entry.message, asked: false, wanted: false });
          any = true;
        }
      }
    }
    if (any) {
      this.#keepDrawn(lists);
    }
  }

  #fetchWanted() {
    this.#scheduled = false;
    for (const [room, known] of this.#rooms) {
      const due = [...known.entries].filter(([, entry]) => !entry.asked).slice(0, atOnce);
      if (due.length > 0) {
        due.forEach(([, entry]) => (entry.asked = true));
        known.readAt = Date.now();
        this.#fetch(room, due, known);
      }
    }
  }

  /** @param {string} room @param {[number, Entry][]} due @param {{name?: string}} known */
  async #fetch(room, due, known) {
    const answer = await ask("GET", `${roomPath(room)}/posts?ids=${due.map(([id]) => id)}`).catch((e) => e);
    if (answer instanceof Refusal && answer.again) {
      setTimeout(() => this.#refresh([room], false, (_, entry) => due.some(([, e]) => e === entry)), retryAfter);
      return;
    }
    /** @type {Message[]} */
    const found = answer.messages ?? [];
    if (found.length > 0 && !this.roomName(room)) {
      known.name = (await fetchRoom(room).catch(() => null))?.name;
    }
    due.forEach(([id, entry]) => (entry.message = found.find((m) => m.id === id || m.version === id) ?? null));
    this.redraw();
  }
}
