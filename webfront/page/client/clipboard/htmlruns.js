// Reads the HTML of the clipboard as runs of text, with their links, table cells, numbers and struck words. It builds
// no elements, so nothing in the HTML is loaded or run, and it takes linear time.

import { Numbering, Striking } from "./htmlformat.js";
import { attribute, decode } from "./htmltext.js";

/**
 * @typedef {{href: string}} Anchor
 * @typedef {object} Table
 * @property {number} rows
 * @property {number} next the column of the next cell
 * @property {number[]} takenUntil for each column, the row in which a merged cell above has ended
 * @property {boolean} [layout] it contains another table, or too many columns
 * @typedef {{table: Table, row: number, column: number}} Cell
 * @typedef {import("./htmlformat.js").Item} Item
 * @typedef {{text: string, anchor?: Anchor, cell?: Cell, item?: Item, struck?: boolean}} Run
 */

const mostColumns = 100;

// Each alternative matches to its end or to the end of the text, so none is tried twice.
const tokens = /<!--[^]*?(?:-->|$)|<(\/?)([a-z!?][^\s/>]*)((?:[^>"']+|"[^"]*"?|'[^']*'?)*)>?|[^<]+|</giu;
const invisible = new Set(["script", "style", "title", "xml"]);

/** @param {Table} table @param {string} source of the cell's attributes @returns {Cell} */
function addCell(table, source) {
  const span = (/** @type {string} */ name) => Math.max(1, parseInt(attribute(source, name), 10) || 1);
  const row = Math.max(0, table.rows - 1);
  let column = table.next;
  while (table.takenUntil[column] > row) {
    column++;
  }
  table.next = column + span("colspan");
  table.layout ||= table.next > mostColumns;
  const until = row + span("rowspan");
  for (let i = column; i < Math.min(table.next, mostColumns); i++) {
    table.takenUntil[i] = until;
  }
  return { table, row, column };
}

/** @param {string} html @returns {Run[]} */
export function htmlRuns(html) {
  /** @type {Run[]} */
  const runs = [];
  /** @type {Table[]} those that are open, the innermost last */
  const tables = [];
  /** @type {Omit<Run, "text">} */
  let around = {};
  let skipped = ""; // the invisible element that is open
  let preformatted = false;
  const striking = new Striking();
  const numbering = new Numbering();
  for (const [token, closes, tag, source] of html.matchAll(tokens)) {
    const name = closes + tag?.toLowerCase();
    const table = tables.at(-1);
    if (tag && !skipped) {
      striking.follow(name, source);
      numbering.follow(name, source);
    }
    if (skipped) {
      skipped = name === "/" + skipped ? "" : skipped;
    } else if (!tag) {
      const text = token.startsWith("<!--") ? "" : decode(token);
      runs.push({ text, ...around, item: preformatted ? undefined : numbering.item, struck: striking.active });
    } else if (invisible.has(name)) {
      skipped = name;
    } else if (name === "pre" || name === "/pre") {
      preformatted = !closes;
    } else if (name === "a" || name === "/a") {
      around.anchor = closes || preformatted ? undefined : { href: attribute(source, "href").trim() };
    } else if (name === "table") {
      if (table) {
        table.layout = true;
      }
      tables.push({ rows: 0, next: 0, takenUntil: [] });
      around = {};
    } else if (name === "/table") {
      tables.pop();
      around = {};
    } else if (table && name === "tr") {
      table.rows++;
      table.next = 0;
    } else if (table && (name === "td" || name === "th")) {
      around = { cell: addCell(table, source) };
    }
  }
  return runs;
}
