// What stands between messages: the beginning of a room, the dates, and the line above new messages.

import { button, el, setText } from "../base/dom.js";
import { roomIcon } from "../rooms/header.js";
import { icon } from "../base/icons.js";
import { initials } from "../base/parts.js";
import { onlyPartner } from "../people/partners.js";
import { chooseDate } from "../rooms/roommenu.js";
import { locales, say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room @typedef {"members" | "topic"} Field of a room's settings */

const thisYear = new Intl.DateTimeFormat(locales, { weekday: "long", day: "numeric", month: "long" });
const otherYear = new Intl.DateTimeFormat(locales, { dateStyle: "full" });
const nearDays = new Intl.RelativeTimeFormat(locales, { numeric: "auto" });
const clock = new Intl.DateTimeFormat(locales, { hour: "numeric", minute: "2-digit" });
const dayAndClock = new Intl.DateTimeFormat(locales, {
  day: "numeric",
  month: "short",
  hour: "numeric",
  minute: "2-digit",
});

/** @param {Date} at */
const daysAgo = (at) => Math.round((new Date().setHours(0, 0, 0, 0) - new Date(at).setHours(0, 0, 0, 0)) / 86_400_000);

/** @param {Date} at */
export function dayName(at) {
  const days = daysAgo(at);
  if (days < 2) {
    const word = nearDays.format(-days, "day");
    return word.charAt(0).toUpperCase() + word.slice(1);
  }
  return (days > 300 ? otherYear : thisYear).format(at);
}

/** @param {() => void} run is called at each midnight @param {AbortSignal} signal ends that */
export function atMidnight(run, signal) {
  let timer = 0;
  const wait = () => {
    const tick = () => {
      run();
      wait();
    };
    timer = setTimeout(tick, new Date().setHours(24, 0, 0, 0) - Date.now());
  };
  wait();
  signal.addEventListener("abort", () => clearTimeout(timer));
}

/**
 * dayHeading is the date above the messages of a day. The keyboard reaches Jump to a date through the menu More.
 * @param {Room} room @param {Date} at
 */
export function dayHeading(room, at) {
  const jump = () => chooseDate(room.id, pill, at);
  /** @type {HTMLElement} */
  const pill = room.history
    ? button(dayName(at), jump, { tabindex: "-1", title: say("Jump to a date"), "aria-haspopup": "dialog" })
    : el("span", {}, dayName(at));
  return el("h2", { class: "day" }, pill);
}

/** @param {HTMLElement} list in which only the date of the topmost message is to float */
export function floatDay(list) {
  const { top } = list.getBoundingClientRect();
  const days = [...list.querySelectorAll("h2.day")].map((day) => ({ day, at: day.getBoundingClientRect() }));
  days.forEach(({ day, at }, i) => {
    const next = days.at(i + 1)?.at;
    day.classList.toggle("floating", at.top < top + 1);
    day.classList.toggle("passed", next !== undefined && next.top < at.bottom);
  });
}

/** NewLine is the line above new messages. It stays one element, so its button keeps the focus. */
export class NewLine {
  #text = el("span");

  /** @param {() => void} markAsRead */
  constructor(markAsRead) {
    this.button = button(say("Mark as read"), markAsRead);
    this.view = el("p", { class: "mark" }, this.#text, this.button);
  }

  /** @param {number} count of the new messages @param {Date} since when the first one was posted */
  show(count, since) {
    const text = say("{0} new since {1}", count, (daysAgo(since) === 0 ? clock : dayAndClock).format(since));
    setText(this.#text, text);
    return this.view;
  }
}

/**
 * setupButtons offers a manager what a room may lack.
 * @param {Room} room @param {(field: Field) => void} edit opens its settings there
 */
export function setupButtons(room, edit) {
  if (!room.manager || room.direct) {
    return null;
  }
  const offer = (/** @type {"users" | "edit"} */ sign, /** @type {string} */ name, /** @type {Field} */ field) =>
    el("button", { type: "button", onclick: () => edit(field) }, icon(sign), name);
  const topic = !room.topic && offer("edit", say("Set a topic"), "topic");
  return el("div", { class: "choices setup" }, offer("users", say("Add people"), "members"), topic);
}

/** @param {Room} room @param {(field: Field) => void} edit */
export function beginning(room, edit) {
  const title = room.direct
    ? say("This is the beginning of your conversation with {0}.", room.name)
    : say("This is the beginning of {0}.", room.name);
  const about = room.notes
    ? say("Your organisation keeps and can review them like any conversation.")
    : room.description;
  const description = about ? el("p", { class: "dim", dir: "auto" }, about) : null;
  const heading = el("p", {}, room.notes ? say("These are your notes.") : title);
  const partner = onlyPartner(room);
  const picture = partner ? initials(partner) : roomIcon(room);
  return el("div", { class: "begin" }, picture, heading, description, setupButtons(room, edit));
}
