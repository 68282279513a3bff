// Groups and organisational units.

import { banner, count, link, number } from "./parts.js";
import { policyName } from "./policies.js";
import { resource, whoList } from "./resource.js";

/** @type {import("./described.js").Hints} */
const find = { filter: { label: "Find", help: "", placeholder: "Name or description" } };

/** @type {import("./described.js").Hints} */
const named = { name: { help: "", required: true }, description: { help: "" } };

/** @param {string} principal @param {number} n */
const everybodyIn = (principal, n) => link(count(n, "person"), ["users"], { member_of: principal });

/**
 * sideNotice says of which information barriers a group or unit is a side.
 * @param {{walls?: string}} place
 */
function sideNotice({ walls }) {
  const risk = "Taking somebody out can open the other side’s rooms to them.";
  return walls && banner("warn", `Information barrier ${walls}. ${risk}`);
}

/** @param {{policy?: string}} place */
function policyNotice({ policy }) {
  return policy && banner("", `The chat policy ${policyName(policy)} is granted to it.`);
}

/** @param {{directory?: string}} group */
function directoryNotice({ directory }) {
  return directory && banner("", `The directory ${directory} keeps this group up to date. Change its members there.`);
}

export const groups = resource(
  { path: "groups", title: "Groups", right: "user.read", section: "People", icon: "users" },
  {
    route: "/groups/{group}",
    noun: "group",
    hint: "Categories and rooms can name a group in place of its people.",
    lists: true,
    id: (g) => g.id,
    name: (g) => g.name,
    columns: [
      { title: "Description", cell: (g) => g.description },
      { title: "Members", cell: (g) => whoList(g.members) },
      { title: "People", cell: (g) => number(g.users), number: true },
    ],
    filters: { ...find, member: { label: "With the member", help: "", suggest: "members" } },
    fields: {
      ...named,
      members: { suggest: "members", help: "People and other groups.", placeholder: "Add a person or group…" },
      claim_value: {
        help: "Whoever has this value in the single sign-on provider's groups claim is a member.",
        more: true,
      },
      email: { label: "E-mail", more: true },
      unit: { suggest: "units", more: true },
    },
    labels: { group: null, users: null, walls: null, policy: null, member_of: "In the groups" },
    summary: (g) => everybodyIn(g.name, g.users),
    notices: (g) => [
      sideNotice(g),
      policyNotice(g),
      directoryNotice(g),
      g.claim_value &&
        !g.directory &&
        banner("", "The single sign-on provider decides which of its users are members. Change them there."),
    ],
    removal: () => "The group goes for good, also from the lists of rooms. The accounts of its members stay.",
  },
);

export const units = resource(
  { path: "units", title: "Units", right: "user.read", section: "Settings", icon: "folder" },
  {
    route: "/units/{unit}",
    noun: "unit",
    hint: "The tree of the organisation. Each user and group is in one unit, which categories and rooms can name.",
    id: (u) => u.id,
    name: (u) => u.name,
    columns: [
      { title: "In", cell: (u) => u.parent },
      { title: "Description", cell: (u) => u.description },
      { title: "People", cell: (u) => number(u.users), number: true },
    ],
    filters: find,
    fields: {
      ...named,
      parent: { label: "In the unit", suggest: "units", help: "Empty: at the top. A change moves everything in it." },
    },
    labels: { unit: null, users: null, walls: null, policy: null },
    notices: (u) => [sideNotice(u), policyNotice(u)],
    summary: (u) => everybodyIn(u.distinguished_name, u.users),
    removal: () => "The unit goes for good.",
  },
);
