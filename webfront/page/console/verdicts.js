// The verdicts of a reviewer: their names and keys, their notes, and their requests.

import { el } from "../client/base/dom.js";
import { formDialog } from "./form.js";
import { badge, banner } from "./parts.js";
import { at, send } from "./request.js";
import { isReport } from "./reviewqueue.js";

/**
 * @typedef {import("./reviewqueue.js").Verdict} Verdict
 * @typedef {object} VerdictKind
 * @property {string} label of its button
 * @property {string} name of an item that has it
 * @property {string} key
 * @property {"good" | "warn" | "bad"} tone
 * @property {string} [note] what its note must say. Without this, it needs no note
 */

/** @type {Record<Verdict, VerdictKind>} */
export const verdicts = {
  "no-issue": { label: "No issue", name: "No issue", key: "N", tone: "good" },
  "false-positive": { label: "False positive", name: "False positive", key: "F", tone: "good" },
  violation: { label: "Violation", name: "Violation", key: "V", tone: "bad", note: "The action that was taken." },
  escalated: {
    label: "Escalate",
    name: "Escalated",
    key: "E",
    tone: "warn",
    note: "What the next person should look at. Another reviewer or a compliance officer closes the item.",
  },
};

/** @param {Verdict} verdict */
export const verdictBadge = (verdict) => badge(verdicts[verdict].name, verdicts[verdict].tone);

/**
 * recordVerdict asks for a note if the verdict needs one or corrects another, and sends the verdict.
 * @param {import("./reviewitem.js").Details[]} items @param {Verdict} verdict
 * @returns {Promise<unknown>} undefined if no verdict was recorded
 */
export async function recordVerdict(items, verdict) {
  const [first] = items;
  const request = (/** @type {{note?: string}} */ { note }) =>
    verdict === "escalated"
      ? send("POST", at`/review/items/${first.item}/escalate`, { note })
      : send("POST", "/review/close", { items: items.map(({ item }) => item), verdict, note });
  const { label, name, note } = verdicts[verdict];
  const closing = first.verdicts.filter((earlier) => earlier.verdict !== "escalated").at(-1);
  const corrected = closing && verdicts[closing.verdict].name;
  if (!note && !corrected) {
    return request({});
  }
  const fields = [{ name: "note", required: true, help: note ?? "Why you correct it." }];
  /** @type {Promise<unknown>} */
  let lastAttempt = Promise.resolve();
  const run = (/** @type {{note?: string}} */ values) => {
    lastAttempt = request(values);
    return lastAttempt;
  };
  await formDialog(
    `${corrected ? "Correct" : label + ":"} item ${first.item}`,
    { fields, submit: verdict === "escalated" ? label : "Record the verdict", run },
    corrected && el("p", {}, `“${name}” replaces “${corrected}”. The audit log keeps both verdicts.`),
    verdict === "violation" && el("p", {}, "A violation keeps its text until a compliance officer releases it."),
    isReport(first) &&
      banner(
        "",
        "Only uninvolved compliance officers can read the note on a report here. " +
          "Backups and their CSV files contain it too, so do not describe the reporter.",
      ),
  );
  // Closing the dialog does not stop a verdict that is on its way. If its item stayed, the next key would replace it.
  return lastAttempt.catch(() => undefined);
}
