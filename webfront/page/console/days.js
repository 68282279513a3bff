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

/** @param {string | null | undefined} day @param {string} clock @returns {string} what is no day stays as it is, for the server to refuse */
function moment(day, clock) {
  const t = new Date(`${day}T${clock}`);
  return Number.isNaN(t.getTime()) ? (day ?? "") : t.toISOString();
}

/** @param {string | null} [day] */
export const startOf = (day) => moment(day, "00:00");

/** @param {string | null} [day] */
export const endOf = (day) => moment(day, "23:59:59.999").replace(/\.999Z$/u, ".999999999Z");

/**
 * dayFields are the two fields of a period.
 * @param {string} since @param {string} until their names
 * @returns {import("./fields.js").Field[]}
 */
export const dayFields = (since, until) => [
  { name: since, label: "From", kind: "date", help: "Days in " + zone() },
  { name: until, label: "To", kind: "date", help: "This day included" },
];
