// The mailed invitations of people who cannot sign in yet, and what became of each mail.

import { el, fill } from "../client/base/dom.js";
import { form } from "./form.js";
import { invite, inviteAgain } from "./invite.js";
import { remember } from "./links.js";
import { action, badge, heading, paged, person, plain, when } from "./parts.js";
import { at, get, may, sentence, some } from "./request.js";

/** @typedef {{user: string, mail_to: string, status: string, since: string, detail?: string}} Invitation */

/** @type {Record<string, [string, "" | "warn" | "bad"]>} */
const states = {
  queued: ["Invitation waits", "warn"],
  sent: ["Invitation sent", ""],
  failed: ["Invitation failed", "bad"],
};

/** @param {Invitation} invitation */
export const invitationBadge = ({ status }) => badge(...states[status]);

/** @param {Invitation} invitation @returns {string} what became of its mail */
export function fateOf({ status, mail_to: address, detail = "" }) {
  if (status === "failed") {
    return `The invitation to ${address} has failed. ${sentence(detail)}`;
  }
  return `The invitation to ${address} ${status === "sent" ? "was sent" : "waits for the mail server"}.`;
}

/**
 * addInvitations gives the property "invitation" to each of the users who has one.
 * @param {any[]} users @param {AbortSignal} signal
 */
export async function addInvitations(users, signal) {
  if (users.every((u) => u.bot_account || (u.password_set && !u.invitation_queued))) {
    return;
  }
  /** @type {Invitation[]} */
  const all = await get("/invitations", {}, signal);
  const byUser = new Map(all.map((invitation) => [invitation.user, invitation]));
  users.forEach((u) => (u.invitation = byUser.get(u.user)));
}

/** @param {Invitation} invitation */
const againButton = ({ user }) =>
  action("Invite again", async () => inviteAgain(await get(at`/users/${user}`)), {
    "aria-label": "Invite again: " + plain(user),
  });

/** @returns {import("./parts.js").Column[]} */
const columns = () => [
  { title: "Person", cell: (i) => person(i.user) },
  { title: "Mail to", cell: (i) => el("bdi", {}, i.mail_to) },
  { title: "State", cell: (i) => el("div", {}, invitationBadge(i), i.detail && el("small", {}, sentence(i.detail))) },
  { title: "Since", cell: (i) => when(i.since) },
  ...(may("user.change") ? [{ title: "", cell: againButton }] : []),
];

/** @type {import("./frame.js").Page} */
export const invitations = {
  path: "invitations",
  title: "Invitations",
  right: "user.read",
  section: "People",
  icon: "clock",
  show({ main, query, signal }) {
    const results = el("div");
    const run = (/** @type {Record<string, string>} */ { status }) => {
      remember(["invitations"], { status });
      const load = (/** @type {number} */ skip, /** @type {number} */ size) =>
        some("/invitations", { status, skip, result_size: size }, signal);
      fill(results, paged("Invitations", columns(), load, status ? "Nothing matches." : "No invitation is open."));
    };
    const choices = [["", "Any"], ...Object.entries(states).map(([status, [label]]) => [status, label])];
    /** @type {import("./fields.js").Field[]} */
    const fields = [{ name: "status", label: "State", kind: "choice", choices }];
    const values = Object.fromEntries(query);
    fill(
      main,
      heading(
        "Invitations",
        "The last mailed invitation of each person who cannot sign in yet.",
        may("user.change") && action("Invite people", () => invite(), { class: "main" }),
      ),
      form({ fields, values, submit: "Find", run, inline: true, live: true, label: "Filters" }),
      results,
    );
    run(values);
  },
};
