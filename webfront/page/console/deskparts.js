// The parts that the pages of the compliance officer share.

import { el, fill } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { initials } from "../client/base/parts.js";
import { places } from "../client/search/matches.js";
import { spoken } from "./days.js";
import { href } from "./links.js";
import { drawOriginals } from "./originals.js";
import { action, badge, banner, bytes, link, plain } from "./parts.js";
import { purpose } from "./purpose.js";
import { address, at, may, sentence, some } from "./request.js";

/**
 * @typedef {import("../client/base/dom.js").Child} Child
 * @typedef {import("./request.js").Query} Query
 * @typedef {{by: string, name: string}} Actor
 * @typedef {object} Version of a message
 * @property {number} message_id
 * @property {number} offset
 * @property {string} at
 * @property {string} text
 * @property {string} [as_read] the text with the names of mentioned people
 * @property {string} [title]
 * @property {{id: string, name: string, size: number}[]} [files]
 * @property {{file: string, name: string, text: string}[]} [excerpts] of the files that have the words of a search
 * @property {string[]} [more]
 * @property {import("./originals.js").Original[]} [originals] the messages that it forwards
 * @property {number} [reply_to]
 * @property {number} [thread] the id of its first message
 * @property {number} [replies]
 * @property {boolean} [alert]
 * @property {boolean} [withdrawn]
 * @property {boolean} [unlogged]
 * @property {boolean} [imported]
 * @property {boolean} [by_admin]
 * @property {boolean} [hidden]
 * @property {"room_change" | "upload" | "text" | "blocked"} [kind] if it is no message
 */

/**
 * look asks a recorded route.
 * @param {string} path @param {Record<string, any>} query @param {AbortSignal} [signal]
 */
export const look = (path, query, signal) => some(path, { purpose: purpose(), ...query }, signal);

/**
 * leftOut shows the server's warnings about whom a query leaves out.
 * @param {string[]} warnings
 */
export const leftOut = (warnings) => warnings.map((text) => banner("warn", sentence(text)));

/** @type {import("./fields.js").Field} */
export const withRooms = {
  name: "with_rooms",
  label: "With what they received",
  kind: "switch",
  help: "Also what these people received or read in rooms and direct conversations, even if they have left.",
};

/** @type {import("./fields.js").Field} */
export const withConversations = {
  name: "with_conversations",
  label: "With the direct messages they received",
  kind: "switch",
  help: "Stays on while all that they received is included. The direct messages that they wrote are always included.",
  implied: (form) => form.with_rooms,
};

/**
 * reachOf returns the two switches above as a request has them. They mean nothing without people, and
 * with_conversations alone would select less than with_rooms, which includes it.
 * @param {Record<string, any>} values of a form @param {string[] | undefined} people
 * @returns {{with_rooms?: boolean, with_conversations?: boolean}}
 */
export function reachOf({ with_rooms: rooms, with_conversations: conversations }, people) {
  if (!people?.length) {
    return {};
  }
  return rooms ? { with_rooms: true } : { with_rooms: false, with_conversations: Boolean(conversations) };
}

/** @type {import("./fields.js").Field} */
export const withMatches = {
  name: "policy_matches",
  label: "With policy matches",
  kind: "switch",
  help:
    "This can reveal confidential watch lists. It also adds blocked texts, reviews, " +
    "and administrators’ reads, refusals, reasons, approvals and legal holds.",
};

/** @param {string} time in RFC 3339 */
export const stamp = (time) => el("time", { datetime: new Date(time).toISOString(), title: time }, spoken(time));

/** @param {Actor} who */
export const actor = ({ by, name }) =>
  by.startsWith("sip:") && may("message.read")
    ? el("a", { href: href(["search", "person", plain(by)]), title: plain(by), dir: "auto" }, name)
    : el("bdi", { title: by }, name);

/** @param {Actor} who */
export const face = ({ by, name }) => initials({ address: plain(by), name });

/** @param {Child} label @param {string[]} parts @param {Query} [query] */
export const linkButton = (label, parts, query) => el("a", { class: "button", href: href(parts, query) }, label);

/**
 * download is a link to a recorded route. It has the query's purpose, or else the one that is set when it is followed.
 * @param {string} path @param {Record<string, any>} query @param {Record<string, any>} attributes @param {...Child} children
 */
export function download(path, query, attributes, ...children) {
  const aim = () => view.setAttribute("href", address(path, { purpose: purpose(), ...query }));
  const view = el("a", { download: true, ...attributes, onclick: aim, onpointerdown: aim }, ...children);
  aim();
  return view;
}

/** @param {string} path @param {Record<string, any>} query */
export const csvButton = (path, query) =>
  download(path, { ...query, csv: true }, { class: "button" }, icon("download"), "Download as CSV");

/** @param {string} text @param {string} words are marked */
function marked(text, words) {
  const parts = [];
  let end = 0;
  for (const [a, b] of words ? places(text, words) : []) {
    if (a >= end) {
      parts.push(text.slice(end, a), el("mark", {}, text.slice(a, b)));
      end = b;
    }
  }
  return [...parts, text.slice(end)];
}

/** @typedef {{id: string, name: string, size: number}} SharedFile */

/**
 * drawContent shows what a version says, with the names of mentioned people: no markup is drawn, and no link can be
 * followed.
 * @param {Version} v
 * @param {object} how
 * @param {(text: string) => Child[]} how.mark highlights parts of a text
 * @param {(file: SharedFile) => Child} how.fileLink
 * @param {(file: SharedFile) => Child} [how.afterFile]
 */
export function drawContent(v, { mark, fileLink, afterFile }) {
  const file = (/** @type {SharedFile} */ f) =>
    el(
      "li",
      {},
      icon("file"),
      f.id ? fileLink(f) : el("bdi", {}, ...mark(f.name)),
      el("small", { class: "dim" }, f.id ? bytes(f.size) : "not in this pool"),
      f.id && afterFile?.(f),
    );
  return el(
    "div",
    { class: "content" },
    v.title && el("p", { class: "written", dir: "auto" }, el("strong", {}, ...mark(v.title))),
    v.text && el("p", { class: "written", dir: "auto" }, ...mark(v.as_read ?? v.text)),
    ...(v.more ?? []).map((text) =>
      el("p", { class: "written" }, badge("Also in it", "warn"), " ", el("bdi", {}, ...mark(text))),
    ),
    v.files && el("ul", { class: "attached" }, ...v.files.map(file)),
    ...drawOriginals(v.originals, mark),
    ...(v.excerpts ?? []).map(({ name, text }) =>
      el(
        "blockquote",
        { class: "excerpt" },
        el("small", { class: "dim" }, "Found in ", el("bdi", {}, name)),
        el("p", { dir: "auto" }, ...mark(text)),
      ),
    ),
  );
}

/**
 * content is drawContent for people who may read the whole room.
 * @param {string} room its id @param {Version} v @param {string} [words] are marked
 */
export const content = (room, v, words = "") =>
  drawContent(v, {
    mark: (text) => marked(text, words),
    fileLink: ({ id, name }) =>
      download(at`/rooms/${room}/file`, { file: id, name }, { dir: "auto" }, ...marked(name, words)),
    afterFile: ({ id }) =>
      may("log.read") &&
      el("small", {}, link("Who got this file?", ["search", "readers", room], { file: id, id: v.message_id })),
  });

/** @param {Version} v is named by this number in refusals and cases */
export function numbered(v) {
  if (v.kind) {
    const names = { upload: "Upload", text: "Other text", room_change: "Change of the room", blocked: "Blocked text" };
    return badge(names[v.kind]);
  }
  return el("small", { class: "dim" }, "Message " + v.message_id);
}

/** @param {Version} v */
export const marks = (v) => [
  v.alert && badge("Important", "bad"),
  v.imported && badge("Imported"),
  v.unlogged && badge("In no history"),
  v.hidden && badge("Hidden from users", "warn"),
  v.by_admin && badge("An administrator’s text", "warn"),
];

/**
 * further is the button that loads more of a list. The focus goes to the first new item.
 * @param {string} label @param {() => Promise<{first?: Element | null, more: boolean}>} load
 */
export function further(label, load) {
  const view = action(label, async () => {
    const { first, more } = await load();
    view.hidden = !more;
    if (first instanceof HTMLElement) {
      first.tabIndex = -1;
      first.focus();
    }
  });
  view.classList.add("further");
  return view;
}

/**
 * valuesOf returns the values of a form that an address has.
 * @param {import("./fields.js").Field[]} fields @param {URLSearchParams} query
 * @returns {Record<string, any>}
 */
export const valuesOf = (fields, query) =>
  Object.fromEntries(
    fields
      .filter((f) => query.has(f.name))
      .map((f) => [f.name, f.kind === "list" ? query.getAll(f.name) : query.get(f.name)]),
  );

/**
 * answered makes a form's answers appear in a place. An answer that a later question has overtaken is dropped.
 * @param {Element} place @param {(values: Record<string, any>) => Promise<Child>} answer
 */
export function answered(place, answer) {
  let asked = 0;
  return async (/** @type {Record<string, any>} */ values) => {
    const mine = ++asked;
    const view = await answer(values).catch((e) => {
      fill(place); // it would look like the answer to this question
      throw e;
    });
    if (mine === asked) {
      fill(place, view);
    }
  };
}
