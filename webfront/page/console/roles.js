// Who is an administrator, and the tokens of administrators.

import { el, fill } from "../client/base/dom.js";
import { factorRule } from "./factors.js";
import { formDialog } from "./form.js";
import { reload } from "./links.js";
import { action, badge, card, heading, person, plain, refusal, secret, table, when } from "./parts.js";
import { at, get, may, Problem, send, Waits } from "./request.js";
import { ask } from "./resource.js";
import { newToken, revoke, tokenHint } from "./tokens.js";

/** @type {Record<string, [string, string]>} */
const known = {
  administrator: ["Administrator", "May do everything."],
  auditor: ["Auditor", "Reads everything, including messages, and changes nothing."],
  operator: ["Operator", "Runs the pool and its feeds, and sees no messages."],
  "compliance-officer": ["Compliance officer", "Searches and exports, and manages holds, barriers and supervision."],
  reviewer: ["Reviewer", "Reads and decides only the review items that are assigned to them."],
  "user-administrator": ["User administrator", "Manages users and groups, and grants policies."],
};

/** @param {string[]} names */
export const roleNames = (names) => names.map((name) => known[name]?.[0] ?? name).join(", ");

/**
 * editRoles sends only what was ticked or unticked, so it does not undo what somebody else has changed.
 * @param {string} admin empty: the form asks @param {string[]} has
 */
export function editRoles(admin, has) {
  /** @type {import("./fields.js").Field[]} */
  const fields = Object.entries(known).map(([name, [label, help]]) => ({ name, label, help, kind: "switch" }));
  if (!admin) {
    fields.unshift({ name: "admin", label: "Person", suggest: "users", required: true });
  }
  const run = async (/** @type {any} */ values, /** @type {any} */ changed) => {
    const those = (/** @type {boolean} */ on) => Object.keys(known).filter((name) => changed[name] === on);
    if (those(true).length + those(false).length === 0) {
      throw new Problem({ detail: admin ? "no role was changed" : "choose at least one role" });
    }
    const who = admin || (await get(at`/users/${values.admin}`)).user; // the API takes a bare name for one without an account
    return send("PATCH", at`/admins/${who}`, { roles: { add: those(true), remove: those(false) } });
  };
  const values = Object.fromEntries(has.map((name) => [name, true]));
  return ask(
    admin ? "Roles of " + plain(admin) : "Give a role",
    { fields, values, submit: "Save", run },
    "Saved. It counts at once.",
  );
}

/** @param {any[]} admins */
async function issue(admins) {
  const { token, sha256 } = await newToken();
  const made = await formDialog("New token", {
    fields: [
      { name: "admin", label: "For", kind: "choice", choices: admins.map((a) => [a.admin, plain(a.admin)]) },
      { name: "description", label: "What it is for" },
      { name: "expires", kind: "time", help: "Empty: never." },
    ],
    submit: "Create",
    run: (values) =>
      send("POST", "/admin-tokens", { ...values, sha256 }).catch((e) => (e instanceof Waits ? e : Promise.reject(e))),
  });
  if (made) {
    const waits = made instanceof Waits ? " It works after the approval." : "";
    await secret("Your token", "Token", token, tokenHint + waits);
    reload();
  }
}

/** @type {import("./frame.js").Page} */
export const roles = {
  path: "roles",
  title: "Roles",
  right: "admin.read",
  section: "People",
  icon: "key",
  async show({ main, signal }) {
    const [admins, tokens] = await Promise.all([get("/admins", {}, signal), get("/admin-tokens", {}, signal)]);
    const changes = may("admin.change");
    /** @type {import("./parts.js").Column[]} */
    const ofAdmins = [
      {
        title: "Who",
        cell: (a) =>
          el(
            "span",
            {},
            person(a.admin),
            " ",
            a.configured && badge("In the configuration"),
            a.disabled && badge("Disabled", "bad"),
          ),
      },
      { title: "Roles", cell: (a) => roleNames(a.roles) || "None" },
      {
        title: "",
        cell: (a) =>
          action("Change", () => editRoles(a.admin, a.roles), {
            "aria-label": "Change the roles of " + plain(a.admin),
          }),
      },
    ];
    /** @type {import("./parts.js").Column[]} */
    const ofTokens = [
      { title: "Of", cell: (t) => person(t.admin) },
      { title: "For", cell: (t) => t.description },
      { title: "Issued", cell: (t) => when(t.issued_at) },
      { title: "Expires", cell: (t) => (t.expired ? badge("Expired", "warn") : when(t.expires) || "Never") },
      { title: "", cell: (t) => revoke(at`/admin-tokens/${t.token}`) },
    ];
    const mine = (/** @type {import("./parts.js").Column[]} */ columns) => columns.filter((c) => c.title || changes);
    fill(
      main,
      heading(
        "Roles",
        "Who may use this console and the admin API.",
        changes && action("Give a role", () => editRoles("", []), { class: "main" }),
      ),
      table("Administrators", mine(ofAdmins), admins),
      await get("/second-factor", {}, signal).then(factorRule, refusal),
      card(
        "Tokens for the command line and for scripts",
        table("Tokens", mine(ofTokens), tokens, "The pool has issued none."),
        changes &&
          el(
            "div",
            {},
            action("New token", () => issue(admins)),
          ),
      ),
    );
  },
};
