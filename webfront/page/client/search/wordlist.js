// Lists of words as people type and paste them, for My words and for topic feeds.

const phrase = /["“„«][^"“”»\n]*["“”»]/u;
const number = /(?<![\p{L}\p{N}])\d{1,3}(?:,\d{1,3})+(?![\p{L}\p{N}])/u; // such as 1,000 or 2,5
const separator = /[\r\n\t,;،؛、，；]/u;
const or = /(?<![^\s,;"”»])OR(?![^\s,;"“„«])/u;
const token = new RegExp(`${phrase.source}|${number.source}|(${separator.source}|${or.source})|.`, "gsu");
const quotedCell = /(?<![^\t\n])"((?:[^"\n]|"")*\n(?:[^"]|"")*)"(?![^\t\r\n])/gu;

/** @param {string} text @returns it without the quotes that spreadsheets put around a cell of several lines */
const unquoteCells = (text) => text.replace(quotedCell, (_, cell) => cell.replaceAll('""', '"'));

/**
 * split returns the entries of a list. Lines, tabs, commas, semicolons and OR separate them, except within quotes.
 * @param {string} text
 */
function split(text) {
  const entries = [""];
  let onlyOr = true;
  for (const [part, separates] of unquoteCells(text).matchAll(token)) {
    if (separates) {
      entries.push("");
      onlyOr &&= separates === "OR";
    } else {
      entries[entries.length - 1] += part;
    }
  }
  return { entries: entries.map((entry) => entry.trim().replace(/\s+/gu, " ")).filter(Boolean), onlyOr };
}

/** @param {string} text @returns its words and phrases, without their quotes */
export const parseWords = (text) =>
  split(text).entries.map((entry) => (entry.match(phrase)?.[0] === entry ? entry.slice(1, -1) : entry));

/** @param {string[]} words @returns a text from which parseWords gets them again */
export const formatWords = (words) =>
  words.map((word) => (split(word).entries[0] === word ? word : `"${word}"`)).join(", ");

/** @param {string} entry @returns whether it has quotes, a filter, an operator, or a bracket that it does not close */
const usesSyntax = (entry) => /["“„«():]|\b(?:AND|NOT)\b/u.test(entry.replace(/\([^()"]*\)/gu, ""));

/**
 * listAsQuery returns the search for any entry of a list. An entry of several words is a phrase. A text that is no list
 * stays as it is.
 * @param {string} text
 * @param {boolean} [wasSearch] the text began as a search, in which OR makes no phrases
 */
export function listAsQuery(text, wasSearch = false) {
  const { entries, onlyOr } = split(text.trim());
  const term = (/** @type {string} */ entry) => (entry.includes(" ") && !usesSyntax(entry) ? `"${entry}"` : entry);
  const isSearch = onlyOr && (wasSearch || entries.length < 2 || entries.some(usesSyntax));
  return isSearch ? text.trim() : entries.map(term).join(" OR ");
}
