// The trial of a content policy on the past: how often each term would have matched, with examples.

import { el } from "../client/base/dom.js";
import { spoken, startOf } from "./days.js";
import { stamp } from "./deskparts.js";
import { formDialog } from "./form.js";
import { warningBanner } from "./keptsearches.js";
import { card, count, link, number, pagesOf, plain } from "./parts.js";
import { purpose, purposeField } from "./purpose.js";
import { warningsOf } from "./request.js";

/**
 * @typedef {{room: string, room_id: string, message_id: number, at: string, author: string, before: string,
 *   match: string, after: string}} Example
 * @typedef {{term: string, hits: number, excepted: number, files?: number, examples: Example[]}} TermHits
 * @typedef {{since: string, messages: number, matched: number, imported_checked: number, erased: number,
 *   terms_without_hits: number, terms: TermHits[],
 *   files?: {checked: number, matched: number, unreadable: number, objected: number}}} Trial
 */

const month = 30 * 24 * 3600_000;

/** The first day of the last trial. People try a list again and again while they tune it. */
let firstDay = new Date(Date.now() - month).toISOString().slice(0, 10);

/** @returns {Promise<import("./request.js").Query | undefined>} the parameters of a trial, unless the user cancels */
export const askForTrial = () =>
  formDialog(
    "Try it on the past",
    {
      fields: [{ name: "since", label: "From", kind: "date", required: true }, purposeField()],
      values: { since: firstDay },
      submit: "Try it",
      run({ since }) {
        firstDay = since;
        return { what_if: true, since: startOf(since), purpose: purpose() };
      },
    },
    el("p", {}, "Nothing is saved or flagged. The audit log records that you read the examples."),
  );

/** @param {Example} example */
const exampleView = ({ room, room_id, message_id, at, author, before, match, after }) =>
  el(
    "li",
    {},
    el("p", { class: "written", dir: "auto" }, before, el("mark", {}, match), after),
    el(
      "p",
      { class: "about" },
      el("span", {}, plain(author)),
      link(room, ["search", "room", room_id], { id: message_id }),
      stamp(at),
    ),
  );

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "Term", cell: (row) => el("code", { dir: "auto" }, row.term) },
  { title: "Hits", cell: (row) => number(row.hits), number: true },
  { title: "Excepted", cell: (row) => number(row.excepted), number: true },
  { title: "Examples", cell: (row) => el("ul", { class: "examples" }, ...(row.examples ?? []).map(exampleView)) },
];

/** @param {Trial} trial */
export function trialResult(trial) {
  const summary = `${number(trial.matched)} of ${count(trial.messages, "message")} would have matched.`;
  const { files } = trial;
  const inFiles = { title: "Files", cell: (/** @type {TermHits} */ row) => number(row.files ?? 0), number: true };
  const shown = files ? [...columns.slice(0, -1), inFiles, ...columns.slice(-1)] : columns;
  const notes = [
    files && `So would ${number(files.matched)} of ${count(files.checked, "file")}.`,
    files?.unreadable && `Unreadable: ${count(files.unreadable, "file")}.`,
    files?.objected && `The policy would flag or block ${number(files.objected)} of those.`,
    trial.terms_without_hits > 0 && `${count(trial.terms_without_hits, "term")} had no hits.`,
    trial.imported_checked > 0 && `The trial included ${count(trial.imported_checked, "imported message")}.`,
    trial.erased > 0 && `Skipped: ${count(trial.erased, "erased message")}.`,
  ];
  return card(
    "Your last trial, on the messages since " + spoken(trial.since),
    el("p", { role: "status" }, el("strong", {}, summary), " ", notes.filter(Boolean).join(" ")),
    ...warningsOf(trial).map(warningBanner),
    trial.terms.length > 0 && pagesOf("Hits for each term", shown, trial.terms),
  );
}
