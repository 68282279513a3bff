// The user's topic feeds in the side bar. The server counts their new matches. Views and forms are loaded on demand.

import { button, el, fill, renew, setText } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { empty, iconButton, menu } from "../base/parts.js";
import { onDemand } from "../shell/ondemand.js";
import { say } from "../languages/words.js";
import { topicFeedCounts } from "../reading/summary.js";
import { countBadge, ListSection } from "../rooms/listsection.js";
import { topicFeedAddress, topicFeedName } from "./naming.js";

/** @typedef {import("../server/api.js").TopicFeed} TopicFeed */

/** @param {(module: typeof import("./topicfeedforms.js")) => unknown} use */
const withForms = (use) => onDemand(import("./topicfeedforms.js"), use);

/** @param {number} n */
const countText = (n) => (n > 0 ? say("New matches: {0}", n > 99 ? "99+" : n) : "");

export class TopicFeeds {
  watched = ""; // the topic feed whose newest match the user is looking at
  /** @type {import("./topicfeedview.js").Visit | undefined} for Back */
  lastVisit;
  /** @type {Set<string>} the messages that the user has answered in this tab, as matchKey names them */
  replied = new Set();
  #section = new ListSection("topic-feeds", say("Topic feeds"));
  view = this.#section.view;
  /** @type {Map<string, HTMLLIElement>} a line outlasts its count, and so keeps the focus */
  #lines = new Map();
  /** @type {import("../reading/unreadhints.js").UnreadLine[]} */
  unreadLines = [];

  /** @param {import("../shell/chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    const { header, items } = this.#section;
    header.append(iconButton("plus", say("New topic feed"), () => this.create("")));
    this.#section.collapseOnClick(chat.state, () => chat.list.show());
    items.className = "";
    this.view.className = "topic-feeds";
  }

  get all() {
    return this.chat.state.me.topic_feeds ?? [];
  }

  /** listed leaves out High importance, which has its own place where nothing scrolls. */
  get listed() {
    return this.all.filter((feed) => feed.id !== "important");
  }

  /** @param {string | undefined} id */
  find(id) {
    return this.all.find((feed) => feed.id === id);
  }

  /** @param {string} query of a search, for which the user is asked a name */
  create(query) {
    withForms((forms) => forms.createTopicFeed(this.chat, query));
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream */
  told(t) {
    if (t.type === "revised" && !this.chat.state.timelines.has(t.room)) {
      this.chat.notices.changed(t.room, t.messages); // no other event tells of rooms that the tab has not entered
    }
  }

  show() {
    const { state } = this.chat;
    const collapsed = this.#section.isCollapsed(state);
    this.#section.showToggle(collapsed, topicFeedCounts(state, ...(collapsed ? this.listed.map(({ id }) => id) : [])));
    this.#lines = new Map(this.listed.map((feed) => [feed.id, this.#line(feed)]));
    renew(this.#section.items, ...(collapsed ? [] : this.#lines.values()));
    this.unreadLines = [...this.#lines].flatMap(([id, line]) => {
      const { unread, due } = topicFeedCounts(state, id);
      return unread > 0 ? { line: collapsed ? this.#section.header : line, number: due } : [];
    });
  }

  /** @param {TopicFeed} feed */
  #line(feed) {
    const [href, name] = [topicFeedAddress(feed.id), topicFeedName(feed)];
    const counts = topicFeedCounts(this.chat.state, feed.id);
    const oncontextmenu = (/** @type {Event} */ e) => {
      e.preventDefault();
      withForms((forms) => menu(link, forms.topicFeedItems(this.chat, feed.id)));
    };
    const line = this.#lines.get(feed.id) ?? el("li", { oncontextmenu }, el("a", { class: "entry", href }));
    /** @type {Element} */
    const link = line.children[0];
    link.classList.toggle("unread", counts.unread > 0);
    link.setAttribute("title", name);
    link.setAttribute("aria-description", countText(counts.unread));
    link.ariaCurrent = href === location.hash ? "page" : null;
    renew(link, icon("feed"), el("bdi", { class: "name cut" }, name), countBadge(counts));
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
