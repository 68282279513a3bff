// How review items look: one in its context, or several together.

import { el } from "../client/base/dom.js";
import { drawMessage, has } from "./conversation.js";
import { drawContent, face, stamp } from "./deskparts.js";
import { drawOriginals } from "./originals.js";
import { badge, banner, count, plain, when } from "./parts.js";
import { address, at } from "./request.js";
import { actionList } from "./reviewactions.js";
import { fitsBulk } from "./reviewqueue.js";
import { inThreads, replyList } from "./threads.js";
import { verdictBadge } from "./verdicts.js";

/**
 * @typedef {import("./conversation.js").Said} Said
 * @typedef {import("./reviewqueue.js").Item} Item
 * @typedef {{field: string, parts: {text: string, match?: boolean}[]}} Text
 * @typedef {{reporter: string, reporter_name: string, at: string, reason: string, note?: string, repeats?: string}}
 *   Report
 * @typedef {{verdict: import("./reviewqueue.js").Verdict, name: string, at: string, note?: string, bulk?: boolean}}
 *   EarlierVerdict
 * @typedef {Item & {written: string, texts: Text[], erased?: boolean, room_removed?: boolean, report?: Report,
 *   matches: {policy: string, term: string}[], verdicts: EarlierVerdict[], conversation: Said[], thread: Said[],
 *   file?: {id: string, name: string}, unread?: string,
 *   may_hide?: boolean, may_hold?: boolean, may_release?: boolean,
 *   action_warning?: string}} Details an item with its context
 *
 * @typedef {object} Display what a reviewer looks at
 * @property {HTMLElement} head
 * @property {HTMLElement} body it scrolls, and gets the focus
 * @property {() => Details[]} chosen returns the items that a verdict is about
 * @property {boolean} [bulk]
 */

/** @type {Record<string, Parameters<typeof badge>>} */
const sources = {
  sample: ["Sample"],
  file: ["Has a file"],
  flagged: ["Flagged", "warn"],
  overridden: ["Sent anyway", "warn"],
  blocked: ["Blocked", "bad"],
  reported: ["Reported", "bad"],
  repeated: ["Repeated"],
};

/** @type {Record<string, string>} */
const reasons = {
  misconduct: "misconduct or fraud",
  confidential: "confidential information",
  harassment: "harassment",
  other: "another reason",
};

/** @type {Record<string, string>} */
const fieldNames = { title: "Title", file: "File", more: "Also in it", passage: "In the file" };

/** @type {Record<string, string>} */
const unreadReasons = {
  partly_read: "Only a part of the file could be read.",
  scan: "The file has pictures, but no text.",
  password: "The file has a password.",
  other_type: "Files of this type cannot be read.",
  failed: "Reading the file has failed.",
  waiting: "The reading of files was turned off.",
};

/** @param {Item} item @returns why it is in the queue, and whether it is late */
export const itemBadges = (item) => [
  ...item.sources.map((source) => badge(...(sources[source] ?? [source]))),
  item.overdue && badge("Overdue", "bad"),
];

/** @param {Item} item */
export const placeOf = (item) => item.room || "Outside any room";

/** @param {Text} text */
const highlighted = ({ parts }) => parts.map(({ text, match }) => (match ? el("mark", {}, text) : text));

/** @param {Details} item */
function textsOf(item) {
  const line = (/** @type {Text} */ text) => {
    const label = fieldNames[text.field] ? [badge(fieldNames[text.field]), " "] : [];
    return el("p", { class: "written" }, ...label, el("bdi", {}, ...highlighted(text)));
  };
  const remark = (/** @type {string} */ text) => el("p", { class: "dim" }, text);
  const lines = item.texts.map(line);
  if (item.unread && !item.erased) {
    lines.push(remark(unreadReasons[item.unread] ?? item.unread));
  }
  if (item.file) {
    const unposted = !item.message_id && " (in no message)";
    lines.unshift(el("p", { class: "written" }, badge("File"), " ", downloadLink(item, item.file), unposted));
  }
  const none = remark(item.erased ? "The text was erased." : "It has no text.");
  const versions = item.conversation.flatMap((message) => [...(message.earlier ?? []), message]);
  const originals = drawOriginals(versions.find(({ message_id }) => message_id === item.message_id)?.originals);
  return el("div", { class: "content" }, ...(lines.length > 0 ? lines : [none]), ...originals);
}

/** @param {Details} item @param {{id: string, name: string}} file */
function downloadLink(item, { id, name }) {
  const href = address(at`/review/items/${item.item}/file`, { file: id });
  return el("a", { href, download: true, dir: "auto" }, name);
}

/** @param {Details} item */
const byline = (item) =>
  el(
    "p",
    { class: "about" },
    el("strong", { title: plain(item.author) }, el("bdi", {}, item.author_name)),
    stamp(item.at),
    item.written !== "message" && el("span", {}, item.written),
    ...itemBadges(item),
  );

/** @param {Details} item */
function matchList({ matches }) {
  const lines = matches.map(({ policy, term }) =>
    el("li", {}, el("bdi", {}, policy), ": ", term ? el("code", {}, term) : "an unreadable file"),
  );
  return lines.length > 0 && el("ul", { class: "fate", "aria-label": "Matches" }, ...lines);
}

/** @param {{note?: string, note_erased?: boolean}} noted */
function noteOf({ note, note_erased }) {
  if (note_erased) {
    return el("span", { class: "dim" }, "The note was erased.");
  }
  return note && el("q", { class: "written", dir: "auto" }, note);
}

/** @param {Report} report */
function reportBanner(report) {
  const reporter = el("bdi", { title: plain(report.reporter) }, report.reporter_name);
  const why = ` reported this for ${reasons[report.reason] ?? report.reason} on `;
  const repeats = report.repeats && `It repeats their report ${report.repeats}. `;
  return banner("warn", el("span", {}, reporter, why, when(report.at), ". ", repeats, noteOf(report)));
}

/** @param {EarlierVerdict} earlier */
export const verdictLine = (earlier) =>
  el(
    "li",
    { class: "fate" },
    verdictBadge(earlier.verdict),
    el("span", {}, "by ", el("bdi", {}, earlier.name), earlier.bulk && ", in bulk"),
    stamp(earlier.at),
    noteOf(earlier),
  );

/**
 * contextMessage has no links to other pages: their recorded reads would reveal which message was reported.
 * @param {Details} item @param {Said} message
 */
function contextMessage(item, message) {
  const fileLink = (/** @type {{id: string, name: string}} */ file) => downloadLink(item, file);
  const mark = (/** @type {string} */ whole) => {
    const same = item.texts.find(({ parts }) => parts.map(({ text }) => text).join("") === whole);
    return same ? highlighted(same) : [whole];
  };
  const view = drawMessage(message, {
    person: ({ by, name }) => el("bdi", { title: plain(by) }, name),
    content: (version) => drawContent(version, { mark, fileLink }),
  });
  if (item.message_id && has(message, item.message_id)) {
    view.setAttribute("aria-current", "true");
  }
  return view;
}

/** @param {Details} item @returns the room's messages. A text that is no message gets its place by its time. */
function neighbours(item) {
  const draw = (/** @type {Said} */ message) => contextMessage(item, message);
  const drawAll = (/** @type {Said[]} */ messages) =>
    inThreads(messages).map((entry) =>
      Array.isArray(entry) ? replyList(entry[0].thread, entry.map(draw)) : draw(entry),
    );
  if (item.message_id || item.conversation.length === 0) {
    return drawAll(item.conversation);
  }
  const isEarlier = (/** @type {Said} */ message) =>
    new Date((message.earlier?.[0] ?? message).at) <= new Date(item.at);
  const own = el("div", { class: "grow" }, byline(item), textsOf(item));
  return [
    ...drawAll(item.conversation.filter(isEarlier)),
    el("li", { "aria-current": true }, face({ by: item.author, name: item.author_name }), own),
    ...drawAll(item.conversation.filter((message) => !isEarlier(message))),
  ];
}

/** @param {string} title @param {Element[]} messages */
const contextPart = (title, messages) =>
  messages.length > 0 &&
  el("div", {}, el("h3", {}, title), el("ol", { class: "talk", "aria-label": title }, ...messages));

const headID = "review-subject";
const headAttributes = { id: headID, class: "subject", role: "group", "aria-label": "Under review", tabindex: 0 };
const bodyAttributes = { class: "context", role: "group", "aria-describedby": headID, tabindex: 0 };

/** @param {Details} item @returns {Display} */
export function itemDisplay(item) {
  const due = item.status === "closed" ? [] : [", due ", when(item.due)];
  const queue = el("bdi", {}, item.supervision || "Compliance officers");
  const head = el(
    "div",
    headAttributes,
    el(
      "div",
      { class: "about" },
      el("h2", {}, el("bdi", {}, placeOf(item))),
      el("span", {}, `Item ${item.item}, `, queue, ...due),
    ),
    byline(item),
    textsOf(item),
    matchList(item),
    item.report && reportBanner(item.report),
    item.verdicts.length > 0 && el("ul", { "aria-label": "Earlier verdicts" }, ...item.verdicts.map(verdictLine)),
    actionList(item),
  );
  const thread = item.thread.map((message) => contextMessage(item, message));
  const none = item.room_removed ? "The room was removed." : "There are no messages around it.";
  const body = el(
    "div",
    { ...bodyAttributes, "aria-label": "Context of item " + item.item },
    contextPart("Thread", thread),
    contextPart("Conversation", neighbours(item)) || el("p", { class: "none" }, none),
  );
  return { head, body, chosen: () => [item] };
}

/**
 * bulkDisplay lists items of one room and day. An item is ticked when the end of its text comes onto the screen.
 * @param {Details[]} items
 * @returns {Display}
 */
export function bulkDisplay(items) {
  const rows = items.map((item) => {
    const box = el("input", { type: "checkbox", "aria-label": "Item " + item.item, disabled: !fitsBulk(item) });
    const end = el("div");
    const text = el("div", { class: "grow" }, byline(item), textsOf(item), matchList(item), end);
    return { item, box, end, view: el("li", {}, box, text, item.verdict && verdictBadge(item.verdict)) };
  });
  const chosen = () => rows.filter(({ box }) => box.checked).map(({ item }) => item);
  const ticked = el("strong", { role: "status" });
  const showCount = () => {
    ticked.textContent = `${chosen().length} of ${count(items.length, "item")} ticked.`;
  };
  showCount(); // before the first layout, or the list is taller for a moment and ticks an item that is then hidden
  const observer = new IntersectionObserver((entries) => {
    const visible = new Set(entries.filter((entry) => entry.isIntersecting).map((entry) => entry.target));
    for (const { box, end } of rows.filter((row) => visible.has(row.end))) {
      box.checked = !box.disabled;
      observer.unobserve(end);
    }
    showCount();
  });
  for (const { box, end } of rows) {
    observer.observe(end);
    box.addEventListener("change", () => observer.unobserve(end));
  }
  const advice = "Scrolling ticks an item. Untick what needs a closer look. The report marks these verdicts as bulk.";
  const title = el("h2", {}, el("bdi", {}, placeOf(items[0])));
  const head = el("div", headAttributes, title, ticked, el("p", { class: "dim" }, advice));
  const list = el("ol", { class: "talk", onchange: showCount }, ...rows.map(({ view }) => view));
  const body = el("div", { ...bodyAttributes, "aria-label": "Items to close together" }, list);
  return { head, body, chosen, bulk: true };
}
