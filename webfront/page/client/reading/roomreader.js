// A room in the reading list: where its view begins, which messages it loads, and how its read marker moves.

import { floatDay } from "../messages/dividers.js";
import { say } from "../languages/words.js";
import { RoomPosition } from "./roomposition.js";
import { unread } from "./unread.js";

/** @typedef {import("./readinglist.js").Goal} Goal @typedef {import("./readingplace.js").Place} Place */

/** RoomReader lasts as long as one room is shown. It is a Reader of readinglist.js. */
export class RoomReader {
  #fetching = false; // older or newer messages are being fetched
  #hasReadOn = false; // the user has read unread messages in this view

  /**
   * @param {import("../messages/conversation.js").Conversation} conversation
   * @param {number | null} target the message to begin at; null: the first unread one
   * @param {Place} [place] where the user was before
   */
  constructor(conversation, target, place) {
    this.conversation = conversation;
    this.state = conversation.state;
    this.on = conversation.on;
    this.list = conversation.readingList;
    this.position = new RoomPosition(this.state.me.address, target, place);
  }

  get loaded() {
    return Boolean(this.state.room && this.state.line);
  }

  /** line must only be used if loaded is true. */
  get #line() {
    return /** @type {import("../messages/timeline.js").Timeline} */ (this.state.line);
  }

  get partial() {
    return this.#line.apart || this.#line.wanted !== null;
  }

  get covered() {
    return this.conversation.panel.covering || !this.#line.begun;
  }

  /** awaited has the messages that count as seen only once they were in view: urgent ones, and new matches. */
  get #awaited() {
    return this.state.awaitedIn(this.#line.room.id);
  }

  /** sought is the message at which the view is to begin, until it is shown. */
  get sought() {
    const { resumed, target } = this.position;
    return this.list.placed ? null : (resumed?.id ?? target);
  }

  /** @returns {Place | null} where the user is; null: no messages are shown yet */
  get place() {
    const { room } = this.state;
    const { anchor, atEnd } = this.list.viewport;
    if (!room || !this.list.placed || !anchor) {
      return null;
    }
    const left = unread(room) > 0;
    const message = atEnd && !left ? null : anchor.id;
    const { read, rewinds } = room;
    const visited = this.position.target !== null && !this.#hasReadOn;
    return { room: room.id, message, offset: anchor.offset, read, rewinds, unread: left, visited, atEnd };
  }

  /** catchingUp reports whether the view has got as far as the unread messages. */
  get catchingUp() {
    const { room } = this.state;
    if (!room || !this.loaded || unread(room) === 0) {
      return false;
    }
    return (this.#inOrder(this.list.viewport.onScreen().begun).at(-1) ?? 0) >= room.read;
  }

  /** @param {number[]} ids @returns those that tell the place of their message, unlike those of imported ones */
  #inOrder(ids) {
    return ids.filter((id) => !this.#line.byTime(this.#line.find(id)));
  }

  contents() {
    const { visible, newest, room, live } = this.#line;
    const incoming = visible.filter((m) => m.id <= newest && !m.importer && m.by.address !== this.state.me.address);
    return { incoming: incoming.map((m) => m.id), firstUnread: room.read + 1, heard: live };
  }

  /** @param {number} newFrom */
  draw(newFrom) {
    const { conversation, state, position } = this;
    const line = this.#line;
    const editing = conversation.composer.edit?.id;
    conversation.list.show({ line, me: state.me, newAfter: newFrom - 1, target: position.target, editing });
    position.shown(line);
    line.related.fetch().then((again) => again && line === state.line && conversation.show());
  }

  /**
   * begin returns where the user was, the target, the first unread message, or the end.
   * @param {Goal} goal
   */
  begin(goal) {
    const { list, position } = this;
    const line = this.#line;
    if (!line.begun || line.wanted !== null) {
      return undefined;
    }
    if (this.sought === null && !list.line && !line.current && !line.apart) {
      list.viewport.toEnd(); // until the unread messages are here
      return undefined;
    }
    const missing = position.aim(line, this.state.urgentIn(line.room.id));
    if (missing !== null) {
      this.#showAround(missing);
      return undefined;
    }
    if (this.#followIntoThread()) {
      return undefined;
    }
    const { target, resumed } = position;
    if (resumed) {
      return { ...resumed, id: line.nearest(resumed.id) };
    }
    const id = target === null ? undefined : this.#nearestToLink(target);
    if (id) {
      this.conversation.linkFocus.give("room", list.viewport.find(id));
      return { id };
    }
    return list.line ? goal : "end";
  }

  /** @param {number} id of a message that may have to be fetched */
  #showAround(id) {
    const shown = this.#line.around(id).then(() => this.conversation.show());
    shown.catch(() => {}); // the next connection enters the room again
  }

  /** @param {number} target */
  #nearestToLink(target) {
    if (!this.list.viewport.find(target)) {
      this.conversation.tell(say("The message that the link leads to is no longer here."));
      if (this.#awaited.includes(target)) {
        this.on.saw(this.#line.room.id, [target]); // any other id may be that of a message which is still to come
      }
    }
    return this.#line.nearest(target);
  }

  /**
   * followIntoThread aims at the first message of a thread in the place of a folded reply. After a link, it also opens
   * that thread.
   * @returns whether the view is drawn again before it can be placed
   */
  #followIntoThread() {
    const { position, conversation } = this;
    const { target } = position;
    const line = this.#line;
    if (target === null || position.resumed || !line.room.folds || line.find(target)) {
      return false;
    }
    const reply = line.related.message(target);
    if (reply === undefined) {
      line.related.fetch().then((fetched) => fetched && conversation.show());
      return true;
    }
    const root = reply?.in_thread && reply.thread;
    if (root) {
      position.target = root;
      const { box } = conversation.composer;
      const keepFocus = document.activeElement === box && box.value !== "";
      const open = () => this.on.openThread(root, { target: reply.id, keepFocus });
      queueMicrotask(() => position === conversation.reader.position && position.linked && open());
      this.#showAround(root);
    }
    return Boolean(root);
  }

  /** @param {"unread" | "end"} goal */
  seek(goal) {
    this.position = new RoomPosition(this.state.me.address, null);
    this.position.forgetTarget();
    this.#line.latest(goal === "end");
    this.on.refill(this.#line.room.id);
  }

  /** @param {"top" | "bottom"} edge */
  async loadAt(edge) {
    const line = this.#line;
    if (!line.begun || line.wanted !== null || this.#fetching || (edge === "top" && line.whole)) {
      return;
    }
    this.#fetching = true;
    await (edge === "top" ? line.older() : line.newer()).catch(() => {});
    this.#fetching = false;
    this.conversation.show();
  }

  /** @param {number} id */
  narrow(id) {
    this.#line.narrow(id);
  }

  /** @param {import("./readinglist.js").Screen | null} screen */
  see(screen) {
    const { position } = this;
    const line = this.#line;
    floatDay(this.list.view);
    this.#seeAwaited(screen?.begun ?? []);
    if (!screen) {
      position.lookAway();
      return;
    }
    position.see(line, screen);
    const upTo = position.readUpTo(line);
    this.#hasReadOn ||= upTo > line.room.read;
    this.on.read(line.room, upTo);
  }

  /**
   * seeAwaited reports the awaited messages that are in view, and points to the urgent ones that are not.
   * @param {number[]} inView
   */
  #seeAwaited(inView) {
    const { position } = this;
    const { viewport, signposts } = this.list;
    const line = this.#line;
    const { room } = line;
    const meet = (/** @type {number[]} */ ids) => position.meet(line, ids, (id) => viewport.side(id));
    const urgent = meet(this.state.urgentIn(room.id));
    const versions = new Set(inView.flatMap((id) => [id, line.find(id)?.version]));
    const others = meet(this.#awaited.filter((id) => versions.has(id) && !urgent.seen.includes(id)));
    const seen = [...urgent.seen, ...others.seen].filter((id) => inView.includes(position.placeOf(line, id)));
    if (seen.length > 0) {
      this.on.saw(room.id, seen);
    }
    const linked = room.history ? urgent : { above: [], below: [], folded: [] };
    signposts.showUrgent(room.id, { ...linked, below: viewport.atEnd && !line.apart ? [] : linked.below });
  }

  /** @param {boolean} looking */
  countUnread(looking) {
    const line = this.#line;
    const { read } = line.room;
    if (unread(line.room) === 0) {
      return { above: 0, below: 0, any: false };
    }
    const { address } = this.state.me;
    const { begun, ended } = this.list.viewport.onScreen();
    const [top = 0] = this.#inOrder(begun);
    const above = looking ? this.position.unreadAbove(line) : top && line.countUnseen(read, top, address);
    const below = line.countUnseen(Math.max(read, ...this.#inOrder(ended)), Infinity, address);
    return { above, below, any: true, beforeUnread: below > 0 && !this.catchingUp };
  }

  /** skip lets all messages count as read, but not the awaited ones. */
  skip() {
    const { room } = this.#line;
    this.on.skip(room);
    this.position.forgetTarget();
    history.replaceState(history.state, "", "#" + room.id); // the address has led to another message
  }

  /** markAsRead reads all messages and replies of the room. */
  markAsRead() {
    const { room } = this.#line;
    this.on.skip(room);
    this.on.saw(room.id, this.#awaited);
    this.on.readReplies(room);
  }

  /** @param {number} read the room's marker, after messages were marked as unread */
  rewound(read) {
    this.list.position.newFrom = read + 1;
    this.position.lookAway();
  }
}
