// The fields with which an administrator invites guests: their room, and the last day of their access.

import { el } from "../base/dom.js";
import { compare, say } from "../languages/words.js";

/**
 * @typedef {{id: string, name: string}} GuestRoom
 * @typedef {{rooms?: string[], until?: string}} Terms the ids of rooms, and a date
 */

/** @param {string} text @param {HTMLElement} field */
export const labelled = (text, field) => el("div", { class: "field" }, el("label", { for: field.id }, text), field);

/** @param {string} [value] */
export function lastDayInput(value) {
  const today = new Date().toISOString().slice(0, "2000-01-01".length);
  return el("input", { id: "guest-until", type: "date", required: true, min: today, value });
}

/**
 * endOfDay returns the time at which the access ends, as the command line does: in UTC.
 * @param {string} date
 */
export const endOfDay = (date) => date + "T23:59:59Z";

/** @param {string} effect of the code "needs_force" @returns {boolean} it is no loss of coverage */
export const changesEndDate = (effect) => effect.startsWith("change the end date of the guest ");

/**
 * findGuestRooms returns the rooms to which guests can be invited.
 * @param {(path: string, query: Record<string, string>) => Promise<any[]>} get reads a list of the admin API
 * @returns {Promise<GuestRoom[]>}
 */
export async function findGuestRooms(get) {
  const categories = (await get("/categories", { list_size: "1" })).filter((category) => category.guests);
  const lists = await Promise.all(
    categories.map(({ id }) => get("/rooms", { category: id, direct: "false", list_size: "1" })),
  );
  const usable = lists.flat().filter((room) => !room.disabled);
  return usable.sort((a, b) => compare(a.name, b.name));
}

/**
 * guestFields returns the fields, and a function that reads them for a request. Without rooms they are hidden.
 * @param {GuestRoom[]} rooms @param {Terms} [terms] at the start; undefined: the people are colleagues
 */
export function guestFields(rooms, terms) {
  const asGuests = el("input", { type: "checkbox", checked: Boolean(terms) });
  const chosen = terms?.rooms ?? [];
  const multiple = chosen.length > 1;
  const options = rooms.map(({ id, name }) => el("option", { value: id, selected: chosen.includes(id) }, name));
  const none = el("option", { value: "" }, say("Choose a room")); // also if the requested room is gone
  const room = el("select", { id: "guest-room", required: true, multiple }, !multiple && none, ...options);
  const until = lastDayInput(terms?.until);
  until.required = false;
  until.setAttribute("aria-describedby", "guest-until-help");
  const untilField = labelled(say("Last day of access"), until);
  untilField.append(el("small", { id: "guest-until-help" }, say("Without a date, an existing guest keeps theirs.")));
  const choice = el("label", { class: "check", hidden: rooms.length === 0 }, asGuests, say("Invite as guests"));
  const details = [labelled(say("Room"), room), untilField];
  const showDetails = () => {
    details.forEach((field) => (field.hidden = !asGuests.checked));
    room.disabled = !asGuests.checked;
    until.disabled = !asGuests.checked;
  };
  asGuests.addEventListener("change", showDetails);
  showDetails();
  const readTerms = () => ({
    guest: true,
    rooms: [...room.selectedOptions].map((option) => option.value),
    ...(until.value && { until: endOfDay(until.value) }),
  });
  const read = () => (asGuests.checked ? readTerms() : {});
  return { parts: [choice, ...details], read, isComplete: () => room.checkValidity() && until.checkValidity() };
}
