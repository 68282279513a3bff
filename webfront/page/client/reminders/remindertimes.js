// The times that the form for a reminder offers, and when reminders are silent.

const minute = 60_000; // milliseconds
const morningHour = 9;

/** @param {Date} now @param {number} days from today */
const morning = (now, days) => new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, morningHour);

/** @param {Date} now @returns {Record<string, Date>} by choice */
export const reminderTimes = (now) => ({
  soon: new Date(now.getTime() + 20 * minute),
  hour: new Date(now.getTime() + 60 * minute),
  later: new Date(now.getTime() + 180 * minute),
  tomorrow: morning(now, 1),
  monday: morning(now, 7 - ((now.getDay() + 6) % 7)),
});

/**
 * isPaused reports whether Do not disturb or quiet hours apply, as presence.DoNotDisturb does in the server.
 * @param {import("../server/api.js").Preferences} preferences @param {Date} now
 */
export function isPaused({ do_not_disturb_until: until = "", quiet_hours: hours }, now) {
  if (Date.parse(until) > now.getTime()) {
    return true;
  }
  if (!hours) {
    return false;
  }
  const time = now.toLocaleTimeString("en-GB", { timeZone: hours.zone, timeStyle: "short" });
  return hours.from < hours.to ? hours.from <= time && time < hours.to : hours.from <= time || time < hours.to;
}
