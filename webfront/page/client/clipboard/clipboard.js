// What pasted content becomes in the box: cells a table, and links markup with their address. All words come from the
// plain text of the clipboard. Its HTML says only where links, cells, numbers and struck words are.

import { mostBackticks, pipeTable, tabSeparated } from "./cells.js";
import { htmlRuns } from "./htmlruns.js";
import { withMarkup } from "./pastedmarkup.js";

/**
 * @typedef {import("./htmlruns.js").Run & {from: number, to: number}} Located from is -1 if the plain text lacks it
 * @typedef {{from: number, to: number, text: string}} Replacement of a part of the plain text
 * @typedef {import("./cells.js").Cells & {from: number, to: number, links: Replacement[]}} Grid cells in the plain text
 */

const longest = 2_000_000; // characters: longer HTML is ignored, and a longer text stays as it is
const mostCells = 1500; // the server draws 4,000 spans of a message. A cell takes two, a row one, and a link four
const mostSkipped = 1000; // characters of the plain text between two runs, such as the numbers of a list

const withoutBlanks = (/** @type {string} */ text) => text.replace(/\s+/gu, "");

/**
 * locate finds the runs of the HTML in the plain text, in their order. Blanks do not count.
 * @param {string} text @param {string} html @returns {Located[]}
 */
function locate(text, html) {
  const dense = withoutBlanks(text);
  /** @type {number[]} for each character of dense, its index in text */
  const places = [];
  for (const { 0: word, index = 0 } of text.matchAll(/\S+/gu)) {
    for (let i = 0; i < word.length; i++) {
      places.push(index + i);
    }
  }
  let cursor = 0;
  return htmlRuns(html).flatMap((run) => {
    const sought = withoutBlanks(run.text);
    if (!sought) {
      return [];
    }
    const skipped = dense.slice(cursor, cursor + mostSkipped + sought.length).indexOf(sought);
    if (skipped < 0) {
      return { ...run, from: -1, to: -1 };
    }
    cursor += skipped + sought.length;
    return { ...run, from: places[cursor - sought.length], to: places[cursor - 1] + 1 };
  });
}

/** @template T, K @param {T[]} all @param {(item: T) => K | undefined} keyOf @returns {Map<K, T[]>} */
function groupBy(all, keyOf) {
  const groups = new Map();
  for (const item of all) {
    const key = keyOf(item);
    if (key) {
      groups.set(key, groups.get(key) ?? []);
      groups.get(key).push(item);
    }
  }
  return groups;
}

/** @param {string} text @param {Replacement[]} replacements in their order @param {number} from @param {number} to */
function replaced(text, replacements, from = 0, to = text.length) {
  const parts = replacements.map((r, i) => text.slice(replacements[i - 1]?.to ?? from, r.from) + r.text);
  return parts.join("") + text.slice(replacements.at(-1)?.to ?? from, to);
}

/** @param {string} href @returns {string} an address that markup can contain; empty if no link may lead there */
function address(href) {
  if (!/^(?:https?:\/\/|mailto:|sip:)\S/iu.test(href)) {
    return "";
  }
  const escaped = href.replace(/[\s<>"`|\\\p{Cc}\p{Cf}]/gu, encodeURIComponent);
  const balanced = !/[()]/u.test(escaped.replace(/\([^()]*\)/gu, ""));
  return balanced ? escaped : escaped.replaceAll("(", "%28").replaceAll(")", "%29");
}

/** @param {string} url @returns {string} without its scheme, and without punctuation at its end */
const comparableAddress = (url) => url.replace(/^(?:https?:\/\/|mailto:)|[/.,;)]{1,3}$/giu, "");

/**
 * linksOf returns the markup for the links whose address the text does not show. A link whose label is not in the text
 * comes after the text.
 * @param {string} text @param {Located[]} runs @returns {(Replacement & {cell?: import("./htmlruns.js").Cell})[]}
 */
function linksOf(text, runs) {
  const words = text.split(/[\s<>]+|~~/u);
  const shown = new Set(words.filter((word) => /^https?:|^www\.|@/iu.test(word)).map(comparableAddress));
  const links = [];
  for (const [{ href }, parts] of groupBy(runs, (run) => run.anchor)) {
    const url = address(href);
    if (!url || shown.has(comparableAddress(href))) {
      continue;
    }
    const found = parts.filter((part) => part.from >= 0);
    if (found.length === 0) {
      links.push({ from: text.length, to: text.length, text: ` <${url}>` });
      continue;
    }
    const { from, cell } = found[0];
    const { to } = found[found.length - 1];
    const label = text.slice(from, to);
    const unfit = /[[\]`\n\t]|:\/\/|^www\.|\\$/u.test(label);
    links.push({ from, to, cell, text: unfit ? `${label} <${url}> ` : `[${label}](${url})` });
  }
  return links.sort((a, b) => a.from - b.from);
}

/**
 * gridOf finds a table of the HTML in the plain text.
 * @param {string} text @param {Located[]} runs of its cells @param {Map<unknown, Replacement[]>} linksByCell
 * @returns {Grid | null} null: it has only one column, or the plain text has other words
 */
function gridOf(text, runs, linksByCell) {
  const follows = (/** @type {Located} */ run, /** @type {number} */ i) =>
    run.from >= 0 && (i === 0 || text.slice(runs[i - 1].to, run.from).trim() === "");
  const columns = new Set(runs.map((run) => run.cell?.column ?? 0));
  if (columns.size < 2 || !runs.every(follows)) {
    return null;
  }
  /** @type {Map<number, string[]>} */
  const rows = new Map();
  const cells = groupBy(runs, (run) => run.cell);
  for (const [cell, parts] of cells) {
    const row = rows.get(cell.row) ?? [];
    row[cell.column] = replaced(text, linksByCell.get(cell) ?? [], parts[0].from, parts[parts.length - 1].to);
    rows.set(cell.row, row);
  }
  const links = [...cells.keys()].flatMap((cell) => linksByCell.get(cell) ?? []);
  const width = Math.max(...columns) + 1;
  return { from: runs[0].from, to: runs[runs.length - 1].to, rows: [...rows.values()], width, links };
}

/**
 * gridsOf returns the tables of the HTML, or else the whole text if that consists of cells. The HTML goes first, since
 * a browser copies a line break in a cell like the end of a row.
 * @param {string} text @param {Located[]} runs @param {ReturnType<typeof linksOf>} links @returns {Grid[]}
 */
function gridsOf(text, runs, links) {
  const linksByCell = groupBy(links, (link) => link.cell);
  const tables = [...groupBy(runs, (run) => run.cell?.table)].filter(([table]) => !table.layout);
  const grids = tables.flatMap(([, parts]) => gridOf(text, parts, linksByCell) ?? []);
  const cells = grids.length === 0 && text.length <= longest && tabSeparated(replaced(text, links));
  return cells ? [{ ...cells, from: 0, to: text.length, links }] : grids;
}

/**
 * padBlock returns a block with the line breaks that set it apart from the texts around it.
 * @param {string} before @param {string} block @param {string} after @param {number} breaks on each side
 */
export function padBlock(before, block, after, breaks) {
  const missing = (/** @type {string} */ present) => "\n".repeat(breaks - present.length);
  const above = before ? missing(/\n*$/u.exec(before.slice(-breaks))?.[0] ?? "") : "";
  return above + block + missing(/^\n*/u.exec(after.slice(0, breaks))?.[0] ?? "");
}

/** @param {string} text @param {Grid[]} grids @param {Replacement[]} links @returns {string} the text with both */
function withTables(text, grids, links) {
  const tables = grids.map(({ from, to, ...cells }) => {
    const before = text.slice(Math.max(0, from - 2), from);
    return { from, to, text: padBlock(before, pipeTable(cells), text.slice(to, to + 2), 2) };
  });
  const inTables = new Set(grids.flatMap((grid) => grid.links));
  const replacements = [...tables, ...links.filter((link) => !inTables.has(link))].sort((a, b) => a.from - b.from);
  return replaced(text, replacements).trim();
}

/**
 * markupOf returns what is to be written for the content of the clipboard. Cells stay as they are if no message could
 * show them as a table.
 * @param {string} plain with \n at the ends of lines @param {string} html @param {number} mostBytes of a message
 * @returns {{text: string, cells: "none" | "table" | "too many"}}
 */
export function markupOf(plain, html, mostBytes) {
  const located = html && Math.max(html.length, plain.length) <= longest ? locate(plain, html) : [];
  const { text, runs } = withMarkup(plain, located);
  const links = linksOf(text, runs);
  const grids = gridsOf(text, runs, links);
  const count = grids.reduce((sum, grid) => sum + grid.rows.length * grid.width + 2 * grid.links.length, 0);
  const markup = count > 0 && count <= mostCells && withTables(text, grids, links);
  if (markup && new TextEncoder().encode(markup).length <= mostBytes) {
    return { text: markup, cells: "table" };
  }
  return { text: replaced(text, links), cells: count > 0 ? "too many" : "none" };
}

/** @param {string} text @returns {boolean} whether it has several lines, or looks like a line of a log */
export const mayBeCode = (text) => /\n|\d:\d\d:\d\d|\b(?:DEBUG|INFO|WARN|ERROR|FATAL)/u.test(text.trim());

/** @param {string} text @returns {string} a block of code, whose fences are longer than any backticks in the text */
export function fenced(text) {
  const fence = "`".repeat(Math.max(3, mostBackticks(text) + 1));
  return `${fence}\n${text.replace(/^\n+/u, "").trimEnd()}\n${fence}`;
}
