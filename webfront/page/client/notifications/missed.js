// The server notifies only of messages that arrive while a stream is open. After a reconnection, the page itself
// notifies once of those that have become due meanwhile.

import { fetchRoom } from "../server/api.js";
import { say } from "../languages/words.js";
import { firstUnreadIds } from "../reading/unread.js";
import { isPaused } from "../reminders/remindertimes.js";
import { claim, maySound } from "./notices.js";

/**
 * @typedef {import("../shell/state.js").State} State
 * @typedef {{room: string, message: number, urgent: boolean}} Due
 * @typedef {"live" | "notice" | "sound"} Way how the user was told: by the stream's notification, or by this module
 */

const timeToSee = 1000; // milliseconds, in which the open room shows what it has missed
const timeToCount = 15_000; // milliseconds, after which mentions and direct messages no longer wait for the matches

/** @param {State} state */
const roomIds = (state) => [...new Set([...state.rooms.keys(), ...state.matches.rooms])];

/** @param {State} state @returns {Map<string, number>} the newest message that the tab knows of, by room */
export const newestKnown = (state) =>
  new Map(roomIds(state).map((id) => [id, Math.max(state.rooms.get(id)?.last ?? 0, ...state.urgentIn(id))]));

/**
 * dueSince returns the unseen mentions, matches that notify, and direct messages that are newer than the known ones.
 * @param {State} state @param {Map<string, number>} known @returns {Due[]}
 */
export function dueSince(state, known) {
  const notifying = (state.me.topic_feeds ?? []).filter((feed) => feed.notify); // High importance is urgent anyway
  const matches = notifying.flatMap((feed) => state.matches.of(feed.id).matches);
  return roomIds(state).flatMap((id) => {
    const room = state.rooms.get(id);
    const urgent = [...state.mentionsIn(id), ...matches.filter((m) => m.room === id).map((m) => m.message)];
    const direct = room?.direct && !room.gone ? firstUnreadIds(room, Infinity) : [];
    return [...new Set([...direct, ...urgent])]
      .filter((message) => message > (known.get(id) ?? 0))
      .map((message) => ({ room: id, message, urgent: urgent.includes(message) }));
  });
}

/**
 * isWanted applies the levels and Do not disturb, as notify.WishOf does in the server.
 * @param {Due} due @param {import("../server/api.js").Room} room
 * @param {import("../server/api.js").Preferences} preferences @param {Date} now
 */
export function isWanted({ urgent }, room, preferences, now) {
  const level = room.notify ?? (room.direct ? "all" : preferences.notify);
  return (urgent ? level !== "none" : level === "all") && !isPaused(preferences, now);
}

/** @param {import("./device.js").Place} place of a notification that is shown @param {Due} due */
const covers = (place, { room, message, urgent }) =>
  place.room === room && (urgent ? place.message === message : place.message >= message);

/** @param {Way} way @param {Due} due */
const keyOf = (way, { room, urgent }) => [way, room, urgent].join(" ");

export class MissedMessages {
  /** @type {Map<string, number> | null} from before the connection was lost; null: nothing is left to tell */
  #known = null;
  #timer = 0;

  /** @param {import("../shell/chat.js").Chat} chat whose first stream has begun */
  constructor(chat) {
    this.chat = chat;
    chat.listeners.signal.addEventListener("abort", () => clearTimeout(this.#timer));
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream, before it changes the state */
  told(t) {
    const { state } = this.chat;
    if (t.type === "notify") {
      this.#noteTold("live", [{ room: t.room, message: t.messages[0], urgent: t.urgent ?? t.reason === "mention" }]);
    } else if (t.type === "state" && !state.matches.counting) {
      this.#known ??= newestKnown(state); // a tab that has never counted cannot tell old matches from new ones
    }
    const endsCounting = t.type === "topic_counts" && state.matches.counting && !t.counting;
    if (this.#known && (t.type === "state" || endsCounting)) {
      const wait = t.type === "state" ? timeToCount : timeToSee;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#announce().catch(() => {}), wait); // the side bar shows them anyway
    }
  }

  async #announce() {
    const { state, notices } = this.chat;
    const due = this.#known ? dueSince(state, this.#known) : [];
    if (!state.matches.counting) {
      this.#known = null;
    }
    if (due.length === 0 || !(notices.on || notices.hasSound)) {
      return;
    }
    const rooms = await this.#roomsOf(due);
    await notices.device.worker(); // it has the notifications of pushes
    const shown = (await notices.device.shown()).map(({ data }) => data);
    const wanted = due.filter((one) => {
      const room = rooms.get(one.room);
      return room && isWanted(one, room, state.me.preferences ?? {}, new Date());
    });
    const urgent = wanted.filter((one) => one.urgent);
    if (notices.hasSound && maySound() && (await this.#take("sound", urgent)).length > 0) {
      notices.playSound();
    }
    const unshown = wanted.filter((one) => !shown.some((place) => covers(place, one)));
    const news = notices.on ? await this.#take("notice", unshown) : [];
    if (news.length > 0 && !notices.signal.aborted) {
      const names = [...new Set(news.map((one) => rooms.get(one.room)?.name))];
      const place = { ...(news.find((one) => one.urgent) ?? news[0]), several: news.length > 1 };
      const title = (names.length === 1 && names[0]) || say("All unread");
      await notices.device.show(title, say("New messages for you: {0}", news.length), place, true);
    }
  }

  /** @param {Due[]} due @returns their rooms by id. A topic feed can match in rooms that the tab does not know. */
  async #roomsOf(due) {
    const ids = [...new Set(due.map((one) => one.room))];
    const rooms = await Promise.all(ids.map((id) => this.chat.state.rooms.get(id) ?? fetchRoom(id).catch(() => null)));
    return new Map(ids.map((id, i) => [id, rooms[i]]));
  }

  /**
   * take returns the messages that no tab of this browser has told of. Tabs can reconnect many seconds apart.
   * @param {"notice" | "sound"} way @param {Due[]} due
   */
  async #take(way, due) {
    const told = this.#toldUpTo;
    const news = due.filter((one) => one.message > Math.max(told[keyOf("live", one)] ?? 0, told[keyOf(way, one)] ?? 0));
    this.#noteTold(way, news);
    return news.length > 0 && (await claim(way, news[0].room, news[0].message)) ? news : [];
  }

  /** @returns {Record<string, number>} by keyOf, the newest message that the user was told of */
  get #toldUpTo() {
    return JSON.parse(this.chat.drafts.read("told") ?? "{}");
  }

  /** @param {Way} way @param {Due[]} due */
  #noteTold(way, due) {
    const told = this.#toldUpTo;
    due.forEach((one) => (told[keyOf(way, one)] = Math.max(told[keyOf(way, one)] ?? 0, one.message)));
    this.chat.drafts.write("told", JSON.stringify(told));
  }
}
