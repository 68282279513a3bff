// Erasing messages: by hand, and by the retention of a category. Both show what goes before it does.

import { el } from "../client/dom.js";
import { dayFields, endOf, spoken, startOf } from "./days.js";
import { look, stamp } from "./deskparts.js";
import { form, formDialog } from "./form.js";
import { reload } from "./links.js";
import { action, badge, card, count, done, number, paged, plain, table } from "./parts.js";
import { confirm } from "./preview.js";
import { at, may, Problem, send, some } from "./request.js";

/**
 * @typedef {import("./fields.js").Field} Field
 * @typedef {Record<string, any>} Values
 */

/** @type {Field} */
export const reason = { name: "reason", label: "Reason", required: true, help: "The log keeps it, with your name." };

/** @type {Field[]} */
const how = [
  { ...reason, help: "The log keeps it, with your name. Do not quote what is to be erased." },
  { name: "replace_message", label: "Leave this text in its place", help: "Without one, nothing stays in the room." },
];

const forGood =
  "All versions and files are erased on every node, for good. The log keeps who wrote when, and who removed it. Archives and backups that have a copy keep it.";

/** @param {Values} v */
const replacement = (v) => (v.replace_message ? { replace_message: v.replace_message } : { remove: true });

/**
 * removeOne asks why a message is to be removed, and reports whether it was.
 * @param {{id: string}} room @param {number} id @param {Element} preview
 */
export function removeOne(room, id, preview) {
  const run = async (/** @type {Values} */ v) => {
    await send("POST", at`/rooms/${room.id}/messages/remove`, { id, ...replacement(v) }, { reason: v.reason });
    done("The message is removed.");
    return true;
  };
  return formDialog(
    "Remove this message?",
    { fields: how, submit: "Remove for good", danger: true, run },
    preview,
    el("p", { class: "dim" }, forGood),
  );
}

/** @type {import("./parts.js").Column[]} */
const going = [
  { title: "When", cell: (m) => stamp(m.at) },
  { title: "Written by", cell: (m) => plain(m.by) },
  { title: "Text", cell: (m) => el("p", { class: "written", dir: "auto" }, m.text.length > 300 ? m.text.slice(0, 300) + "…" : m.text) },
];

/** @param {Values} v @returns {Promise<boolean>} */
async function removeMany(v) {
  const path = at`/rooms/${v.room}/messages`;
  const which = { filter: v.filter, user_uri: v.user_uri, start_date: startOf(v.start_date), end_date: endOf(v.end_date) };
  const body = { ...which, ...replacement(v) };
  /** @returns {Promise<number[]>} */
  const foreseen = async () =>
    (await send("POST", path + "/remove", body, { reason: v.reason, what_if: true })).events
      .flatMap((/** @type {any} */ e) => (e.kind === "messages_removed" ? e.messages : []))
      .map((/** @type {any} */ m) => m.message_id);
  // People may write more while the question is open: what goes is what was shown.
  for (let ids = await foreseen(), agreed = ""; String(ids) !== agreed || ids.length === 0; ids = await foreseen()) {
    if (ids.length === 0) {
      throw new Problem({ detail: "no message matches, so there is nothing to remove" });
    }
    // The log lists the answer of this route, so it still says what was shown when the words are erased.
    const purpose = "Preview of a removal: " + v.reason.slice(0, 200);
    const first = await look("/messages/page", { ...which, room: v.room, oldest_first: true, result_size: 20, purpose });
    const shown = first.rows.filter((m) => ids.includes(m.message_id));
    const rest = ids.length > shown.length && el("p", {}, `And ${number(ids.length - shown.length)} more, or other versions of these.`);
    const parts = [
      agreed && el("p", {}, el("strong", {}, "The room has changed meanwhile.")),
      table("Messages that would be removed", going, shown, "Their texts cannot be shown here."),
      rest,
    ];
    if (!(await confirm(`Remove ${count(ids.length, "message")}?`, "Remove for good", ...parts, el("p", { class: "dim" }, forGood)))) {
      return false;
    }
    agreed = String(ids);
  }
  const out = await send("POST", path + "/remove", body, { reason: v.reason });
  done(`Removed ${count(out.messages, "message")} from ${out.room}.`);
  reload();
  return true;
}

export function removalView() {
  /** @type {Field[]} */
  const fields = [
    { name: "room", label: "Room", suggest: "rooms", required: true },
    { name: "filter", label: "Words", help: "Only messages with all of them." },
    { name: "user_uri", label: "Written by", kind: "list", suggest: "users", placeholder: "Anybody" },
    ...dayFields("start_date", "end_date"),
    ...how,
  ];
  const view = form({ fields, submit: "Show what would be removed", label: "Removal", run: removeMany });
  view.classList.add("asking");
  const hint =
    "Nothing is removed before you have seen it. A single message can also be removed in its conversation. If a hold keeps one of the messages, none is removed: leave out its people or days.";
  return card("Remove messages from a room", el("p", { class: "dim" }, hint), view);
}

/** @param {number} days */
const kept = (days) => (days ? count(days, "day") : "for ever");

/** @param {any} c a category @param {number} days */
async function expiring(c, days) {
  if (!days) {
    return [el("p", {}, "No more messages will expire. Those that have expired do not come back.")];
  }
  const p = await send("POST", at`/categories/${c.id}/purge`, { retention_days: days }, { what_if: true });
  return [
    el(
      "p",
      {},
      el("strong", {}, `Within minutes this erases ${count(p.messages, "message")} in ${count(p.rooms, "room")}`),
      `: those up to ${spoken(p.until)}.`,
    ),
    p.held > 0 && el("p", {}, `Holds keep ${count(p.held, "older message")}.`),
    p.waiting > 0 && el("p", {}, `It will erase ${count(p.waiting, "further message")} when the feeds have delivered.`),
    el("p", {}, `From then on, each message is erased at the first midnight (UTC) at which it is ${kept(days)} old.`),
  ];
}

/** @param {any} c a category */
function changeRetention(c) {
  const run = async (/** @type {Values} */ { retention_days = 0, reason: why }) => {
    if (
      !(await confirm(
        `Keep messages ${retention_days ? "for " : ""}${kept(retention_days)}?`,
        "Change the retention",
        ...(await expiring(c, retention_days)),
      ))
    ) {
      return false;
    }
    await send("PATCH", at`/categories/${c.id}`, { retention_days, revision: c.revision }, { reason: why });
    done("The retention is changed.");
    return reload();
  };
  return formDialog("Retention of " + c.category, {
    fields: [
      { name: "retention_days", label: "Days", kind: "number", help: "Leave it empty to keep messages for ever. Seven years are 2557 days." },
      reason,
    ],
    values: { retention_days: c.retention_days || undefined },
    submit: "Show what would be erased",
    run,
  });
}

export function retentionView() {
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Category", cell: (c) => el("strong", {}, el("bdi", {}, c.category)) },
    { title: "Rooms", number: true, cell: (c) => number(c.rooms) },
    { title: "Messages are kept", cell: (c) => el("span", {}, kept(c.retention_days), " ", !c.chat_history && badge("History off")) },
    {
      title: "",
      cell: (c) => may("category.change") && action("Change…", () => changeRetention(c), { "aria-label": "Change the retention of " + c.category }),
    },
  ];
  const list = paged(
    "Retention",
    columns,
    (skip, result_size) => some("/categories", { skip, result_size, list_size: 1 }),
    "There are no categories yet.",
  );
  return card(
    "How long messages are kept",
    el("p", { class: "dim" }, "Each room has the retention of its category. A hold keeps messages beyond it."),
    list,
  );
}
