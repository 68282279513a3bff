// Two views of the main area: all rooms that the user can see, and the messages that mention the user.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { roomIcon, roomKind } from "./header.js";
import { hitView } from "../search/hits.js";
import { groupMentions, Mentions } from "../reading/mentions.js";
import { empty } from "../base/parts.js";
import { reloadWhenConnected } from "../server/retry.js";
import { editOrCreateRoom } from "./roomform.js";
import { leaveRoom } from "./roommenu.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../shell/chat.js").Chat} Chat
 * @typedef {import("../shell/frame.js").View} View
 */

const pause = 200; // milliseconds after the last letter

/** @param {Chat} chat @returns {View} */
export function browseView(chat) {
  const name = say("Name or description");
  const box = el("input", { class: "grow", "aria-label": name, placeholder: name, autocomplete: "off", dir: "auto" });
  const status = el("p", { role: "status", class: "dim" });
  const rows = el("ul", { class: "rows" });
  const more = button(say("More"), () => look(rows.children.length), { hidden: true });
  /** @type {Room[]} */
  let rooms = [];
  let turn = 0;
  let timer = 0;
  const look = async (/** @type {number} */ skip) => {
    const mine = ++turn;
    const query = { find: box.value, skip: String(skip), archived: String(box.value.trim() !== "") };
    const found = await ask("GET", "/rooms?" + new URLSearchParams(query)).catch((e) => e);
    if (mine !== turn) {
      return;
    }
    if (found instanceof Error) {
      fill(status, found.message);
      reloadWhenConnected(found, status, () => mine === turn && look(skip));
      return;
    }
    rooms = [...rooms.slice(0, skip), ...found.rooms];
    fill(rows, ...[...rows.children].slice(0, skip), ...found.rooms.map((/** @type {Room} */ r) => row(chat, r)));
    fill(
      status,
      found.total
        ? say("Rooms found: {0}", found.total)
        : say("No room matches. Secret rooms are found only by their members."),
    );
    more.hidden = !found.more;
    if (skip > 0) {
      rows.children[skip]?.querySelector("a")?.focus();
    }
  };
  box.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => look(0), pause);
  });
  look(0);
  const tools = el(
    "div",
    { class: "choices" },
    box,
    !chat.state.me.guest && button(say("Create room"), () => editOrCreateRoom(chat, null)),
  );
  return {
    title: say("Browse rooms"),
    icon: "browse",
    view: el("div", { class: "browse" }, tools, status, rows, more),
    close: () => clearTimeout(timer),
    // The user may have joined or left rooms meanwhile.
    resume: () => fill(rows, ...rooms.map((r) => row(chat, chat.state.rooms.get(r.id) ?? { ...r, visitor: true }))),
  };
}

/** @param {Chat} chat @param {Room} first */
function row(chat, first) {
  let r = first;
  const joined = el("span", { class: "badge good" }, say("Joined"));
  const action = button("", async () => {
    r = (await (r.visitor ? chat.marks.set(r.id, { joined: true }) : leaveRoom(chat.marks, r))) ?? r;
    show();
  });
  const show = () => {
    joined.hidden = Boolean(r.visitor);
    action.hidden = !r.may_enter && !r.manager;
    fill(action, r.visitor ? say("Join") : say("Leave"));
    action.setAttribute("aria-label", r.visitor ? say("Join {0}", r.name) : say("Leave {0}", r.name));
  };
  show();
  const facts = [
    roomKind(r),
    r.disabled && say("Disabled"),
    r.category,
    r.people > 0 && say("{0} here", r.people),
  ].filter(Boolean);
  const about = el(
    "div",
    { class: "grow" },
    el("a", { href: "#" + r.id, class: "cut", onclick: () => chat.state.know(r) }, el("bdi", {}, r.name)),
    r.description && el("span", { class: "cut" }, el("bdi", {}, r.description)),
    el("small", {}, facts.join(" · ")),
  );
  return el("li", {}, roomIcon(r), about, joined, action);
}

/** @param {import("../shell/state.js").State} state @returns {View} */
export function mentionsView(state) {
  const view = el("div");
  /** @param {string} title @param {import("../search/search.js").Hit[]} hits @param {boolean} unseen */
  const group = (title, hits, unseen) => {
    const items = hits.map((hit) => hitView(hit, { room: state.rooms.get(hit.room), me: state.me.address }));
    if (unseen) {
      items.forEach((item) => item.querySelector("a")?.append(el("span", { class: "badge note" }, say("Unread"))));
    }
    const list = el("ul", { class: "hits" }, ...items);
    return items.length > 0 && el("div", { class: "mention-group" }, el("h2", {}, title), list);
  };
  const show = (/** @type {import("../search/search.js").Hit[]} */ hits) => {
    const { personal, calls, seen } = groupMentions(state, hits);
    const groups = [
      group(say("To you: {0}", personal.length), personal, true),
      group(say("To everybody: {0}", calls.length), calls, true),
      group(say("Already read"), seen, false),
    ];
    const none = empty(
      "at",
      say("No mentions yet"),
      say("When somebody writes @ and your name, you find the message here."),
    );
    fill(view, ...groups, hits.length === 0 && none);
  };
  const fail = (/** @type {unknown} */ e) => {
    fill(view, el("p", { role: "alert", class: "said" }, e instanceof Error ? e.message : ""));
    reloadWhenConnected(e, view, load);
  };
  const mentions = new Mentions(show, fail);
  /** @type {() => Promise<void>} */
  const load = () => mentions.load();
  load();
  const changed = mentions.changed.bind(mentions);
  const told = mentions.told.bind(mentions);
  return { title: say("Mentions"), icon: "at", view, changed, told, mentioned: load };
}
