// The form of an eDiscovery export, with its count and its download.

import { el, fill } from "../client/base/dom.js";
import { contentsOf } from "./casecontents.js";
import { endOf, startOf } from "./days.js";
import { defaultsOf, spelledOut } from "./described.js";
import { downloadLink, outcomeArea } from "./downloads.js";
import { form } from "./form.js";
import { isInListOfMarks, markedMessages } from "./markedlists.js";
import { action, banner, bytes, count, facts, number } from "./parts.js";
import { get, Problem, sentence } from "./request.js";
import { showUnsearched } from "./unsearched.js";

/**
 * @typedef {Record<string, any>} Values
 * @typedef {{messages: number, rooms: number, people: number, files: number, file_bytes: number, withheld?: number,
 *   hits?: number, listed?: number, withheld_messages?: number, notes?: string,
 *   marked?: import("./markedlists.js").Named[], quotations?: import("./markedlists.js").Named[],
 *   unsearched?: import("./unsearched.js").Unsearched[]}} Count
 */

const formats = [
  ["csv", "CSV, for spreadsheets"],
  ["rsmf", "RSMF, for Relativity and other review tools"],
  ["eml", "EML, as mails"],
  ["actiance", "Actiance XML"],
  ["lyncxml", "Persistent Chat XML"],
  ["jsonl", "JSON Lines, for programs"],
];

/** @type {Record<string, import("./fields.js").Field>} */
export const exportFields = {
  around: {
    name: "around",
    label: "Messages around each hit",
    kind: "number",
    placeholder: "10",
    help: "On either side of a hit of the terms. Its thread is always produced.",
  },
  withholdRooms: {
    name: "withhold_room",
    label: "Withhold rooms",
    kind: "list",
    suggest: "rooms",
    help:
      "Such as privileged conversations. " +
      "The export counts their messages, and has neither their names nor their content.",
  },
  withholdMarked: {
    name: "withhold_marked",
    label: "Withhold what legal holds mark",
    kind: "switch",
    help: "Such as privileged messages. The export names no other hold. The audit log records if you turn this off.",
  },
  format: {
    name: "format",
    label: "Format of the records",
    kind: "choice",
    choices: formats,
    help: "They are in the folder proof of the zip file.",
  },
  purpose: {
    name: "purpose",
    label: "Purpose",
    required: true,
    help: "Why you export this. The audit log records it, and your name.",
  },
  selectedOnly: {
    name: "selected_only",
    label: "Tell nothing of other people and rooms",
    kind: "switch",
    help:
      "The pool's index then proves that nothing is missing. Turn it off for a recipient who will not rely on " +
      "that index: the export then lists all events of its period. " +
      "RSMF, EML and Actiance XML always name who received the exported messages.",
  },
};

/**
 * exportForm returns the form, the place of its count, the place of its downloads' verdicts, and a function that takes
 * the count away.
 * @param {object} options
 * @param {import("./fields.js").Field[]} options.fields
 * @param {Values} options.values at the start, besides the defaults of the server
 * @param {(values: Values) => Values} options.scope returns the parameters that choose the messages
 * @param {() => Values} [options.described] returns the parameters that the server adds by itself
 * @param {AbortSignal} options.signal
 */
export function exportForm({ fields, values, scope, described, signal }) {
  const result = el("div", { class: "stack", role: "status" });
  const outcome = outcomeArea(); // it outlasts a change of the form, as the download does
  let choice = 0; // a count is shown only while the form is as it was counted
  const forget = () => {
    choice++;
    fill(result, el("p", { class: "none" }, "Choose, and press Count. Then you can download the export here."));
  };
  const run = async (/** @type {Values} */ given) => {
    const [since, until] = [startOf(given.since), endOf(given.until)];
    if (Date.parse(since) > Date.parse(until)) {
      throw Object.assign(new Problem({ detail: "the end is before the start" }), { field: "until" });
    }
    const [messages, implied] = [scope(given), described?.()];
    const all = {
      ...messages,
      around: messages.filter || implied?.filter ? given.around : null,
      withhold_room: given.withhold_room,
      withhold_marked: given.withhold_marked,
      selected_only: given.selected_only,
      without_policy_matches: !given.policy_matches,
      since,
      until,
      purpose: given.purpose,
      format: given.format,
    };
    const { format, ...asked } = spelledOut("GET", "/case/zip", all);
    forget();
    const mine = choice;
    const n = await get("/case/count", asked, signal);
    if (mine === choice) {
      const download = downloadLink("/case/zip", { ...asked, format }, outcome);
      fill(result, ...counted(n, { ...all, ...implied }, download));
      result.scrollIntoView({ block: "nearest" });
    }
  };
  const defaults = defaultsOf("GET", "/case/zip");
  const start = { ...defaults, policy_matches: !defaults.without_policy_matches, ...values };
  const chosen = form({ label: "eDiscovery export", submit: "Count", fields, values: start, run });
  chosen.addEventListener("input", forget);
  // Half a date has no value, so it causes no input event.
  chosen.addEventListener(
    "keyup",
    (e) => e.target instanceof HTMLInputElement && e.target.validity.badInput && forget(),
  );
  const chips = new MutationObserver(forget);
  chosen.querySelectorAll(".chips").forEach((list) => chips.observe(list, { childList: true }));
  forget();
  return { chosen, result, outcome, forget };
}

/** @param {Count} n @param {Values} asked @param {Element} download */
function counted(n, asked, download) {
  const { hits = 0, listed = 0, withheld = 0, withheld_messages: single = 0, unsearched = [] } = n;
  const notes = (n.notes?.split("\n") ?? []).filter((note) => !isInListOfMarks(note));
  const culled = Boolean(asked.filter) || single > 0;
  const contents = contentsOf({ ...asked, withholds_messages: single > 0 });
  return [
    el("p", { class: "figure" }, count(n.messages, "message") + (culled ? " produced" : "")),
    n.messages > 0 && el("p", { class: "dim" }, "Each edit and each withdrawal counts as one."),
    asked.withhold_room?.length > 0 && el("p", {}, `Withheld: ${count(withheld, "message")} of those rooms.`),
    ...notes.map((note) => banner("warn", sentence(note))),
    n.messages === 0 && !withheld && !culled && !(asked.selected_only && n.notes)
      ? el("p", {}, "The export proves that no message matches this choice.")
      : facts([
          ["Hits", asked.filter && number(hits)],
          ["Only listed", asked.filter && number(listed)],
          ["Withheld", single > 0 && `${number(single)}, with versions and quotations`],
          ["Rooms", number(n.rooms)],
          ["Authors", number(n.people)],
          ["Files", n.files > 0 ? `${number(n.files)}, with ${bytes(n.file_bytes)}` : "none"],
        ]),
    !asked.withhold_marked &&
      banner("bad", "It produces messages that legal holds mark to withhold, if there are any."),
    markedMessages(n, asked.hold),
    unsearched.length > 0 &&
      el(
        "div",
        {},
        action("List the unsearched files", () => showUnsearched(unsearched)),
      ),
    el("h3", {}, "It contains"),
    el("ul", { class: "bullets" }, ...contents.map((line) => el("li", {}, line))),
    el("div", { class: "choices" }, download),
    el(
      "p",
      { class: "dim" },
      "After the download, you see here what the recipient’s check will say. To read the export, unpack it and open " +
        "index.html. The audit log records the download with your purpose.",
    ),
  ];
}
