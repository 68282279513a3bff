// Second factors of others: the pool's requirement, links for a first one, and the reset after a lost device.

import { el } from "../client/base/dom.js";
import { reload } from "./links.js";
import { action, card, facts, plain, secret, when } from "./parts.js";
import { change, confirm } from "./preview.js";
import { at, get, may, send } from "./request.js";
import { finish } from "./resource.js";

/** @type {Record<string, string>} */
const typeNames = { passkey: "passkey", totp: "authenticator app", recovery: "recovery codes" };

/** @param {string} user */
async function enrolmentLink(user) {
  const made = await send("POST", at`/users/${user}/second-factor-link`, {});
  const use = `Hand this link to ${plain(user)}, who signs in and enrols a second factor with it.`;
  const hint = el("span", {}, use, " It works once, until ", when(made.expires), ".");
  await secret("Link to enrol a second factor", "Link", made.link, hint);
  reload();
}

/**
 * factorsOfUser is the card on the page of a user.
 * @param {{user: string, privileged?: boolean, second_factors?: string[]}} account
 */
export function factorsOfUser({ user, privileged, second_factors: types = [] }) {
  const reset = async () => {
    const effect = "All their factors and recovery codes stop working, and their browsers and device passwords end.";
    const caution = "Their password alone then signs them in, so make sure who is asking.";
    const question = `Reset the second factors of ${plain(user)}?`;
    if (await confirm(question, "Reset", el("p", {}, effect), el("p", {}, caution))) {
      finish(await send("DELETE", at`/users/${user}/second-factors`), "Reset.");
    }
  };
  const enrolled = types.map((type) => typeNames[type] ?? type).join(", ");
  const button = enrolled ? action("Reset…", reset) : action("Make an enrolment link", () => enrolmentLink(user));
  return card(
    "Second factor",
    el("p", {}, enrolled ? `Enrolled: ${enrolled}.` : "None is enrolled."),
    may(privileged ? "admin.change" : "user.change") && el("div", {}, button),
  );
}

/**
 * @typedef {object} Rule
 * @property {boolean} required
 * @property {boolean} [everybody]
 * @property {string[]} enrolled
 * @property {string[]} not_enrolled
 * @property {string[]} [locked_out]
 * @property {string[]} [must_enrol]
 * @property {string[]} [lose_sip]
 * @property {string[]} [lose_tokens]
 */

const path = "/second-factor";
const maxNamed = 50;

/** @param {string[]} [people] */
const named = (people = []) =>
  people.slice(0, maxNamed).map(plain).join(", ") +
  (people.length > maxNamed ? ` and ${people.length - maxNamed} more` : "");

/** @param {Rule} rule */
const lockouts = (rule) =>
  facts([
    ["Locked out until they enrol", named(rule.must_enrol)],
    ["Need an administrator", named(rule.locked_out)],
    ["Need new SIP passwords", named(rule.lose_sip)],
    ["Tokens stop until they enrol", named(rule.lose_tokens)],
  ]);

async function requireOfEverybody() {
  const query = { everybody: true };
  const describe = lockouts.bind(null, await get(path, query));
  const title = "Require a second factor of everybody?";
  const note =
    "Whoever has no second factor can then only enrol one, and SIP devices need device passwords. " +
    "If your single sign-on provider cannot confirm a sign-in, its users need enrolment links.";
  finish(await change({ method: "POST", path, query, title, verb: "Require", note, describe }), "Saved.");
}

async function keepOnlyRoles() {
  const title = "Require a second factor only for roles?";
  const note = "A password is then enough for those who have no role and no second factor.";
  finish(await change({ method: "DELETE", path, query: { keep_roles: true }, title, verb: "Save", note }), "Saved.");
}

/**
 * factorRule is the card on the page of roles.
 * @param {Rule} rule
 */
export function factorRule(rule) {
  const { required, enrolled, not_enrolled: others } = rule;
  if (rule.everybody) {
    const relax = may("admin.change") && el("div", {}, action("Require only for roles…", keepOnlyRoles));
    return card("Second factor", el("p", {}, "Everybody needs a second factor."), lockouts(rule), relax);
  }
  const verb = required ? "Stop requiring" : "Require";
  const effect = required
    ? "A password is then enough for those who have no second factor."
    : "Whoever has a role and no second factor can then only enrol one. Tokens work as before.";
  const toggle = async () => {
    if (await confirm(`${verb} a second factor for all roles?`, verb, el("p", {}, effect))) {
      finish(await send(required ? "DELETE" : "POST", path), "Saved.");
    }
  };
  const button = action(verb + "…", toggle);
  return card(
    "Second factor",
    el("p", {}, required ? "All roles need a second factor in the console." : "Roles need no second factor."),
    facts([
      ["Enrolled", enrolled.map(plain).join(", ")],
      ["Not enrolled", others.map(plain).join(", ")],
    ]),
    may("admin.change") && el("div", {}, button, " ", action("Require of everybody…", requireOfEverybody)),
  );
}
