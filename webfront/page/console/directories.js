// The LDAP directories that accounts come from.

import { el, fill } from "../client/base/dom.js";
import { fieldsOf } from "./described.js";
import { action, badge, card, count, facts, faultBanner, heading, table, when } from "./parts.js";
import { change, confirm } from "./preview.js";
import { at, get, lines, may, Problem, send } from "./request.js";
import { ask, finish } from "./resource.js";

/** @param {any} d */
export const directoryState = (d) =>
  ({ ok: badge("Up to date", "good"), failing: badge("Failing", "bad"), stopped: badge("Waits for you", "warn") })[
    String(d.state)
  ] ?? badge("No sync yet");

/** @param {any} d */
async function sync(d) {
  const run = async (/** @type {object} */ body, what_if = false) =>
    (await lines(at`/directories/${d.directory}/sync`, { what_if }, { method: "POST", body })).pop();
  const foreseen = await run({}, true);
  const list = (/** @type {string[]} */ texts) =>
    el("ul", { class: "lines" }, ...texts.map((text) => el("li", {}, text)));
  const warnings = [foreseen.walls, foreseen.coverage, foreseen.duplicates, foreseen.tokens].flatMap((l) => l ?? []);
  const lists = [foreseen.questions, warnings, foreseen.changes].filter((texts) => texts?.length > 0);
  if (foreseen.questions?.length > 0 || warnings.length > 0 || foreseen.disabled + foreseen.left > 0) {
    const sum = `It disables ${count(foreseen.disabled, "account")} and ends ${count(foreseen.left, "membership")}.`;
    if (!(await confirm(`Read ${d.directory} now?`, "Go on", el("p", {}, sum), ...lists.map(list)))) {
      return;
    }
  }
  const result = await run({ confirm: foreseen.confirm });
  if (result.stopped) {
    throw new Problem({ detail: "the directory has changed meanwhile, and the sync still waits: try again" });
  }
  finish(result, "Done: " + count(result.changed + (result.signed_out ?? 0), "change") + ".");
}

/** @param {any} [d] default: a new one */
function edit(d) {
  const fields = fieldsOf("PUT", "/directories/{directory}", {
    ...(!d && { directory: { label: "Name", required: true } }),
    url: { label: "Servers", help: "Such as ldaps://dc1.contoso.com ldaps://dc2.contoso.com.", required: true },
    bind_dn: { label: "Bind account", required: true },
    password: { kind: "password", help: d ? "Needed again with another server, account or certificate." : "" },
    base: { help: "Such as DC=contoso,DC=com.", required: true },
    filter: { help: "Only these people get accounts, such as (department=Sales). Empty: everybody." },
    ca: { label: "Certificates to trust", kind: "long", more: true },
  });
  const run = (/** @type {any} */ _, /** @type {any} */ { directory = d?.directory, ...body }) =>
    send("PUT", at`/directories/${directory}`, body);
  return ask(d ? "Change " + d.directory : "New directory", { fields, values: d, submit: "Save", run }, "Saved.");
}

/**
 * @typedef {{reason: string, count: number, example: string}} SkipReason
 * @typedef {{total: number, imported: number, skipped: number, reasons?: SkipReason[]}} Totals
 */

/** @param {Totals} [totals] */
const totalsText = (totals) => totals && `${totals.total} read, ${totals.imported} imported, ${totals.skipped} skipped`;

/**
 * Lists why entries or members are skipped.
 * @param {string} caption
 * @param {string} counted the title of the column with the counts
 * @param {SkipReason[]} [reasons]
 */
function reasonsTable(caption, counted, reasons = []) {
  const columns = [
    { title: counted, cell: (/** @type {SkipReason} */ r) => String(r.count) },
    { title: "Why", cell: (/** @type {SkipReason} */ r) => r.reason },
    { title: "Example", cell: (/** @type {SkipReason} */ r) => r.example },
  ];
  return reasons.length > 0 && table(caption, columns, reasons);
}

/** @param {any} d */
function directory(d) {
  const remove = async () => {
    const note = "Its accounts and groups stay, and are no longer kept up to date. Its passwords no longer work here.";
    finish(
      await change({
        method: "DELETE",
        path: at`/directories/${d.directory}`,
        title: `Remove ${d.directory}?`,
        verb: "Remove",
        note,
      }),
      "Removed.",
    );
  };
  const odd = [...(d.set_aside ?? []), ...(d.unresolved ?? [])];
  const columns = ["dn", "why"].map((name) => ({
    title: name === "dn" ? "Entry that needs attention" : "Why",
    cell: (/** @type {any} */ e) => e[name],
  }));
  return card(
    d.directory,
    d.last_error && faultBanner("bad", d.last_error),
    d.unavailable_servers && faultBanner("warn", d.unavailable_servers.join("; ")),
    d.no_addresses && faultBanner("warn", d.no_addresses),
    d.filtered_enabled && faultBanner("warn", d.filtered_enabled),
    d.kept_access && faultBanner("warn", d.kept_access.join("; ")),
    d.filter_doubt && faultBanner("warn", "No account is created or enabled: " + d.filter_doubt),
    facts([
      ["State", directoryState(d)],
      ["Servers", d.url],
      ["Base", d.base],
      ["Filter", d.filter],
      ["Last good sync", when(d.last_good_run)],
      [
        "It has",
        d.last_good_run && [count(d.accounts, "account"), count(d.groups, "group"), count(d.units, "unit")].join(", "),
      ],
      ["Entries", totalsText(d.entries)],
      ["Not counted", d.uncounted],
      ["Members of groups", totalsText(d.members)],
    ]),
    reasonsTable("Skipped entries of " + d.directory, "Skipped entries", d.entries?.reasons),
    reasonsTable("Skipped members of " + d.directory, "Skipped members", d.members?.reasons),
    reasonsTable("Accounts of " + d.directory + " in an unknown state", "Accounts", d.unknown_state),
    odd.length > 0 && table("Entries of " + d.directory, columns, odd),
    el(
      "div",
      { class: "choices" },
      may("user.change") && action("Read it now", () => sync(d)),
      may("directory.change") && action("Change", () => edit(d)),
      may("directory.change") && action("Remove", remove, { class: "warns" }),
    ),
  );
}

/** @type {import("./frame.js").Page} */
export const directories = {
  path: "directories",
  title: "Directories",
  right: "user.read",
  section: "Settings",
  icon: "globe",
  async show({ main, signal }) {
    const all = await get("/directories", {}, signal);
    const add = may("directory.change") && action("New directory", () => edit(), { class: "main" });
    fill(
      main,
      heading(
        "Directories",
        "Active Directory or another LDAP server, from which accounts, groups and units are kept up to date.",
        add,
      ),
      ...all.map(directory),
      all.length === 0 && el("p", { class: "none" }, "There is none. Accounts are kept in the pool itself."),
    );
  },
};
