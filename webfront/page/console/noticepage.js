// The notice of monitoring: its text, and who has accepted it.

import { el, fill } from "../client/base/dom.js";
import { formDialog } from "./form.js";
import { action, card, facts, heading, number, pagesOf, person, when } from "./parts.js";
import { change } from "./preview.js";
import { get, may, send } from "./request.js";
import { finish } from "./resource.js";

/**
 * @typedef {object} Notice as in the API
 * @property {string} text
 * @property {string} [set_by]
 * @property {string} [set_at]
 * @property {{user: string, at: string}[]} accepted
 * @property {string[]} not_accepted
 */

const path = "/notice";
const title = "Notice of monitoring";

/** @param {string} text */
async function edit(text) {
  const help = "Plain text of at most 4,000 characters.";
  const saved = await formDialog(
    title,
    {
      fields: [{ name: "text", label: "Text", kind: "long", required: true, help }],
      values: { text },
      submit: "Save",
      run: (values) => send("PUT", path, { text: values.text }),
    },
    el("p", {}, "A new text interrupts everybody in the web client, until they accept it."),
  );
  finish(saved, "Saved.");
}

async function remove() {
  const note = "The audit log keeps its texts, and who has accepted them.";
  finish(await change({ method: "DELETE", path, title: "Remove the notice?", verb: "Remove", note }), "Removed.");
}

/** @param {Notice} notice */
function cards(notice) {
  const accepted = [
    { title: "Who", cell: (/** @type {{user: string}} */ a) => person(a.user) },
    { title: "When", cell: (/** @type {{at: string}} */ a) => when(a.at) },
  ];
  const waiting = [{ title: "Who", cell: (/** @type {string} */ user) => person(user) }];
  return [
    card(
      "Text",
      el("div", { class: "notice-text" }, notice.text),
      facts([
        ["Set by", person(notice.set_by ?? "")],
        ["Set", when(notice.set_at)],
      ]),
    ),
    card(
      `Not accepted (${number(notice.not_accepted.length)})`,
      pagesOf("Not accepted", waiting, notice.not_accepted, "Everybody has accepted this text."),
    ),
    card(
      `Accepted (${number(notice.accepted.length)})`,
      pagesOf("Accepted", accepted, notice.accepted, "Nobody has accepted this text yet."),
    ),
  ];
}

/** @type {import("./frame.js").Page} */
export const monitoringNotice = {
  path: "notice",
  title,
  right: "user.read",
  section: "Settings",
  icon: "shield",
  async show({ main, signal }) {
    /** @type {Notice} */
    const notice = await get(path, {}, signal);
    const changes = may("configuration.change");
    fill(
      main,
      heading(
        title,
        "People accept it in the web client before they chat. SIP devices get it as one line.",
        changes && notice.text && action("Remove…", remove),
        changes && action(notice.text ? "Change" : "Write a notice", () => edit(notice.text), { class: "main" }),
      ),
      ...(notice.text ? cards(notice) : [el("p", { class: "none" }, "There is no notice.")]),
    );
  },
};
