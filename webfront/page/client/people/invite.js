// "Invite people". The admin API reads the list and invites, so its rules for roles and second factors apply.

import { ask, Refusal } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { describeOutside, inviteeRows, isInvited, needsAttention, warningRows } from "./invitees.js";
import { dialog, sure } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat @typedef {import("./invitees.js").Invitations} Invitations */

const previewAfter = 400; // milliseconds without typing
const patience = 30 * 60_000; // for the mails of a long list

/** @param {object} body @param {boolean} preview @returns {Promise<Invitations>} */
const post = (body, preview) => ask("POST", `/invitations?what_if=${preview}`, body, { prefix: "/api/v1", patience });

/** @param {unknown} e */
const needsSignIn = (e) => e instanceof Refusal && ["I7", "I8"].includes(e.rule);

/**
 * postSignedIn repeats a request after the sign-in that it may need.
 * @param {Chat} chat @param {object} body @param {boolean} preview
 */
async function postSignedIn(chat, body, preview) {
  try {
    return await post(body, preview);
  } catch (e) {
    if (needsSignIn(e) && (await chat.signInAgain(say("Sign in again to invite people.")))) {
      const { addFactorIfNeeded } = await import("../signin/factors.js");
      await addFactorIfNeeded();
      return post(body, preview);
    }
    throw e;
  }
}

/** @param {import("./invitees.js").OutsideDomain[]} outside */
function confirmOutside(outside) {
  const detail = outside.map(describeOutside).join(" ");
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

/** @param {Chat} chat @param {boolean} byMail the pool sends the links; otherwise the administrator hands them on */
export function invitePeople(chat, byMail) {
  const example = "Ann Lee <ann@example.com>";
  const list = el("textarea", { id: "invitees", rows: 5, dir: "ltr", placeholder: example, "aria-describedby": "how" });
  const how = byMail
    ? say("One person a line, or a list from Outlook or a spreadsheet. Each gets an invitation by mail.")
    : say("One person a line. This server sends no mail, so you get a link for each to pass on.");
  const label = el("label", { for: "invitees" }, say("Mail addresses"));
  const field = el("div", { class: "field" }, label, list, el("small", { id: "how" }, how));
  const said = el("p", { role: "alert", class: "said" });
  const pending = el("ul", { class: "rows invitations", "aria-live": "polite" });
  const invited = el("ul", { class: "rows invitations", "aria-live": "polite" }); // its links cannot be shown again
  const body = () => ({ list: list.value, no_mail: !byMail });
  let turn = 0; // a preview is dropped if anything has happened since

  const showPreview = (/** @type {Invitations | null} */ foreseen) => {
    fill(said, foreseen?.outside.map(describeOutside).join(" ") ?? "");
    fill(pending, ...warningRows(foreseen), ...inviteeRows(foreseen?.people ?? [], true));
  };
  const preview = async (/** @type {number} */ mine) => {
    // Pressing Invite shows a refusal, and asks for the sign-in that it may need.
    const foreseen = mine === turn && list.value.trim() ? await post(body(), true).catch(() => null) : null;
    if (mine === turn) {
      showPreview(foreseen);
    }
  };
  list.addEventListener("input", () => setTimeout(preview, previewAfter, ++turn));

  const invite = async () => {
    const foreseen = await postSignedIn(chat, body(), true);
    showPreview(foreseen);
    if (
      !foreseen.people.some(isInvited) ||
      (foreseen.outside.length > 0 && !(await confirmOutside(foreseen.outside)))
    ) {
      return;
    }
    const result = await postSignedIn(chat, { ...body(), domains: foreseen.outside.map((o) => o.domain) }, false);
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
    await invite().catch((e) => fill(said, e.message));
    list.readOnly = false;
  };
  list.required = true;
  const send = el("button", { type: "submit", class: "main" }, say("Invite"));
  const buttons = [button(say("Close"), () => view.close()), send];
  const view = dialog(say("Invite people"), [field, said, pending, invited], buttons, { onsubmit, class: "lasting" });
}
