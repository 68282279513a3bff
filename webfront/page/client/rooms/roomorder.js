// The order of the list of rooms: unread direct conversations, favourites, the user's own sections, rooms, and the
// other direct conversations.

import { compare } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

/** @param {string} id of one of the user's sections @returns its key, which no built-in section has */
export const ownKey = (id) => "own " + id;

export class RoomOrder {
  /** @type {Map<string, {message: number, time: number}>} the newest message of each direct conversation */
  #activity = new Map();
  #latest = 0; // the highest of those times
  /** @type {Set<string>} the ids in the section of unread direct conversations */
  #waiting = new Set();
  /** @type {Map<string, number>} the position of each direct conversation among them, when they last moved */
  #places = new Map();
  held = false; // the pointer is over the list, so direct conversations keep their places, and new ones come last

  /**
   * begin takes the times that the server sends at the start of a connection.
   * @param {Room[]} rooms @param {Record<string, string>} [times] of the newest message, by room
   */
  begin(rooms, times = {}) {
    for (const room of rooms.filter((r) => r.direct)) {
      const time = Date.parse(times[room.id]) || 0;
      this.#activity.set(room.id, { message: room.last_new, time });
      this.#latest = Math.max(this.#latest, time);
    }
  }

  /**
   * timeOf returns when a conversation was last active. A message that arrives later counts as newer than all others,
   * whatever the clock of this device says.
   * @param {Room} room
   */
  #timeOf(room) {
    let known = this.#activity.get(room.id);
    if (!known || known.message < room.last_new) {
      known = { message: room.last_new, time: ++this.#latest };
      this.#activity.set(room.id, known);
    }
    return known.time;
  }

  /**
   * arrange sorts rooms into sections. The open conversation stays in its section, so it does not move while it is
   * read.
   * @param {Room[]} all @param {string | null} current @param {(room: Room) => boolean} isUnread
   * @param {import("../server/api.js").Section[]} [own]
   * @returns {Record<string, Room[]>} by the keys of the sections, in their order
   */
  arrange(all, current, isUnread, own = []) {
    const byName = [...all].sort((a, b) => compare(a.name, b.name));
    const timed = byName.filter((r) => r.direct).map((room) => ({ room, time: this.#timeOf(room) }));
    const direct = timed.sort((a, b) => b.time - a.time).map(({ room }) => room);
    // The pointer may be there before the first rooms are.
    if (this.held && this.#places.size > 0) {
      direct.forEach(({ id }) => this.#places.has(id) || this.#places.set(id, this.#places.size));
      direct.sort((a, b) => Number(this.#places.get(a.id)) - Number(this.#places.get(b.id)));
    } else {
      const waits = (/** @type {Room} */ r) => (r.id === current ? this.#waiting.has(r.id) : isUnread(r));
      this.#waiting = new Set(direct.filter(waits).map((r) => r.id));
      this.#places = new Map(direct.map((r, i) => [r.id, i]));
    }
    const homes = new Map(own.flatMap(({ id, rooms = [] }) => rooms.map((room) => [room, id])));
    const within = (/** @type {Room[]} */ rooms, /** @type {string | undefined} */ section) =>
      rooms.filter((r) => homes.get(r.id) === section && !this.#waiting.has(r.id));
    const others = within(byName, undefined);
    return {
      waiting: direct.filter((r) => this.#waiting.has(r.id)),
      favourites: others.filter((r) => r.followed),
      ...Object.fromEntries(own.map(({ id }) => [ownKey(id), within(byName, id)])),
      rooms: others.filter((r) => !r.followed && !r.direct),
      direct: within(direct, undefined).filter((r) => !r.followed),
    };
  }
}
