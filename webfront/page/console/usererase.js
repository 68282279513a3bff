// Erasing all texts of a person. The page shows what goes and what stays before it does.

import { el } from "../client/base/dom.js";
import { form } from "./form.js";
import { card, inform, number, plain, table } from "./parts.js";
import { confirm, previewWarnings } from "./preview.js";
import { at, may, send } from "./request.js";

/** @type {import("./parts.js").Column[]} */
const counted = [
  { title: "What", cell: (row) => row.kind },
  { title: "Number", cell: (row) => (row.count === undefined ? "Not counted" : number(row.count)) },
];

/** @param {any} answer */
const lists = (answer) => [
  el("h3", {}, "What goes"),
  table("What goes", counted, answer.erased, ""),
  el("h3", {}, "What stays"),
  table("What stays", [...counted, { title: "Why", cell: (row) => row.why }], answer.stays, ""),
];

/** @param {string} user @param {string} reason @returns {Promise<boolean>} */
async function erase(user, reason) {
  const path = at`/users/${user}/erase`;
  const preview = await send("POST", path, {}, { reason, what_if: true });
  const button = preview.needs_approval ? "Ask for approval" : "Erase for good";
  if (
    !(await confirm(
      `Erase the texts of ${plain(preview.user)}?`,
      button,
      ...previewWarnings(preview),
      ...lists(preview),
    ))
  ) {
    return false;
  }
  const answer = await send("POST", path, {}, { reason }, preview);
  await inform(`The pool erases the texts of ${plain(answer.user)}.`, ...lists(answer));
  return true;
}

/** @param {string} [user] without one, the form asks for an address, which may be that of a removed account */
export function erasureCard(user) {
  if (!may("message.remove")) {
    return "";
  }
  /** @type {import("./fields.js").Field[]} */
  const fields = [
    { name: "person", label: "Person", suggest: "users", required: true },
    { name: "request", label: "Request for erasure", required: true, help: "The audit log keeps it as the reason." },
  ];
  const view = form({
    fields: fields.slice(user ? 1 : 0),
    submit: "Show what would be erased",
    label: "Erasure of a person",
    run: (values) => erase(user ?? values.person, values.request),
  });
  view.classList.add("asking");
  const hint = "Erases their messages, files and other texts everywhere, as for a request under the GDPR.";
  return card("Erase a person’s texts", el("p", { class: "dim" }, hint), view);
}
