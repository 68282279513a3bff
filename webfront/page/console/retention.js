// The retention of categories: when messages expire, and before when nobody can erase them.

import { el } from "../client/base/dom.js";
import { spoken } from "./days.js";
import { formDialog } from "./form.js";
import { reload } from "./links.js";
import { action, badge, banner, card, count, done, heading, link, number, paged } from "./parts.js";
import { confirm, coverageNotes } from "./preview.js";
import { needsSecond, reason } from "./removal.js";
import { at, may, send, some } from "./request.js";

/** @typedef {Record<string, any>} Values */

/** @param {number} days */
const kept = (days) => (days ? count(days, "day") : "for ever");

/** The label and help of the field for a minimum retention. */
export const minimumRetention = {
  label: "Minimum retention in days",
  help:
    "Nobody can erase a younger message or file, only hide it from users. " +
    "This cannot be taken back: a lower number applies only to later messages.",
};

/**
 * promised says what another minimum retention means. It is empty if that stays as it is.
 * @param {any} c a category @param {number} days
 */
export function promised(c, days) {
  if (days > c.keep_at_least_days) {
    return (
      `Nobody can erase a message or file before it is ${count(days, "day")} old. ` +
      "This covers what is there now, and cannot be taken back for it."
    );
  }
  if (days < c.keep_at_least_days) {
    return `What is there now still cannot be erased before it is ${count(c.keep_at_least_days, "day")} old.`;
  }
  return "";
}

/**
 * expired asks what a retention would erase now. The minimum retention keeps what is there, even if it is lowered too.
 * @param {any} c a category @param {number} days
 */
export function expired(c, days) {
  const body = { retention_days: Math.max(days, c.keep_at_least_days) };
  return send("POST", at`/categories/${c.id}/purge`, body, { what_if: true });
}

/** @param {any} c a category @param {number} days */
async function expiring(c, days) {
  if (!days) {
    return [el("p", {}, "No more messages will expire. Those that have expired do not come back.")];
  }
  const p = await expired(c, days);
  return [
    el(
      "p",
      {},
      el("strong", {}, `Within minutes this erases ${count(p.messages, "message")} in ${count(p.rooms, "room")}`),
      `: those up to ${spoken(p.until)}.`,
    ),
    p.held > 0 && el("p", {}, `Legal holds or an earlier minimum retention keep ${count(p.held, "older message")}.`),
    p.waiting > 0 && el("p", {}, `It will erase ${count(p.waiting, "further message")} once they are archived.`),
    el("p", {}, `From then on, each message is erased at the first midnight (UTC) at which it is ${kept(days)} old.`),
  ];
}

/** @param {any} c a category */
function changeRetention(c) {
  const run = async (/** @type {Values} */ { retention_days = 0, keep_at_least_days = 0, reason: why }) => {
    const body = { retention_days, keep_at_least_days, revision: c.revision };
    const foreseen = await send("PATCH", at`/categories/${c.id}`, body, { what_if: true });
    const { needs_approval } = foreseen;
    const promise = promised(c, keep_at_least_days);
    if (
      !(await confirm(
        `Keep messages ${retention_days ? "for " : ""}${kept(retention_days)}?`,
        needs_approval ? "Ask for approval" : "Change the retention",
        ...(await expiring(c, retention_days)),
        promise && el("p", {}, el("strong", {}, promise)),
        ...coverageNotes(foreseen),
        needs_approval && needsSecond(),
      ))
    ) {
      return false;
    }
    await send("PATCH", at`/categories/${c.id}`, body, { reason: why }, foreseen);
    done("The retention is changed.");
    return reload();
  };
  return formDialog("Retention of " + c.category, {
    fields: [
      {
        name: "retention_days",
        label: "Erase after this many days",
        kind: "number",
        help: "Leave it empty to keep messages for ever. Seven years are 2557 days.",
      },
      { name: "keep_at_least_days", kind: "number", ...minimumRetention },
      reason,
    ],
    values: { retention_days: c.retention_days || undefined, keep_at_least_days: c.keep_at_least_days || undefined },
    submit: "Show what would be erased",
    run,
  });
}

function retentionView() {
  const change = (/** @type {any} */ c) => {
    const label = "Change the retention of " + c.category;
    return action("Change…", () => changeRetention(c), { "aria-label": label });
  };
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Category", cell: (c) => el("strong", {}, el("bdi", {}, c.category)) },
    { title: "Rooms", number: true, cell: (c) => number(c.rooms) },
    {
      title: "Messages are kept",
      cell: (c) => el("span", {}, kept(c.retention_days), " ", !c.chat_history && badge("History off")),
    },
    { title: "Minimum retention", cell: (c) => (c.keep_at_least_days ? count(c.keep_at_least_days, "day") : "None") },
    { title: "", cell: (c) => may("category.change") && change(c) },
  ];
  const list = paged(
    "Retention",
    columns,
    (skip, result_size) => some("/categories", { skip, result_size, list_size: 1 }),
    "There are no categories yet.",
  );
  return card("How long messages are kept", list);
}

/** @type {import("./frame.js").Page} */
export const retention = {
  path: "retention",
  title: "Retention",
  right: "hold.read",
  section: "Compliance",
  icon: "clock",
  show({ main }) {
    const hint =
      "Each room has the retention of its category. A legal hold keeps messages beyond it. " +
      "Before the minimum retention has ended, nobody can erase them.";
    main.append(heading("Retention", hint));
    if (!may("category.change")) {
      main.append(banner("", "Only an administrator can change a retention, because that can erase messages."));
    }
    const defaults = link("the global limits", ["limits", "global"]);
    main.append(retentionView(), el("p", {}, "New categories get their minimum retention from ", defaults, "."));
  },
};
