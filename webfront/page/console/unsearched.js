// The files whose contents a search or an export by terms could not read completely.

import { el } from "../client/base/dom.js";
import { csvButton, look, stamp } from "./deskparts.js";
import { action, bytes, inform, link, pagesOf, plain } from "./parts.js";
import { sentence } from "./request.js";

/**
 * @typedef {{name: string, room_id: string, room_name: string, message_id: number, by: string, at: string,
 *   size: number, reason: string}} Unsearched
 */

/** @param {Unsearched} f */
const place = (f) =>
  f.message_id
    ? link(`${f.room_name}, message ${f.message_id}`, ["search", "room", f.room_id], { id: f.message_id })
    : el("bdi", {}, f.room_name + ", never posted");

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "File", cell: (f) => el("div", {}, el("bdi", {}, f.name || "Withheld"), el("small", {}, bytes(f.size))) },
  { title: "Where", cell: place },
  { title: "Shared", cell: (f) => el("div", {}, stamp(f.at), el("small", {}, "by " + plain(f.by))) },
  { title: "Why", cell: (f) => sentence(f.reason) },
];

const title = "Files that were not wholly searched";

/** @param {Unsearched[]} files @param {...import("../client/base/dom.js").Child} more */
export const showUnsearched = (files, ...more) => inform(title, pagesOf(title, columns, files), ...more);

/**
 * unsearchedButton lists these files for a search. The audit log records that, so it asks only when it is pressed.
 * @param {Record<string, any>} scope the parameters of the search that choose people, rooms and days
 */
export const unsearchedButton = (scope) =>
  action("List the unsearched files", async () => {
    const { rows } = await look("/messages/unsearched", scope);
    await showUnsearched(rows, el("div", { class: "choices" }, csvButton("/messages/unsearched", scope)));
  });
