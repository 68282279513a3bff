// The form that sets the time of a reminder.

import { choices, form, prefer } from "../account/forms.js";
import { localValue } from "../account/statusend.js";
import { el } from "../base/dom.js";
import { toast } from "../base/parts.js";
import { entryOf, reminderText } from "../messages/saved.js";
import { reminderTimes } from "./remindertimes.js";
import { locales, say } from "../languages/words.js";

// The server's limits.
const mostReminders = 50;
const furthest = 365 * 24 * 3600_000; // milliseconds

const dayAndClock = new Intl.DateTimeFormat(locales, { weekday: "long", hour: "numeric", minute: "2-digit" });

/** @param {import("../shell/state.js").State} state @param {import("../server/api.js").SavedMessage} saved */
export function showReminderForm(state, { room, message }) {
  const now = new Date();
  const times = reminderTimes(now);
  const labels = {
    soon: say("In 20 minutes"),
    hour: say("In an hour"),
    later: say("In 3 hours"),
    tomorrow: dayAndClock.format(times.tomorrow),
    ...(times.monday > times.tomorrow && { monday: dayAndClock.format(times.monday) }),
    custom: say("Date and time"),
  };
  const choice = choices(say("When"), "reminder", labels, "hour");
  const range = { min: localValue(now), max: localValue(new Date(now.getTime() + furthest)) };
  const attributes = { type: "datetime-local", "aria-label": labels.custom, required: true, ...range };
  const custom = el("input", { ...attributes, value: localValue(times.tomorrow) });
  const showCustom = () => (custom.hidden = custom.disabled = choice.value() !== "custom");
  choice.view.addEventListener("change", showCustom);
  showCustom();
  form(say("Remind me"), [choice.view, custom], async () => {
    const reminders = state.me.preferences?.reminders ?? [];
    if (reminders.length >= mostReminders && !entryOf(reminders, { room, message })) {
      throw new Error(say("You can have at most {0} reminders. Remove one under Saved messages.", mostReminders));
    }
    const at = (reminderTimes(new Date())[choice.value()] ?? new Date(custom.value)).toISOString();
    await prefer(state, { remind: { room, message, at } });
    toast(reminderText(at));
  });
}
