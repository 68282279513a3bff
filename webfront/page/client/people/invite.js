// "Invite people". The admin API reads the list and invites, so its rules for roles and second factors apply.

import { ask, Refusal } from "../server/api.js";
import { el } from "../base/dom.js";
import { sure } from "../base/parts.js";
import { changesEndDate, findGuestRooms } from "./guestfields.js";
import { inviteDialog } from "./invitedialog.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat @typedef {import("./invitees.js").Invitations} Invitations */

const patience = 30 * 60_000; // for the mails of a long list

/** @param {string[]} effects in the server's English, such as "take ann out of the legal hold" */
function confirmLoss(effects) {
  const text = effects.map((effect) => `It would ${effect}.`).join(" ");
  const detail = el("span", { lang: "en", dir: "ltr" }, text);
  const question = effects.every(changesEndDate)
    ? say("Invite them, and change the end of their access?")
    : say("Invite them, although this lowers compliance coverage?");
  return sure(question, say("Invite them"), { detail, danger: true });
}

/**
 * post forces a loss only after the server has listed it, and the user has agreed.
 * @param {object} body @param {boolean} preview @returns {Promise<Invitations>}
 */
async function post(body, preview) {
  const options = { prefix: "/api/v1", patience };
  try {
    return await ask("POST", `/invitations?what_if=${preview}`, body, options);
  } catch (e) {
    if (!(e instanceof Refusal && e.code === "needs_force")) {
      throw e;
    }
    if (!(await confirmLoss(e.effects))) {
      throw new Error(say("Nobody was invited."), { cause: e });
    }
    return ask("POST", "/invitations?force=true", body, options);
  }
}

/** @param {string} path @param {Record<string, string>} query */
const get = (path, query) => ask("GET", `${path}?${new URLSearchParams(query)}`, undefined, { prefix: "/api/v1" });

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

/** @param {Chat} chat @param {boolean} byMail the pool sends the links; otherwise the administrator hands them on */
export async function invitePeople(chat, byMail) {
  const how = byMail
    ? say("One person a line, or a list from Outlook or a spreadsheet. Each gets an invitation by mail.")
    : say("One person a line. This server sends no mail, so you get a link for each to pass on.");
  // Whoever may not read the rooms cannot invite guests.
  const guestRooms = await findGuestRooms(get).catch(() => []);
  inviteDialog({
    how,
    guestRooms,
    peek: (body) => post({ ...body, no_mail: !byMail }, true),
    post: (body, preview) => postSignedIn(chat, { ...body, no_mail: !byMail }, preview),
  });
}
