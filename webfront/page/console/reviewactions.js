// Hiding, holding and releasing the text of a review item, and the list of what was done with it.

import { el } from "../client/base/dom.js";
import { stamp } from "./deskparts.js";
import { formDialog } from "./form.js";
import { badge, banner } from "./parts.js";
import { at, havingSeen, send } from "./request.js";

/** @typedef {{action: string, name: string, at: string, hold?: string}} Action as in the API */

export const offers = {
  hide: {
    label: "Hide",
    result: "hidden",
    effect:
      "Users no longer see this message, its versions or its files. You cannot undo this. " +
      "Nothing is erased: auditors, exports and feeds still get the message.",
  },
  hold: {
    label: "Hold",
    result: "held",
    effect:
      "A legal hold keeps all that the author wrote or received on that day (UTC) from retention and removal. " +
      "While it lasts, archive deliveries from that day on cannot be retired. " +
      "It names the author and the day, but no room or message. You can change or release it under Legal holds.",
  },
  release: {
    label: "Release",
    result: "released",
    effect:
      "The violation no longer keeps this text. If the text has expired, or the erasure of its author was ordered, " +
      "it is erased within minutes, unless a legal hold keeps it.",
  },
};

/**
 * takeAction asks for a confirmation, and then takes the action. It adds the action to the item without asking the
 * server: in the audit log, a read of a report right after the action would link the two.
 * @param {import("./reviewitem.js").Details} item @param {keyof typeof offers} kind
 * @returns {Promise<unknown>} undefined if the user has cancelled
 */
export function takeAction(item, kind) {
  const { label, result, effect } = offers[kind];
  const warning = kind !== "release" && item.action_warning;
  const confirmed = havingSeen(warning ? [warning] : []);
  const run = async () => {
    const { hold } = await send("POST", at`/review/items/${item.item}/${kind}`, undefined, {}, confirmed);
    item.actions ??= [];
    const latest = item.actions.filter((taken) => taken.hold === hold).at(-1);
    if (!latest?.action.endsWith(result)) {
      item.actions.push({ action: result, name: "you", at: new Date().toISOString(), hold });
    }
    item[`may_${kind}`] = false;
    return true;
  };
  return formDialog(
    `${label}: item ${item.item}`,
    { fields: [], submit: warning ? label + " anyway" : label, danger: kind !== "hold", run },
    el("p", {}, effect),
    warning && banner("warn", warning),
  );
}

/** @param {Action} taken */
const actionLine = (taken) =>
  el(
    "li",
    { class: "fate" },
    badge(taken.action[0].toUpperCase() + taken.action.slice(1), "warn"),
    el("span", {}, "by ", el("bdi", {}, taken.name)),
    stamp(taken.at),
    taken.hold && el("q", {}, taken.hold),
  );

/** @param {{actions?: Action[]}} item */
export const actionList = ({ actions = [] }) =>
  actions.length > 0 && el("ul", { "aria-label": "Actions" }, ...actions.map(actionLine));
