// The compliance overview: which controls are in force, where they have gaps, and what waits for a decision.

import { el } from "../client/base/dom.js";
import { linkButton } from "./deskparts.js";
import { feedTable } from "./feeds.js";
import { badge, banner, card, count, heading, later, link, number, pagesOf } from "./parts.js";
import { get, may, self, sentence } from "./request.js";
import { signingKeys } from "./signingkeys.js";

/**
 * @typedef {{category: string, id: string, archive: string, keep_at_least_days: number}} Gap
 * @typedef {object} Overview as in the API
 * @property {boolean} approvals_on
 * @property {number} open_requests
 * @property {number} waiting_crossings
 * @property {number} holds
 * @property {number} barriers
 * @property {number} [open_review_items]
 * @property {number} [overdue_review_items]
 * @property {string[]} [review_problems]
 * @property {{text: string}[]} [subject_problems]
 * @property {{text: string, ok: boolean}[]} [without_files]
 * @property {string} [review_unknown] why the items could not be counted
 * @property {number} categories
 * @property {Gap[]} gaps
 */

/**
 * tile shows one figure, with a link to its page.
 * @param {string} title @param {string} page @param {string} figure @param {import("../client/base/dom.js").Child} note
 */
const tile = (title, page, figure, note) =>
  el(
    "section",
    { class: "card plot", "aria-label": title },
    el("h2", {}, link(title, [page])),
    el("p", { class: "figure" }, figure),
    el("p", { class: "dim" }, note),
  );

/** @param {Overview} overview */
function reviewTile({ open_review_items: open = 0, overdue_review_items: overdue = 0, review_unknown: unknown }) {
  const page = may("review.decide") ? "review" : "supervisions";
  if (unknown) {
    return tile("Items to review", page, "Unknown", sentence(unknown));
  }
  const note = overdue > 0 ? badge(number(overdue) + " overdue", "bad") : "None is overdue";
  return tile("Items to review", page, number(open), note);
}

/** @param {Overview} overview */
function tiles(overview) {
  const on = overview.approvals_on;
  const rule = on ? "Erasing needs a second administrator" : "One administrator alone can erase";
  const crossings = count(overview.waiting_crossings, "wall crossing");
  const waiting = `${count(overview.open_requests, "request")}, ${crossings}`;
  return el(
    "div",
    { class: "plots tiles" },
    tile("Four-eyes approval", "approvals", on ? "On" : "Off", rule),
    tile("Open requests", "approvals", number(overview.open_requests + overview.waiting_crossings), waiting),
    tile("Legal holds", "holds", number(overview.holds), "In force"),
    tile("Information barriers", "walls", number(overview.barriers), "In force"),
    reviewTile(overview),
  );
}

/** @type {Record<string, [string, "good" | "warn" | "bad"]>} */
const archives = {
  all_rooms: ["All rooms", "good"],
  paused: ["Its feed is paused", "bad"],
  some_rooms: ["Only some rooms", "warn"],
  none: ["No archive", "bad"],
};

/** @param {Overview} overview */
function gaps(overview) {
  const title = "Categories without archive or minimum retention";
  const minimum = (/** @type {Gap} */ gap) => {
    const days = gap.keep_at_least_days;
    return days > 0 ? count(days, "day") : badge("No minimum retention", "warn");
  };
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Category", cell: (gap) => link(gap.category, ["categories", gap.id]) },
    { title: "Archive", cell: (gap) => badge(...archives[gap.archive]) },
    { title: "Minimum retention", cell: minimum },
  ];
  const none = overview.categories > 0 ? "Every category has both." : "There are no categories yet.";
  const links = [linkButton("Retention", ["retention"]), linkButton("Archive feeds", ["feeds"])];
  return card(title, pagesOf(title, columns, overview.gaps, none), el("div", { class: "choices" }, ...links));
}

/** @type {import("./frame.js").Page} */
export const compliance = {
  path: "compliance",
  title: "Compliance overview",
  right: "hold.read",
  section: "Compliance",
  icon: "shield",
  isStart: () => !self.roles.includes("administrator"),
  async show({ main, signal }) {
    main.append(heading("Compliance overview", "Which controls are in force, and what waits for a decision."));
    /** @type {Overview} */
    const overview = await get("/compliance-overview", {}, signal);
    const feeds = card("Feeds to archives and to a SIEM", later(get("/feeds", {}, signal).then(feedTable)));
    const withoutFiles = (overview.without_files ?? []).filter((finding) => !finding.ok);
    const uncovered = [...(overview.subject_problems ?? []), ...withoutFiles].map((problem) => problem.text);
    const problems = [...uncovered, ...(overview.review_problems ?? [])].map((text) => banner("warn", sentence(text)));
    main.append(tiles(overview), ...problems, gaps(overview), feeds, later(signingKeys(signal)));
  },
};
