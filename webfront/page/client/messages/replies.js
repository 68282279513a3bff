// Quotes, numbers of replies, reactions and pins: how they look, and what their buttons ask of the server. They change
// inside of a message that is drawn, so that the focus and a selection stay.

import { roomPath } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { pickEmoji } from "../writing/emoji.js";
import { fingerprint, hitView, whyGone } from "../search/hits.js";
import { icon } from "../base/icons.js";
import { empty, iconButton, initials } from "../base/parts.js";
import { accountBadge, markedName } from "../people/partners.js";
import { countReaction, markQuickReactions, quickReactions } from "./quickreactions.js";
import { askUntilAnswered } from "../server/retry.js";
import { excerpt } from "../markup/spans.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("./timeline.js").Timeline} Timeline
 * @typedef {{reply: (m: Message) => unknown, tell: (why: string) => void} & Decorates} Actions
 * @typedef {{decorate: (view: HTMLElement, m: Message, room: Room) => boolean,
 *   unreadReplies: (room: Room, root: number) => number}} Decorates decorate adds previews and the sign of a saved
 *   message to a view, and reports whether the links in the view have changed
 */

const names = new Intl.ListFormat(locales);
const clock = new Intl.DateTimeFormat(locales, { hour: "numeric", minute: "2-digit" });
const calendar = new Intl.DateTimeFormat(locales, { dateStyle: "medium" });
const named = 10; // people in the description of a reaction

/** @param {Message} m @returns whether users see what its author wrote */
export const stands = (m) => !m.erased && !m.withdrawn && !m.by_admin;

/** @param {boolean} yes @param {string} path of what is to be there, or not @param {Pick<Actions, "tell">} on */
async function set(yes, path, on) {
  try {
    const waiting = () => on.tell(say("This is sent when the connection is back."));
    if (await askUntilAnswered(yes ? "PUT" : "DELETE", path, waiting)) {
      on.tell(""); // the stream tells the result
    }
  } catch (e) {
    on.tell(e instanceof Error ? e.message : String(e));
  }
}

/** @param {Message} m @param {Room} room @param {Actions} on @param {string} emoji @param {boolean} add */
function react(m, room, on, emoji, add) {
  if (add) {
    countReaction(emoji);
  }
  return set(add, `${roomPath(room.id)}/posts/${m.id}/reactions/${encodeURIComponent(emoji)}`, on);
}

/** @param {Message} m @param {Room} room @param {Actions} on @param {HTMLElement} anchor of the picker */
async function pickReaction(m, room, on, anchor) {
  const emoji = await pickEmoji(anchor);
  if (emoji) {
    await react(m, room, on, emoji, true);
  }
}

/** @param {Room} room @param {number} id */
const pin = (room, id) => `${roomPath(room.id)}/pins/${id}`;

/** @param {Message} m @param {Room} room @param {Actions} on @returns the first buttons of the message's bar */
export function replyButtons(m, room, on) {
  const pick = (/** @type {{currentTarget: HTMLElement}} */ e) => pickReaction(m, room, on, e.currentTarget);
  const replyOpensThread = room.folds && room.may_post;
  const replyKeys = replyOpensThread ? "reply thread" : "reply";
  return [
    stands(m) && room.may_react && quickReactions((emoji, add) => react(m, room, on, emoji, add)),
    stands(m) &&
      room.may_react &&
      iconButton("react", say("React"), pick, { "aria-haspopup": "dialog", "data-key": "react" }),
    stands(m) && room.may_post && iconButton("reply", say("Reply"), () => on.reply(m), { "data-key": replyKeys }),
    stands(m) && room.history && !replyOpensThread && threadButton(m),
  ];
}

/** @param {Message} m @param {Room} room @param {Actions} on @returns {import("../base/parts.js").Item} */
export function pinItem(m, room, on) {
  const pinned = room.pins?.includes(m.id);
  return (
    stands(m) &&
    room.may_pin && {
      name: pinned ? say("Unpin") : say("Pin"),
      icon: "pin",
      run: () => set(!pinned, pin(room, m.id), on),
    }
  );
}

/** @param {Message} m @returns a button whose click the ThreadPanel takes */
function threadButton(m) {
  const name = say("Open thread");
  const attributes = { type: "button", class: "icon", title: name, "aria-label": name, "data-thread": m.id };
  return el("button", { ...attributes, "data-key": "thread" }, icon("chat"));
}

/** @param {number} count */
export const replyCount = (count) => (count === 1 ? say("1 reply") : say("{0} replies", count));

/** @param {string} at @returns the time if it is today, otherwise the date */
export function shortTime(at) {
  const date = new Date(at);
  return (date.toDateString() === new Date().toDateString() ? clock : calendar).format(date);
}

/** @param {Message} m @returns its first words, or why there are none. A mention that begins a reply is left out. */
export function firstWords(m) {
  if (m.erased || m.withdrawn) {
    return whyGone(m);
  }
  const [first, ...rest] = m.spans ?? [];
  const text = m.reply_to && first?.address && excerpt({ ...m, spans: rest });
  return m.title || text || excerpt(m) || (m.files ?? []).map((f) => f.name).join(", ");
}

/** @param {Timeline} line @param {number} id of the message that another one answers */
export function quoteView(line, id) {
  const m = line.related.message(id);
  const head = el("span", { class: "unseen" }, say("Reply to") + " ");
  if (!m) {
    return el(
      "div",
      { class: "quote" },
      head,
      el("i", { class: "cut" }, m === null ? say("A message that is not available") : "…"),
    );
  }
  const text = el(stands(m) ? "bdi" : "i", { class: "cut" }, firstWords(m));
  return el(
    "a",
    { class: "quote", href: `#${line.room.id}/${m.id}` },
    head,
    initials(m.by, "small"),
    el("bdi", {}, m.by.name),
    accountBadge(m.by),
    " ",
    text,
  );
}

/** @type {WeakMap<Element, unknown[]>} what the view of a message shows of this */
const shown = new WeakMap();

/**
 * annotate updates the pin, the quote, the reactions and the number of replies in the view of a message, and reports
 * whether it has changed.
 * @param {HTMLElement} view @param {Message} m @param {Timeline} line @param {Actions} on
 */
export function annotate(view, m, line, on) {
  const { room, related } = line;
  const answers = (stands(m) && m.reply_to) || 0;
  const quoted = answers ? related.message(answers) : null;
  const pinned = stands(m) && Boolean(room.pins?.includes(m.id));
  const reactions = stands(m) && related.reactions(m.id);
  const replies = related.replies(m.replaces ?? m.id);
  const unread = replies ? on.unreadReplies(room, m.replaces ?? m.id) : 0;
  const now = [reactions, replies, unread, pinned, quoted, quoted?.text, quoted?.version, quoted?.erased];
  const was = shown.get(view) ?? [];
  shown.set(view, now);
  const changed = now.map((v, i) => i >= was.length || v !== was[i]);
  if (changed[0]) {
    showReactions(view, m, line, on);
  }
  if (changed[1] || changed[2]) {
    showReplies(view, m, replies, unread);
  }
  if (changed.includes(true, 3)) {
    const focused = view.querySelector(":scope > .quote:focus");
    view.querySelectorAll(":scope > :is(.pinned, .quote)").forEach((e) => e.remove());
    if (answers) {
      view.prepend(quoteView(line, answers));
    }
    if (pinned) {
      view.querySelector("header")?.after(el("small", { class: "pinned" }, icon("pin"), say("Pinned")));
    }
    if (focused) {
      view.focus();
    }
  }
  return on.decorate(view, m, room) || changed.includes(true);
}

/** @param {number} count @returns how many replies of a thread are unread; the server counts up to 100 */
export const newReplies = (count) => say("{0} new", count > 99 ? "99+" : count);

/**
 * @param {HTMLElement} view
 * @param {Message} m
 * @param {import("../server/api.js").Replies | undefined} replies
 * @param {number} unread of them
 */
function showReplies(view, m, replies, unread) {
  const old = view.querySelector(":scope > .replies");
  if (!replies?.count) {
    old?.remove();
    return;
  }
  const count = replyCount(replies.count);
  const last = replies.last_at ? say("Last reply {0}", shortTime(replies.last_at)) : "";
  const opener = old ?? el("button", { type: "button", class: "replies", "data-thread": m.id });
  opener.setAttribute("aria-label", count);
  const news = unread > 0 && newReplies(unread);
  opener.setAttribute("aria-description", [news, last].filter(Boolean).join(", "));
  const faces = replies.people?.map((person) => initials(person, "small")) ?? [icon("chat")];
  const badge = news && el("span", { class: "badge main", "data-text": news });
  fill(opener, ...faces, el("span", {}, count), badge, el("small", { "data-text": last }));
  if (!old) {
    view.querySelector(":scope > .actions")?.before(opener);
  }
}

/** @param {HTMLElement} view @param {Message} m @param {Timeline} line @param {Actions} on */
function showReactions(view, m, { room, related }, on) {
  const all = stands(m) ? related.reactions(m.id) : undefined;
  const [list, mine] = [all?.list ?? [], all?.mine ?? []];
  const row =
    view.querySelector(":scope > .reactions") ?? el("ul", { class: "chips reactions", "aria-label": say("Reactions") });
  const chips = [...row.querySelectorAll("button")].filter((chip) => chip.value);
  const old = new Map(chips.map((chip) => [chip.value, chip]));
  if (list.length > 0 && room.may_react && !row.querySelector(".add")) {
    row.append(addChip(m, room, on));
  }
  for (const { emoji, count, people = [] } of list) {
    const toggle = () => react(m, room, on, emoji, chip.ariaPressed !== "true");
    /** @type {HTMLButtonElement} */
    const chip =
      old.get(emoji) ??
      el("button", { type: "button", class: "chip", value: emoji, disabled: !room.may_react, onclick: toggle });
    if (!old.delete(emoji)) {
      row.insertBefore(el("li", {}, chip), row.querySelector(".add"));
    }
    const some = people.slice(0, named).map(markedName);
    chip.title = names.format(count > some.length ? [...some, say("others: {0}", count - some.length)] : some);
    chip.ariaPressed = String(mine.includes(emoji));
    fill(chip, emoji, " ", el("span", {}, count.toLocaleString(locales)));
  }
  for (const chip of old.values()) {
    if (chip === document.activeElement) {
      view.focus();
    }
    chip.parentElement?.remove();
  }
  if (list.length === 0) {
    if (row.contains(document.activeElement)) {
      view.focus();
    }
    row.remove();
  } else if (!row.parentElement) {
    view.querySelector(":scope > :is(.replies, .actions)")?.before(row);
  }
  markQuickReactions(view);
}

/** @param {Message} m @param {Room} room @param {Actions} on @returns the "+" after the reactions */
function addChip(m, room, on) {
  const name = say("Add a reaction");
  const attributes = { type: "button", class: "chip", title: name, "aria-label": name, "aria-haspopup": "dialog" };
  const chip = el("button", attributes, icon("plus"));
  chip.addEventListener("click", () => pickReaction(m, room, on, chip));
  return el("li", { class: "add" }, chip);
}

/**
 * @param {import("../shell/state.js").State} state
 * @param {Pick<Actions, "tell">} on
 * @returns {import("../shell/panel.js").Tab}
 */
export function pinsTab(state, on) {
  const open = (/** @type {Room} */ first) => {
    const view = el("div", { class: "pins" });
    let drawn = "";
    const update = (/** @type {Room} */ room) => {
      const pins = room.pins ?? [];
      const all = pins.flatMap((id) => state.timeline(room.id).related.message(id) ?? []).filter(stands);
      const now = JSON.stringify([pins, room.may_pin, all.map(fingerprint)]);
      if (now === drawn) {
        return;
      }
      drawn = now;
      const focused = view.contains(document.activeElement);
      const rows = all.reverse().map((m) => {
        const row = hitView({ room: room.id, name: "", message: m }, { room, me: state.me.address });
        row.append(room.may_pin ? iconButton("close", say("Unpin"), () => set(false, pin(room, m.id), on)) : "");
        return row;
      });
      const how = room.may_pin && say("Pin what everybody should find again. The menu of a message does it.");
      fill(
        view,
        pins.length > 0 ? el("ul", { class: "hits removable" }, ...rows) : empty("pin", say("Nothing is pinned"), how),
      );
      if (focused) {
        view.parentElement?.focus();
      }
    };
    update(first);
    return { view, update };
  };
  return {
    icon: "pin",
    name: say("Pins"),
    offered: (room) => room.may_react || room.frozen || room.read_only,
    count: (room) => room.pins?.length ?? 0,
    open,
  };
}
