// The menus and the form with which users arrange their own sections of the side bar. It is loaded on demand.

import { form } from "../account/forms.js";
import { ask } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { failed } from "../reading/marks.js";
import { menu, sure } from "../base/parts.js";
import { compare, say } from "../languages/words.js";

/**
 * @typedef {import("../shell/chat.js").Chat} Chat
 * @typedef {import("../server/api.js").Section} Section
 */

const maxSections = 20;
const maxNameLength = 60;
const maxRooms = 500; // in all sections together

/** @param {Chat} chat @param {string} room */
const sectionOf = (chat, room) => chat.list.ownSections.find((section) => section.rooms?.includes(room));

/** @param {Chat} chat @param {string} method @param {string} id of a section @param {object} [change] */
async function save(chat, method, id, change) {
  chat.state.me = await ask(method, "/me/sections/" + id, change);
  chat.list.show();
}

/** @param {Chat} chat @param {string[]} ticked @returns a checkbox for each of the user's rooms, with a filter */
function roomChoices(chat, ticked) {
  const rooms = chat.list.mine.sort((a, b) => compare(a.name, b.name));
  const lines = rooms.map((room) => {
    const box = el("input", { type: "checkbox", checked: ticked.includes(room.id) });
    const section = el("small", { class: "cut", dir: "auto" }, sectionOf(chat, room.id)?.name);
    return { room, box, view: el("label", { class: "check" }, box, el("bdi", { class: "cut" }, room.name), section) };
  });
  const filter = el("input", { type: "search", "aria-label": say("Search"), placeholder: say("Search") });
  filter.addEventListener("keydown", (e) => e.key === "Enter" && e.preventDefault());
  filter.addEventListener("input", () => {
    const text = filter.value.trim().toLowerCase();
    lines.forEach(({ room, view }) => (view.hidden = !room.name.toLowerCase().includes(text)));
  });
  const list = el("div", {}, ...lines.map((line) => line.view));
  return {
    view: el("fieldset", { class: "room-choices" }, el("legend", {}, say("Rooms")), filter, list),
    chosen: () => lines.filter(({ box }) => box.checked).map(({ room }) => room.id),
  };
}

/**
 * editSection asks for the name and the rooms of a section.
 * @param {Chat} chat @param {Section} [section] without it, a new one is made @param {string[]} [ticked] rooms
 */
export function editSection(chat, section, ticked = section?.rooms ?? []) {
  const id = section?.id ?? "s-" + crypto.getRandomValues(new Uint32Array(1))[0].toString(36);
  const others = chat.list.ownSections.filter((other) => other.id !== id);
  const limits = say("You can have {0} sections, with {1} rooms in all.", maxSections, maxRooms);
  if (others.length >= maxSections) {
    failed(limits);
    return;
  }
  const field = { id: "section-name", required: true, maxlength: maxNameLength, autocomplete: "off", dir: "auto" };
  const input = el("input", { ...field, value: section?.name });
  const rooms = roomChoices(chat, ticked);
  const submit = async () => {
    const name = input.value.trim();
    const before = section?.rooms ?? [];
    const chosen = rooms.chosen();
    if (!name || others.some((other) => other.name.toLowerCase() === name.toLowerCase())) {
      throw new Error(say("Enter a name that no other section has."));
    }
    if (new Set([...chosen, ...others.flatMap((other) => other.rooms ?? [])]).size > maxRooms) {
      throw new Error(limits);
    }
    const add = chosen.filter((room) => !before.includes(room));
    const remove = section && before.filter((room) => !chosen.includes(room));
    await save(chat, section ? "PATCH" : "PUT", id, { name, add, remove });
    chat.list.reveal(id);
  };
  const body = [el("div", { class: "field" }, el("label", { for: input.id }, say("Name")), input), rooms.view];
  form(section?.name ?? say("New section"), body, submit, section ? say("Save") : say("Create"));
  input.select();
}

/** @param {Chat} chat @param {Section} section */
async function deleteSection(chat, { id, name }) {
  const detail = say("Its rooms stay in your list.");
  if (await sure(say("Delete the section {0}?", name), say("Delete"), { detail, danger: true })) {
    await save(chat, "DELETE", id).then(() => chat.list.rooms.toggle.focus(), failed);
  }
}

/** @param {Chat} chat @param {string} id of a section @param {Element} anchor */
export function openSectionMenu(chat, id, anchor) {
  const all = chat.list.ownSections;
  const at = all.findIndex((section) => section.id === id);
  const moveBefore = (/** @type {number} */ i) => save(chat, "PATCH", id, { before: all[i]?.id ?? "" }).catch(failed);
  menu(anchor, [
    { name: say("Rename or choose rooms"), icon: "edit", run: () => editSection(chat, all[at]) },
    at > 0 && { name: say("Move up"), icon: "up", run: () => moveBefore(at - 1) },
    at < all.length - 1 && { name: say("Move down"), icon: "down", run: () => moveBefore(at + 2) },
    "-",
    { name: say("Delete section"), icon: "trash", danger: true, run: () => deleteSection(chat, all[at]) },
  ]);
}

/** @param {Chat} chat @param {string} room @param {string} to the id of a section; "": none of the user's own */
export async function moveRoom(chat, room, to) {
  const id = to || sectionOf(chat, room)?.id;
  if (id && chat.state.rooms.has(room)) {
    const announce = () => fill(chat.spoken, sectionOf(chat, room)?.name ?? say("No section"));
    await save(chat, "PATCH", id, to ? { add: [room] } : { remove: [room] }).then(announce, failed);
  }
}

/** @param {Chat} chat @param {string} room @param {Element} anchor */
export function openMoveMenu(chat, room, anchor) {
  const now = sectionOf(chat, room)?.id ?? "";
  /** @type {import("../base/parts.js").Item[]} */
  const targets = [...chat.list.ownSections, { id: "", name: say("No section") }].map(({ id, name }) => ({
    name,
    icon: id ? "folder" : "close",
    checked: id === now,
    run: () => moveRoom(chat, room, id),
  }));
  const create = () => editSection(chat, undefined, [room]);
  menu(anchor, [...targets, "-", { name: say("New section"), icon: "plus", run: create }]);
}
