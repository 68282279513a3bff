// Forwarding: a link to a message goes into the draft of another conversation. The text is not copied, so only those
// who may read the message see it, and an edit or an erasure reaches them too.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { isInputMethodKey } from "../base/keyboard.js";
import { dialog, initials, toast } from "../base/parts.js";
import { conversationWith } from "../people/direct.js";
import { markedName, onlyPartner } from "../people/partners.js";
import { roomIcon } from "../rooms/header.js";
import { matcher, Rank } from "../search/match.js";
import { compare, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../server/api.js").Person} Person
 * @typedef {{name: string, sign: Element, find: () => Promise<Room>}} Destination
 */

const offered = 8;
const pause = 200; // milliseconds after the last letter

/**
 * destinations returns the user's rooms, the last opened first, and then people without a conversation.
 * @param {import("../shell/chat.js").Chat} chat @param {string} text that was typed @param {Person[]} people
 * @returns {Destination[]}
 */
function destinations({ state, drafts }, text, people) {
  const recent = (drafts.read("recent")?.split(" ") ?? []).filter((id) => id !== state.current).reverse();
  const rooms = [...state.rooms.values()].filter((r) => r.may_post && state.lists(r));
  rooms.sort((a, b) => recent.indexOf(b.id) - recent.indexOf(a.id) || compare(a.name, b.name));
  const known = new Set([state.me.address, ...rooms.map((r) => onlyPartner(r)?.address)]);
  const own = rooms.map((room) => {
    const partner = onlyPartner(room);
    const [name, sign] = partner ? [markedName(partner), initials(partner, "small")] : [room.name, roomIcon(room)];
    return { name: room.notes ? room.name : name, sign, find: async () => ({ ...room }) };
  });
  if (state.me.notes && !rooms.some((r) => r.notes)) {
    own.push({ name: say("Notes to myself"), sign: initials(state.me, "small"), find: () => conversationWith([]) });
  }
  const rank = text ? matcher(text) : () => Rank.whole;
  const found = own.filter((d) => rank(d.name) <= Rank.inside).sort((a, b) => rank(a.name) - rank(b.name));
  const others = people
    .filter((p) => !known.has(p.address))
    .map((p) => ({ name: markedName(p), sign: initials(p, "small"), find: () => conversationWith([p.address]) }));
  return [...found, ...others].slice(0, offered);
}

/** @param {import("../shell/chat.js").Chat} chat @param {import("../server/api.js").SavedMessage} forwarded */
export function showForwardForm(chat, { room, message }) {
  const label = say("Room or person");
  const box = el("input", { "aria-label": label, placeholder: label, autocomplete: "off", dir: "auto" });
  const list = el("div", { class: "forward" });
  const said = el("p", { role: "alert", class: "said" });
  const choose = async (/** @type {Destination} */ destination) => {
    const found = await destination.find().catch((e) => fill(said, e.message));
    if (found && view.open) {
      view.close();
      addLink(chat, found, new URL(`/#${room}/${message}`, location.href).href);
    }
  };
  const line = (/** @type {Destination} */ d) =>
    el(
      "button",
      { type: "button", class: "entry", onclick: () => choose(d) },
      d.sign,
      el("bdi", { class: "cut" }, d.name),
    );
  const show = (/** @type {Person[]} */ people = []) => {
    const focused = [...list.children].findIndex((one) => one === document.activeElement);
    const lines = destinations(chat, box.value.trim(), people).map(line);
    fill(list, ...(lines.length > 0 ? lines : [el("p", { class: "dim" }, say("Nothing found"))]));
    list.querySelectorAll("button")[focused]?.focus();
  };
  const findPeople = async () => {
    const text = box.value.trim();
    if (text && chat.state.me.direct) {
      const people = await ask("GET", "/people?find=" + encodeURIComponent(text)).catch(() => []);
      if (text === box.value.trim()) {
        show(people);
      }
    }
  };
  let timer = 0;
  box.addEventListener("input", () => {
    show();
    clearTimeout(timer);
    timer = setTimeout(findPeople, pause);
  });
  const note = el("p", { class: "dim" }, say("Only people who may read the message see it. Others see a link."));
  const view = dialog(say("Forward"), [box, list, said, note], [button(say("Cancel"), () => view.close())], {
    onsubmit: () => list.querySelector("button")?.click(),
  });
  view.addEventListener(
    "keydown",
    (e) => isInputMethodKey(e) || moveFocus(e, [box, ...list.querySelectorAll("button")]),
  );
  show();
}

/** @param {KeyboardEvent} e @param {HTMLElement[]} stops of the arrow keys */
function moveFocus(e, stops) {
  const by = { ArrowDown: 1, ArrowUp: -1 }[e.key];
  if (by) {
    e.preventDefault();
    stops[stops.findIndex((stop) => stop === e.target) + by]?.focus();
  }
}

/**
 * addLink leaves the sending to the user, who then sees the room with its guests, and can add a comment.
 * @param {import("../shell/chat.js").Chat} chat @param {Room} room @param {string} link
 */
function addLink(chat, room, link) {
  const { composer } = chat.conversation;
  chat.took(room, true);
  if (composer.addToDraft(link + " ")) {
    composer.focus();
  } else {
    toast(say("The link cannot be added to your message here."));
  }
}
