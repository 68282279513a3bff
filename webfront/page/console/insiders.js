// The insider list of a room: who could read it, from when and why, and who did.

import { el } from "../client/base/dom.js";
import { dayFields, endOf, startOf } from "./days.js";
import { actor, csvButton, look, stamp, valuesOf } from "./deskparts.js";
import { form } from "./form.js";
import { summaryCard } from "./insidersummary.js";
import { remember } from "./links.js";
import { badge, card, count, heading, pagesOf, plain } from "./parts.js";
import { purposeField } from "./purpose.js";
import { ways } from "./readers.js";
import { at, sentence } from "./request.js";

/** @type {Record<string, string>} */
const words = { ...ways, joined: "Came into the room", history: "Read the history", search: "Found by a search" };

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "Person", cell: (r) => el("div", {}, el("strong", {}, actor(r)), el("small", {}, plain(r.by))) },
  {
    title: "What",
    cell: (r) =>
      el(
        "div",
        {},
        r.what === "could_read"
          ? badge("Could read", r.through === "crossing" ? "warn" : "")
          : (words[r.what] ?? r.what),
        r.perhaps && " ",
        r.perhaps && badge("Possibly", "warn"),
        r.via && el("small", {}, "Via: ", el("bdi", {}, r.via)),
        r.times > 1 && el("small", {}, count(r.times, "time")),
      ),
  },
  { title: "Why", cell: (r) => el("bdi", {}, r.why) },
  { title: "From", cell: (r) => stamp(r.from) },
  { title: "To", cell: (r) => (r.to ? r.to !== r.from && stamp(r.to) : "Still can") },
];

/** The page has so many rows. */
const most = 50_000;

const meaning =
  "The list is computed from the audit log. " +
  "Administrators, auditors and compliance officers can read every room; they are listed where they did.";

/** @type {import("./frame.js").Page} */
export const insiderLists = {
  path: "insiders",
  title: "Insider lists",
  right: "log.read",
  section: "Compliance",
  icon: "users",
  show(view) {
    view.main.append(heading("Insider lists", "Who could read a room, from when and why, and who did."));
    showInsiders(view, ["insiders"]);
  },
};

/** @param {import("./frame.js").View} view @param {string[]} address of the page */
export function showInsiders({ main, query, signal }, address) {
  /** @type {import("./fields.js").Field[]} */
  const fields = [
    { name: "room", label: "Room", suggest: "rooms", required: true, help: "Also one that was removed." },
    ...dayFields("since", "until"),
  ];
  const result = el("div", { class: "stack" });
  const run = async (/** @type {Record<string, string>} */ v) => {
    result.replaceChildren();
    const [path, period] = [at`/rooms/${v.room}/insiders`, { since: startOf(v.since), until: endOf(v.until) }];
    // Each request replays the log.
    const { rows, total, warnings } = await look(path, { ...period, result_size: most }, signal);
    remember(address, v);
    const list = pagesOf("Insiders", columns, rows, "Nobody could read it then.");
    const isPart = total > rows.length;
    const note = isPart ? `Too many rows for a summary. The file has all ${count(total, "row")}. ${meaning}` : meaning;
    const foot = el("div", { class: "choices" }, el("small", { class: "dim grow" }, note), csvButton(path, period));
    result.replaceChildren(
      ...warnings.map((text) => el("p", { role: "status" }, badge("Other rooms", "warn"), " ", sentence(text))),
      isPart ? "" : summaryCard(v.room, rows, words),
      card("Each period and access", list, foot),
    );
  };
  const view = form({
    fields: [...fields, purposeField()],
    values: valuesOf(fields, query),
    submit: "Make the list",
    label: "Insider list",
    run,
  });
  view.classList.add("asking", "card");
  main.append(view, result);
}
