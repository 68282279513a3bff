// The layout of the page: the side bar, and beside it the conversation with its panel, or another view.

import { redrawQuestions } from "../search/questions.js";
import { editProfile } from "../account/profile.js";
import { button, el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { iconButton, menuButton } from "../base/parts.js";
import { otherPools } from "../signin/pools.js";
import { avatar } from "../people/presence.js";
import { say } from "../languages/words.js";

/**
 * @typedef {object} View what the main area shows in place of a room, at the address #/NAME or #/NAME/REST
 * @property {string} title
 * @property {import("../base/icons.js").Icon} icon
 * @property {Element} view
 * @property {Element} [heading] stands in the place of a title that can change
 * @property {Element} [tools] stand beside the title
 * @property {(room: string) => boolean} [writesTo] the user writes to this room from the view
 * @property {() => void} [close]
 * @property {() => void} [resume] the user is back: a view that has this is kept as it is for Back and Forward
 * @property {(room: string, messages: number[], text?: string) => void} [changed] messages have a new text, or none
 * @property {() => void} [listChanged] the rooms of the list, or what is unread there, may have changed
 * @property {() => void} [mentioned] another message mentions the user
 * @property {(t: import("../server/api.js").Told) => void} [told] takes each event of the stream
 * @property {(t: import("../server/api.js").Told) => boolean} [isOutdatedBy] then it is no longer kept for Back
 */

/**
 * @typedef {object} Visit a view that the user has left
 * @property {View | null} view if it is kept
 * @property {number} scrollTop
 * @property {HTMLElement | null} focused
 */

const maxVisits = 10;

export class Frame {
  /** @type {Record<string, (rest: string) => View>} by name */
  views = Object.create(null);
  /** @type {(() => import("../base/parts.js").Item[])[]} the parts of the menu Account */
  account = [];
  /** @type {View | null} */
  shown = null;
  tools = el("div", { class: "tools" }); // buttons beside the name of the organisation
  foot = el("footer"); // of the side bar
  #main = el("main", { class: "view" });
  #content = el("div");
  #entry = ""; // of the browser's history, in which the view is shown
  /** @type {Map<string, Visit>} by their entry, the oldest first */
  #visits = new Map();
  #growing = new AbortController(); // ends the wait for a view to become as long as it was
  /** @type {number | "•"} */
  #unread = 0;

  /**
   * @param {import("./state.js").State} state
   * @param {import("../signin/signin.js").Offer} offer
   * @param {import("../rooms/roomlist.js").RoomList} list
   * @param {import("../messages/conversation.js").Conversation} conversation
   * @param {AbortSignal} signal ends its listeners on the window
   * @param {() => void} signOut
   */
  constructor(state, offer, list, conversation, signal, signOut) {
    this.state = state;
    this.conversation = conversation;
    this.organisation = offer.organisation || offer.domain;
    const { me } = state;
    /** @returns {import("../base/parts.js").Item[]} */
    const items = () => [
      ...this.account.flatMap((part) => part()),
      "-",
      { name: say("Sign out"), icon: "leave", run: signOut },
    ];
    this.ownName = el("strong", { class: "cut", dir: "auto" }, me.name);
    this.namePrompt = button(say("Enter your name"), () => editProfile(state), { class: "entry" });
    this.namePrompt.prepend(icon("user"));
    this.namePrompt.hidden = !me.nameless;
    const note = me.archived ? say("Conversations are archived.") : me.address;
    const account = el(
      "div",
      { class: "entry account" },
      avatar(me),
      el("span", { class: "grow" }, this.ownName, el("small", { class: "cut" }, note)),
      menuButton("up", say("Account"), items, { title: me.address }),
    );
    const side = el(
      "nav",
      { class: "side", "aria-label": say("Rooms") },
      el(
        "header",
        {},
        el("span", { class: "logo" }),
        el("strong", { class: "cut", dir: "auto" }, this.organisation),
        this.tools,
      ),
      el("div", { class: "finder" }, icon("search"), list.box, el("kbd", { "aria-hidden": true }, say("Ctrl K"))),
      el("div", { class: "catalogues" }, ...list.links),
      list.inboxes.view,
      list.hints.above.view,
      list.view,
      list.hints.below.view,
      this.foot,
      account,
    );
    this.tools.append(...list.inboxes.icons);
    fill(this.foot, this.namePrompt, otherPools(offer.other_pools));
    this.view = el("div", { class: "chat" }, side, conversation.view, conversation.panel.view);
    signal.addEventListener("abort", () => this.shown?.close?.());
    signal.addEventListener("abort", () => markTab(0));
  }

  /** routed reports whether the page's address names a view. */
  get routed() {
    return location.hash.startsWith("#/") && location.hash.split("/")[1] in this.views;
  }

  /** @param {string} key of the entry of the browser's history, whose address names what the main area shows */
  show(key) {
    const entry = this.routed ? key + location.hash : "";
    if (entry !== this.#entry) {
      this.#leave();
      this.#entry = entry;
      const visit = this.#visits.get(entry);
      this.#visits.delete(entry);
      const [, name, ...rest] = location.hash.split("/");
      this.shown = entry ? (visit?.view ?? this.views[name](decoded(rest.join("/")))) : null;
      this.#draw(this.shown);
      if (visit) {
        this.#resume(visit);
      }
    }
    this.view.classList.toggle("inroom", this.shown !== null || this.state.current !== null);
    this.count(this.#unread);
  }

  #leave() {
    const { shown } = this;
    this.#growing.abort();
    if (!shown) {
      return;
    }
    const focused = shown.view.querySelector(":focus");
    this.#visits.set(this.#entry, {
      view: shown.resume ? shown : null,
      scrollTop: this.#content.scrollTop,
      focused: shown.resume && focused instanceof HTMLElement ? focused : null,
    });
    this.#visits = new Map([...this.#visits].slice(-maxVisits));
    shown.close?.();
  }

  /** @param {Visit} visit of the view that is shown */
  #resume({ view, scrollTop, focused }) {
    const content = this.#content;
    view?.resume?.();
    view?.listChanged?.();
    redrawQuestions();
    focused?.focus({ preventScroll: true });
    // A view that is not kept fetches its content again.
    const growing = new AbortController();
    const observer = new ResizeObserver(() => {
      content.scrollTop = scrollTop;
      if (content.scrollTop >= scrollTop - 1) {
        growing.abort();
      }
    });
    observer.observe(content.children[0]);
    growing.signal.addEventListener("abort", () => observer.disconnect());
    for (const type of ["wheel", "pointerdown", "keydown"]) {
      content.addEventListener(type, () => growing.abort(), { signal: growing.signal, passive: true });
    }
    this.#growing = growing;
  }

  /**
   * forget drops views that are kept for Back, because they may show messages that the user cannot read.
   * @param {(view: View) => unknown} [isOutdated]
   */
  forget(isOutdated = () => true) {
    for (const visit of this.#visits.values()) {
      if (visit.view && isOutdated(visit.view)) {
        Object.assign(visit, { view: null, focused: null });
      }
    }
  }

  /** @param {import("../server/api.js").Told} t is any event of the stream */
  told(t) {
    this.shown?.told?.(t);
    this.forget((view) => view.isOutdatedBy?.(t));
  }

  /** @param {View | null} shown */
  #draw(shown) {
    const [from, to] = shown ? [this.conversation.view, this.#main] : [this.#main, this.conversation.view];
    from.replaceWith(to);
    if (!shown) {
      fill(this.#main);
      return;
    }
    const title = el("h1", { class: "cut", tabindex: "-1" }, icon(shown.icon), shown.heading ?? shown.title);
    const back = iconButton("back", say("Back to the rooms"), this.conversation.on.back, { class: "back" });
    this.#content = el("div", { class: "content" }, shown.view);
    fill(this.#main, el("header", {}, back, el("div", { class: "titles" }, title), shown.tools), this.#content);
    const field = matchMedia("(pointer: coarse)").matches ? null : shown.view.querySelector("input"); // a keyboard would cover the view
    this.view.classList.add("inroom");
    (field ?? title).focus();
  }

  /**
   * changed tells the view and the panel that messages have a new text, or none.
   * @param {string} room @param {number[]} messages @param {string} [text]
   */
  changed(room, messages, text) {
    this.shown?.changed?.(room, messages, text);
    this.#visits.forEach((visit) => visit.view?.changed?.(room, messages, text));
    this.conversation.panel.content?.changed?.(room, messages, text);
  }

  /** @param {number | "•"} unread for the title of the tab: the sum of the numbers in the list, or a dot if rooms are only bold */
  count(unread) {
    this.#unread = unread;
    const names = [this.shown?.title ?? this.state.room?.name, this.organisation];
    document.title = (unread ? `(${unread}) ` : "") + names.filter(Boolean).join(" · ");
    markTab(unread);
  }
}

/** @type {number | "•"} */
let marked = 0;

/** @param {number | "•"} unread A pinned tab shows no title, so a number has an icon of its own. */
const iconFor = (unread) => (unread === "•" ? "../icon-unread.svg" : unread ? "../icon-urgent.svg" : "../icon.svg");

/** @param {number | "•"} unread for the icon of the tab and that of the installed page */
export function markTab(unread) {
  if (iconFor(unread) !== iconFor(marked)) {
    document.querySelector("link[rel=icon]")?.setAttribute("href", new URL(iconFor(unread), import.meta.url).href);
  }
  if (unread !== marked) {
    /** @type {any} */ (navigator).setAppBadge?.(unread === "•" ? undefined : unread).catch(() => {});
  }
  marked = unread;
}

/** @param {string} part of an address, which anybody may have typed */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
