// What this tab knows of the user's rooms. Chat writes what the server tells; the parts of the page draw from it.

import { FollowedThreads } from "../threads/followed.js";
import { muted, noteFolded, noteRanges } from "../reading/unread.js";
import { NewMatches } from "../reading/newmatches.js";
import { LinkedMessages } from "../messages/linked.js";
import { Timeline } from "../messages/timeline.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

/** @param {number[]} some @param {number[]} others */
const ascending = (some, others) => [...new Set([...some, ...others])].sort((a, b) => a - b);

export class State {
  /** @type {Map<string, Room>} */
  rooms = new Map();
  /** @type {Map<string, Timeline>} */
  timelines = new Map();
  /** @type {Map<string, Map<string, import("../server/api.js").Person>>} people by room and address */
  people = new Map();
  /** @type {Map<string, number[]>} messages that mention the user and were not in view yet, by room */
  mentions = new Map();
  /** @type {Map<string, Set<number>>} those of them that are more than calls to everybody */
  personalMentions = new Map();
  matches = new NewMatches();
  threads = new FollowedThreads();
  /** @type {string | null} id of the room that is shown */
  current = null;
  linked = new LinkedMessages(this);

  /** @param {import("../server/api.js").Me} me */
  constructor(me) {
    this.me = me;
  }

  /** room is the room that is shown, if the tab knows it. */
  get room() {
    return this.rooms.get(this.current ?? "");
  }

  /** dueReminders has the reminders whose time has come, the earliest first. They are urgent. */
  get dueReminders() {
    return (this.me.preferences?.reminders ?? []).filter(({ at }) => Date.parse(at) <= Date.now());
  }

  /** line is the timeline of that room, if it has one yet. */
  get line() {
    return this.timelines.get(this.current ?? "");
  }

  /** @param {string} id */
  timeline(id) {
    const room = this.rooms.get(id);
    if (!room) {
      throw new Error("no room " + id);
    }
    const line = this.timelines.get(id) ?? new Timeline(room);
    this.timelines.set(id, line);
    return line;
  }

  /** @param {string[]} ids of rooms, which this tab need not know */
  known(ids) {
    return ids.flatMap((id) => this.rooms.get(id) ?? []);
  }

  /** @param {string} room */
  mentionsIn(room) {
    return this.mentions.get(room) ?? [];
  }

  /** @param {string} room @returns its unseen mentions and urgent matches, ascending */
  urgentIn(room) {
    return ascending(this.mentionsIn(room), this.matches.in(room, "urgent"));
  }

  /**
   * awaitedIn returns the messages that count as seen only once they were in view, even if the read marker has passed
   * them: the urgent ones, and the other new matches. Unless the tab knows all matches, any skipped message may be one.
   * @param {string} room
   */
  awaitedIn(room) {
    const perhapsNew = (!this.matches.isComplete && this.rooms.get(room)?.skipped) || [];
    return ascending(this.mentionsIn(room), [...this.matches.in(room), ...perhapsNew]);
  }

  /** unreadReplies is the number of unread replies in the threads that the user follows in their rooms. */
  get unreadReplies() {
    return this.threads.total((id) => this.countsRepliesIn(id));
  }

  /** @param {string} room */
  countsRepliesIn(room) {
    return this.known([room]).some((r) => !r.gone && !r.visitor && r.may_enter && !muted(r));
  }

  /** @param {string} room @param {number[]} mentions */
  notePersonal(room, mentions) {
    const unseen = this.mentionsIn(room).filter((id) => this.personalMentions.get(room)?.has(id));
    this.personalMentions.set(room, new Set([...unseen, ...mentions]));
  }

  /** @param {string} room @param {(id: number) => boolean} over the mention needs no attention any more */
  dropMentions(room, over) {
    const left = this.mentionsIn(room).filter((id) => !over(id));
    this.mentions.set(room, left);
  }

  /** @param {Room} r @returns whether it is in the user's list: a room that is not the user's own only for a mention */
  lists(r) {
    return !r.gone && (!r.visitor || this.mentionsIn(r.id).length > 0);
  }

  /** @param {Room} r was found, and is about to be opened */
  know(r) {
    if (!this.rooms.has(r.id)) {
      this.setRoom({ ...r });
    }
  }

  /**
   * setRoom takes what the server says of a room, unless this tab has heard something newer. Messages and the read position only go on,
   * until the user marks messages as unread.
   * @param {Room} r
   */
  setRoom(r) {
    r.gone = false;
    r.name = r.notes ? say("Notes to myself") : r.name;
    const known = this.rooms.get(r.id);
    if (!known) {
      this.rooms.set(r.id, r);
    } else if ((r.offset ?? Infinity) < (known.offset ?? 0)) {
      known.gone = false;
    } else {
      r.last = Math.max(r.last, known.last);
      r.last_new = Math.max(r.last_new, known.last_new);
      r.read = r.rewinds === known.rewinds ? Math.max(r.read, known.read) : r.read;
      r.aside = [...new Set([...(r.aside ?? []), ...(known.aside ?? [])])].filter((id) => id > r.read);
      noteFolded(r, known.folded ?? []);
      noteRanges(r, "removed", known.removed ?? []); // only the stream has all of them
      const seenHere = r.rewinds === known.rewinds ? (known.seen ?? []) : [];
      r.seen = [...new Set([...(r.seen ?? []), ...seenHere])].filter((id) => id > r.read);
      Object.keys(known).forEach((k) => k in r || Reflect.deleteProperty(known, k)); // the server leaves out what is empty
      Object.assign(known, r); // timelines and views keep the object
    }
  }
}
