// Saved messages: the user's bookmarks, for all devices. The server keeps only their ids.

import { ask } from "../server/api.js";
import { button, el, renew } from "../base/dom.js";
import { fingerprint } from "../search/hits.js";
import { icon } from "../base/icons.js";
import { empty, iconButton, toast } from "../base/parts.js";
import { linkedCard } from "./previews.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Message} Message @typedef {import("../shell/state.js").State} State */

const atOnce = 20; // rows: each is a recorded read

/** @param {State} state */
const bookmarks = (state) => state.me.preferences?.saved ?? [];

/** @param {State} state @param {string} room @param {number} id */
const isSaved = (state, room, id) => bookmarks(state).some((saved) => saved.room === room && saved.message === id);

/** @param {"save" | "unsave"} action @param {string} room @param {number} message */
async function change(action, room, message) {
  try {
    await ask("PATCH", "/me/preferences", { [action]: { room, message } }); // the stream tells the result
    toast(action === "save" ? say("Saved for later") : say("Removed from your saved messages"));
  } catch (e) {
    toast(/** @type {Error} */ (e).message);
  }
}

/**
 * @param {State} state
 * @param {import("../server/api.js").Room} room
 * @param {Message} m
 * @returns {import("../base/parts.js").Item}
 */
export function saveItem(state, room, m) {
  if (isSaved(state, room.id, m.id)) {
    return { name: say("Remove from saved"), icon: "bookmark", run: () => change("unsave", room.id, m.id) };
  }
  const kept = room.history && !m.erased && !m.withdrawn;
  return kept && { name: say("Save for later"), icon: "bookmark", run: () => change("save", room.id, m.id) };
}

/** @param {State} state @param {string} room @param {HTMLElement} view of a message @param {Message} m */
export function showSavedSign(state, room, view, m) {
  const sign = view.querySelector(":scope > .saved");
  if (!isSaved(state, room, m.id)) {
    sign?.remove();
  } else if (!sign) {
    view.querySelector("header")?.after(el("small", { class: "saved" }, icon("bookmark"), say("Saved for later")));
  }
}

/** @param {State} state @returns {import("../shell/frame.js").View} */
export function savedView(state) {
  const list = el("ul", { class: "hits removable", tabindex: "-1", "aria-label": say("Saved messages") });
  const none = empty("bookmark", say("No saved messages"), say("Choose “Save for later” in the menu of a message."));
  const more = button(say("More"), () => {
    limit += atOnce;
    list.querySelector("li:last-child > button")?.closest("button")?.focus(); // this button may go
    show();
  });
  let limit = atOnce;
  /** @type {Map<string, HTMLElement>} the rows by what they show */
  let rows = new Map();
  const show = () => {
    const all = bookmarks(state);
    const focused = [...list.children].findIndex((row) => row.contains(document.activeElement));
    const entries = all.slice(0, limit).map(({ room, message: id }) => {
      const message = state.linked.get(room, id);
      const key = JSON.stringify([room, id, message === undefined, fingerprint(message)]);
      return /** @type {const} */ ([key, rows.get(key) ?? savedRow(state, room, id, message)]);
    });
    rows = new Map(entries);
    renew(list, ...rows.values());
    none.hidden = all.length > 0;
    more.hidden = all.length <= limit;
    if (focused >= 0 && !list.contains(document.activeElement)) {
      const row = list.children[Math.min(focused, list.children.length - 1)];
      (row?.querySelector("a") ?? list).focus();
    }
  };
  state.linked.forgetUnlisted();
  show();
  const view = el("div", { class: "found" }, list, more, none);
  return {
    title: say("Saved messages"),
    icon: "bookmark",
    view,
    listChanged: show,
    resume: () => state.linked.forgetUnlisted(),
  };
}

/** @param {State} state @param {string} room @param {number} id @param {Message | null | undefined} message */
function savedRow(state, room, id, message) {
  const instead = message === null ? say("A message that is not available") : "…";
  const card = message ? linkedCard(state, room, message) : el("p", { class: "hit missing" }, instead);
  const remove = iconButton("close", say("Remove from saved"), () => change("unsave", room, id));
  return el("li", { "data-saved": `${room}/${id}` }, card, remove);
}
