// The messages that an export withholds because of the marks of legal holds.

import { el } from "../client/base/dom.js";
import { link, pagesOf } from "./parts.js";
import { may } from "./request.js";

/** @typedef {{room_id: string, room_name: string, message_id: number, hold?: string}} Named */

/** @param {Named} m @param {string} [hold] whose marks the conversation is to show */
export const messageLink = (m, hold) =>
  m.room_name
    ? link(`${m.room_name}, message ${m.message_id}`, ["search", "room", m.room_id], { id: m.message_id, hold })
    : `Message ${m.message_id} of a removed room`;

/** @param {Named} m */
function cause({ hold }) {
  if (!hold) {
    return "It repeats a withheld message";
  }
  const name = may("hold.read") ? link(hold, ["holds", "hold", hold]) : hold;
  return el("span", {}, "Marked in the hold ", name);
}

/** @param {string} note of a count @returns whether it says for a terminal what markedMessages shows with links */
export const isInListOfMarks = (note) => /^these messages are withheld(?: too)?, because /u.test(note);

/**
 * markedMessages lists the messages that holds mark to withhold, and those that repeat them.
 * @param {{marked?: Named[], quotations?: Named[]}} counted @param {string} [hold] that is exported
 */
export function markedMessages({ marked = [], quotations = [] }, hold) {
  const columns = [
    { title: "Message", cell: (/** @type {Named} */ m) => messageLink(m, m.hold ?? hold) },
    { title: "Why", cell: cause },
  ];
  const all = [...marked, ...quotations];
  return all.length > 0 && pagesOf("Messages to withhold", columns, all);
}
