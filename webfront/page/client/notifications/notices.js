// Notifications. The server says which messages the user wants to be told of; each browser is turned on by itself. A notification follows
// the changes of its message, and goes when that is read, on whatever device.

import { markedName } from "../people/partners.js";
import { ask, fetchRoom, roomPath } from "../server/api.js";
import { Device, permission } from "./device.js";
import { excerpt } from "../markup/spans.js";
import { announcement, wasSeen } from "../reading/summary.js";
import { say } from "../languages/words.js";
import { topicFeedName } from "../topicfeeds/naming.js";
import { userIsWatching } from "../reading/watching.js";

/** @typedef {import("../server/api.js").Message} Message @typedef {import("../server/api.js").Told} Told */

const claimLasts = 10_000; // milliseconds, within which all tabs have heard of a message

/**
 * claim reports whether this is the first of the browser's tabs and windows to deal with a message.
 * @param {"notice" | "sound"} task @param {string} room @param {number} message @returns {Promise<boolean>}
 */
export function claim(task, room, message) {
  return new Promise((answer) => {
    const hold = async (/** @type {Lock | null} */ lock) => {
      answer(lock !== null);
      await (lock && new Promise((release) => setTimeout(release, claimLasts)));
    };
    const held = navigator.locks?.request(`parley ${task} ${room} ${message}`, { ifAvailable: true }, hold);
    Promise.allSettled([held]).then(() => answer(true)); // without locks, each tab is the first
  });
}

/** maySound is false before the first click or key, when browsers allow no sound. Another tab may have had one. */
export function maySound() {
  const { userActivation } = /** @type {{userActivation?: {hasBeenActive: boolean}}} */ (navigator);
  return userActivation?.hasBeenActive !== false;
}

/** Notices shows them. */
export class Notices {
  /** @type {Promise<unknown>} one thing after the other, so that a deletion does not overtake the notification of its message */
  done = Promise.resolve();
  /** @type {Told | null} the last message that came with its text */
  #heard = null;
  /** @type {Map<string, number>} the message of each room's last notification that is not urgent */
  #last = new Map();
  /** @type {Set<string>} the tags of the notifications whose messages the page has counted as urgent */
  #counted = new Set();
  #looking = false;

  /** @param {import("../shell/chat.js").Chat} chat @param {AbortSignal} signal ends with the sign-in */
  constructor(chat, signal) {
    this.chat = chat;
    this.signal = signal;
    this.key = "parley notifications " + chat.state.me.address; // not with the drafts, which a sign-out clears
    this.device = new Device((place) => this.#open(place), signal);
    signal.addEventListener("abort", () => this.#close(() => true));
  }

  /** @param {import("./device.js").Place} place of a notification that was clicked */
  #open({ room, message, thread, reminder, several }) {
    if (reminder || several) {
      location.hash = several ? "/unread" : "/saved";
      return;
    }
    if (thread) {
      this.chat.thread.want(room, thread, message);
    }
    this.chat.open(room, message);
  }

  get on() {
    return Boolean(localStorage.getItem(this.key) ?? this.chat.drafts.read("notices")) && permission() === "granted";
  }

  /** hasSound says whether urgent messages sound in this browser. */
  get hasSound() {
    return Boolean(localStorage.getItem(this.key + " sound"));
  }

  set hasSound(on) {
    localStorage.setItem(this.key + " sound", on ? "on" : "");
  }

  playSound() {
    import("./sound.js").then((sound) => sound.playSound()).catch(() => {}); // the page shows the message anyway
  }

  /** @param {() => unknown} job may fail: the list of rooms has the message anyway */
  #then(job) {
    this.done = this.done.then(job).catch(() => {});
  }

  /** start renews the subscription, which ends with each sign-in. It takes over the words that version 0.2 has kept in the browser. */
  async start() {
    const { drafts, state } = this.chat;
    if (!this.on) {
      return;
    }
    this.device.subscribe().catch(() => {}); // the form says why
    const { words } = JSON.parse(drafts.read("notices") ?? "{}");
    if (words && !state.me.preferences?.words) {
      await ask("PATCH", "/me/preferences", { words: words.split(",") });
    }
    localStorage.setItem(this.key, "on");
    drafts.write("notices", "");
  }

  /** signedOut tells a user who is not looking that no more messages will come. */
  signedOut() {
    if (this.on && document.hidden) {
      this.#then(() => this.device.announce(location.hostname, say("You have been signed out.")));
    }
  }

  /** @param {Told} t a message of a room that this browser is in */
  heard(t) {
    this.#heard = t;
  }

  /** @param {Told} t says that the user wants to be told of a message */
  notify({ room, messages: [message], people: [by], reason, topic_feed, urgent = reason === "mention" }) {
    const { state, conversation, thread, topicFeeds } = this.chat;
    const heard = this.#heard?.room === room && this.#heard.message.id === message ? this.#heard.message : null;
    const inRoom =
      room === state.current &&
      ((conversation.readingList.showsArrivals && !heard?.in_thread) ||
        (thread.list.showsArrivals && thread.includes(heard)));
    const inView = inRoom || (topic_feed !== undefined && topic_feed === topicFeeds.watched && userIsWatching());
    const { shows, alerts, sounds } = announcement(
      { urgent, reason, direct: state.rooms.get(room)?.direct },
      { inView, notifications: this.on, sound: this.hasSound },
    );
    if (inView && !inRoom) {
      claim("notice", room, message); // so that no other window notifies of it
      claim("sound", room, message);
    }
    if (sounds && maySound()) {
      claim("sound", room, message).then((isFirst) => isFirst && this.playSound());
    }
    if (!shows || this.#last.get(room) === message) {
      return;
    }
    if (!urgent) {
      this.#last.set(room, message);
    }
    const show = async () => {
      const isShown = (await this.device.shown()).some(({ data }) => data.room === room && data.message === message);
      if (isShown || (!urgent && this.#last.get(room) !== message)) {
        return;
      }
      if (!(await claim("notice", room, message))) {
        return; // without a service worker, a window cannot see the notifications of the others
      }
      const title = await this.#title(room, reason === "topic_feed" ? topicFeeds.find(topic_feed) : undefined);
      /** @type {Message | undefined} */
      const m = heard ?? (await ask("GET", `${roomPath(room)}/posts?ids=${message}`).catch(() => null))?.messages[0];
      const text = m && [m.title, excerpt(m), ...(m.files ?? []).map((f) => f.name)].join(" ").trim();
      const body = markedName(by) + ": " + (text || say("New message"));
      if (!this.signal.aborted && !m?.withdrawn) {
        const place = { room, message: m?.replaces ?? m?.id ?? message, ...(m?.in_thread && { thread: m.thread }) };
        await this.device.show(title, body, { ...place, urgent, by: markedName(by) }, alerts);
      }
    };
    this.#then(() => (navigator.locks ? navigator.locks.request("parley notices", show) : show())); // tabs take turns
  }

  /** @param {string} id of a room @param {import("../server/api.js").TopicFeed} [feed] that notifies */
  async #title(id, feed) {
    const room = this.chat.state.rooms.get(id) ?? (await fetchRoom(id).catch(() => null));
    return [feed && topicFeedName(feed), room?.name].filter(Boolean).join(" · ") || say("Rooms");
  }

  /**
   * changed shows the new text of a message in its notification, or takes that away.
   * @param {string} room @param {number[]} [messages] undefined: all of the room @param {string} [text] undefined: there is none
   */
  changed(room, messages, text) {
    const concerns = (/** @type {Notification} */ n) =>
      n.data.room === room && (messages?.includes(n.data.message) ?? true);
    this.#then(async () => {
      for (const notice of (await this.device.shown()).filter(concerns)) {
        if (text && notice.data.by) {
          await this.device.show(notice.title, notice.data.by + ": " + text, notice.data, false);
        } else {
          this.device.close(notice);
        }
      }
    });
  }

  /** read takes notifications away whose messages were seen. */
  read() {
    if (!this.#looking && this.on) {
      this.#looking = true;
      this.#then(() => (this.#looking = false));
      this.#close((notice) => this.#isOver(notice));
    }
  }

  /**
   * isOver ends the notification of an urgent message when the page no longer counts it. That of a reply in a thread
   * which the user does not follow stays, because such a reply is never unread.
   * @param {Notification} notice
   */
  #isOver({ data, tag }) {
    const { state } = this.chat;
    if (state.urgentIn(data.room).includes(data.message)) {
      if (data.urgent) {
        this.#counted.add(tag);
      }
      return false;
    }
    if (data.urgent && (state.matches.counting || state.matches.mayBeEdited(data.room, data.message))) {
      return false;
    }
    if (this.#counted.delete(tag)) {
      return true;
    }
    const isUnfollowed = data.thread && !state.threads.follows(data.room, data.thread);
    return !(isUnfollowed && data.message === this.#last.get(data.room)) && wasSeen(state, data);
  }

  /** @param {(notice: Notification) => boolean} which */
  #close(which) {
    this.#then(async () => (await this.device.shown()).filter(which).forEach((n) => this.device.close(n)));
  }

  /**
   * turn turns notifications on or off in this browser. It throws why that fails, and returns what the user should know.
   * @param {boolean} on
   */
  async turn(on) {
    if (!on) {
      localStorage.setItem(this.key, "");
      await Promise.all([ask("DELETE", "/me/push"), this.device.unsubscribe()]);
      return "";
    }
    if (!globalThis.Notification) {
      throw new Error(
        say(
          "This browser cannot show notifications of this page. On an iPhone, add the page to the home screen first.",
        ),
      );
    }
    if ((await Notification.requestPermission()) !== "granted") {
      throw new Error(say("The browser does not allow notifications from this page. Change that in its settings."));
    }
    localStorage.setItem(this.key, "on");
    const open = say("You are told while this page is open.");
    return this.device.subscribe().then(
      (pushed) => (pushed ? say("You are told also while this page is closed.") : open),
      (e) => open + " " + e.message,
    );
  }
}
