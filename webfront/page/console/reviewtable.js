// The review queue as a table with filters: verdicts, notes and actions, without the texts.

import { button, el } from "../client/base/dom.js";
import { endOf, quarter, startOf } from "./days.js";
import { answered, csvButton, further, leftOut, linkButton, look, stamp, valuesOf } from "./deskparts.js";
import { form } from "./form.js";
import { go, parse, remember } from "./links.js";
import { badge, banner, count, link, plain, table } from "./parts.js";
import { actionList } from "./reviewactions.js";
import { itemBadges, verdictLine } from "./reviewitem.js";
import { isReport } from "./reviewqueue.js";
import { verdicts } from "./verdicts.js";

/** @typedef {Record<string, any>} Filter the values of the fields, and the supervision */

export const statuses = { open: "Open", overdue: "Overdue", escalated: "Escalated", closed: "Closed" };

/** The parts of the table's address. */
export const tablePath = ["review", "table"];

const pageSize = 100;

/** @type {import("./fields.js").Field[]} */
const fields = [
  {
    name: "verdict",
    kind: "choice",
    choices: [["", "Any"], ...Object.entries(verdicts).map(([value, { name }]) => [value, name])],
  },
  { name: "status", kind: "choice", choices: [["all", "All"], ...Object.entries(statuses)] },
  { name: "author", suggest: "users" },
  { name: "policy", label: "Content policy", suggest: "contentPolicies" },
  { name: "since", label: "Written from", kind: "date" },
  { name: "until", label: "Written up to", kind: "date" },
];

/** @returns {Filter} that of the page's address */
export const currentFilter = () => valuesOf([...fields, { name: "supervision" }], parse(location.hash).query);

/** @param {Filter} filter @returns {Filter} the parameters for the API */
export const questionOf = (filter) => ({ ...filter, since: startOf(filter.since), until: endOf(filter.until) });

/** @param {() => Filter} filter @returns the choices that show the table for a quarter */
export const quarters = (filter) =>
  ["This quarter", "Last quarter"].map((name, back) => ({
    name,
    run: () => go(tablePath, { ...filter(), ...quarter(new Date(), back) }),
  }));

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "Item", cell: (item) => link(item.item, ["review", item.item]) },
  {
    title: "Written",
    cell: (item) =>
      el("div", {}, el("bdi", { title: plain(item.author) }, item.author_name), el("small", {}, stamp(item.at))),
  },
  {
    title: "Source",
    cell: (item) => el("div", {}, ...itemBadges(item), el("small", { dir: "auto" }, item.policies?.join(", "))),
  },
  {
    title: "Verdicts and notes",
    cell: (item) => (item.verdict ? el("ul", {}, ...item.verdicts.map(verdictLine)) : badge("Open")),
  },
  { title: "Actions", cell: (item) => actionList(item) || el("span", { class: "dim" }, "None") },
];

const beforePassingOn =
  "The file has no reporter’s name, and no room of a reported message. " +
  "A note can still describe a person, so read the notes before you pass the file on.";

/** @param {Filter} filter @param {AbortSignal} signal */
async function results(filter, signal) {
  const question = questionOf(filter);
  const load = (after = "") => look("/review/items", { ...question, after, result_size: pageSize }, signal);
  const draw = (/** @type {any[]} */ rows) => table("Review items", columns, rows, "There are no such items for you.");
  let page = await load();
  const list = draw(page.rows);
  const size = el("p", { class: "dim grow", role: "status" });
  const showSize = () => {
    size.textContent = (page.after ? "The first " : "") + count(list.querySelectorAll("tbody tr").length, "item");
  };
  const more = further("Show more", async () => {
    page = await load(page.after);
    const added = [...draw(page.rows).querySelectorAll("tbody tr")];
    list.querySelector("tbody")?.append(...added);
    more.before(...leftOut(page.warnings));
    showSize();
    return { first: added[0], more: Boolean(page.after) };
  });
  more.hidden = !page.after;
  showSize();
  const uses = [linkButton("Go through these items", ["review"], filter), csvButton("/review/items", question)];
  return el(
    "div",
    { class: "stack" },
    ...leftOut(page.warnings),
    page.rows.length > 0 && el("div", { class: "choices" }, size, ...uses),
    (page.rows.some(isReport) || Boolean(page.after)) && banner("", beforePassingOn),
    list,
    more,
  );
}

/** @param {HTMLElement} main @param {AbortSignal} signal */
export function showTable(main, signal) {
  const start = currentFilter();
  const place = el("div", { class: "reviewed" });
  const run = answered(place, (values) => {
    const filter = { ...values, supervision: start.supervision };
    remember(tablePath, filter);
    return results(filter, signal);
  });
  const values = { status: "all", ...start };
  const filters = form({ label: "Filters", fields, values, inline: true, submit: "Show", run });
  const typed = () => ({ supervision: start.supervision, ...Object.fromEntries(new FormData(filters)) });
  const periods = quarters(typed).map((choice) => button(choice.name, choice.run));
  filters.querySelector("[type=submit]")?.after(...periods);
  main.append(filters, place);
  filters.requestSubmit();
}
