// The background jobs in the overview.

import { el } from "../client/base/dom.js";
import { badge, count, table, when } from "./parts.js";
import { forOperators } from "./prose.js";
import { sentence } from "./request.js";

/**
 * Job is a row of GET /jobs.
 * @typedef {object} Job
 * @property {string} job
 * @property {string} [subject]
 * @property {string} node
 * @property {string} does
 * @property {string} state
 * @property {string} [last_success]
 * @property {string} [last_failure]
 * @property {string} [last_error]
 */

/** @type {Record<string, string>} */
const stateNames = {
  running: "Running",
  waiting: "Waiting",
  failing: "Failing",
  "not-leader": "Needs a leader",
  paused: "Deletion is paused",
  "off-in-trial": "Off in a trial copy",
  unknown: "Not known",
};

/** @param {Job} job */
const needsAttention = (job) => job.state === "failing" || job.state === "unknown";

/** @param {Job} job */
function nameOf(job) {
  const name = job.subject ? `${job.job} (${job.subject})` : job.job;
  return el("div", {}, el("strong", {}, name || "All jobs"), el("div", {}, job.does));
}

/** @param {Job} job */
function stateOf(job) {
  const name = stateNames[job.state] ?? job.state;
  return needsAttention(job) ? badge(name, "bad") : name;
}

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "Job", cell: nameOf },
  { title: "Node", cell: (job) => job.node },
  { title: "State", cell: stateOf },
  { title: "Last success", cell: (job) => when(job.last_success) },
  {
    title: "Last error",
    cell: ({ last_failure: failure, last_error: error }) =>
      el("div", {}, when(failure), error && el("div", {}, sentence(error), forOperators(error))),
  },
];

/**
 * jobList shows the jobs that need attention, and folds the others away.
 * @param {Job[]} jobs
 * @returns {Element[]}
 */
export function jobList(jobs) {
  const failing = jobs.filter(needsAttention);
  const others = jobs.filter((job) => !needsAttention(job));
  const summary = el("summary", {}, count(others.length, "job") + " without a problem");
  const folded = el("details", {}, summary, table("Jobs without a problem", columns, others));
  return failing.length > 0 ? [table("Jobs that need attention", columns, failing), folded] : [folded];
}
