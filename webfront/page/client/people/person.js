// A person is an account. Its address identifies it, because names repeat and change.

import { matcher, Rank } from "../search/match.js";

/** @typedef {import("../server/api.js").Person} Person */

/** @param {Person} person @returns whether it is an account, and not a group or an administrator's credential */
export const isAccount = (person) => person.address.includes("@");

/**
 * mentionByAddress writes a mention that means this person and no namesake: without the domain only if that is the
 * writer's own.
 * @param {Person} person
 * @param {Person} writer
 */
export function mentionByAddress(person, writer) {
  const [account, domain] = person.address.split("@");
  return "@" + (domain === writer.address.split("@")[1] ? account : person.address);
}

/**
 * personMatcher returns a function that ranks people by name and address, as the server does. The domain counts only
 * if the query has an @.
 * @param {string} query
 * @returns {(person: Person) => number}
 */
export function personMatcher(query) {
  const rank = matcher(query);
  return ({ name, address }) => {
    const byAddress = rank(query.includes("@") ? address : address.split("@")[0]);
    return Math.min(rank(name), byAddress > Rank.inside ? Rank.none : byAddress);
  };
}
