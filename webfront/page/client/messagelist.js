// The list of a room's messages: their days and groups, what is in view, and the way through them by keyboard and by touch.

import { el, fill, renew } from "./dom.js";
import { roomIcon } from "./header.js";
import { icon } from "./icons.js";
import { mayCorrect, messageView, unsentView } from "./message.js";
import { uploads } from "./outbox.js";
import { annotate } from "./replies.js";
import { locales, say } from "./words.js";

/**
 * @typedef {import("./api.js").Message} Message
 * @typedef {object} Scene what the list shows
 * @property {import("./timeline.js").Timeline} line
 * @property {import("./api.js").Person} me
 * @property {number} newAfter the line "New" stands after the message with this id; 0: there is none
 * @property {number | null} target the message that a link leads to
 * @property {number} [editing] the message that the user edits
 */

const together = 5 * 60_000; // messages of one author within this time stand together, below one name and time
const inOneGroup = 10; // so many at most: the name and the time stay in view

const thisYear = new Intl.DateTimeFormat(locales, { weekday: "long", day: "numeric", month: "long" });
const otherYear = new Intl.DateTimeFormat(locales, { dateStyle: "full" });
const nearDays = new Intl.RelativeTimeFormat(locales, { numeric: "auto" });

export class MessageList {
  atEnd = true; // the view follows the last message
  #active = ""; // id of the element of the message that had the focus last
  /** @type {WeakMap<Message, {shows: unknown[], view: HTMLElement, nth: number, since: number}>} nth: in its group, since: when that begins */
  #views = new WeakMap();

  /**
   * @param {import("./message.js").MessageActions & import("./message.js").UnsentActions &
   *   {scrolled: () => void, leave: (forward: boolean) => void}} on leave: the focus is to go to what is after the list, or before it
   */
  constructor(on) {
    this.on = on;
    this.view = el("section", { "aria-label": say("Messages"), role: "region", tabindex: "0", class: "messages", onscroll: on.scrolled });
    this.view.addEventListener("keydown", (e) => this.#walk(e));
    this.view.addEventListener("focusin", (e) => this.#focused(e));
    revealByTap(this.view);
  }

  clear() {
    this.atEnd = true;
    this.#active = "";
    this.#views = new WeakMap();
    fill(this.view);
  }

  /** @param {Scene} scene */
  show(scene) {
    renew(this.view, ...(scene.line.wanted === null ? this.#elements(scene) : []));
  }

  /** @param {Scene} scene */
  #elements(scene) {
    const { line, me, newAfter } = scene;
    /** @type {Element[]} */
    const all = line.begun && line.whole ? [beginning(line.room)] : [];
    /** @type {Message | null} */
    let before = null;
    let date = "";
    let importer = "";
    let marked = newAfter === 0 || (line.cut && line.above(newAfter + 1)); // there is no line, or it is further up
    const waiting = new Map(line.unsent.map((d) => [d.replaces, d]));
    for (const m of line.visible) {
      const at = new Date(m.at);
      if (date !== at.toDateString()) {
        date = at.toDateString();
        all.push(el("h2", { class: "day" }, day(at)));
        before = null;
      }
      if (m.importer && m.importer.address !== importer) {
        importer = m.importer.address;
        all.push(el("p", { class: "imported" }, icon("archive"), say("Messages with this sign were imported by {0}.", m.importer.name)));
        before = null;
      }
      if (!marked && m.id > newAfter && !m.importer && m.by.address !== me.address) {
        marked = true;
        all.push(el("p", { class: "mark" }, say("New")));
        before = null;
      }
      const d = waiting.get(m.id);
      waiting.delete(m.id);
      all.push(...(!d || d.changed ? [this.#article(scene, m, before)] : []), ...(d ? [unsentView(d, line, me, this.on)] : []));
      before = m;
    }
    const rest = line.unsent.filter((d) => !d.replaces || waiting.has(d.replaces));
    rest.sort((a, b) => Number(uploads(a)) - Number(uploads(b))); // as they will be sent
    return [...all, ...rest.map((d) => unsentView(d, line, me, this.on))];
  }

  /**
   * article returns the view of a message. It stays the same element until something in it changes, because each new message draws the list.
   * @param {Scene} scene @param {Message} m @param {Message | null} before
   */
  #article({ line, me, target, editing }, m, before) {
    const known = this.#views.get(m);
    const group = before && before.by.address === m.by.address && before.importer?.address === m.importer?.address && this.#views.get(before);
    const at = new Date(m.at).getTime();
    const begins = m.title || m.alert || m.reply_to || m.id === target || known?.nth === 0; // a group that has begun stays, when older messages come
    const joined = group && !begins && at - group.since < together && group.nth + 1 < inOneGroup ? group : null;
    const look = { follows: joined !== null, target: m.id === target, edits: m.id === editing };
    const shows = [
      ...Object.values(look),
      m.version,
      m.text,
      m.spans,
      line.room.no_group_mentions,
      line.room.may_post,
      line.room.may_react,
      m.files,
      m.withdrawn,
      m.erased,
      m.by_admin,
      mayCorrect(m, line.room, me),
    ];
    if (known && shows.every((v, i) => v === known.shows[i])) {
      if (annotate(known.view, m, line, this.on)) {
        reach(known.view, known.view.id === this.#active);
      }
      return known.view;
    }
    const view = messageView(m, line.room, me, this.on, look);
    annotate(view, m, line, this.on);
    reach(view, view.id === this.#active);
    this.#views.set(m, { shows, view, nth: joined ? joined.nth + 1 : 0, since: joined?.since ?? at });
    return view;
  }

  /** mark is the line above new messages, if it is drawn. */
  get mark() {
    return this.view.querySelector(".mark");
  }

  /** @param {number | undefined} id of a message */
  find(id) {
    return document.getElementById("m" + id);
  }

  /** outside has how many pixels of the list are above the view, and below it. */
  get outside() {
    return { above: this.view.scrollTop, below: this.view.scrollHeight - this.view.scrollTop - this.view.clientHeight };
  }

  /** @param {number} id of a message @returns where its middle is; null: it is not drawn */
  side(id) {
    const { top, bottom } = this.view.getBoundingClientRect();
    const at = this.find(id)?.getBoundingClientRect();
    const middle = at ? (at.top + at.bottom) / 2 : null;
    return middle === null ? null : middle <= top ? "above" : middle < bottom ? "in" : "below";
  }

  /** @param {number} id */
  beginsAbove(id) {
    return (this.find(id)?.getBoundingClientRect().top ?? Infinity) < this.view.getBoundingClientRect().top;
  }

  /** lastInView returns the id of the last message whose end is in view or above it, 0 if there is none. */
  lastInView() {
    const { bottom } = this.view.getBoundingClientRect();
    const all = [...this.view.querySelectorAll("article:not(.unsent)")].reverse();
    return Number(all.find((a) => a.getBoundingClientRect().bottom <= bottom + 1)?.id.slice(1) ?? 0);
  }

  /** anchor notes what the user reads: the first message in view, and how to put what was in view back in its place after drawing. */
  anchor() {
    const view = this.view.getBoundingClientRect();
    const all = [...this.view.querySelectorAll("article")].map((a) => ({ id: a.id, at: a.getBoundingClientRect() }));
    const seen = all.filter(({ at }) => at.bottom > view.top && at.top < view.bottom);
    seen.sort((a, b) => Number(a.at.top < view.top) - Number(b.at.top < view.top)); // one that begins above the view comes last
    const restore = () => {
      const still = seen.find((a) => document.getElementById(a.id));
      if (still) {
        this.view.scrollTop += (document.getElementById(still.id)?.getBoundingClientRect().top ?? 0) - still.at.top;
      }
    };
    return { id: seen.map((a) => Number(a.id.slice(1))).find((id) => id > 0), restore };
  }

  /**
   * bring scrolls the list, and not the page, to an element.
   * @param {Element} e @param {number} part of the free space that is above it
   */
  bring(e, part) {
    const view = this.view.getBoundingClientRect();
    const at = e.getBoundingClientRect();
    const covered = parseFloat(getComputedStyle(this.view).scrollPaddingTop) || 0; // by the date
    this.view.scrollTop += at.top - view.top - covered - part * Math.max(0, view.height - covered - at.height);
  }

  toEnd() {
    this.view.scrollTop = this.view.scrollHeight;
    this.atEnd = true;
  }

  /**
   * focused puts the links of one message into the order of the tabulator: of the one with the focus. It would take a key for
   * each message otherwise to get from the header to the box.
   * @param {FocusEvent} e
   */
  #focused(e) {
    const message = e.target instanceof Element ? e.target.closest("article:not(.unsent)") : null;
    if (message && message.id !== this.#active) {
      reach(document.getElementById(this.#active), false);
      this.#active = message.id;
      reach(message, true);
    }
  }

  /**
   * walk moves the focus from message to message, and out of the list. Ctrl+Home and Ctrl+End are those of the ARIA practices for feeds.
   * @param {KeyboardEvent} e
   */
  #walk(e) {
    const up = e.key === "ArrowUp";
    if (e.key === "Escape" || (e.ctrlKey && (e.key === "End" || e.key === "Home"))) {
      e.preventDefault();
      this.on.leave(e.key !== "Home");
    } else if ((up || e.key === "ArrowDown") && !e.ctrlKey && !e.altKey && !e.metaKey && !e.shiftKey) {
      const view = this.view.getBoundingClientRect();
      const all = [...this.view.querySelectorAll("article")];
      const i = all.findIndex((a) => a.contains(document.activeElement));
      const now = all[i]?.getBoundingClientRect();
      const more = now && (up ? now.top < view.top - 1 && now.bottom > view.top : now.bottom > view.bottom + 1 && now.top < view.bottom);
      const to = i < 0 ? all.filter((a) => a.getBoundingClientRect().top < view.bottom).at(-1) : all[i + (up ? -1 : 1)];
      if (more || !to) {
        return; // the rest of a long message scrolls into view
      }
      e.preventDefault();
      to.focus({ preventScroll: true });
      const at = to.getBoundingClientRect(); // scroll as little as possible until it is in view, at least its beginning
      if (at.top < view.top || at.bottom > view.bottom) {
        this.bring(to, at.top < view.top ? 0 : 1);
      }
    }
  }
}

/**
 * revealByTap lets the first tap on a message only show its buttons: one that the user could not see is not pressed.
 * @param {HTMLElement} list
 */
export function revealByTap(list) {
  /** @type {string[] | null} ids of the messages whose buttons were visible when a finger touched the list */
  let visible = null;
  const touched = (/** @type {PointerEvent} */ e) => {
    visible = e.pointerType === "touch" ? [...list.querySelectorAll("article:is(:hover, :focus-within)")].map((a) => a.id) : null;
  };
  const clicked = (/** @type {MouseEvent} */ e) => {
    const control = e.target instanceof Element && e.target.closest("article > .actions button, article.follows > header a");
    if (control && visible && !visible.includes(control.closest("article")?.id ?? "")) {
      e.preventDefault();
      e.stopPropagation();
    }
    visible = null;
  };
  list.addEventListener("pointerdown", touched, true);
  list.addEventListener("click", clicked, true);
}

/**
 * reach puts the links and buttons of a message into the order of the tabulator, or takes them out of it.
 * @param {Element | null} message @param {boolean} yes
 */
function reach(message, yes) {
  message?.querySelectorAll("a, button").forEach((link) => (yes ? link.removeAttribute("tabindex") : link.setAttribute("tabindex", "-1")));
}

/** @param {import("./api.js").Room} room */
const beginning = (room) =>
  el(
    "div",
    { class: "begin" },
    roomIcon(room),
    el(
      "p",
      {},
      room.direct ? say("This is the beginning of your conversation with {0}.", room.name) : say("This is the beginning of {0}.", room.name),
    ),
    room.description ? el("p", { class: "dim", dir: "auto" }, room.description) : null,
  );

/** @param {Date} at */
function day(at) {
  const days = Math.round((new Date().setHours(0, 0, 0, 0) - new Date(at).setHours(0, 0, 0, 0)) / 86_400_000);
  if (days < 2) {
    const word = nearDays.format(-days, "day");
    return word.charAt(0).toUpperCase() + word.slice(1);
  }
  return (days > 300 ? otherYear : thisYear).format(at);
}
