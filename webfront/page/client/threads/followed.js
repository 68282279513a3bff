// The threads that the user follows, and which of their replies are unread. The server keeps one read position for
// each thread. This tab adds the replies that were in view since, because the server learns of them later.

/** @typedef {import("../server/api.js").FollowedThread} FollowedThread */

/** @param {string} room @param {number} root */
const keyOf = (room, root) => room + "/" + root;

export class FollowedThreads {
  /** @type {Map<string, FollowedThread>} */
  #told = new Map();
  /** @type {Map<string, Set<number>>} the unread replies that were in view */
  #seen = new Map();

  /** @param {FollowedThread[]} unread all threads with unread replies, with which a stream begins */
  begin(unread) {
    this.#told.forEach((thread, key) => this.#told.set(key, { ...thread, from: 0, unread: 0, offset: 0 }));
    unread.forEach((thread) => this.take(thread));
  }

  /** @param {FollowedThread} thread as the server has it, unless this tab has heard something newer */
  take(thread) {
    const key = keyOf(thread.room, thread.root);
    if (thread.offset >= (this.#told.get(key)?.offset ?? 0)) {
      this.#told.set(key, thread);
      // What the server takes for read can be marked as unread again, on any device.
      this.keepSeen(thread.room, thread.root, (id) => id >= (thread.from || Infinity));
    }
  }

  /** @param {string} room @param {number} root @param {(id: number) => boolean} keeps a reply that was in view */
  keepSeen(room, root, keeps) {
    const seen = this.#seen.get(keyOf(room, root));
    seen?.forEach((id) => keeps(id) || seen.delete(id));
  }

  /** @param {string} room @param {number} root */
  follows(room, root) {
    return this.#told.get(keyOf(room, root))?.following ?? false;
  }

  /** @param {string} room @param {number} root @returns the id from which replies may be unread */
  unreadFrom(room, root) {
    return this.#told.get(keyOf(room, root))?.from || Infinity;
  }

  /** @param {string} room @param {number} root @param {number} id of a folded reply of somebody else */
  isUnread(room, root, id) {
    return id >= this.unreadFrom(room, root) && !this.#seen.get(keyOf(room, root))?.has(id);
  }

  /** @param {string} room @param {number} root @returns the number of its unread replies */
  unread(room, root) {
    const key = keyOf(room, root);
    const from = this.unreadFrom(room, root);
    const seen = [...(this.#seen.get(key) ?? [])].filter((id) => id >= from);
    return Math.max((this.#told.get(key)?.unread ?? 0) - seen.length, 0);
  }

  /** withUnread has the threads in which the server knows of unread replies. */
  get withUnread() {
    return [...this.#told.values()].filter((thread) => thread.unread);
  }

  /** @param {(room: string) => boolean} counts @returns the number of unread replies in those rooms */
  total(counts) {
    const threads = this.withUnread.filter((thread) => counts(thread.room));
    return threads.reduce((sum, { room, root }) => sum + this.unread(room, root), 0);
  }

  /**
   * see notes that some replies were in view. The read position cannot pass a reply that was not.
   * @param {string} room
   * @param {number} root
   * @param {number[]} inView
   * @param {{replies: number[], from: number}} known all folded replies of others from an id on, ascending
   * @returns {number} the reply up to which all are read now; 0: the position stays
   */
  see(room, root, inView, known) {
    const key = keyOf(room, root);
    const from = this.unreadFrom(room, root);
    const seen = new Set([...(this.#seen.get(key) ?? []), ...inView].filter((id) => id >= from));
    this.#seen.set(key, seen);
    if (from < known.from) {
      return 0;
    }
    const due = known.replies.filter((id) => id >= from);
    const firstUnseen = due.findIndex((id) => !seen.has(id));
    return (firstUnseen < 0 ? due.at(-1) : due[firstUnseen - 1]) ?? 0;
  }
}
