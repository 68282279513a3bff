// Times and periods. The API has moments, and people choose days. All of them are in UTC, as on the command line,
// so that the same dates select the same messages for everybody.

/** @param {string} time in RFC 3339 */
export const spoken = (time) =>
  new Date(time).toLocaleString("en-GB", {
    day: "numeric",
    month: "short",
    year: "numeric",
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
    timeZone: "UTC",
    timeZoneName: "short",
  });

const [firstMoment, lastMoment] = ["T00:00:00Z", "T23:59:59.999999999Z"];

/** @param {string | null} [text] */
const isDay = (text) => /^\d{4}-\d\d-\d\d$/u.test(text ?? "");

/** @param {string} [text] */
const isTime = (text) => Boolean(text) && !isDay(text);

/**
 * @param {string | null} [day]
 * @returns {string} what is no day stays as it is: a time, or a mistake for the server to refuse
 */
export const startOf = (day) => (isDay(day) ? day + firstMoment : (day ?? ""));

/** @param {string | null} [day] @returns {string} what is no day stays as it is */
export const endOf = (day) => (isDay(day) ? day + lastMoment : (day ?? ""));

/**
 * periodOf is the inverse of startOf and endOf. An end that is not that of a day stays a time.
 * @param {string} [start] @param {string} [end] in RFC 3339
 * @returns {[string, string]}
 */
export const periodOf = (start = "", end = "") => [
  start.replace(/T00:00:00(?:\.0+)?Z$/u, ""),
  end.replace(lastMoment, ""),
];

/**
 * dayFields are the two fields of a period. A field asks for a time if its value is one.
 * @param {string} since @param {string} until their names @param {string[]} [ends] their values
 * @returns {import("./fields.js").Field[]}
 */
export const dayFields = (since, until, ends = []) => [
  { name: since, label: "From", kind: isTime(ends[0]) ? "time" : "date" },
  isTime(ends[1])
    ? { name: until, label: "To", kind: "time" }
    : { name: until, label: "To", kind: "date", help: "This day included." },
];

/**
 * quarter returns the first and the last day of a calendar quarter.
 * @param {Date} now @param {number} back 0: the present quarter; 1: the one before
 */
export function quarter(now, back) {
  const month = 3 * (Math.floor(now.getUTCMonth() / 3) - back);
  const day = (/** @type {number} */ inMonth, /** @type {number} */ date) =>
    new Date(Date.UTC(now.getUTCFullYear(), inMonth, date)).toISOString().slice(0, 10);
  return { since: day(month, 1), until: day(month + 3, 0) };
}
