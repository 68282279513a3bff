// Supervisions: whose messages are sampled, who reviews them, and the report for an examiner.

import { el, fill } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { linkButton } from "./deskparts.js";
import { form } from "./form.js";
import { go, href } from "./links.js";
import { action, badge, banner, card, done, heading, link, number, table, when } from "./parts.js";
import { change } from "./preview.js";
import { proofCard } from "./proofcard.js";
import { at, get, may, sentence } from "./request.js";
import { finish, whoList } from "./resource.js";

/**
 * @typedef {object} Supervision as in the API, without the settings that only the form reads
 * @property {string} name
 * @property {number} id
 * @property {import("./fields.js").Who[]} users
 * @property {string} [period_ends]
 * @property {boolean} removed
 * @property {number} open
 * @property {number} overdue
 * @property {number} revision
 * @property {string[]} [notes]
 */

const path = "supervisions";

/** @type {import("./frame.js").Page} */
export const supervisions = {
  path,
  title: "Supervisions",
  right: "supervision.read",
  section: "Compliance",
  icon: "users",
  async show(view) {
    const [what, name] = view.parts;
    if (what === "new") {
      const hint = "It starts at once. Its first sample is drawn when its first period ends.";
      view.main.append(backLink(), heading("New supervision", hint), settings(view.signal));
    } else if (what === "supervision") {
      showSupervision(view, await get(at`/supervisions/${name}`, { as_object: true }, view.signal));
    } else {
      await showList(view);
    }
  },
};

const backLink = () => el("a", { class: "back", href: href([path]) }, "All supervisions");

/** @param {Supervision} supervision */
const state = ({ removed, overdue }) =>
  el(
    "span",
    { class: "marks" },
    removed ? badge("Removed") : badge("In force", "good"),
    overdue > 0 && badge(number(overdue) + " overdue", "bad"),
  );

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "Supervision", cell: (row) => link(row.name, [path, "supervision", row.name]) },
  { title: "State", cell: state },
  { title: "People", cell: (row) => whoList(row.users) },
  { title: "Reviewers", cell: (row) => whoList(row.reviewers) || "Compliance officers" },
  { title: "Sample", cell: (row) => `${row.sample} every ${row.every}${row.files ? ", and all files" : ""}` },
  { title: "Open items", cell: (row) => number(row.open), number: true },
];

/** @param {import("./frame.js").View} view */
async function showList({ main, signal }) {
  const add = el("a", { class: "button main", href: href([path, "new"]) }, "New supervision");
  const hint = "Whose messages are sampled, and who reviews them.";
  main.append(heading("Supervisions", hint, may("supervision.change") && add));
  const all = await get("/supervisions", { as_object: true, removed: true }, signal);
  const advice = "A supervision sends a random sample of some people’s messages to their reviewers.";
  main.append(
    all.length > 0 ? table("Supervisions", columns, all) : empty("users", "There are no supervisions", advice),
  );
}

/** @type {import("./fields.js").Field[]} */
const fields = [
  {
    name: "user",
    label: "Supervised people",
    kind: "list",
    suggest: "members",
    required: true,
    help: "Users or groups.",
  },
  { name: "reviewers", kind: "edits", suggest: "users", help: "Each needs the role Reviewer or Compliance officer." },
  { name: "sample", required: true, help: "The share of the messages that is drawn, such as 2% or 0.5%." },
  { name: "at_least", kind: "number", required: true, help: "Messages of each author in the sample of a period." },
  { name: "every", required: true, help: "The length of a period, such as 1d or 1 week." },
  { name: "due", label: "Due after", required: true, help: "An item is overdue after this time in the queue." },
  {
    name: "files",
    label: "Queue every message with a file",
    kind: "switch",
    help: "Also pictures and other files that content policies cannot read.",
  },
];

const defaults = { sample: "2%", at_least: 1, every: "1d", due: "7d" };

/** @param {AbortSignal} signal @param {Supervision} [old] none: a new one */
function settings(signal, old) {
  /** @param {Record<string, any>} all @param {object} changed */
  const run = async ({ name = old?.name, ...values }, changed) => {
    const body = old ? { ...changed, revision: old.revision } : { ...values, create: true };
    const title = `Save the supervision ${name}?`;
    const saved = await change({ method: "PUT", path: at`/supervisions/${name}`, body, title, verb: "Save anyway" });
    if (saved) {
      go([path, "supervision", saved.name]);
      done(old ? "Saved." : `${saved.name} is in force.`);
    }
  };
  const timing = "A change of the reviewers applies at once, and any other change from the next period.";
  const save = old?.removed ? "Start again" : "Save";
  const view = form({
    fields: old ? [...fields, el("p", { class: "dim wide" }, timing)] : [{ name: "name", required: true }, ...fields],
    values: old ? { ...old, user: old.users } : defaults,
    label: "Supervision",
    submit: old ? save : "Create",
    run,
    readonly: !may("supervision.change"),
    draft: { of: location.hash, signal },
  });
  view.classList.add("asking", "named");
  return card("Settings", view);
}

/** @param {import("./frame.js").View} view @param {Supervision} supervision */
function showSupervision({ main, signal }, supervision) {
  const { name, period_ends } = supervision;
  const remove = async () => {
    const note = "The sample of the current period is still drawn, and open items stay with their reviewers.";
    const title = `Remove the supervision ${name}?`;
    const removed = await change({ method: "DELETE", path: at`/supervisions/${name}`, title, verb: "Remove", note });
    finish(removed, `${name} ends with its current period.`);
  };
  const nextDraw = period_ends ? [" The next sample is drawn on ", when(period_ends), "."] : [];
  fill(
    main,
    backLink(),
    heading(
      name,
      el("span", {}, state(supervision), ` Open items: ${number(supervision.open)}.`, ...nextDraw),
      may("review.decide") && linkButton("Review its items", ["review"], { supervision: supervision.id }),
      may("supervision.change") && !supervision.removed && action("Remove…", remove, { class: "warns" }),
    ),
    ...(supervision.notes ?? []).map((note) => banner("warn", sentence(note))),
    settings(signal, supervision),
    proofCard("Report for an examiner", "Download the report", at`/supervisions/${name}/proof`),
  );
}
