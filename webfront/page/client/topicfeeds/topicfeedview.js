// An open topic feed: its matches with their rooms, the newest last, and the box for an answer.

import { button, el, fill, renew, setText } from "../base/dom.js";
import { empty, iconButton, menuButton } from "../base/parts.js";
import { say } from "../languages/words.js";
import { excerpt } from "../markup/spans.js";
import { ReadingList } from "../reading/readinglist.js";
import { shownQuery } from "../search/filters.js";
import { hitView } from "../search/hits.js";
import { queryWarning, refused } from "../search/search.js";
import { AnswerBox } from "./answerbox.js";
import { matchKey } from "./matchlist.js";
import { MatchReader } from "./matchreader.js";
import { PointerHold } from "./pointerhold.js";
import { editMyWords, topicFeedItems } from "./topicfeedforms.js";
import { topicFeedAddress } from "./naming.js";

/**
 * @typedef {import("./matchlist.js").Match} Match
 * @typedef {import("../search/hits.js").Hit} Hit
 * @typedef {{entry: string, place?: import("../reading/readinglist.js").Place, marked: Set<number>}} Visit entry: of
 *   the browser's history; marked: the offsets of the matches with the sign "New"
 */

const mainWindow = "parley-rooms"; // the name of the window in which a topic feed's own window opens rooms
const inOwnWindow = () => new URLSearchParams(location.search).has("window");

export class TopicFeedView {
  /** @type {Map<string, {shows: string, match: Match, row: HTMLElement}>} by matchKey */
  #rows = new Map();
  /** @type {HTMLElement[]} those that do not wait for the mouse */
  #admitted = [];
  #hits = el("ul", { class: "hits" });
  #hold = new PointerHold(this.#hits, () => this.draw());
  #query = el("bdi");
  #status = el("p", { role: "status", class: "dim" });
  #warning = el("p", { role: "status", class: "said" });
  #retry = button(say("Try again"), () => this.loader.reload(), { hidden: true });
  #earlier = button(say("Show earlier messages"), () => this.#showEarlier());
  #none = el("div");
  #newestDrawn = 0; // an offset
  /** @type {Set<number>} the matches that were new during this visit */
  #marked;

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
    const above = el("div", { class: "start" }, this.#none, this.#earlier);
    const region = { class: "messages", role: "region", "aria-label": say("Matches"), tabindex: "0" };
    this.list = new ReadingList(el("div", region, above, this.#hits), closed, "f", ".hits > li");
    /** @type {MatchReader} */
    this.reader = new MatchReader(chat.state, id, this.list, {
      isShown: () => !closed.aborted && !document.hidden && Boolean(this.#feed),
      changed: () => this.draw(),
      drawRows: () => this.#drawRows(),
      looked: (watched, advanced) => this.#looked(watched, advanced),
    });
    this.loader = this.reader.loader;
    const { lastVisit } = chat.topicFeeds;
    const resumed = lastVisit?.entry === this.entry ? lastVisit : undefined;
    this.#marked = resumed?.marked ?? new Set();
    this.reader.open(resumed?.place);
    this.answer = new AnswerBox(chat, id, (key) => this.#answerEnded(key), closed);
    const about = el("div", { class: "about" }, el("p", { class: "dim cut" }, this.#query), this.#status, this.#retry);
    view.classList.toggle("own-window", inOwnWindow());
    const { signposts } = this.list;
    fill(view, about, this.#warning, signposts.above, this.list.view, signposts.newest, this.answer.view);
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
    const { marker } = this.reader;
    const shownOrHidden = () => (document.hidden ? this.draw() : this.loader.resume());
    document.addEventListener("visibilitychange", shownOrHidden, { signal });
    addEventListener("blur", () => this.draw(), { signal });
    addEventListener("pagehide", () => marker.flush(), { signal });
    this.list.view.addEventListener("keydown", (e) => this.#step(e));
    const size = new ResizeObserver(() => this.list.draw()); // pictures and questions come late
    size.observe(this.#hits);
    signal.addEventListener("abort", () => {
      size.disconnect();
      this.chat.topicFeeds.watched = "";
      this.chat.topicFeeds.lastVisit = { entry: this.entry, place: this.list.place, marked: this.#marked };
      if (!this.chat.listeners.signal.aborted) {
        marker.flush();
      }
      marker.close();
    });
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
    this.list.view.focus({ preventScroll: true }); // the button may go
    this.loader.loadAt("top");
  }

  /** @param {KeyboardEvent} e the arrows lead from match to match, beginning with the newest */
  #step(e) {
    const direction = { ArrowUp: -1, ArrowDown: 1 }[e.key];
    if (direction && !e.altKey && !e.ctrlKey && !e.metaKey && !e.shiftKey) {
      const { viewport } = this.list;
      const rows = [...this.#hits.children];
      const at = rows.findIndex((row) => row.contains(document.activeElement));
      const first = viewport.atEnd ? rows.at(-1) : viewport.find(viewport.anchor?.id);
      const link = (at < 0 ? first : rows[at + direction])?.querySelector("a");
      if (link) {
        e.preventDefault();
        link.focus();
      }
    }
  }

  /** @param {string} key of the match that the user was answering */
  #answerEnded(key) {
    (this.#rows.get(key)?.row.querySelector("a") ?? this.list.view).focus({ preventScroll: true });
    this.draw();
  }

  draw() {
    if (this.closed.aborted) {
      return;
    }
    this.loader.resume();
    const { list, loaded } = this.loader;
    const matches = this.#feed && loaded ? list.matches : [];
    this.#markNew(matches);
    this.answer.draw();
    this.#rows = new Map(matches.flatMap((m) => (m.hit ? [[matchKey(m), this.#row(m, m.hit)]] : [])));
    this.#rows.forEach(({ row }, key) => row.classList.toggle("answered", key === this.answer.matchKey));
    this.#drawNotes(matches.length);
    const admitted = this.#hold.admit([...this.#rows.values()], this.list.placed && this.list.viewport.atEnd);
    this.#admitted = admitted.map(({ row }) => row);
    this.reader.drawn = admitted.map(({ match }) => match);
    this.list.draw();
    this.#announce(matches.filter((match) => match.hit).at(-1));
  }

  /** @param {Match[]} matches keep the sign "New" during this visit, unless the user has seen them arrive */
  #markNew(matches) {
    const isNew = new Set(this.reader.newOffsets);
    const watched = this.list.showsArrivals;
    const getsSign = (/** @type {number} */ offset) => isNew.has(offset) && !(watched && offset > this.loader.asOf);
    if (this.loader.loaded) {
      this.#marked = new Set(matches.map((m) => m.offset).filter((at) => this.#marked.has(at) || getsSign(at)));
    }
  }

  #drawRows() {
    const { view } = this.list;
    const hadFocus = view.contains(document.activeElement);
    renew(this.#hits, ...this.#admitted);
    if (hadFocus && !view.contains(document.activeElement)) {
      view.focus({ preventScroll: true });
    }
  }

  /** @param {boolean} watched the user is looking at the newest match @param {boolean} advanced fewer are new */
  #looked(watched, advanced) {
    this.chat.topicFeeds.watched = watched ? this.id : "";
    if (advanced) {
      setTimeout(() => this.chat.listeners.signal.aborted || this.chat.draw());
    }
  }

  /** @param {Match} match @param {Hit} hit */
  #row(match, hit) {
    const { state, topicFeeds } = this.chat;
    const room = state.rooms.get(match.room);
    const name = room?.name ?? hit.name;
    const replied = topicFeeds.replied.has(matchKey(match));
    const marked = this.#marked.has(match.offset);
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
      marked,
    ]);
    const known = this.#rows.get(matchKey(match));
    if (known?.shows === shows) {
      return known;
    }
    const row = hitView({ ...hit, name }, { words: this.#words, room, me: state.me.address });
    const head = /** @type {HTMLAnchorElement} */ (row.querySelector("a.head"));
    if (marked) {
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
    row.id = "f" + match.offset;
    // An equal row stays in the page, and must remain the one that is known here.
    return { shows, match, row: known?.row.isEqualNode(row) ? known.row : row };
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
    if (newest.offset > this.loader.asOf && this.reader.isIncoming(newest)) {
      const { name, message } = newest.hit;
      fill(this.chat.spoken, `${name}, ${message.by.name}: ${message.title || excerpt(message)}`);
    }
    queueMicrotask(() => this.chat.state.linked.limitMemory()); // it has the first messages of the replies' threads
  }
}
