// The form that reports a message to the compliance officers.

import { markedName } from "../people/partners.js";
import { choices, form } from "../account/forms.js";
import { ask } from "../server/api.js";
import { button, el } from "../base/dom.js";
import { dialog, toast } from "../base/parts.js";
import { firstWords } from "./replies.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("../server/api.js").Room} Room
 */

/** @param {Message} m @param {Room} room */
export function askForReport(m, room) {
  // The author may edit the message while the form is open. The report is about the version that the user has read.
  const reported = { room: room.id, message: m.version ?? m.id };
  const reasons = {
    misconduct: say("Misconduct or fraud"),
    confidential: say("Confidential information"),
    harassment: say("Harassment"),
    other: say("Something else"),
  };
  const reason = choices(say("Reason"), "reason", reasons, "");
  const note = el("textarea", { id: "report-note", rows: 3, dir: "auto" });
  const privacy = [
    say("Uninvolved compliance officers see your name."),
    say("Administrators could find it in a backup."),
    say("The author is not told."),
  ];
  const body = [
    el(
      "blockquote",
      { class: "reported" },
      el("strong", {}, el("bdi", {}, markedName(m.by))),
      el("p", { class: "cut" }, el("bdi", {}, firstWords(m))),
    ),
    reason.view,
    el("div", { class: "field" }, el("label", { for: note.id }, say("Note (optional)")), note),
    el("p", { class: "dim" }, privacy.join(" ")),
  ];
  const send = async () => {
    if (!reason.value()) {
      throw new Error(say("Choose a reason."));
    }
    const onHeaders = (/** @type {Headers} */ headers) =>
      headers.has("Parley-Warning") ? sayNobodyReceives() : toast(say("Your report was sent."));
    await ask("POST", "/reports", { ...reported, reason: reason.value(), note: note.value.trim() }, { onHeaders });
  };
  form(say("Report this message"), body, send, say("Report"));
}

function sayNobodyReceives() {
  const advice = [
    say("Your report is kept until an uninvolved compliance officer is appointed."),
    say("Please also tell somebody whom you trust, such as human resources or your whistleblowing office."),
  ];
  const close = button(say("Close"), () => view.close());
  const view = dialog(say("Nobody can receive your report yet"), [el("p", {}, advice.join(" "))], [close]);
}
