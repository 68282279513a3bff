// The page Review: one queue for matches of content policies, reported messages and the samples of supervisions.

import { button, el, fill } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { menu } from "../client/base/parts.js";
import { formDialog } from "./form.js";
import { go, href } from "./links.js";
import { count, heading, number, tabs } from "./parts.js";
import { get, self, some } from "./request.js";
import { ReviewDesk } from "./reviewdesk.js";
import { currentFilter, quarters, questionOf, showTable, statuses, tablePath } from "./reviewtable.js";

/** @typedef {{id: number, supervision: string, open: number, overdue: number, reports?: number}} Queue */

const pageSize = 200;

/** @type {import("./frame.js").Page} */
export const review = {
  path: "review",
  title: "Review",
  right: "review.decide",
  section: "Compliance",
  icon: "flag",
  show,
  notice,
};

/** notice says how many reported messages wait for the user. */
async function notice() {
  /** @type {Queue[]} */
  const queues = self.roles.includes("compliance-officer") ? await get("/review/queues") : [];
  const reports = queues.find((queue) => queue.reports)?.reports;
  return reports ? count(reports, "report waits", "reports wait") : "";
}

/** @param {Queue} queue */
const queueName = (queue) => queue.supervision || "Compliance officers";

/** @param {Queue[]} queues */
function totals(queues) {
  const sum = (/** @type {"open" | "overdue"} */ field) => queues.reduce((total, queue) => total + queue[field], 0);
  return `${count(sum("open"), "open item")}, ${number(sum("overdue"))} overdue.`;
}

/** @param {string} label @param {import("../client/base/parts.js").Item[]} items */
function menuButton(label, items) {
  const view = el("button", { type: "button", "aria-haspopup": "menu" }, label, icon("down"));
  view.addEventListener("click", () => menu(view, items));
  return view;
}

/** @param {Queue[]} queues @param {string} chosen the id of one, or empty @param {string[]} path of the page */
function queueMenu(queues, chosen, path) {
  const choices = [["", "All queues"], ...queues.map((queue) => [String(queue.id), queueName(queue)])];
  const items = choices.map(([supervision, name]) => ({
    name,
    checked: supervision === chosen,
    run: () => go(path, { ...currentFilter(), supervision }),
  }));
  return menuButton(items.find((item) => item.checked)?.name ?? "Queue", items);
}

const askForItem = () =>
  formDialog("Open an item", {
    fields: [{ name: "item", required: true, help: "Its id, such as 1-4711." }],
    submit: "Open",
    run: ({ item }) => go(["review", item]),
  });

/** @param {import("./frame.js").View} view */
async function show({ main, parts: [item], signal }) {
  const filter = currentFilter();
  const { supervision = "", status = "open", ...narrowed } = filter;
  const isTable = item === tablePath[1];
  const isFiltered = isTable || status === "all" || Object.keys(narrowed).length > 0;
  const figures = el("span");
  const countItems = async () => {
    /** @type {Queue[]} */
    const all = await get("/review/queues", {}, signal);
    fill(figures, totals(all.filter((queue) => !supervision || String(queue.id) === supervision)));
    return all;
  };
  const queues = await countItems();
  /** @type {[string, string, boolean][]} */
  const byStatus = Object.entries(statuses).map(([value, title]) => [
    title,
    href(["review"], { supervision, status: value }),
    !item && !isFiltered && value === status,
  ]);
  const violations = quarters(() => ({ supervision, verdict: "violation" }));
  main.append(
    heading(
      "Review",
      figures,
      queues.length > 1 && queueMenu(queues, supervision, isTable ? tablePath : ["review"]),
      menuButton("Violations", violations),
      button("Open an item…", askForItem),
    ),
    tabs("Status", [
      ...byStatus,
      ["Filter and export", href(tablePath, isFiltered ? filter : { supervision }), isFiltered],
    ]),
  );
  if (isTable) {
    showTable(main, signal);
    return;
  }
  /** @type {import("./reviewdesk.js").ListItems} */
  const listItems = (after) =>
    item
      ? some("/review/context", { item, around: 0 }, signal)
      : some("/review/items", { ...questionOf(filter), after, result_size: pageSize }, signal);
  const onVerdict = () => {
    dispatchEvent(new Event("noticeschanged"));
    countItems().catch(() => fill(figures));
  };
  const desk = new ReviewDesk(listItems, onVerdict, signal);
  main.classList.add("review");
  main.append(desk.view);
  await desk.start(Boolean(item));
}
