// The list of saved messages. Those with a reminder come first, by its time.

import { button, el, renew } from "../base/dom.js";
import { fingerprint } from "../search/hits.js";
import { icon } from "../base/icons.js";
import { empty, iconButton } from "../base/parts.js";
import { linkedCard } from "./previews.js";
import { showReminderForm } from "../reminders/reminderform.js";
import { changeSaved, entryOf, reminderText } from "./saved.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").SavedMessage & {at?: string}} Entry at: the time of its reminder
 * @typedef {import("../shell/state.js").State} State
 */

const atOnce = 20; // rows: each is a recorded read

/** @param {State} state @returns {Entry[]} */
function entries(state) {
  const reminders = state.me.preferences?.reminders ?? [];
  const saved = state.me.preferences?.saved ?? [];
  return [...reminders, ...saved.filter((one) => !entryOf(reminders, one))];
}

/** @param {State} state @returns {import("../shell/ondemand.js").Content} */
export function savedList(state) {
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
    const all = entries(state);
    const focused = [...list.children].findIndex((row) => row.contains(document.activeElement));
    const shown = all.slice(0, limit).map((entry) => {
      const message = state.linked.get(entry.room, entry.message);
      const isDue = Boolean(entryOf(state.dueReminders, entry));
      const key = JSON.stringify([entry, isDue, message === undefined, fingerprint(message)]);
      return /** @type {const} */ ([key, rows.get(key) ?? savedRow(state, entry, isDue, message)]);
    });
    rows = new Map(shown);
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
  return { view, listChanged: show, resume: () => state.linked.forgetUnlisted() };
}

/**
 * @param {State} state @param {Entry} entry @param {boolean} isDue
 * @param {import("../server/api.js").Message | null | undefined} message
 */
function savedRow(state, entry, isDue, message) {
  const instead = message === null ? say("A message that is not available") : "…";
  const card = message ? linkedCard(state, entry.room, message) : el("p", { class: "hit missing" }, instead);
  const remove = iconButton("close", say("Remove from saved"), () => changeSaved("unsave", entry));
  const row = el("li", { "data-saved": `${entry.room}/${entry.message}` }, card, remove);
  if (entry.at) {
    const done = () => changeSaved("unremind", entry);
    row.append(
      el(
        "p",
        { class: isDue ? "reminder due" : "reminder" },
        icon("clock"),
        el("span", { class: "grow" }, reminderText(entry.at)),
        message && button(say("Change the time"), () => showReminderForm(state, entry)),
        button(isDue ? say("Done") : say("Remove the reminder"), done),
      ),
    );
    card.querySelector("a.head")?.addEventListener("click", () => isDue && done()); // the user goes to the message
  }
  return row;
}
