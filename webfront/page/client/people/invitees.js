// Shows what the server has understood of a list of people to invite, and what became of each.

import { el } from "../base/dom.js";
import { say } from "../languages/words.js";
import { withoutRules } from "../server/reasons.js";

/**
 * Objects of internal/admin/adminapi/invitations.go.
 * @typedef {{line: number, status: string, text?: string, address?: string, name?: string, detail?: string,
 *   mail_to?: string, link?: string, user?: string}} Invitee
 * @typedef {{domain: string, rooms: number, examples: string[], guests?: boolean}} OutsideDomain
 * @typedef {{what_if: boolean, provider?: string, people: Invitee[], outside: OutsideDomain[],
 *   warnings?: string[], bad_lines?: string}} Invitations
 */

/** @param {Invitee} person */
export const isInvited = (person) => ["new", "again", "queued"].includes(person.status);

/** @param {Invitee} person */
export const needsAttention = (person) =>
  !isInvited(person) && !["exists", "repeated", "skipped"].includes(person.status);

/** @param {Invitee} person @returns {string} */
function statusOf(person) {
  const account = (person.user ?? "").replace(/^sip:/u, "");
  switch (person.status) {
    case "new":
      return say("Gets a new account.");
    case "again":
      return say("Gets an invitation for the account {0}.", account);
    case "queued":
      return say("The invitation waits for the mail server, and is sent later.");
    case "skipped":
      return say("Is left out.");
    case "exists":
      return say("Has an account already: {0}", account);
    case "repeated":
      return say("Is in the list twice.");
    case "disabled":
      return say("Has a disabled account: {0}", account);
    case "renamed":
      return say("This was the address of {0}. For another person, create the account in the console first.", account);
    case "ambiguous":
      return say("Several accounts have this address.");
    case "bad":
      return say("Line {0} is not understood. Write Name <address>, or add a header row.", person.line);
    default:
      return withoutRules(person.detail ?? "");
  }
}

/** @param {Invitee} person @param {boolean} preview */
function outcomeOf(person, preview) {
  if (person.link) {
    const onfocus = (/** @type {FocusEvent & {target: HTMLInputElement}} */ e) => e.target.select();
    const label = say("Link for {0}", person.address ?? "");
    return el("input", { value: person.link, readonly: true, dir: "ltr", "aria-label": label, onfocus });
  }
  const isSent = isInvited(person) && person.status !== "queued" && !preview;
  return isSent ? say("The invitation is sent.") : statusOf(person);
}

/**
 * inviteeRows returns the items of a list, with those first that need attention.
 * @param {Invitee[]} people @param {boolean} preview
 */
export function inviteeRows(people, preview) {
  return [...people.filter(needsAttention), ...people.filter((person) => !needsAttention(person))].map((person) => {
    const address = person.mail_to ?? person.address ?? person.text;
    const who = el("strong", {}, el("bdi", {}, person.name ? `${person.name} <${address}>` : address));
    const outcome = el("span", { class: needsAttention(person) ? "said" : "" }, outcomeOf(person, preview));
    const hasCause = ["bad", "skipped"].includes(person.status);
    const cause = hasCause ? el("small", { lang: "en", dir: "ltr" }, person.detail) : null;
    return el("li", {}, el("div", { class: "grow" }, who, outcome, cause));
  });
}

/** @param {Invitations | null} result */
export function warningRows(result) {
  return (result?.warnings ?? []).map((text) => el("li", { class: "said", lang: "en", dir: "ltr" }, text));
}

/** @param {OutsideDomain[]} outside @returns {string} */
export const describeOutside = (outside) => [...new Set(outside.map(describeDomain))].join(" ");

/** @param {OutsideDomain} outside @returns {string} */
function describeDomain({ domain, rooms, examples, guests }) {
  if (guests) {
    return say("Guests can read all earlier messages and files of this room.");
  }
  const warning = say("{0} is another domain. Its invited people can see the directory of users.", domain);
  if (rooms === 0) {
    return warning;
  }
  const names = [...examples, ...(rooms > examples.length ? ["…"] : [])].join(", ");
  return warning + " " + say("They can read these rooms ({0}), including earlier messages: {1}.", rooms, names);
}
