// A message apart from its conversation: a search result, a mention, a pin, a saved message or the preview of a link.

import { accountBadge } from "../people/partners.js";
import { questionView } from "./questions.js";
import { el } from "../base/dom.js";
import { shared } from "../files/files.js";
import { roomIcon } from "../rooms/header.js";
import { markWords, passage } from "./matches.js";
import { initials, toast } from "../base/parts.js";
import { excerpt, textView } from "../markup/spans.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {{file: string, name: string, text: string}} Excerpt of a file that has the words of a search
 * @typedef {{room: string, name: string, message: Message, excerpts?: Excerpt[]}} Hit name: of the room; empty, it is
 *   not shown
 * @typedef {object} Look
 * @property {string} [words] are marked
 * @property {import("../server/api.js").Room} [room] gives the sign beside its name
 * @property {string} [me] the user's address
 */

const moment = new Intl.DateTimeFormat(locales, { dateStyle: "medium", timeStyle: "short" });
const clock = new Intl.DateTimeFormat(locales, { timeStyle: "short" });

/** @param {Date} at @returns its time, and its date unless that is today */
const when = (at) => (at.toDateString() === new Date().toDateString() ? clock : moment).format(at);

let opened = { address: "", words: "" }; // the last hit that the user has opened

/**
 * markSearched marks the words of the search that has led to a message, if one has, and unfolds its text for them.
 * @param {HTMLElement} view of the message in its conversation @param {string} room @param {number} id
 */
export function markSearched(view, room, id) {
  if (opened.address === `#${room}/${id}`) {
    markWords(view, opened.words);
    view.querySelector(".long:has(.folded mark) > button")?.dispatchEvent(new Event("click"));
  }
}

/** @param {Message | null | undefined} m @returns a value that changes whenever the message's card does */
export const fingerprint = (m) => m && [m.id, m.version, m.text, m.erased, m.withdrawn, m.by_admin];

/** @param {Hit} hit @param {Look} [look] */
export const hitView = (hit, look) => el("li", {}, messageCard(hit, look));

/**
 * messageCard draws a message as its conversation does. Its head is a link to the message, and a click on its text
 * follows that link too.
 * @param {Hit} hit @param {Look} [look]
 */
export function messageCard({ room: id, name, message: m, excerpts = [] }, look = {}) {
  const { words = "", room, me } = look;
  const address = `#${id}/${m.id}`;
  const gone = m.erased || m.withdrawn;
  const files = gone ? [] : (m.files ?? []);
  const opensThread = m.thread &&
    (m.in_thread || room?.folds) && { "data-room": id, "data-thread": m.thread, "data-reply": m.id };
  const link = el(
    "a",
    { href: address, class: "head", onclick: () => (opened = { address, words }), ...opensThread },
    el("strong", { dir: "auto" }, m.by.name),
    accountBadge(m.by),
    name && el("small", {}, room && roomIcon(room), el("bdi", {}, name)),
    el("small", {}, el("time", { datetime: m.at, title: moment.format(new Date(m.at)) }, when(new Date(m.at)))),
    m.importer && el("small", {}, say("imported by {0}", m.importer.name)),
    m.edited && !gone && !m.by_admin && el("small", {}, say("edited {0}", when(new Date(m.edited)))),
    m.alert && el("span", { class: "badge warn" }, say("Important")),
    !gone && el("span", { class: "unseen" }, m.title || excerpt(m) || files[0]?.name), // tells the links of a list apart
  );
  const content = el(
    "div",
    { class: "written" },
    gone && el("p", { class: "erased" }, whyGone(m)),
    !gone && m.title && el("p", { dir: "auto" }, el("strong", {}, m.title)),
    !gone && m.text && textView(m, { me, groups: !room?.no_group_mentions }),
    !gone && m.by_admin && el("small", { class: "replaced" }, say("An administrator has replaced this message.")),
    shared(files, toast),
    ...excerpts.filter(({ file }) => files.some(({ id }) => id === file)).map(excerptView), // an edit can drop a file
  );
  markWords(content, words);
  if (content.querySelector(".folded :is(mark, .mention.me)")) {
    content.prepend(foldedPassage(m, words));
  }
  const onclick = (/** @type {MouseEvent} */ e) => {
    const onControl = e.target instanceof Element && e.target.closest("a, button, [data-person]");
    const selection = getSelection();
    const selecting = selection && !selection.isCollapsed && content.contains(selection.anchorNode);
    if (!onControl && !selecting) {
      link.focus({ preventScroll: true });
      link.click();
    }
  };
  return el("div", { class: "hit", onclick }, !gone && questionView(id, m), initials(m.by), link, content);
}

/** @param {Excerpt} found */
const excerptView = ({ name, text }) =>
  el("blockquote", { class: "excerpt" }, el("small", { dir: "auto" }, name), el("p", { dir: "auto" }, text));

/** @param {Message} m is erased or withdrawn */
export function whyGone(m) {
  return m.erased ? say("This message was removed.") : say("This message was deleted by its author.");
}

/**
 * foldedPassage returns the words around what was found in a long message, if they are not at its beginning.
 * @param {Message} m @param {string} words
 */
function foldedPassage(m, words) {
  const parts = passage(m, words);
  const drawn = parts.map(([text, kind]) =>
    kind === "found" ? el("mark", {}, text) : el("span", { class: kind }, text),
  );
  return parts[0][0] === "…" ? el("div", { class: "passage", dir: "auto" }, ...drawn) : "";
}
