// Below a message with links to other messages, those messages: for a user who may read them.

import { el } from "../base/dom.js";
import { fingerprint, messageCard } from "../search/hits.js";
import { linksToMessages } from "./linked.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Message} Message @typedef {import("../shell/state.js").State} State */

const mostPreviews = 3; // of one message
const pollEvery = 5000; // milliseconds

/** @type {WeakMap<Element, string>} describes the previews in the view of a message */
const shown = new WeakMap();

/**
 * linkedCard draws a message that LinkedMessages has read.
 * @param {State} state @param {string} room @param {Message} message
 */
export function linkedCard(state, room, message) {
  const look = { room: state.rooms.get(room), me: state.me.address };
  const card = messageCard({ room, name: state.linked.roomName(room), message }, look);
  card.dataset.linked = room;
  return card;
}

/**
 * showPreviews brings the previews in the view of a message up to date, and reports whether they have changed.
 * @param {State} state @param {HTMLElement} view @param {Message} m
 */
export function showPreviews(state, view, m) {
  const links = m.erased || m.withdrawn ? [] : linksToMessages(m).slice(0, mostPreviews);
  if (links.length === 0) {
    return false; // a message whose text changes gets a new view
  }
  const readable = links.flatMap(({ room, id }) => {
    const message = room === state.current ? state.line?.related.message(id) : state.linked.get(room, id);
    return message ? { room, message } : [];
  });
  const now = JSON.stringify(readable.map(({ room, message }) => [room, fingerprint(message)]));
  if (now === shown.get(view)) {
    return false;
  }
  shown.set(view, now);
  const old = view.querySelector(":scope > .previews");
  if (old?.contains(document.activeElement)) {
    view.focus({ preventScroll: true });
  }
  old?.remove();
  if (readable.length > 0) {
    const cards = readable.map(({ room, message }) => linkedCard(state, room, message));
    const previews = el("div", { class: "previews", role: "group", "aria-label": say("Linked messages") }, ...cards);
    [...view.querySelectorAll(":scope > :is(p, .text, .long, .edited, .replaced, .files)")].at(-1)?.after(previews);
  }
  return true;
}

/** @param {State} state @param {AbortSignal} signal ends it */
export function pollLinkedMessages(state, signal) {
  const onScreen = (/** @type {Element} */ card) => {
    const { top, bottom } = card.getBoundingClientRect();
    return bottom > 0 && top < innerHeight;
  };
  const poll = () => {
    const cards = document.hidden ? [] : [...document.querySelectorAll("[data-linked]")];
    state.linked.poll(cards.filter(onScreen).map((card) => card.getAttribute("data-linked") ?? ""));
  };
  const timer = setInterval(poll, pollEvery);
  document.addEventListener("visibilitychange", poll, { signal });
  signal.addEventListener("abort", () => {
    clearInterval(timer);
    state.linked.redraw = () => {}; // nothing is drawn, so nothing is read again
  });
}
