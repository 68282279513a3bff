// Above a reply in a list of messages stands the first message of its thread.

import { el, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { excerpt } from "../markup/spans.js";
import { accountBadge } from "../people/partners.js";
import { say } from "../languages/words.js";

/** @type {import("../messages/linked.js").LinkedMessages | null} of the user who is signed in */
let source = null;

/** @param {import("../messages/linked.js").LinkedMessages} linked reads the questions from now on */
export function readQuestionsFrom(linked) {
  source = linked;
}

/** @param {HTMLElement} view */
function drawQuestion(view) {
  const question = source?.get(view.dataset.room ?? "", Number(view.dataset.question));
  const head = [icon("reply"), el("span", { class: "unseen" }, say("Reply to") + " ")];
  if (question && !question.erased && !question.withdrawn) {
    const words = question.title || excerpt(question) || question.files?.[0]?.name;
    const author = [el("bdi", {}, question.by.name), accountBadge(question.by) ?? []].flat();
    const edited = question.edited ? [el("span", { class: "badge warn" }, say("Edited"))] : [];
    renew(view, ...head, ...author, el("bdi", { class: "cut" }, words), ...edited);
  } else {
    renew(
      view,
      ...head,
      el("i", { class: "cut" }, question === undefined ? "…" : say("A message that is not available")),
    );
  }
}

/** @param {string} room @param {{reply_to?: number, thread?: number}} m @returns the line above it, if it is a reply */
export function questionView(room, m) {
  if (!m.reply_to) {
    return null;
  }
  const view = el("div", { class: "question", "data-room": room, "data-question": m.thread ?? m.reply_to });
  drawQuestion(view);
  return view;
}

/** redrawQuestions follows the messages that were read, edited or removed. */
export function redrawQuestions() {
  for (const view of document.querySelectorAll("[data-question]")) {
    drawQuestion(/** @type {HTMLElement} */ (view));
  }
}
