// The messages of one thread. They are read once, and then follow the events of the stream. Of the replies that are
// far from the user's place, only the ids are kept.

import { ask, roomPath } from "../server/api.js";
import { isUpTo, Timeline } from "../messages/timeline.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {Pick<Message, "id" | "version" | "thread_only">} Outlined a reply without its content
 * @typedef {{root: number, messages: Message[], earlier?: number, replies?: import("../server/api.js").Replies,
 *   followed?: import("../server/api.js").FollowedThread, outline?: Outlined[]}} Page
 * @typedef {(root: number, before: number) => boolean} Needs whether the replies before one have to be read too
 */

const perPage = 100; // replies in one answer of the server
const maxPages = 10; // that are read at once
const keptReplies = maxPages * perPage; // are left when there are more than maxReplies
export const maxReplies = 1200;
export const maxOutlined = 10_000; // replies of which only the ids are kept, before and after the loaded ones

export class ThreadMessages {
  loaded = false;
  earlier = 0; // there are replies before the one with this id that are not read yet
  /** @type {Page["followed"]} what the thread was to the user when it was read */
  followed;
  /** @type {Outlined[]} the replies of others before earlier, if more were needed than are read at once */
  outline = [];
  /** @type {(Outlined & {canBeUnread: boolean})[]} all replies after the loaded ones */
  later = [];
  /** @type {Message[]} those of later that have arrived during a request, whose answer may lack them */
  #arrivals = [];
  #turn = 0; // an answer to an earlier request may have a text that is removed
  #expiredUntil = ""; // up to this time, the room's timeline may have replies that have expired
  #requests = 0; // that are on their way
  /** @type {Timeline} has copies of the messages, and applies edits and removals to them */
  #own;

  /**
   * @param {Timeline} line of the room @param {number} root id of the first message, or of a reply until load
   * @param {string} user the reader's address
   */
  constructor(line, root, user) {
    this.user = user;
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
    if (!earlier) {
      this.#arrivals = [];
    }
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
    if (!earlier) {
      this.later = [];
      this.#arrivals.splice(0).forEach((m) => this.#take(m));
    }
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

  /** loadLater reads the next page of the replies after the loaded ones. */
  async loadLater() {
    const turn = this.#turn;
    const wanted = this.later.slice(0, perPage).map((m) => m.id);
    if (wanted.length === 0) {
      return;
    }
    const [first, last] = [wanted[0], Math.max(...wanted)];
    this.#requests++;
    const page = await this.#readPages(last + 1, (_, before) => before > first).finally(() => this.#requests--);
    if (turn === this.#turn) {
      this.#own.add(page.messages.filter((m) => m.id >= first));
      this.line.related.read(page.messages);
      this.later = this.later.filter((m) => m.id > last);
    }
  }

  /**
   * narrow keeps only the ids of the replies that are farthest from one, if too many are loaded.
   * @param {number} id of the reply that stays in the middle; Infinity keeps the newest ones
   */
  narrow(id) {
    if (this.#requests > 0) {
      return; // the answer must join the loaded replies without a gap
    }
    this.#arrivals = [];
    const replies = this.#own.messages.filter((m) => m.id !== this.root);
    if (replies.length <= maxReplies) {
      return;
    }
    const middle = replies.filter((m) => m.id < id).length;
    const from = Math.max(Math.min(middle - keptReplies / 2, replies.length - keptReplies), 0);
    const kept = replies.slice(from, from + keptReplies);
    if (from > 0) {
      const dropped = this.#outlined(replies.slice(0, from)).filter((m) => m.canBeUnread);
      this.outline = [...this.outline, ...dropped].slice(-maxOutlined);
      this.earlier = kept[0].id;
    }
    this.later = [...this.#outlined(replies.slice(from + keptReplies)), ...this.later];
    this.#own.messages = [...this.#own.messages.filter((m) => m.id === this.root), ...kept];
  }

  /** @param {Message[]} replies */
  #outlined(replies) {
    return replies
      .filter((m) => !m.withdrawn && !m.erased)
      .map(({ id, version, thread_only, importer, by }) => ({
        id,
        version,
        thread_only,
        canBeUnread: !importer && by.address !== this.user,
      }));
  }

  /** @param {(m: Outlined) => boolean} isGone */
  #dropOutlined(isGone) {
    this.outline = this.outline.filter((m) => !isGone(m));
    this.later = this.later.filter((m) => !isGone(m));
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
        this.#dropOutlined((m) => !t.text && t.messages.includes(m.version ?? m.id));
        return this.#requests > 0;
      case "cleared":
        this.#own.messages = [];
        this.#dropOutlined(() => true);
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
    const reply = [...this.outline, ...this.later].find((m) => m.id === replaces);
    if (withdrawn) {
      this.#dropOutlined((m) => m === reply);
    } else if (reply) {
      reply.version = id;
    }
  }

  /** @param {Message} m is added if it belongs to the thread */
  #take(m) {
    if (m.thread !== this.root && !this.#has(m.reply_to)) {
      return;
    }
    if (m.id < (this.later[0]?.id ?? Infinity)) {
      this.#own.add([{ ...m }]);
    } else if (!this.later.some((known) => known.id === m.id)) {
      const next = this.later.findIndex((known) => known.id > m.id); // the user's own can overtake the stream
      this.later.splice(next < 0 ? this.later.length : next, 0, ...this.#outlined([m]));
      if (this.#requests > 0) {
        this.#arrivals.push(m);
      }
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
    return all?.count ?? this.current().replies.length + this.later.length;
  }

  /** current returns what there is to show. The room can have replies before the stream has them. */
  current() {
    const last = this.#own.messages.reduce((id, m) => Math.max(id, m.id), this.later.at(-1)?.id ?? this.root);
    const later = this.line.messages.filter((m) => m.id > last && !m.replaces && !m.hidden);
    later.filter((m) => !isUpTo(m, this.#expiredUntil)).forEach((m) => this.#take(m));
    return {
      first: this.find(this.root),
      replies: this.#own.messages.filter((m) => m.id !== this.root && !m.withdrawn && !m.erased),
      unsent: this.line.unsent.filter((d) => d.foldedUnder === this.root || this.#has(d.replaces ?? d.reply_to)),
    };
  }
}
