// Users: their accounts, passwords, sign-ins, groups and policy.

import { el } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { issuerNotice } from "./bots.js";
import { allowed } from "./described.js";
import { factorsOfUser } from "./factors.js";
import { addInvitations, fateOf, invitationBadge } from "./invitations.js";
import { guestBanner, invite, inviteAgain, mayInviteGuests, withGuestRequests } from "./invite.js";
import { reload } from "./links.js";
import { action, badge, banner, card, facts, later, link, plain, secret, table, when } from "./parts.js";
import { change } from "./preview.js";
import { at, get, may, send } from "./request.js";
import { ask, finish, resource, whoLink, whoList } from "./resource.js";
import { editRoles, roleNames } from "./roles.js";
import { policyName } from "./policies.js";
import { erasureCard } from "./usererase.js";
import { why } from "./why.js";

/** @param {any} u */
const nameOf = (u) => u.display_name || plain(u.user);

/**
 * mayChange reports whether the API lets the user change an account. That of somebody with a role needs the right to
 * give roles.
 * @param {any} u
 */
const mayChange = (u) => may("user.change") && (!u.privileged || may("admin.change"));

/** @param {any} u */
function state(u) {
  if (u.may_chat && u.mail_refused) {
    return badge("Mail is refused", "bad");
  }
  if (u.may_chat && u.invitation) {
    return invitationBadge(u.invitation);
  }
  if (u.may_chat) {
    return badge("Can chat", "good");
  }
  return badge(
    u.disabled_in_directory
      ? "Disabled in the directory"
      : u.enable_persistent_chat
        ? "Kept out by a policy"
        : "Disabled",
    "bad",
  );
}

/** @param {any} u @returns the state, and for a guest the end of the access */
function marks(u) {
  const end = u.may_chat && u.guest_until && el("small", {}, "until ", when(u.guest_until));
  return el(
    "span",
    { class: "marks" },
    state(u),
    u.bot_account && badge("Bot"),
    u.guest_until && badge("Guest", "warn"),
    end,
  );
}

/** @param {any} u */
async function passwordLink(u) {
  const made = await send("POST", at`/users/${u.user}/password-link`, {});
  const hint = el(
    "span",
    {},
    `Hand this link to ${nameOf(u)}, who chooses a password with it. It works once, until `,
    when(made.expires),
    ".",
  );
  await secret("Link to set the password", "Link", made.link, hint);
  reload();
}

/** @param {any} u */
const setPassword = (u) =>
  ask(
    "Set the password of " + nameOf(u),
    {
      fields: [{ name: "password", label: "New password", kind: "password", required: true }],
      submit: "Set password",
      run: (body) => send("PATCH", at`/users/${u.user}`, body),
    },
    "The password is set.",
    el("p", {}, "This signs them out on all devices, and revokes their tokens."),
  );

/**
 * device says what a user agent is, as far as people tell them apart.
 * @param {string} agent
 */
function device(agent) {
  const first = (/** @type {Record<string, string>} */ names) =>
    Object.entries(names).find(([word]) => agent.includes(word))?.[1];
  const browser = first({ "Edg/": "Edge", "Firefox/": "Firefox", "Chrome/": "Chrome", "Safari/": "Safari" });
  const system = first({
    Windows: "Windows",
    Android: "Android",
    iPhone: "iPhone",
    iPad: "iPad",
    Macintosh: "Mac",
    Linux: "Linux",
  });
  return browser ? browser + (system ? " on " + system : "") : agent;
}

/** @param {any} s a sign-in */
function signInName(s) {
  /** @type {Record<string, string>} */
  const kinds = {
    page: "Browser",
    provider: "Browser",
    sip: "SIP client",
    bot: s.room ? "Bot in " + s.room : "Bot",
    device: "Device password",
    enrolment: "Link to enrol a second factor",
    admin: "Token for the admin API",
  };
  return s.door === "link"
    ? "Link to set the password"
    : [kinds[s.door] ?? s.door, device(s.client)].filter(Boolean).join(": ");
}

/** @param {any} u @param {any} [s] one sign-in; default: all */
async function signOut(u, s) {
  const note = s
    ? `${signInName(s)} ends at once, on all nodes. Whoever knows the password can sign in again: if a device is lost, set a new password too.`
    : "All their browsers, clients, tokens and links end at once. Whoever knows the password can sign in again: if a device is lost, set a new password too.";
  const title = `Sign ${nameOf(u)} out ${s ? "there" : "everywhere"}?`;
  finish(
    await change({
      method: "DELETE",
      path: at`/users/${u.user}/sign-ins`,
      query: { id: s?.id },
      title,
      verb: "Sign out",
      note,
    }),
    "Signed out.",
  );
}

/** @param {any} u @param {AbortSignal} signal */
async function signIns(u, signal) {
  const all = await get(at`/users/${u.user}/sign-ins`, {}, signal);
  const ends = mayChange(u);
  const columns = [
    {
      title: "Device",
      cell: (/** @type {any} */ s) => el("div", { title: s.client }, signInName(s), el("small", {}, s.address)),
    },
    { title: "Since", cell: (/** @type {any} */ s) => when(s.since) },
    ...(ends ? [{ title: "", cell: (/** @type {any} */ s) => action("Sign out", () => signOut(u, s)) }] : []),
  ];
  const everywhere =
    ends &&
    all.length > 0 &&
    el(
      "div",
      {},
      action("Sign out everywhere", () => signOut(u)),
    );
  return el("div", { class: "stack" }, table("Devices", columns, all, "Not signed in anywhere."), everywhere);
}

/** @param {any} u */
function describePassword(u) {
  if (u.password_refused && u.oidc_issuer) {
    return "Single sign-on replaces the password.";
  }
  if (u.password_set && !u.password_refused) {
    return "A password is set.";
  }
  return u.directory ? `The directory ${u.directory} checks the password.` : "No password is set.";
}

/** @param {any} u */
function password(u) {
  const unbind = async () => {
    const note =
      "Their sign-ins, tokens, device passwords and any earlier password end. " +
      "The next single sign-on binds the account again.";
    finish(
      await change({
        method: "DELETE",
        path: at`/users/${u.user}/binding`,
        title: "Undo the binding?",
        verb: "Unbind",
        note,
      }),
      "Unbound.",
    );
  };
  return card(
    "Password",
    el("p", {}, describePassword(u)),
    u.oidc_issuer && facts([["Signs in with", `${u.oidc_issuer}, as ${u.oidc_subject}`]]),
    mayChange(u) &&
      el(
        "div",
        { class: "choices" },
        !u.password_refused && action("Make a link", () => passwordLink(u)),
        !u.password_refused && action("Set a password", () => setPassword(u)),
        u.oidc_issuer && action("Unbind", unbind),
      ),
  );
}

/** @param {any} u */
async function acceptGroups(u) {
  const accepted = await change({
    method: "POST",
    path: at`/users/${u.user}/accept-groups`,
    body: {},
    title: `Accept the provider's groups for ${nameOf(u)}?`,
    verb: "Accept",
    note: "If the change is a mistake, correct the groups at the provider instead.",
  });
  finish(accepted, "Accepted.");
}

/** @param {any} u */
function memberships(u) {
  const edit = (/** @type {string} */ group, /** @type {object} */ members) =>
    change({
      method: "PATCH",
      path: at`/groups/${group}`,
      body: { members },
      title: `Change the groups of ${nameOf(u)}?`,
      verb: "Change anyway",
    });
  const leave = (/** @type {import("./fields.js").Who} */ g) =>
    action(
      icon("close"),
      async () => finish(await edit(g.principal, { remove: [u.user] }), `No longer in ${g.name}.`),
      {
        class: "icon",
        "aria-label": "Remove from " + g.name,
      },
    );
  const join = () =>
    ask(
      `Add ${nameOf(u)} to a group`,
      {
        fields: [{ name: "group", suggest: "groups", required: true }],
        submit: "Add",
        run: ({ group }) => edit(group, { add: [u.user] }),
      },
      "Added.",
    );
  const chips = u.member_of.map((/** @type {any} */ g) => el("li", {}, whoLink(g), may("user.change") && leave(g)));
  return card(
    "Groups",
    chips.length > 0 ? el("ul", { class: "chips" }, ...chips) : el("p", { class: "dim" }, "In no group."),
    may("user.change") && el("div", {}, action("Add to a group", join)),
  );
}

/** @param {any} u */
async function grant(u) {
  const own = (await get("/policies", { filter: "user:*" })).map((/** @type {any} */ p) => [
    p.identity,
    `${policyName(p.identity)} (${p.enable_persistent_chat ? "allows" : "forbids"} chat)`,
  ]);
  /** @type {import("./fields.js").Field} */
  const field = { name: "policy", kind: "choice", choices: [["", "None of their own"], ...own] };
  const run = (/** @type {any} */ { policy = null }) =>
    change({
      method: "POST",
      path: "/policies/grant",
      body: { users: [u.user], policy },
      title: "Change the policy?",
      verb: "Change anyway",
    });
  await ask("Policy of " + nameOf(u), { fields: [field], values: u, submit: "Save", run }, "Saved.");
}

/** @param {any} u @returns the policy that applies to a person, and why */
function appliedPolicy(u) {
  const scope = u.effective_policy;
  const reason = u.effective_policy_reason && ": " + u.effective_policy_reason;
  return scope ? el("span", {}, link(policyName(scope), ["policies", scope]), reason) : "None";
}

/** @param {any} u @param {AbortSignal} signal */
async function rights(u, signal) {
  const admins = may("admin.read") ? await get("/admins", {}, signal) : null;
  const has = admins?.find((/** @type {any} */ a) => a.admin === u.user)?.roles ?? [];
  return el(
    "div",
    { class: "stack" },
    facts([
      ["Policy", appliedPolicy(u)],
      ["Roles", admins && (roleNames(has) || "None")],
      [
        "Rooms",
        el(
          "span",
          {},
          link("As a member", ["rooms"], { member: plain(u.user) }),
          " · ",
          link("As a manager", ["rooms"], { manager: plain(u.user) }),
        ),
      ],
    ]),
    el(
      "div",
      { class: "choices" },
      allowed("POST", "/policies/grant") && action("Change the policy", () => grant(u)),
      may("admin.change") && !u.guest_until && action("Change the roles", () => editRoles(u.user, has)),
    ),
  );
}

/** @param {any} u @param {AbortSignal} signal */
async function legalHolds(u, signal) {
  const holds = await get("/holds", { user: u.user }, signal);
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Hold", cell: (hold) => link(hold.hold, ["holds", "hold", hold.hold]) },
    { title: "Reason", cell: (hold) => el("bdi", {}, hold.reason) },
  ];
  const none = "No hold names this user as a custodian. A hold on rooms or on everybody may still keep their messages.";
  return table("Legal holds", columns, holds, none);
}

/** @type {import("./described.js").Hints} */
const names = {
  display_name: { label: "Name", help: "As others see it." },
  email: { label: "E-mail" },
  enable_persistent_chat: { label: "Enabled", help: "A disabled user is signed out, and cannot sign in." },
  unit: { suggest: "units", more: true },
  name: { label: "Name in the unit", more: true },
};

const accounts = resource(
  { path: "users", title: "Users", right: "user.read", section: "People", icon: "user" },
  {
    route: "/users/{user}",
    noun: "user",
    hint: "The people who can sign in.",
    lists: true,
    enrich: addInvitations,
    listActions: () => [
      may("user.change") && action("Invite people", () => invite()),
      mayInviteGuests() && action("Invite a guest", () => invite("", {})),
    ],
    id: (u) => plain(u.user),
    name: nameOf,
    columns: [
      { title: "Address", cell: (u) => plain(u.user) },
      { title: "Groups", cell: (u) => whoList(u.member_of) },
      { title: "State", cell: marks },
    ],
    filters: {
      filter: { label: "Find", help: "", placeholder: "Name or address" },
      enabled: {
        label: "State",
        help: "",
        kind: "choice",
        choices: [
          ["", "Any"],
          ["true", "Can chat"],
          ["false", "Cannot chat"],
        ],
      },
      member_of: { label: "In the group", help: "", suggest: "groups" },
      guests: { label: "Only guests", help: "" },
    },
    fresh: {
      user: {
        label: "Address",
        help: "With which they sign in. A name without @ is in the domain of the pool.",
        required: true,
      },
      ...names,
      password: {
        kind: "password",
        help: "At least 8 characters. Or leave it empty, and hand them a link with which they choose one.",
        more: true,
      },
      address: null,
      guest_until: null,
    },
    defaults: { enable_persistent_chat: true },
    fields: {
      ...names,
      address: { help: "A new address keeps their rooms and messages, and signs them out.", more: true },
      user: null,
      password: null,
      guest_until: null,
    },
    values: (u) => ({ address: plain(u.user), bot: u.bot_account === true }),
    warning: (changed) =>
      "address" in changed && "With a new address they are signed out, and must sign in with that one.",
    labels: {
      user: null,
      may_chat: null,
      policy: null,
      effective_policy: null,
      effective_policy_reason: null,
      password_set: null,
      member_of: null,
      oidc_issuer: null,
      oidc_subject: null,
      groups_waiting: null,
      privileged: null,
      bot: null,
      second_factors: null,
      mail_refused: null,
      invitation: null,
      invitation_queued: null,
      guest_until: null,
    },
    readonly: (u) => !mayChange(u),
    summary: (u) => el("span", {}, plain(u.user), " ", state(u)),
    notices: (u, signal) => [
      u.bot_account && later(issuerNotice(u.user, signal)),
      u.guest_until && guestBanner(u),
      u.groups_waiting &&
        banner(
          "warn",
          "A change of groups from the single sign-on provider is waiting. It would end a compliance rule, " +
            "or the provider has stopped sending the groups of many people.",
          may("user.change") && action("Review the change", () => acceptGroups(u)),
        ),
      u.mail_refused &&
        banner("warn", `The last mail to ${u.email} was refused. Correct the address. The answer: ${u.mail_refused}`),
      u.invitation && !u.mail_refused && banner(u.invitation.status === "failed" ? "warn" : "", fateOf(u.invitation)),
      u.directory &&
        banner("", `The directory ${u.directory} keeps this account up to date. Change names and groups there.`),
      may("user.change") && !mayChange(u) && banner("", "This user has a role. Only an administrator can change them."),
      mayChange(u) &&
        u.may_chat &&
        !(u.password_set || u.directory || u.oidc_issuer || u.bot_account) &&
        banner(
          "warn",
          `${nameOf(u)} has no password yet.`,
          action("Invite", () => inviteAgain(u)),
          action("Make a link to set it", () => passwordLink(u)),
        ),
    ],
    cards: (u, signal) => [
      may("hold.read") && card("Legal holds", later(legalHolds(u, signal))),
      card("Sign-ins", later(signIns(u, signal))),
      password(u),
      factorsOfUser(u),
      card("Rights", later(rights(u, signal))),
      !u.guest_until && memberships(u),
      why({ user: u.user }),
      erasureCard(u.user),
    ],
    removal: () =>
      "The account goes for good, with its sign-ins, roles and memberships. What they wrote stays. To keep the account, disable it instead.",
  },
);

export const users = withGuestRequests(accounts);
