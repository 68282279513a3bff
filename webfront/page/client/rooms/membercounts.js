// The number of members of each room that the user has opened.

import { ask, roomPath } from "../server/api.js";

/** @typedef {import("../server/api.js").Room} Room */

/** @param {Room} room @returns what changes with its roles, and when the user joins it */
const version = (room) => `${room.revision} ${room.visitor}`;

export class MemberCounts {
  /** @type {Map<string, {version: string, total: number}>} by room */
  #known = new Map();

  /** @param {(room: string) => void} changed */
  constructor(changed) {
    this.changed = changed;
  }

  /** @param {Room} room as the server had it when it counted @param {number} [total] */
  set(room, total = 0) {
    const before = this.#known.get(room.id);
    this.#known.set(room.id, { version: version(room), total });
    if (before && before.total !== total) {
      this.changed(room.id);
    }
  }

  /** @param {Room} room @returns its last known number, or 0. If the room has changed since, the server is asked. */
  of(room) {
    const known = this.#known.get(room.id);
    if (!known || !room.may_enter || room.gone) {
      return 0;
    }
    if (known.version !== version(room)) {
      known.version = version(room);
      this.#refresh(room, known.version);
    }
    return known.total;
  }

  /** @param {Room} room @param {string} asked its version */
  async #refresh(room, asked) {
    const answer = await ask("GET", roomPath(room.id) + "/members?count=true").catch(() => null);
    if (answer && version(room) === asked) {
      this.set(room, answer.total); // after a failure, the next entry into the room counts
    }
  }
}
