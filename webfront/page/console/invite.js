// Inviting colleagues and guests, and the end of a guest's access.

import { el } from "../client/base/dom.js";
import { endOfDay, findGuestRooms } from "../client/people/guestfields.js";
import { inviteDialog } from "../client/people/invitedialog.js";
import { reload, remember } from "./links.js";
import { action, banner, inform, plain, when } from "./parts.js";
import { change } from "./preview.js";
import { at, get, may, send, sentence } from "./request.js";
import { ask } from "./resource.js";

export const mayInviteGuests = () => may("user.change") && may("room.change");

/** @param {import("../client/people/invitees.js").Invitations} answer */
const inSentences = (answer) => ({
  ...answer,
  warnings: answer.warnings?.map(sentence),
  people: answer.people.map((person) => ({ ...person, detail: person.detail && sentence(person.detail) })),
});

/**
 * @param {string} [text] the list at the start
 * @param {import("../client/people/guestfields.js").Terms} [guestTerms] undefined: the people are colleagues
 */
export async function invite(text, guestTerms) {
  const guestRooms = mayInviteGuests() ? await findGuestRooms(get) : [];
  if (guestTerms && guestRooms.length === 0) {
    const why = mayInviteGuests()
      ? "First create a category with the setting “For guests”, and a room in it."
      : "Inviting guests needs the rights to change users and rooms.";
    await inform("No guest can be invited", why);
    return;
  }
  const post = async (/** @type {object} */ body, /** @type {boolean} */ preview) =>
    inSentences(await send("POST", "/invitations", body, { what_if: preview }));
  const how =
    "One person a line, or a list from Outlook or a spreadsheet. Without a mail server, you get links to pass on.";
  const view = inviteDialog({ how, text, guestRooms, guestTerms, peek: (body) => post(body, true), post });
  view.addEventListener("close", () => reload());
}

/** @param {any} user gets an invitation of the kind that fits the account */
export async function inviteAgain(user) {
  if (!user.guest_until) {
    return invite(plain(user.user));
  }
  const rooms = await get("/rooms", { member: user.user, direct: "false", list_size: "1" });
  return invite(plain(user.user), { rooms: rooms.map((/** @type {{id: string}} */ room) => room.id) });
}

/**
 * withGuestRequests makes the page of users open the dialog for the link in a manager's request for a guest.
 * @template {{show: (view: import("./frame.js").View) => any}} Page
 * @param {Page} page @returns {Page}
 */
export function withGuestRequests(page) {
  const show = async (/** @type {import("./frame.js").View} */ view) => {
    const { invite: person, room, until } = Object.fromEntries(view.query);
    if (!person) {
      return page.show(view);
    }
    remember(["users"]);
    await page.show({ ...view, query: new URLSearchParams() });
    return invite(person, { rooms: [room], until });
  };
  return { ...page, show };
}

/** @param {string | number} time @returns {string} its date in UTC */
const dayOf = (time) => new Date(time).toISOString().slice(0, "2000-01-01".length);

/** @param {any} guest */
function changeEnd(guest) {
  const title = "Change the end of the access";
  const run = (/** @type {any} */ { day }) =>
    change({
      method: "PATCH",
      path: at`/users/${guest.user}`,
      body: { guest_until: endOfDay(day) },
      title,
      verb: "Save",
    });
  /** @type {import("./fields.js").Field[]} */
  const fields = [{ name: "day", label: "Last day of access", kind: "date", required: true, min: dayOf(Date.now()) }];
  return ask(title, { fields, values: { day: dayOf(guest.guest_until) }, submit: "Save", run }, "Saved.");
}

/** @param {any} guest */
export function guestBanner(guest) {
  if (!guest.enable_persistent_chat || Date.parse(guest.guest_until) <= Date.now()) {
    const again = mayInviteGuests() && action("Invite again", () => inviteAgain(guest));
    return banner("", "This guest's access has ended.", again);
  }
  const text = el("span", {}, "A guest, who knows only some rooms. The access ends on ", when(guest.guest_until), ".");
  return banner("", text, may("user.change") && action("Change the end", () => changeEnd(guest)));
}
