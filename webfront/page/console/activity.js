// What administrators did, and what a person read, in plain words.

import { el } from "../client/base/dom.js";
import { changedSettings } from "./changedsettings.js";
import { dayFields, endOf, startOf } from "./days.js";
import { answered, csvButton, further, leftOut, look, stamp, valuesOf } from "./deskparts.js";
import { form } from "./form.js";
import { remember } from "./links.js";
import { action, facts, heading, inform, link, number, plain, table } from "./parts.js";
import { purposeLine } from "./purpose.js";
import { may } from "./request.js";

/** @type {import("./frame.js").Page} */
export const activity = { path: "activity", title: "Activity", right: "log.read", section: "Compliance", show };

/** @type {() => import("./fields.js").Field[]} */
const fields = () => [
  {
    name: "about",
    label: "What",
    kind: "choice",
    choices: [
      ["", "Everything"],
      ["looks", "Privileged reads"],
      ["holds", "Legal holds"],
      ["walls", "Information barriers and crossings"],
      ["supervision", "Supervision and content policies"],
      ["removals", "Removals"],
      ["rooms", "Rooms and categories"],
      ["people", "Users and groups"],
      ["roles", "Roles and tokens"],
      ["archiving", "Archive feeds"],
      ["approvals", "Approvals"],
      ["imports", "Imported messages"],
      ["refusals", "What was refused, except previews"],
    ],
  },
  { name: "user", label: "Who", suggest: "users", placeholder: "Any administrator" },
  { name: "room", label: "Room", suggest: "rooms", placeholder: "Any room" },
  ...dayFields("since", "until"),
];

/** @param {import("./frame.js").View} view */
function show({ main, query, signal }) {
  const results = el("div");
  const run = answered(results, async (v) => {
    const list = await deeds({ ...v, since: startOf(v.since), until: endOf(v.until) }, signal);
    remember(["activity"], v);
    return list;
  });
  const filters = form({
    fields: fields(),
    values: valuesOf(fields(), query),
    submit: "Show",
    inline: true,
    label: "Filters",
    run,
  });
  const hint = "What people with a role did, newest first. It comes from the audit log, which nobody can edit.";
  main.append(heading("Activity", hint), purposeLine(), filters, results);
  filters.requestSubmit();
}

/** @param {string} name of a field of an event */
const fieldLabel = (name) => name.replaceAll("_", " ");

/** @param {unknown} value of a field of an event; undefined: the event lacks the field */
const fieldValue = (value) => el("bdi", {}, typeof value === "string" ? value : (JSON.stringify(value) ?? ""));

/** @type {import("./parts.js").Column[]} */
const changeColumns = [
  { title: "Setting", cell: (change) => fieldLabel(change.name) },
  { title: "Before", cell: (change) => fieldValue(change.before) },
  { title: "After", cell: (change) => fieldValue(change.after) },
];

/** @param {any} d a deed with earlier settings */
const changesOf = (d) =>
  table("Changed settings", changeColumns, changedSettings(d.before, d.event), "No setting has changed.");

/** @param {any} d shows the event of a deed, and the settings that it has changed */
const details = (d) =>
  inform(
    "Event " + number(d.offset),
    d.before && el("div", { class: "changes" }, changesOf(d)),
    facts(Object.entries(d.event).map(([name, value]) => [fieldLabel(name), fieldValue(value)])),
  );

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "When", cell: (d) => stamp(d.at) },
  { title: "Who", cell: (d) => link(d.name, ["activity"], { user: plain(d.by) }) },
  {
    title: "What",
    cell: (d) =>
      el(
        "div",
        {},
        el("bdi", {}, d.what),
        d.more > 0 && `, and ${number(d.more)} more like it`,
        d.approver &&
          el("small", {}, "Approved by ", link(d.approver.name, ["activity"], { user: plain(d.approver.by) })),
        d.why && el("small", {}, "Why: ", el("bdi", {}, d.why)),
        d.via && el("small", {}, "Via: ", el("bdi", {}, d.via)),
      ),
  },
  {
    title: "Room",
    cell: (d) =>
      d.room_id && may("message.read")
        ? link(d.room_name, ["search", "room", d.room_id], { id: d.message_id, file: d.event.file })
        : el("bdi", {}, d.room_name),
  },
  {
    title: "",
    cell: (d) => action("Details", () => details(d), { class: "plain", "aria-label": "Details of event " + d.offset }),
  },
];

/**
 * deeds returns the table for a question to /activity.
 * @param {Record<string, any>} question @param {AbortSignal} signal @param {boolean} [alone] all rows are one person's
 */
export async function deeds(question, signal, alone = false) {
  const page = (/** @type {number | ""} */ before) =>
    look("/activity", { ...question, before, result_size: 50 }, signal);
  const draw = (/** @type {any[]} */ rows) =>
    table(
      "Activity",
      columns.filter((c) => !alone || c.title !== "Who"),
      rows,
      "The audit log has nothing like that.",
    );
  const first = await page("");
  let { rows, total } = first;
  const view = draw(rows);
  const more = further("Show more", async () => {
    ({ rows, total } = await page(rows[rows.length - 1].offset));
    const added = [...draw(rows).querySelectorAll("tbody tr")];
    view.querySelector("tbody")?.append(...added);
    return { first: added[0], more: total > rows.length };
  });
  more.hidden = total <= rows.length;
  return el(
    "div",
    { class: "stack" },
    ...leftOut(first.warnings),
    view,
    rows.length > 0 &&
      el("div", { class: "choices" }, more, el("span", { class: "grow" }), csvButton("/activity", question)),
  );
}
