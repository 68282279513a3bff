// The dialog "Invite people" of the web client and the console, with a preview of how the server reads the list.

import { button, el, fill } from "../base/dom.js";
import { describeOutside, inviteeRows, isInvited, needsAttention, warningRows } from "./invitees.js";
import { guestFields } from "./guestfields.js";
import { dialog, sure } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("./invitees.js").Invitations} Invitations */

const previewAfter = 400; // milliseconds without typing

/** @param {import("./invitees.js").OutsideDomain[]} outside */
function confirmOutside(outside) {
  const detail = describeOutside(outside);
  if (outside.some((domain) => domain.guests)) {
    return sure(say("Add guests to this room?"), say("Add guests"), { detail, danger: true });
  }
  return sure(say("Invite people of another domain?"), say("Invite them"), { detail, danger: true });
}

/**
 * remainderOf returns the entries of a list that are left to correct.
 * @param {Invitations} result
 */
function remainderOf(result) {
  const people = result.people.filter((person) => person.address && needsAttention(person));
  const entries = people.map((person) => `${person.name ?? ""} <${person.address}>`.trim());
  return [...entries, result.bad_lines].filter(Boolean).join("\n"); // a header row applies to all that follows it
}

/**
 * inviteDialog opens the dialog, and returns it.
 * @param {object} options
 * @param {string} options.how what to enter, and what follows
 * @param {string} [options.text] the list at the start
 * @param {import("./guestfields.js").GuestRoom[]} options.guestRooms
 * @param {import("./guestfields.js").Terms} [options.guestTerms] at the start; undefined: the people are colleagues
 * @param {(body: {list: string}) => Promise<Invitations>} options.peek gets a preview while the user types
 * @param {(body: {list: string, domains?: string[]}, preview: boolean) => Promise<Invitations>} options.post may ask
 *   the user to sign in again
 */
export function inviteDialog({ how, text = "", guestRooms, guestTerms, peek, post }) {
  const example = "Ann Lee <ann@example.com>";
  const list = el("textarea", { id: "invitees", rows: 5, dir: "ltr", placeholder: example, "aria-describedby": "how" });
  const label = el("label", { for: "invitees" }, say("Mail addresses"));
  const field = el("div", { class: "field" }, label, list, el("small", { id: "how" }, how));
  const said = el("p", { role: "alert", class: "said" });
  const pending = el("ul", { class: "rows invitations", "aria-live": "polite" });
  const invited = el("ul", { class: "rows invitations", "aria-live": "polite" }); // its links cannot be shown again
  const guests = guestFields(guestRooms, guestTerms);
  const body = () => ({ list: list.value, ...guests.read() });
  let turn = 0; // a preview is dropped if anything has happened since

  const showPreview = (/** @type {Invitations | null} */ foreseen) => {
    fill(said, describeOutside(foreseen?.outside ?? []));
    fill(pending, ...warningRows(foreseen), ...inviteeRows(foreseen?.people ?? [], true));
  };
  const preview = async (/** @type {number} */ mine) => {
    // Pressing Invite shows a refusal, and asks for the sign-in that it may need.
    const isReady = mine === turn && list.value.trim() && guests.isComplete();
    const foreseen = isReady ? await peek(body()).catch(() => null) : null;
    if (mine === turn) {
      showPreview(foreseen);
    }
  };
  for (const part of [list, ...guests.parts]) {
    part.addEventListener("input", () => setTimeout(preview, previewAfter, ++turn));
  }

  const invite = async () => {
    const asked = body(); // what is confirmed is what is sent
    const foreseen = await post(asked, true);
    showPreview(foreseen);
    if (
      !foreseen.people.some(isInvited) ||
      (foreseen.outside.length > 0 && !(await confirmOutside(foreseen.outside)))
    ) {
      return;
    }
    const result = await post({ ...asked, domains: foreseen.outside.map((o) => o.domain) }, false);
    const skipped = result.people.filter((person) => !isInvited(person));
    fill(said, "");
    fill(pending, ...warningRows(result), ...inviteeRows(skipped, false));
    invited.prepend(...inviteeRows(result.people.filter(isInvited), false));
    list.value = remainderOf(result);
  };
  const onsubmit = async () => {
    if (list.readOnly) {
      return;
    }
    turn++;
    list.readOnly = true;
    send.setAttribute("aria-busy", "true");
    progress.hidden = false;
    await invite().catch((e) => fill(said, e.message));
    progress.hidden = true;
    send.removeAttribute("aria-busy");
    list.readOnly = false;
  };
  list.required = true;
  const send = el("button", { type: "submit", class: "main" }, say("Invite"));
  const progress = el("progress", { hidden: true, "aria-label": say("Invite people") });
  const buttons = [progress, button(say("Close"), () => view.close()), send];
  const parts = [field, ...guests.parts, said, pending, invited];
  const view = dialog(say("Invite people"), parts, buttons, { onsubmit, class: "lasting" });
  list.value = text;
  preview(turn);
  return view;
}
