// Policies, add-ins and the limits of the pool.

import { el } from "../client/base/dom.js";
import { action, badge, card, count, link, number, paged, person, plain, table } from "./parts.js";
import { change } from "./preview.js";
import { may, some } from "./request.js";
import { ask, finish, resource } from "./resource.js";

/** @param {string} scope */
export function policyName(scope) {
  const [kind, ...name] = scope.split(":");
  return (
    { global: "Global", user: name.join(":"), site: "Site " + name.join(":"), pool: "Pool " + name.join(":") }[kind] ??
    scope
  );
}

/** @param {any} p */
const forUsers = (p) => p.identity.startsWith("user:");

/** @param {any} p */
const effect = (p) =>
  p.revision === 0
    ? badge("Not set")
    : p.enable_persistent_chat
      ? badge("Allows chat", "good")
      : badge("Forbids chat", "bad");

/** @param {any} p @returns {string} to how many it is granted */
const grantees = (p) =>
  [
    count(p.granted, "person"),
    p.granted_groups?.length > 0 && count(p.granted_groups.length, "group"),
    p.granted_units?.length > 0 && count(p.granted_units.length, "unit"),
  ]
    .filter(Boolean)
    .join(", ");

/** @param {{users?: string[], groups?: string[], units?: string[]}} to @param {string | null} policy */
const grant = (to, policy) =>
  change({
    method: "POST",
    path: "/policies/grant",
    body: { ...to, policy },
    title: "Change their policy?",
    verb: "Change anyway",
  });

/** @param {any} p */
function grantedGroupsAndUnits(p) {
  const rows = ["groups", "units"].flatMap((kind) =>
    (p["granted_" + kind] ?? []).map((/** @type {string} */ name) => ({ kind, name })),
  );
  const add = () =>
    ask(
      "Grant " + policyName(p.identity),
      {
        fields: [
          { name: "groups", label: "Groups", kind: "list", suggest: "groups" },
          { name: "units", label: "Units", kind: "list", suggest: "units" },
        ],
        submit: "Grant",
        run: ({ groups, units }) => grant({ groups, units }, p.identity),
      },
      "Granted.",
    );
  const revoke = (/** @type {any} */ row) =>
    action("Revoke", async () => finish(await grant({ [row.kind]: [row.name] }, null), "Revoked."));
  const columns = [
    { title: "Name", cell: (/** @type {any} */ row) => link(row.name, [row.kind, row.name]) },
    { title: "Kind", cell: (/** @type {any} */ row) => (row.kind === "groups" ? "Group" : "Unit") },
    ...(may("policy.grant") ? [{ title: "", cell: revoke }] : []),
  ];
  return card(
    "Groups and units",
    table("Groups and units", columns, rows, "None yet."),
    may("policy.grant") && el("div", {}, action("Grant to groups or units", add)),
  );
}

/** @param {any} p @param {AbortSignal} signal */
function granted(p, signal) {
  const add = () =>
    ask(
      "Grant " + policyName(p.identity),
      {
        fields: [
          {
            name: "users",
            label: "People",
            kind: "list",
            suggest: "users",
            required: true,
            help: "It replaces the policy that they have.",
          },
        ],
        submit: "Grant",
        run: ({ users }) => grant({ users }, p.identity),
      },
      "Granted.",
    );
  const revoke = (/** @type {any} */ u) =>
    action("Revoke", async () => finish(await grant({ users: [u.user] }, null), "Revoked."));
  const columns = [
    { title: "Name", cell: (/** @type {any} */ u) => person(u.user, u.display_name) },
    { title: "Address", cell: (/** @type {any} */ u) => plain(u.user) },
    ...(may("policy.grant") ? [{ title: "", cell: revoke }] : []),
  ];
  const load = (/** @type {number} */ skip, /** @type {number} */ size) =>
    some("/users", { policy: p.identity, skip, result_size: size }, signal);
  const hasGroupsOrUnits = p.granted_groups?.length > 0 || p.granted_units?.length > 0;
  return card(
    "Granted to",
    paged("People", columns, load, hasGroupsOrUnits ? "Only the groups and units below." : "Nobody yet."),
    may("policy.grant") && el("div", {}, action("Grant to people", add)),
  );
}

/** @type {import("./described.js").Hints} */
const rule = {
  enable_persistent_chat: { label: "Allows chat", help: "Without this, the policy keeps people out." },
  description: {},
};

export const policies = resource(
  { path: "policies", title: "Policies", right: "policy.read", section: "Settings", icon: "shield" },
  {
    route: "/policies/{scope}",
    noun: "policy",
    hint:
      "Who may chat at all. A person’s own policy counts first. Then come those of their groups and units, of which " +
      "one that forbids chat wins, then that of the pool, of the site, and the global one.",
    id: (p) => p.identity,
    name: (p) => policyName(p.identity),
    columns: [
      { title: "Effect", cell: effect },
      {
        title: "Applies to",
        cell: (p) => (forUsers(p) ? grantees(p) : "Everybody without a nearer policy"),
      },
      { title: "Description", cell: (p) => p.description },
    ],
    fresh: {
      identity: {
        label: "Name",
        help: "It is stored in lower case. You grant it to people, groups or units afterwards.",
        required: true,
      },
      ...rule,
    },
    defaults: { enable_persistent_chat: true },
    fields: { ...rule, identity: null },
    // One that is not set keeps nobody out, so its form must not begin by forbidding.
    values: (p) => ({ enable_persistent_chat: p.enable_persistent_chat || p.revision === 0 }),
    complete: (p) => p.revision === 0,
    warning: ({ enable_persistent_chat: allows = true }, p) =>
      p.revision === 0 &&
      `This policy is not set so far. Saving sets it, and it then ${allows ? "allows" : "forbids"} chat.`,
    labels: { identity: null, granted: null, granted_groups: null, granted_units: null },
    summary: effect,
    cards: (p, signal) => [forUsers(p) && granted(p, signal), forUsers(p) && grantedGroupsAndUnits(p)],
    force: { force: true },
    removal: (p) => (forUsers(p) ? `It is granted to ${grantees(p)}. ` : "") + "The next wider policy then applies.",
  },
);

export const addIns = resource(
  { path: "add-ins", title: "Add-ins", right: "addin.read", section: "Chat", icon: "addin" },
  {
    route: "/add-ins/{add_in}",
    noun: "add-in",
    hint: "Web pages that a room can show beside its conversation.",
    id: (a) => a.id,
    name: (a) => a.add_in,
    columns: [
      { title: "Address", cell: (a) => a.url },
      { title: "Trusted", cell: (a) => (a.trusted ? "Yes" : "No") },
      { title: "Rooms", cell: (a) => number(a.rooms), number: true },
    ],
    fields: {
      name: { help: "", required: true },
      url: { label: "Web address", help: "", placeholder: "https://", required: true },
      trusted: {
        label: "Trusted",
        help:
          "The page learns the room, the user and the theme, and can add text to the user's draft. " +
          "It can open ordinary tabs, write to the clipboard and ask for confirmation. " +
          "An address with another scheme, host or port turns this off.",
      },
    },
    values: (a) => ({ name: a.add_in }),
    labels: { add_in: null, rooms: null },
    summary: (a) => link("Used by " + count(a.rooms, "room"), ["rooms"], { add_in: a.add_in }),
    removal: () => "The add-in goes for good.",
  },
);

/** @type {import("./described.js").Hints} */
const sizes = {
  message_size_limit: { label: "Longest message, in bytes" },
  story_size_limit: { label: "Longest story, in bytes" },
  max_file_size_kb: { label: "Largest file, in kB" },
  file_quota: { label: "Space for all files" },
  search_limit: { label: "Most results of a search" },
  default_chat_history: { label: "Messages that a SIP client gets when it joins", more: true },
  participant_update_limit: { label: "Largest room that shows who is in it", more: true },
  default_keep_at_least_days: null,
};

const defaultMinimum = {
  label: "Minimum retention of new categories, in days",
  help: "Imported categories get it too. Only the global set has it, and it always applies. 0: none.",
};

/** @param {any} c */
const inForce = (c) => (c.effective ? badge("In force", "good") : badge("Not in force"));

export const limits = resource(
  { path: "limits", title: "Limits", right: "configuration.read", section: "Settings", icon: "settings" },
  {
    route: "/configurations/{scope}",
    noun: "set of limits",
    hint: "Sizes of messages and files. One set is in force as a whole: that of the pool, else of its site, else the global one.",
    id: (c) => c.identity,
    name: (c) => policyName(c.identity),
    columns: [
      { title: "State", cell: inForce },
      { title: "Message, bytes", cell: (c) => number(c.message_size_limit), number: true },
      { title: "File, kB", cell: (c) => number(c.max_file_size_kb), number: true },
      { title: "All files", cell: (c) => c.file_quota || "No limit", number: true },
    ],
    fresh: { identity: { label: "Applies to", help: "site:NAME or pool:DOMAIN.", required: true }, ...sizes },
    fields: { ...sizes, identity: null, default_keep_at_least_days: defaultMinimum },
    labels: { identity: null, effective: null, default_keep_at_least_days: defaultMinimum.label },
    summary: inForce,
    removal: (c) =>
      c.identity === "global" ? "The global limits go back to their defaults." : "The next wider set then applies.",
  },
);
