// What the user does with rooms, and tells the server for all devices: reading, joining, leaving, muting.

import { ask, roomPath } from "../server/api.js";
import { newestKnown, newestMatches } from "./catchup.js";
import { toast } from "../base/parts.js";
import { firstUnreadIds, isRead } from "./unread.js";

/** @typedef {import("../server/api.js").Room} Room */

const retryAfter = 2000; // milliseconds, if the server was busy
const maxSeen = 500; // of the messages after a read marker, the server keeps so many
const maxRemembered = 4 * maxSeen; // of the messages that were in view in a room; the server knows of older ones

/**
 * readEvery returns the milliseconds between two read marks of a room. Each mark is an event, and in a busy room everybody sets
 * them: up to 100 people cause 10 a second.
 * @param {number} people in the room
 */
const readEvery = (people) => Math.min(Math.max(2000, 100 * people), 10_000);

/** @param {unknown} e */
export const failed = (e) => toast(e instanceof Error ? e.message : String(e));

export class Marks {
  /** @type {Map<string, {timer: number, at: number, told: string, sent?: Promise<unknown>}>} what the server was told: the last message that was read, and skipped mentions */
  #told = new Map();
  /** @type {Map<string, Set<number>>} by room, awaited messages that were in view: the server may not know it yet */
  #seen = new Map();
  /** @type {Map<string, number[]>} messages that were in view, until the server is told */
  #unreported = new Map();
  /** @type {Map<string, Set<number>>} mentions that this tab has heard of after its read marker had passed them */
  #late = new Map();
  /** @type {Map<string, number>} the newest message of each room that the stream has told of */
  #streamed = new Map();
  /** @type {Map<string, number>} while urgent matches may be unknown: the first message that each room has not shown */
  #firstUnshown = new Map();
  /** @type {Set<string>} rooms whose skipped messages may be new matches again, before the stream has counted them */
  #rewound = new Set();
  /** @type {Map<string, number>} the read markers of the rooms that are not the user's */
  #visited = new Map();
  /** @type {import("./catchup.js").Undo[][]} for each readAll the requests that undo it, the newest last */
  #undo = [];
  held = ""; // the room that is shown, if messages were marked as unread there: they stay so until the user leaves it or writes

  /**
   * @param {import("../shell/state.js").State} state
   * @param {object} on
   * @param {(r: Room) => void} on.room the server has answered with one
   * @param {() => void} on.changed something was read
   * @param {() => Promise<void>} on.flushThreads the server must learn at once what the user has read in threads
   */
  constructor(state, on) {
    this.state = state;
    this.on = on;
  }

  /** @param {Room} room @param {number} upTo the last message that the user has seen */
  read(room, upTo) {
    if (room.id === this.held) {
      return;
    }
    const more = upTo > room.read;
    const folded = room.folded?.[0]?.[0] ?? Infinity;
    if (folded <= upTo && this.state.matches.lacksUrgent) {
      this.#noteUnshown(room.id, folded);
    }
    room.read = Math.max(room.read, upTo);
    // A visit marks only what saw reports. Elsewhere the first mark tells that what comes later is new.
    if (!room.visitor && (more || (room.read >= room.last && !this.#told.has(room.id)))) {
      this.tell(room.id);
    }
    if (more) {
      this.on.changed();
    }
  }

  /** @param {Room} room in which the user wants all messages to count as read, seen or not */
  skip(room) {
    if (room.id === this.held) {
      this.held = "";
    }
    if (this.state.matches.counting || this.state.matches.lacksUrgent) {
      this.#noteUnshown(room.id, room.read + 1);
    }
    this.read(room, room.last);
  }

  /** @param {string} id of a room @param {number} message was not shown, and may turn out to be a new match */
  #noteUnshown(id, message) {
    this.#firstUnshown.set(id, Math.min(this.#firstUnshown.get(id) ?? Infinity, message));
  }

  /** @param {string} id of a room @param {number[]} messages were in view, or were answered */
  saw(id, messages) {
    const room = this.state.rooms.get(id);
    if (!room || id === this.held) {
      return;
    }
    const { state } = this;
    if (room.visitor) {
      const passed = messages.filter((m) => state.matches.isComplete || state.mentionsIn(id).includes(m));
      this.#visited.set(id, Math.max(this.#visited.get(id) ?? 0, ...passed));
    }
    room.seen = [...(room.seen ?? []), ...messages.filter((m) => m > room.read)];
    room.skipped &&= room.skipped.filter((m) => !messages.includes(m));
    this.#report(id, messages);
    this.#seen.set(id, new Set([...(this.#seen.get(id) ?? []), ...messages].slice(-maxRemembered)));
    state.dropMentions(id, (m) => messages.includes(m));
    state.matches.drop(id, (m) => messages.includes(m));
    queueMicrotask(() => this.tell(id)); // the caller may move the read marker too
    this.on.changed();
  }

  /**
   * answered clears a message that the user has answered outside its room, and no other.
   * @param {string} id of its room @param {number[]} versions its first id, and that of its newest text
   */
  answered(id, versions) {
    const room = this.state.rooms.get(id);
    const due = versions.filter((m) => this.state.awaitedIn(id).includes(m) || (room && !isRead(room, m)));
    if (due.length > 0) {
      this.saw(id, due);
    }
  }

  /**
   * sawInThread also moves the read marker, as far as nothing else is unread.
   * @param {Room} room @param {number[]} messages
   */
  sawInThread(room, messages) {
    const [first] = firstUnreadIds(room, 1);
    this.saw(room.id, messages);
    if (messages.includes(first)) {
      const [next = room.last + 1] = firstUnreadIds(room, 1);
      this.read(room, next - 1);
    }
  }

  /** @param {string} id of a room @param {number[]} messages */
  #report(id, messages) {
    this.#unreported.set(id, [...(this.#unreported.get(id) ?? []), ...messages]);
  }

  /** @param {Record<string, number[]>} [mentions] that the server takes for unseen, by room */
  mentioned(mentions = {}) {
    for (const [id, all] of Object.entries(mentions)) {
      const unseen = [...new Set([...this.state.mentionsIn(id), ...all])].filter((m) => !this.#seen.get(id)?.has(m));
      this.state.mentions.set(id, unseen);
    }
  }

  /**
   * mentionedLive takes new mentions. The read marker can have passed one already, if it is in a folded reply and the
   * stream is slow. Then the server must learn at once that it was not seen.
   * @param {string} id of a room
   * @param {number[]} messages
   */
  mentionedLive(id, messages) {
    this.mentioned({ [id]: messages });
    const passed = messages.filter((m) => m <= (this.state.rooms.get(id)?.read ?? 0));
    if (this.state.rooms.get(id)?.folds && this.#told.has(id) && passed.length > 0) {
      this.#late.set(id, new Set([...(this.#late.get(id) ?? []), ...passed]));
      this.tell(id, true);
    }
  }

  /** @param {Room} r as the server has it: an earlier state may have taken a late mention for read */
  keepSkipped(r) {
    const late = r.skipped?.filter((id) => this.#late.get(r.id)?.has(id)) ?? [];
    if (late.length > 0) {
      this.mentioned({ [r.id]: late });
    }
  }

  /** @param {string} id of a room in which messages are unread again: what this tab was about to tell is void */
  rewound(id) {
    clearTimeout(this.#told.get(id)?.timer);
    this.#rewound.add(id);
    this.#told.delete(id);
    this.#seen.delete(id);
    this.#visited.delete(id);
    this.#unreported.delete(id);
    if (id === this.state.current) {
      this.held = id;
    }
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream */
  heard(t) {
    if (t.type === "state") {
      this.state.matches.counting = true;
      t.rooms?.forEach((r) => r.folded && this.#noteUnshown(r.id, r.folded[0][0]));
    } else if (t.type === "topic_counts") {
      this.#counted(t);
    }
    Object.entries(t.personal ?? {}).forEach(([id, mentions]) => this.state.notePersonal(id, mentions));
    t.rooms?.forEach((r) => this.#streamHas(r.id, r.last));
    Object.entries(t.last ?? {}).forEach(([id, last]) => this.#streamHas(id, last));
    Object.entries(t.aside ?? {}).forEach(([id, all]) => this.#streamHas(id, Math.max(...all)));
    if (t.message) {
      this.#streamHas(t.room, t.message.id);
    }
  }

  /** @param {import("../server/api.js").Told} t has the new matches of topic feeds */
  #counted(t) {
    const { matches, rooms } = this.state;
    const wasCounting = matches.counting;
    matches.take(t.new ?? {}, Boolean(t.counting), ({ room: id, message, outOfLine }) => {
      const room = rooms.get(id);
      const isKept = outOfLine || room?.visitor || room?.skipped?.includes(message) || matches.in(id).includes(message);
      const isPassed = this.#told.has(id) && !isKept && room !== undefined && message <= this.#reportable(room);
      return (
        (isPassed && message < (this.#firstUnshown.get(id) ?? Infinity)) || Boolean(this.#seen.get(id)?.has(message))
      );
    });
    if (wasCounting && !matches.counting) {
      this.#firstUnshown.forEach((_, id) => this.#told.has(id) && this.tell(id));
    }
    if (!matches.counting && !matches.lacksUrgent) {
      this.#firstUnshown.clear();
    }
  }

  /** @param {string} id of a room @param {number} message */
  #streamHas(id, message) {
    const room = this.state.rooms.get(id);
    if (room && !room.visitor && this.#told.has(id) && this.#reportable(room) < Math.min(room.read, message)) {
      queueMicrotask(() => this.#told.has(id) && this.tell(id)); // after the mentions of the same event
    }
    this.#streamed.set(id, Math.max(this.#streamed.get(id) ?? 0, message));
  }

  /**
   * reportable returns the read marker for the server. It does not pass the stream, because only the stream tells
   * which folded replies mention the user or are new matches.
   * @param {Room} room
   */
  #reportable(room) {
    if (room.visitor) {
      return this.#visited.get(room.id) ?? 0;
    }
    const streamed = room.folds ? (this.#streamed.get(room.id) ?? Infinity) : Infinity;
    const waitsBefore = (this.state.matches.counting && this.#firstUnshown.get(room.id)) || Infinity;
    return Math.min(room.read, streamed, waitsBefore - 1);
  }

  /** @param {Room} room @returns the id from which the server has to keep urgent matches; Infinity: this tab can */
  #unshownFrom(room) {
    const { matches } = this.state;
    // In the user's own rooms, the read marker waits until the stream has counted.
    if (!(matches.lacksUrgent || (room.visitor && matches.counting))) {
      return Infinity;
    }
    return room.visitor ? 1 : (this.#firstUnshown.get(room.id) ?? Infinity);
  }

  /**
   * skipped returns the messages that the read marker must not clear, up to an id. If they are too many, the urgent
   * ones go first.
   * @param {string} id of a room @param {number} [upTo]
   */
  #skipped(id, upTo = Infinity) {
    const { state } = this;
    const restored = (this.#rewound.has(id) && state.rooms.get(id)?.skipped) || [];
    const byWeight = [state.mentionsIn(id), state.urgentIn(id), state.awaitedIn(id), restored].flat();
    const unseen = [...new Set(byWeight)].filter((m) => m <= upTo && !this.#seen.get(id)?.has(m));
    return unseen.slice(0, maxSeen).sort((a, b) => a - b);
  }

  /** flush tells at once what the user has read in the room that is shown. */
  async flush() {
    const id = this.state.current;
    if (id && id !== this.held && this.#told.has(id)) {
      await this.tell(id, true);
    }
  }

  /**
   * tell tells the server what the user has read: soon, or at once. Awaited messages (State.awaitedIn) stay unseen.
   * @param {string} id @param {boolean} [now]
   */
  async tell(id, now = false) {
    const room = this.state.rooms.get(id);
    const m = this.#told.get(id) ?? { timer: 0, at: 0, told: "" };
    this.#told.set(id, m);
    clearTimeout(m.timer);
    m.timer = 0;
    const upTo = room ? this.#reportable(room) : 0;
    const skipped = this.#skipped(id, upTo);
    const told = [upTo, ...skipped].join(" ");
    const unshown = room ? this.#unshownFrom(room) : Infinity;
    const seen = (this.#unreported.get(id) ?? []).filter((message) => message > upTo || message >= unshown);
    if (!room || (told === m.told && seen.length === 0)) {
      return;
    }
    const wait = m.at + readEvery(this.state.people.get(id)?.size || room.people) - Date.now();
    if (!now && wait > 0) {
      m.timer = setTimeout(() => this.tell(id), wait);
      return;
    }
    m.at = Date.now();
    m.told = told;
    this.#unreported.delete(id);
    const read = {
      id: upTo,
      ...(skipped.length > 0 && { skipped }),
      ...(seen.length > 0 && { seen: [...new Set(seen)].sort((a, b) => a - b).slice(-maxSeen) }),
      ...(room.visitor && { visit: true }),
      ...(unshown <= upTo && { unshown_from: unshown }),
    };
    m.sent = ask("PUT", roomPath(id) + "/read", read, { keepalive: true }).catch((e) => {
      m.told = "";
      if (e.again && this.#told.get(id) === m) {
        this.#report(id, seen);
      }
      if (e.again && !m.timer && this.#told.get(id) === m) {
        m.timer = setTimeout(() => this.tell(id), retryAfter);
      }
    });
    await m.sent;
  }

  /**
   * set changes what a room is to the user. It returns the room, or nothing after it has said why it failed.
   * @param {string} id @param {{joined?: boolean, favourite?: boolean, notify?: string, unread_from?: number}} change
   * @returns {Promise<Room | undefined>}
   */
  async set(id, change) {
    try {
      const room = await ask("PUT", roomPath(id) + "/mark", { ...change, skipped: this.#skipped(id) });
      this.on.room(room);
      return room;
    } catch (e) {
      failed(e);
      return undefined;
    }
  }

  /** @param {string} id */
  async leave(id) {
    const room = await this.set(id, { joined: false });
    if (room) {
      await ask("POST", roomPath(id) + "/leave").catch(() => {}); // at the latest, the session ends with the page
    }
    return room;
  }

  /** @param {string} id of a room @param {number} message the first one that is unread again */
  async unreadFrom(id, message) {
    await this.tell(id, true);
    await this.#told.get(id)?.sent; // it must not overtake
    this.rewound(id);
    await this.set(id, { unread_from: message });
  }

  /**
   * readAll marks rooms, their threads and topic feeds as read, but not what arrives after the call.
   * The stream tells the result.
   * @param {Room[]} rooms
   * @param {{topicFeeds?: string[], keepUrgent?: boolean, offerUndo?: boolean}} options
   * @returns {Promise<boolean>} whether it has succeeded with something that can be undone
   */
  async readAll(rooms, { topicFeeds = [], keepUrgent = false, offerUndo = true } = {}) {
    const upTo = newestKnown(this.state, rooms);
    const positions = newestMatches(this.state, topicFeeds);
    const undo = [];
    try {
      const { sendRead } = await import("./catchuprequests.js");
      await Promise.all([this.flush(), this.on.flushThreads()]); // what the user has really read is not undone
      for await (const request of sendRead(upTo, positions, keepUrgent)) {
        undo.push(request);
      }
      if (upTo.has(this.held)) {
        this.held = "";
      }
      return undo.length > 0;
    } catch (e) {
      failed(e);
      return false;
    } finally {
      if (offerUndo && undo.length > 0) {
        this.#undo.push(undo);
      }
      this.on.changed();
    }
  }

  /** @param {Room} room that the user has marked as read in its conversation: its threads follow */
  readReplies(room) {
    if (this.state.threads.withUnread.some((thread) => thread.room === room.id)) {
      this.readAll([room], { offerUndo: false }); // it would restore the threads without their room
    }
  }

  /** undoable is the number of markings that can be undone. */
  get undoable() {
    return this.#undo.length;
  }

  /**
   * undo makes unread again what readAll has marked, the newest first. After a failure, it can be called for the rest.
   * @param {number} [keep] so many of the oldest markings stay; by default, all but the last
   */
  async undo(keep = this.undoable - 1) {
    const markings = this.#undo.splice(keep);
    try {
      await this.flush(); // a read marker that came later would pass the messages again
      for (const requests of [...markings].reverse()) {
        while (requests.length > 0) {
          await ask("POST", "/catch-up/undo", requests[0]);
          requests.shift();
        }
      }
    } catch (e) {
      this.#undo.splice(keep, 0, ...markings.filter((requests) => requests.length > 0));
      failed(e);
    }
    this.on.changed();
  }

  close() {
    this.#told.forEach((m) => clearTimeout(m.timer));
  }
}
