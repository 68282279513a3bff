// The field of the profile that says when the status ends.

import { el } from "../base/dom.js";
import { say } from "../languages/words.js";

const minute = 60_000; // milliseconds

/** @param {Date} time @returns it as the value of a field for a local date and time */
export const localValue = (time) =>
  new Date(time.getTime() - time.getTimezoneOffset() * minute).toISOString().slice(0, 16);

/**
 * endOfStatus returns the value of status_until for a choice in the form.
 * @param {string} choice never, hour, today or custom @param {string} custom a local date and time @param {Date} now
 */
export function endOfStatus(choice, custom, now) {
  const end = {
    hour: now.getTime() + 60 * minute,
    today: new Date(now).setHours(24, 0, 0, 0),
    custom: Date.parse(custom),
  }[choice];
  return end ? new Date(end).toISOString() : "";
}

/** @param {string} [until] the present end */
export function statusEndField(until) {
  const labels = {
    never: say("Never"),
    hour: say("In an hour"),
    today: say("At midnight"),
    custom: say("Date and time"),
  };
  const options = Object.entries(labels).map(([value, label]) => el("option", { value }, label));
  const choice = el("select", { id: "statusend" }, ...options);
  const custom = el("input", { type: "datetime-local", "aria-label": labels.custom, required: true });
  choice.value = until ? "custom" : "never";
  custom.min = localValue(new Date());
  custom.value = localValue(new Date(until ?? endOfStatus("today", "", new Date())));
  const first = custom.value;
  const show = () => (custom.hidden = custom.disabled = choice.value !== "custom");
  choice.addEventListener("change", show);
  show();
  const isUnchanged = () => until && choice.value === "custom" && custom.value === first;
  return {
    view: el("div", { class: "field" }, el("label", { for: choice.id }, say("End of the status")), choice, custom),
    value: () => (isUnchanged() ? until : endOfStatus(choice.value, custom.value, new Date())),
  };
}
