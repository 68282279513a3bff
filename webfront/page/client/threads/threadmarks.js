// What the user does with threads, and tells the server for all devices: following and reading.

import { ask, roomPath } from "../server/api.js";
import { failed } from "../reading/marks.js";

const tellEvery = 2000; // milliseconds: each read position is an event

export class ThreadMarks {
  /** @type {Map<string, {room: string, root: number, read: number}>} the positions that the server lacks */
  #untold = new Map();
  #timer = 0;
  #toldAt = 0;
  /** @type {Promise<unknown>} the positions that are on their way */
  #sent = Promise.resolve();

  /** @param {import("./followed.js").FollowedThreads} followed @param {(room: string) => void} changed */
  constructor(followed, changed) {
    this.followed = followed;
    this.changed = changed;
  }

  /**
   * @param {string} room @param {number} root
   * @param {{following?: boolean, read?: number, unread_from?: number}} change
   */
  async #send(room, root, change) {
    const path = `${roomPath(room)}/posts/${root}/thread`;
    this.followed.take(await ask("PUT", path, change, { keepalive: true }));
    this.changed(room);
  }

  /** @param {string} room @param {number} root @param {boolean} following */
  follow(room, root, following) {
    return this.#send(room, root, { following }).catch(failed);
  }

  /** @param {string} room @param {number} root @param {number} upTo id of a reply, which need not be seen */
  markAsRead(room, root, upTo) {
    return this.#send(room, root, { read: upTo }).catch(failed);
  }

  /** @param {string} room @param {number} root @param {number} first reply that is unread again */
  async markAsUnread(room, root, first) {
    await this.flush(); // a read position must not overtake
    this.followed.keepSeen(room, root, (id) => id < first);
    await this.#send(room, root, { unread_from: first }).catch(failed);
  }

  /** @param {string} room @param {number} root @param {number} read id of the reply up to which all were in view */
  read(room, root, read) {
    this.#queue(room, root, read);
    const wait = Math.max(this.#toldAt + tellEvery - Date.now(), 0); // a large negative delay would wrap around
    this.#timer ||= setTimeout(() => this.flush(), wait);
  }

  /** @param {string} room @param {number} root @param {number} read */
  #queue(room, root, read) {
    const key = room + "/" + root;
    this.#untold.set(key, { room, root, read: Math.max(read, this.#untold.get(key)?.read ?? 0) });
  }

  /** flush tells the server at once. */
  async flush() {
    this.close();
    this.#toldAt = Date.now();
    const due = [...this.#untold.values()];
    this.#untold.clear();
    const tell = (/** @type {typeof due[0]} */ { room, root, read }) =>
      this.#send(room, root, { read }).catch((e) => e.again && this.read(room, root, read));
    this.#sent = Promise.all([this.#sent, ...due.map(tell)]).then(() => {});
    await this.#sent;
  }

  close() {
    clearTimeout(this.#timer);
    this.#timer = 0;
  }
}
