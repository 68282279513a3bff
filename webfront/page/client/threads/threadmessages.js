// The messages of one thread. They are read once, and then follow the events of the stream.

import { ask, roomPath } from "../server/api.js";
import { isUpTo, Timeline } from "../messages/timeline.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {Pick<Message, "id" | "version" | "thread_only">} Outlined a reply without its content
 * @typedef {{root: number, messages: Message[], earlier?: number, replies?: import("../server/api.js").Replies,
 *   followed?: import("../server/api.js").FollowedThread, outline?: Outlined[]}} Page
 * @typedef {(root: number, before: number) => boolean} Needs whether the replies before one have to be read too
 */

const maxPages = 10; // that are read at once, with 100 replies each

export class ThreadMessages {
  loaded = false;
  earlier = 0; // there are replies before the one with this id that are not read yet
  /** @type {Page["followed"]} what the thread was to the user when it was read */
  followed;
  /** @type {Outlined[]} the replies of others before earlier, if more were needed than are read at once */
  outline = [];
  #turn = 0; // an answer to an earlier request may have a text that is removed
  #expiredUntil = ""; // up to this time, the room's timeline may have replies that retention has removed
  #requests = 0; // that are on their way
  /** @type {Timeline} has copies of the messages, and applies edits and removals to them */
  #own;

  /** @param {Timeline} line of the room @param {number} root id of the first message, or of a reply until load */
  constructor(line, root) {
    this.line = line;
    this.root = root;
    this.#own = new Timeline(line.room, true);
  }

  /**
   * @param {boolean} [earlier] read the replies before those that are here, and not the newest ones
   * @param {Needs} [needs]
   */
  async load(earlier = false, needs = () => false) {
    const turn = earlier ? this.#turn : ++this.#turn;
    const newest = this.line.room.last;
    /** @type {Needs} */
    const goOn = (root, before) => turn === this.#turn && needs(root, before);
    this.#requests++;
    const thread = await this.#readPages(earlier ? this.earlier : 0, goOn).finally(() => this.#requests--);
    if (turn !== this.#turn) {
      return;
    }
    if (!earlier) {
      const read = new Set(thread.messages.map((m) => m.id));
      this.#own.messages = this.#own.messages.filter((m) => m.id > newest && !read.has(m.id)); // were heard meanwhile
    }
    this.#own.add(thread.messages);
    this.line.related.read(thread.messages);
    if (thread.replies) {
      this.line.related.replied(thread.root, thread.replies);
    }
    this.root = thread.root;
    this.followed = thread.followed;
    this.earlier = thread.earlier ?? 0;
    this.outline = thread.outline ?? (earlier ? this.outline.filter((m) => m.id < this.earlier) : []);
    this.loaded = true;
  }

  /**
   * readPages reads backwards, and returns all pages as one.
   * @param {number} before id of a reply; 0: begin with the newest ones @param {Needs} needs
   * @returns {Promise<Page>}
   */
  async #readPages(before, needs) {
    const path = `${roomPath(this.line.room.id)}/posts/${this.root}/thread`;
    /** @type {Page} */
    let all = await ask("GET", before > 0 ? path + "?before=" + before : path);
    for (let pages = 1; pages < maxPages && all.earlier && needs(all.root, all.earlier); pages++) {
      const outline = pages === maxPages - 1 ? "&outline=true" : "";
      /** @type {Page} */
      const page = await ask("GET", path + "?before=" + all.earlier + outline);
      const later = all.messages.filter((m) => m.id !== page.root); // each page has the first message
      all = { ...page, messages: [...page.messages, ...later] };
    }
    return all;
  }

  /**
   * told takes an event of the stream.
   * @param {import("../server/api.js").Told} t
   * @returns whether the thread must be read again
   */
  told(t) {
    if (t.room !== this.line.room.id) {
      return t.type === "state"; // the connection is back
    }
    switch (t.type) {
      case "message":
        this.heard(t.message);
        return false;
      case "removed":
        this.#own.removed(t.messages, t.text, t.spans);
        this.outline = this.outline.filter((m) => t.text || !t.messages.includes(m.version ?? m.id));
        return this.#requests > 0;
      case "cleared":
        this.#own.messages = [];
        this.outline = [];
        this.earlier = 0;
        return true;
      case "expired": {
        const count = this.#own.messages.length;
        this.#own.messages = this.#own.messages.filter((m) => !isUpTo(m, t.until));
        this.#expiredUntil = t.until;
        return this.#own.messages.length < count || this.earlier > 0 || this.#requests > 0;
      }
      default:
        return false;
    }
  }

  /** @param {Message} m is a new message or a correction in the room */
  heard(m) {
    if (m.replaces) {
      this.#own.correct({ ...m });
      this.#correctOutline(m);
    } else {
      this.#take(m);
    }
  }

  /** @param {Message} correction */
  #correctOutline({ id, replaces, withdrawn }) {
    const reply = this.outline.find((m) => m.id === replaces);
    if (withdrawn) {
      this.outline = this.outline.filter((m) => m !== reply);
    } else if (reply) {
      reply.version = id;
    }
  }

  /** @param {Message} m is added if it belongs to the thread */
  #take(m) {
    if (m.thread === this.root || this.#has(m.reply_to)) {
      this.#own.add([{ ...m }]);
    }
  }

  /** @param {number | undefined} id */
  #has(id) {
    return id !== undefined && (id === this.root || this.find(id) !== undefined);
  }

  /** @param {number | undefined} id */
  find(id) {
    return this.#own.find(id);
  }

  /** count is the number of replies, with those that are not loaded. */
  get count() {
    const all = this.earlier > 0 ? this.line.related.replies(this.root) : undefined;
    return all?.count ?? this.current().replies.length;
  }

  /** current returns what there is to show. The room can have replies before the stream has them. */
  current() {
    const last = this.#own.messages.reduce((id, m) => Math.max(id, m.id), this.root);
    const later = this.line.messages.filter((m) => m.id > last && !m.replaces && !m.hidden);
    later.filter((m) => !isUpTo(m, this.#expiredUntil)).forEach((m) => this.#take(m));
    return {
      first: this.find(this.root),
      replies: this.#own.messages.filter((m) => m.id !== this.root && !m.withdrawn && !m.erased),
      unsent: this.line.unsent.filter((d) => d.foldedUnder === this.root || this.#has(d.replaces ?? d.reply_to)),
    };
  }
}
