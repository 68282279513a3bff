// Times and periods in the user's time zone. The API has moments, and people choose days.

/** @returns {string} such as "Europe/Berlin" */
export const zone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {string} time in RFC 3339 */
export const spoken = (time) =>
  new Date(time).toLocaleString("en-GB", {
    day: "numeric",
    month: "short",
    year: "numeric",
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
    timeZoneName: "short",
  });

/** @param {string | undefined} time in RFC 3339 @returns {string} its day, as a field of the type date has it */
export function dayOf(time) {
  const t = new Date(time ?? "");
  return Number.isNaN(t.getTime()) ? "" : new Date(t.getTime() - t.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
}

/** @param {string | null} [day] @returns {string} what is no day stays as it is, for the server to refuse */
export function startOf(day) {
  const start = new Date(`${day}T00:00`);
  return Number.isNaN(start.getTime()) ? (day ?? "") : start.toISOString();
}

/**
 * endOf returns the last moment before the next day begins. 23:59 comes twice where the clocks go back at midnight.
 * @param {string | null} [day] @returns {string} what is no day stays as it is, for the server to refuse
 */
export function endOf(day) {
  const nextDay = new Date(`${day}T00:00`).setHours(24, 0, 0, 0);
  return Number.isNaN(nextDay) ? (day ?? "") : new Date(nextDay - 1).toISOString().replace(/Z$/u, "999999Z");
}

/**
 * dayFields are the two fields of a period.
 * @param {string} since @param {string} until their names
 * @returns {import("./fields.js").Field[]}
 */
export const dayFields = (since, until) => [
  { name: since, label: "From", kind: "date", help: "Days in " + zone() },
  { name: until, label: "To", kind: "date", help: "This day included" },
];
