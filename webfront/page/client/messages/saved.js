// Saved messages: the user's bookmarks, for all devices. The server keeps only their ids, and the times of reminders.

import { ask } from "../server/api.js";
import { el } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { toast } from "../base/parts.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("../server/api.js").SavedMessage} SavedMessage
 * @typedef {import("../shell/state.js").State} State
 */

const moment = new Intl.DateTimeFormat(locales, { dateStyle: "medium", timeStyle: "short" });

/**
 * @template {SavedMessage} T
 * @param {T[] | undefined} list @param {SavedMessage} wanted
 */
export const entryOf = (list, { room, message }) => list?.find((one) => one.room === room && one.message === message);

/** @param {string} at */
export const reminderText = (at) => say("Reminder: {0}", moment.format(new Date(at)));

/** @param {"save" | "unsave" | "unremind"} action @param {SavedMessage} saved */
export async function changeSaved(action, { room, message }) {
  try {
    await ask("PATCH", "/me/preferences", { [action]: { room, message } }); // the stream tells the result
    if (action !== "unremind") {
      toast(action === "save" ? say("Saved for later") : say("Removed from your saved messages"));
    }
  } catch (e) {
    toast(/** @type {Error} */ (e).message);
  }
}

/** @param {State} state @param {string} room @param {HTMLElement} view of a message @param {Message} m */
export function showSavedSign({ me: { preferences } }, room, view, m) {
  const sign = view.querySelector(":scope > .saved");
  const at = entryOf(preferences?.reminders, { room, message: m.id })?.at;
  const text = at ? reminderText(at) : entryOf(preferences?.saved, { room, message: m.id }) && say("Saved for later");
  if (sign?.textContent !== text) {
    sign?.remove();
    if (text) {
      view.querySelector("header")?.after(el("small", { class: "saved" }, icon(at ? "clock" : "bookmark"), text));
    }
  }
}
