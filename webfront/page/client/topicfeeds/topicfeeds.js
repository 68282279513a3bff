// The user's topic feeds in the side bar. The server counts their new matches. Views and forms are loaded on demand.

import { button, el, fill, renew, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { empty, iconButton, toast } from "../base/parts.js";
import { say } from "../languages/words.js";
import { count as countBadge, ListSection } from "../rooms/listsection.js";
import { topicFeedAddress, topicFeedName } from "./naming.js";

/** @typedef {import("../server/api.js").TopicFeed} TopicFeed */

const halfLine = 8; // letters that fit beside a count, where two topic feeds share a line

/** @param {number} n */
const countText = (n) => (n > 0 ? say("New matches: {0}", n > 99 ? "99+" : n) : "");

export class TopicFeeds {
  /** @type {Record<string, number>} new matches, by the id of a topic feed */
  counts = {};
  watched = ""; // the topic feed whose newest match the user is looking at
  /** @type {import("./topicfeedview.js").Visit | undefined} for Back */
  lastVisit;
  /** @type {Set<string>} the messages that the user has answered in this tab, as matchKey names them */
  replied = new Set();
  #section = new ListSection("topic-feeds", say("Topic feeds"));
  view = this.#section.view;
  /** @type {Map<string, HTMLLIElement>} a line outlasts its count, and so keeps the focus */
  #lines = new Map();

  /** @param {import("../shell/chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    const { header, items } = this.#section;
    header.append(iconButton("plus", say("New topic feed"), () => this.create("")));
    this.#section.collapseOnClick(chat.state, () => this.show());
    items.className = "";
    this.view.className = "topic-feeds";
  }

  /** all is empty until the pool's upgrade is finished. */
  get all() {
    return this.chat.state.me.topic_feeds ?? [];
  }

  /** @param {string | undefined} id */
  find(id) {
    return this.all.find((feed) => feed.id === id);
  }

  /** @param {string} query of a search, for which the user is asked a name */
  create(query) {
    import("./topicfeedforms.js").then(
      ({ createTopicFeed }) => createTopicFeed(this.chat, query),
      () => toast(say("The server cannot be reached.")),
    );
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream */
  told(t) {
    if (t.type === "topic_counts") {
      this.counts = t.counts ?? {};
    } else if (t.type === "state") {
      this.counts = {}; // a new stream counts afresh
    } else if (t.type === "revised" && !this.chat.state.timelines.has(t.room)) {
      this.chat.notices.changed(t.room, t.messages); // no other event tells of rooms that the tab has not entered
    }
  }

  /** @param {TopicFeed} feed */
  #count(feed) {
    return feed.id === this.watched ? 0 : (this.counts[feed.id] ?? 0);
  }

  show() {
    const collapsed = this.#section.isCollapsed(this.chat.state);
    const total = collapsed ? this.all.reduce((sum, feed) => sum + this.#count(feed), 0) : 0;
    this.view.hidden = this.all.length === 0;
    this.#section.showToggle(collapsed, { unread: total, due: total, mentions: 0 });
    // "High importance" needs a whole line, so it comes first and leaves no gap between two columns.
    const feeds = [...this.all].sort((a, b) => Number(b.id === "important") - Number(a.id === "important"));
    this.#lines = new Map(feeds.map((feed) => [feed.id, this.#line(feed)]));
    renew(this.#section.items, ...(collapsed ? [] : this.#lines.values()));
  }

  /** @param {TopicFeed} feed */
  #line(feed) {
    const [href, name, count] = [topicFeedAddress(feed.id), topicFeedName(feed), this.#count(feed)];
    const line = this.#lines.get(feed.id) ?? el("li", {}, el("a", { class: "entry", href }));
    const link = line.children[0];
    line.classList.toggle("long-name", name.length > halfLine);
    link.classList.toggle("unread", count > 0);
    link.setAttribute("title", name);
    link.setAttribute("aria-description", countText(count));
    link.ariaCurrent = href === location.hash ? "page" : null;
    const sign = icon(feed.id === "important" ? "alert" : "feed");
    renew(link, sign, el("bdi", { class: "name cut" }, name), countBadge(count));
    return line;
  }

  /** @param {string} id @returns {import("../shell/frame.js").View} */
  open(id) {
    const closed = new AbortController();
    const heading = el("bdi");
    const parts = { view: el("div", { class: "topic-feed" }), tools: el("div", { class: "tools" }) };
    /** @type {import("./topicfeedview.js").TopicFeedView | undefined} */
    let content;
    const reload = button(say("Reload"), () => location.reload());
    import("./topicfeedview.js").then(
      ({ TopicFeedView }) => {
        content = closed.signal.aborted ? undefined : new TopicFeedView(this.chat, id, parts, closed.signal);
      },
      () => fill(parts.view, empty("feed", say("The server cannot be reached."), "", reload)),
    );
    const title = () => {
      const feed = this.find(id);
      return feed ? topicFeedName(feed) : say("Topic feeds");
    };
    fill(heading, title());
    return {
      ...parts,
      heading,
      icon: "feed",
      get title() {
        return title();
      },
      told: (t) => content?.told(t),
      listChanged: () => {
        setText(heading, title());
        content?.draw();
      },
      writesTo: (room) => content?.answer.rooms.has(room) ?? false,
      close: () => closed.abort(),
    };
  }
}
