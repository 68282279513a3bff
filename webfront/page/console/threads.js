// Threads in the conversations and search results of the compliance console.

import { el } from "../client/base/dom.js";
import { count, link } from "./parts.js";

/** @typedef {import("./deskparts.js").Version & {earlier?: import("./deskparts.js").Version[]}} Message */

/** @param {Message} m */
const firstVersion = (m) => m.earlier?.[0] ?? m;

/** @param {Message} m */
const isReply = (m) => Boolean(firstVersion(m).reply_to);

/**
 * threadLink leads from a message to its thread, if it has one.
 * @param {string} room its id @param {Message} m
 * @param {{words?: string, at?: string, hold?: string}} kept of the address
 */
export function threadLink(room, m, kept) {
  const to = { ...kept, thread: m.message_id, id: m.message_id };
  if (isReply(m)) {
    return link("Reply in a thread", ["search", "room", room], to);
  }
  return m.thread
    ? link(m.replies ? "Thread with " + count(m.replies, "reply") : "Thread", ["search", "room", room], to)
    : null;
}

/**
 * inThreads puts the replies of each thread together: behind its first message, or else in the place of the first
 * of them.
 * @template {Message} M
 * @param {M[]} entries in the order of posting
 * @returns {(M | M[])[]}
 */
export function inThreads(entries) {
  /** @type {Map<number, M[]>} */
  const threads = new Map();
  /** @type {(M | M[])[]} */
  const out = [];
  for (const m of entries) {
    const joins = m.thread && m.thread !== firstVersion(m).message_id;
    if (!joins) {
      out.push(m);
    }
    if (m.thread) {
      const replies = threads.get(m.thread) ?? [];
      if (!threads.has(m.thread)) {
        threads.set(m.thread, replies);
        out.push(replies);
      }
      if (joins) {
        replies.push(m);
      }
    }
  }
  return out.filter((entry) => !Array.isArray(entry) || entry.length > 0);
}

/**
 * replyList draws the replies of a thread.
 * @param {number | undefined} root the id of its first message @param {Element[]} items
 */
export function replyList(root, items) {
  const label = "Replies to message " + root;
  return el(
    "li",
    { class: "thread-replies" },
    el("small", { class: "dim" }, label),
    el("ol", { class: "talk whole", "aria-label": label }, ...items),
  );
}
