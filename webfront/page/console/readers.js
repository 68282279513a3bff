// Who saw a message, a file, or anything of a room.

import { el } from "../client/base/dom.js";
import { has, roomHead, said } from "./conversation.js";
import { dayFields, endOf, startOf } from "./days.js";
import { actor, csvButton, look, stamp, valuesOf } from "./deskparts.js";
import { form } from "./form.js";
import { go } from "./links.js";
import { badge, called, card, link, number, pagesOf } from "./parts.js";
import { at } from "./request.js";

/** @type {Record<string, string>} */
export const ways = {
  wrote: "Wrote it",
  uploaded: "Uploaded it",
  live: "Live, in the room",
  history: "In the history",
  search: "By a search",
  mentions: "Among their mentions",
  threads: "Among their threads",
  excerpt: "An excerpt of a file",
  download: "Downloaded a file",
  administrator: "By a privileged read",
  feed: "Through a feed",
  account: "Through another account",
};

/** @param {any} r one way in which a person got it */
const how = (r) =>
  el(
    "div",
    { class: "way" },
    ways[r.way] ?? r.way,
    r.perhaps && " ",
    r.perhaps && badge("Possibly", "warn"),
    r.versions && el("small", {}, (r.versions.length > 1 ? "Versions " : "Version ") + r.versions.join(", ")),
    r.purpose && el("small", {}, "Purpose: ", el("bdi", {}, r.purpose)),
    r.via && el("small", {}, "Via: ", el("bdi", {}, r.via)),
    r.erased &&
      el(
        "small",
        {},
        "A removal has erased the question and any purpose." +
          (r.perhaps ? " It may have been about other messages." : ""),
      ),
    r.way === "administrator" && !r.purpose && !r.erased && el("small", {}, "Without a purpose"),
  );

/** @param {any[]} all the ways of one person, the earliest first */
function lastTime(all) {
  const last = all.map((r) => r.last).reduce((a, b) => (Date.parse(b) > Date.parse(a) ? b : a));
  return last !== all[0].first && stamp(last);
}

/** @type {import("./parts.js").Column[]} each row has all the ways of one person */
const columns = [
  { title: "Person", cell: ([r]) => el("div", {}, el("strong", {}, actor(r)), el("small", {}, called(r.by))) },
  { title: "How", cell: (all) => el("div", {}, ...all.map(how)) },
  { title: "First", cell: ([r]) => stamp(r.first) },
  { title: "Last", cell: lastTime },
  { title: "Times", number: true, cell: (/** @type {any[]} */ all) => number(all.reduce((n, r) => n + r.times, 0)) },
];

/** @param {any[]} readers @returns {any[][]} the rows of each person, in the order of their first */
function byPerson(readers) {
  const people = new Map();
  readers.forEach((r) => people.set(r.by, [...(people.get(r.by) ?? []), r]));
  return [...people.values()];
}

const meaning =
  "The audit log says what was sent to a person’s device, not whether it arrived or was looked at. “Possibly” " +
  "beside “Live” means that the device may not have been listening: it was a bot, or its connection ended about " +
  "then. Elsewhere it means that the message was within the scope of a read whose answer is not recorded. " +
  "Rows for a feed or another account show when somebody got that access. Archives and backups have copies too.";

/** @param {import("./frame.js").View} view */
export async function showReaders(view) {
  const { main, query, signal } = view;
  const room = await roomHead(view);
  const [id, file] = [Number(query.get("id")), query.get("file")];
  const days = dayFields("since", "until");
  let what = "anything in this room";
  if (id) {
    const { rows } = await look(at`/rooms/${room.id}/conversation`, { id, result_size: 0, all_texts: false }, signal);
    const m = rows.find((/** @type {any} */ one) => has(one, id));
    const named = [m, ...(m.earlier ?? [])].flatMap((v) => v.files ?? []).find((f) => f.id === file);
    what = file ? `the file ${named?.name ?? ""}` : "this message";
    main.append(
      el(
        "ol",
        { class: "talk card", "aria-label": "The message" },
        said(room.id, m, "", link("Show in the conversation", ["search", "room", room.id], { id })),
      ),
    );
  } else {
    const run = (/** @type {Record<string, any>} */ v) => go(["search", "readers", room.id], v);
    main.append(
      form({ fields: days, values: valuesOf(days, query), submit: "Show", inline: true, label: "Period", run }),
    );
  }
  const path = at`/rooms/${room.id}/readers`;
  const subject = file
    ? { file }
    : { id: id || "", since: startOf(query.get("since")), until: endOf(query.get("until")) };
  const { rows: readers } = await look(path, subject, signal);
  const list = pagesOf("Who saw it", columns, byPerson(readers), "The audit log names nobody.");
  main.append(
    card(
      "Who saw " + what,
      list,
      el("div", { class: "choices" }, el("small", { class: "dim grow" }, meaning), csvButton(path, subject)),
    ),
  );
}
