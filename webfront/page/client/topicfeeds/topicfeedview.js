// An open topic feed: its matches with their rooms, the newest last, and the box for an answer.
// Looking at it marks its matches as seen, but no message of a room as read.

import { button, el, fill, renew, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { empty, iconButton, menuButton } from "../base/parts.js";
import { say } from "../languages/words.js";
import { excerpt } from "../markup/spans.js";
import { dialogCoversMessages, onUserReturn, userIsWatching } from "../reading/watching.js";
import { shownQuery } from "../search/filters.js";
import { hitView } from "../search/hits.js";
import { queryWarning, refused } from "../search/search.js";
import { AnswerBox } from "./answerbox.js";
import { isImported, matchKey, placeOf } from "./matchlist.js";
import { MatchLoader } from "./matchloader.js";
import { MatchScroller } from "./matchscroller.js";
import { SeenMarker } from "./seenmarker.js";
import { editMyWords, topicFeedItems } from "./topicfeedforms.js";
import { topicFeedAddress } from "./naming.js";

/** @typedef {import("./matchlist.js").Match} Match @typedef {import("../search/hits.js").Hit} Hit */

const mainWindow = "parley-rooms"; // the name of the window in which a topic feed's own window opens rooms
const inOwnWindow = () => new URLSearchParams(location.search).has("window");

export class TopicFeedView {
  /** @type {Map<string, {shows: string, row: HTMLElement}>} by matchKey */
  #rows = new Map();
  #query = el("bdi");
  #status = el("p", { role: "status", class: "dim" });
  #warning = el("p", { role: "status", class: "said" });
  #retry = button(say("Try again"), () => this.loader.reload(), { hidden: true });
  #earlier = button(say("Show earlier messages"), () => this.#showEarlier());
  #none = el("div");
  #newest = button(icon("down"), () => this.#showNewest(), { class: "newest", "aria-label": say("Newest messages") });
  #newestDrawn = 0; // an offset
  /** @type {import("./topicfeeds.js").TopicFeeds["lastVisit"]} where to go on once the matches are drawn */
  #resumed;
  #newAfter = Infinity; // the offset up to which the user had seen the matches before this visit

  /**
   * @param {import("../shell/chat.js").Chat} chat @param {string} id
   * @param {{view: HTMLElement, tools: HTMLElement}} parts of the page that it fills
   * @param {AbortSignal} closed
   */
  constructor(chat, id, { view, tools }, closed) {
    this.chat = chat;
    this.id = id;
    this.tools = tools;
    this.closed = closed;
    this.entry = chat.navigation.key;
    this.#resumed = chat.topicFeeds.lastVisit?.entry === this.entry ? chat.topicFeeds.lastVisit : undefined;
    this.marker = new SeenMarker(id);
    /** @type {MatchLoader} */
    this.loader = new MatchLoader(id, {
      isShown: () => !closed.aborted && !document.hidden && Boolean(this.#feed),
      readingAt: () => this.#resumed?.readingAt ?? this.scroller.readingAt,
      keepPlace: () => (this.#resumed ??= this.#visit),
      changed: () => this.draw(),
    });
    const above = el("div", { class: "start" }, this.#none, this.#earlier);
    /** @type {MatchScroller} */
    this.scroller = new MatchScroller(this.loader.list, above, () => this.draw(), closed);
    this.answer = new AnswerBox(chat, id, (key) => this.#answerEnded(key), closed);
    const about = el("div", { class: "about" }, el("p", { class: "dim cut" }, this.#query), this.#status, this.#retry);
    view.classList.toggle("own-window", inOwnWindow());
    fill(view, about, this.#warning, this.scroller.view, this.#newest, this.answer.view);
    const openWindow = () => {
      window.name = mainWindow;
      open("/?window" + topicFeedAddress(id), "topicfeed-" + id, "width=560,height=760")?.focus();
    };
    fill(
      tools,
      !inOwnWindow() && iconButton("open", say("Open in its own window"), openWindow, { class: "to-window" }),
      menuButton("more", say("Options of the topic feed"), () => topicFeedItems(chat, id)),
    );
    this.#listen();
    this.draw();
  }

  #listen() {
    const signal = this.closed;
    const draw = () => this.draw();
    onUserReturn(draw, signal);
    document.addEventListener("visibilitychange", draw, { signal });
    addEventListener("blur", draw, { signal });
    addEventListener("close", draw, { signal, capture: true }); // of a dialog
    addEventListener("pagehide", () => this.marker.flush(), { signal });
    signal.addEventListener("abort", () => {
      this.chat.topicFeeds.watched = "";
      this.chat.topicFeeds.lastVisit = this.#visit;
      if (!this.chat.listeners.signal.aborted) {
        this.marker.flush();
      }
      this.marker.close();
    });
  }

  get #visit() {
    return { entry: this.entry, readingAt: this.scroller.readingAt, seen: this.#newAfter };
  }

  get #feed() {
    return this.chat.topicFeeds.find(this.id);
  }

  /** words is the search whose words are marked. */
  get #words() {
    const mine = this.chat.state.me.preferences?.words ?? [];
    return this.id === "words" ? mine.map((word) => `"${word}"`).join(" OR ") : (this.#feed?.query ?? "");
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream, after which the page is drawn */
  told(t) {
    this.loader.told(t);
    if (t.type === "state" || t.type === "topic_stale") {
      this.answer.checkRights();
    }
  }

  #showEarlier() {
    this.scroller.view.focus({ preventScroll: true }); // the button may go
    this.loader.loadEarlier();
  }

  #showNewest() {
    const { list } = this.loader;
    list.following = true;
    if (list.lacksNewest) {
      this.loader.reload();
    }
    this.scroller.view.focus({ preventScroll: true });
    this.draw();
  }

  /** @param {string} key of the match that the user was answering */
  #answerEnded(key) {
    (this.#rows.get(key)?.row.querySelector("a") ?? this.scroller.view).focus({ preventScroll: true });
    this.draw();
  }

  draw() {
    if (this.closed.aborted) {
      return;
    }
    this.loader.resume();
    const { list, loaded } = this.loader;
    const matches = this.#feed && loaded ? list.matches : [];
    if (loaded) {
      this.#newAfter = Math.min(this.#newAfter, this.loader.seen, this.#resumed?.seen ?? Infinity);
    }
    this.answer.draw();
    this.#rows = new Map(matches.flatMap((m) => (m.hit ? [[matchKey(m), this.#row(m, m.hit)]] : [])));
    this.#rows.forEach(({ row }, key) => row.classList.toggle("answered", key === this.answer.matchKey));
    this.#drawNotes(matches.length);
    this.scroller.show([...this.#rows.values()].map(({ row }) => row));
    if (loaded && this.#resumed) {
      this.scroller.returnTo(this.#resumed.readingAt);
      this.#resumed = undefined;
    }
    this.#newest.hidden = list.following;
    this.#announce(matches.filter((match) => match.hit).at(-1));
    this.#noteSeen();
  }

  /** @param {Match} match @param {Hit} hit */
  #row(match, hit) {
    const { state, topicFeeds } = this.chat;
    const room = state.rooms.get(match.room);
    const name = room?.name ?? hit.name;
    const replied = topicFeeds.replied.has(matchKey(match));
    const { by, files } = hit.message;
    const shows = JSON.stringify([
      match.offset,
      name,
      room?.read_only,
      room?.privacy,
      this.#words,
      by.name,
      files,
      replied,
    ]);
    const known = this.#rows.get(matchKey(match));
    if (known?.shows === shows) {
      return known;
    }
    const row = hitView({ ...hit, name }, { words: this.#words, room, me: state.me.address });
    const head = /** @type {HTMLAnchorElement} */ (row.querySelector("a.head"));
    const arrivesInView = match.offset > this.loader.asOf && topicFeeds.watched === this.id && userIsWatching();
    if (this.#isNew(match, this.#newAfter) && !arrivesInView) {
      head.append(el("span", { class: "badge fresh" }, say("New")));
    }
    if (replied) {
      head.append(el("span", { class: "badge" }, say("You replied")));
    }
    if (inOwnWindow()) {
      head.href = "/" + head.hash;
      head.target = mainWindow;
    }
    const reply = () => {
      this.answer.begin({ ...hit, name });
      this.draw();
    };
    row.append(iconButton("reply", say("Reply"), reply, { "aria-description": `${hit.message.by.name}, ${name}` }));
    Object.assign(row.dataset, placeOf({ ...hit, offset: match.offset }));
    // An equal row stays in the page, and must remain the one that is known here.
    return { shows, row: known?.row.isEqualNode(row) ? known.row : row };
  }

  /** @param {Match} match @param {number} [seen] an offset */
  #isNew(match, seen = this.loader.seen) {
    return match.offset > seen && !isImported(match) && match.hit?.message.by.address !== this.chat.state.me.address;
  }

  /** @param {number} count of the matches */
  #drawNotes(count) {
    const { list, loaded, error, incomplete } = this.loader;
    const exists = Boolean(this.#feed);
    this.tools.hidden = !exists;
    this.#earlier.hidden = !exists || list.before === 0;
    this.#retry.hidden = !exists || !error;
    setText(this.#query, shownQuery(this.#words, this.chat.state));
    setText(this.#status, exists ? this.#statusText() : "");
    const warning = exists && loaded ? this.#warningText() : "";
    setText(this.#warning, warning);
    const isEmpty = !exists || (loaded && count === 0 && list.before === 0 && !incomplete);
    renew(this.#none, ...(isEmpty ? [this.#whyEmpty(warning)] : []));
  }

  #statusText() {
    const { loaded, error, incomplete } = this.loader;
    if (error) {
      return refused(error);
    }
    if (!loaded) {
      return say("Searching…");
    }
    if (incomplete === "index_behind") {
      return say("The search is still catching up. Newer messages may be missing.");
    }
    return incomplete && say("The search took too long. Choose Show earlier messages to go on.");
  }

  #warningText() {
    const { warnings } = this.loader;
    const lost =
      warnings.lost_rooms && say("Rooms of this topic feed that you can no longer read: {0}", warnings.lost_rooms);
    return [queryWarning(warnings), lost].filter(Boolean).join(" ");
  }

  /** @param {string} warning */
  #whyEmpty(warning) {
    if (!this.#feed) {
      return empty("feed", say("You have no such topic feed"));
    }
    if (warning) {
      return empty("feed", say("Check your search"));
    }
    const choose = this.id === "words" && button(say("Choose my words"), () => editMyWords(this.chat));
    return empty("feed", say("No matches yet"), say("Matching messages appear here as they arrive."), choose);
  }

  /** @param {Match | undefined} newest is spoken by screen readers, if it has just arrived */
  #announce(newest) {
    if (!newest?.hit || newest.offset <= this.#newestDrawn) {
      return;
    }
    this.#newestDrawn = newest.offset;
    if (newest.offset > this.loader.asOf && this.#isNew(newest)) {
      const { name, message } = newest.hit;
      fill(this.chat.spoken, `${name}, ${message.by.name}: ${message.title || excerpt(message)}`);
    }
    queueMicrotask(() => this.chat.state.linked.limitMemory()); // it has the first messages of the replies' threads
  }

  #noteSeen() {
    const { topicFeeds } = this.chat;
    const { list, loaded, error, isCurrent, asOf } = this.loader;
    const inView = this.#feed && loaded && !error && list.following && !dialogCoversMessages();
    const watched = inView && userIsWatching() ? this.id : "";
    if (watched && isCurrent && !this.scroller.holdsBack) {
      const newest = list.matches.filter((match) => match.hit && this.#isNew(match)).at(-1)?.offset ?? 0;
      this.marker.advance(Math.max(newest, topicFeeds.counts[this.id] > 0 ? asOf : 0));
    } else if (!watched && this.#feed) {
      this.marker.flush();
    }
    if (watched !== topicFeeds.watched) {
      topicFeeds.watched = watched;
      topicFeeds.show();
    }
  }
}
