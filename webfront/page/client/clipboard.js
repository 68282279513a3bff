// What pasted content becomes in the box: cells a table, and links markup with their address. All words come from the
// plain text of the clipboard. Its HTML says only where links and cells are.

import { htmlRuns, mostColumns } from "./htmlruns.js";

/**
 * @typedef {import("./htmlruns.js").Run & {from: number, to: number}} Located from is -1 if the plain text lacks it
 * @typedef {{from: number, to: number, text: string}} Replacement of a part of the plain text
 */

const longest = 2_000_000; // characters: longer HTML is ignored, and a longer text stays as it is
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

/** @param {string} url @returns {string} what is the same in the ways to write an address in a sentence */
const essence = (url) => url.replace(/^(?:https?:\/\/|mailto:)|[/.,;)]{1,3}$/giu, "");

/**
 * linksOf returns the markup for the links whose address the text does not show. A link whose label is not in the text
 * comes after the text.
 * @param {string} text @param {Located[]} runs @returns {(Replacement & {cell?: import("./htmlruns.js").Cell})[]}
 */
function linksOf(text, runs) {
  const words = text.split(/[\s<>]+/u);
  const shown = new Set(words.filter((word) => /^https?:|^www\.|@/iu.test(word)).map(essence));
  const links = [];
  for (const [{ href }, parts] of groupBy(runs, (run) => run.anchor)) {
    const url = address(href);
    if (!url || shown.has(essence(href))) {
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

/** @param {string} cell */
const isNumber = (cell) => /\d/u.test(cell) && /^[\d\s.,'’%()+−\p{Sc}-]+$/u.test(cell);

/** @param {string[][]} rows of equal length @returns {string} a table whose first row is the header */
function pipeTable(rows) {
  const [header, ...body] = rows.map((row) => row.map((cell) => cell.replace(/\s+/gu, " ").trim()));
  const delimiters = header.map((_, column) => {
    const values = body.map((row) => row[column]).filter(Boolean);
    return values.length > 0 && values.every(isNumber) ? "---:" : "---";
  });
  const line = (/** @type {string[]} */ row) => "| " + row.map((c) => c.replaceAll("|", "\\|")).join(" | ") + " |";
  return [header, delimiters, ...body].map(line).join("\n");
}

/**
 * tabSeparated reads cells as spreadsheets copy them: a cell with a line break or a tab is in quotation marks.
 * @param {string} text @returns {string[][] | null} null: the text is no rectangle of cells, or is indented code
 */
function tabSeparated(text) {
  /** @type {string[][]} */
  const rows = [[]];
  const cells = /"(?=[^"\t\n]*(?:""[^"\t\n]*)*[\t\n])([^"]*(?:""[^"]*)*)"([\t\n])|([^\t\n]*)([\t\n])/guy;
  for (const [, quoted, afterQuoted, bare, afterBare] of (text + "\n").matchAll(cells)) {
    rows[rows.length - 1].push(quoted?.replaceAll('""', '"') ?? bare);
    if ((afterQuoted ?? afterBare) === "\n") {
      rows.push([]);
    }
  }
  const filled = rows.filter((row) => row.length > 1 || row[0]);
  const width = filled[0]?.length ?? 0;
  const rectangle = width > 1 && width <= mostColumns && filled.every((row) => row.length === width);
  return rectangle && filled.length > 1 && filled.some((row) => row[0].trim()) ? filled : null;
}

/**
 * tableOf returns the markup for a table of the HTML.
 * @param {string} text @param {Located[]} runs of its cells @param {Map<unknown, Replacement[]>} links by cell
 * @returns {Replacement | null} null: it has only one column, or the plain text has other words
 */
function tableOf(text, runs, links) {
  const follows = (/** @type {Located} */ run, /** @type {number} */ i) =>
    run.from >= 0 && (i === 0 || text.slice(runs[i - 1].to, run.from).trim() === "");
  const columns = new Set(runs.map((run) => run.cell?.column ?? 0));
  if (columns.size < 2 || !runs.every(follows)) {
    return null;
  }
  const width = Math.max(...columns) + 1;
  /** @type {Map<number, string[]>} */
  const rows = new Map();
  for (const [cell, parts] of groupBy(runs, (run) => run.cell)) {
    const row = rows.get(cell.row) ?? Array(width).fill("");
    row[cell.column] = replaced(text, links.get(cell) ?? [], parts[0].from, parts[parts.length - 1].to);
    rows.set(cell.row, row);
  }
  return { from: runs[0].from, to: runs[runs.length - 1].to, text: pipeTable([...rows.values()]) };
}

/**
 * apart returns a block with the line breaks that set it apart from the texts around it.
 * @param {string} before @param {string} block @param {string} after @param {number} breaks on each side
 */
export function apart(before, block, after, breaks) {
  const missing = (/** @type {string} */ present) => "\n".repeat(breaks - present.length);
  const above = before ? missing(/\n*$/u.exec(before.slice(-breaks))?.[0] ?? "") : "";
  return above + block + missing(/^\n*/u.exec(after.slice(0, breaks))?.[0] ?? "");
}

/**
 * markupOf returns what is to be written for the content of the clipboard.
 * @param {string} text with \n at the ends of lines @param {string} html
 * @returns {{text: string, table: boolean}} table: the text contains one
 */
export function markupOf(text, html) {
  const runs = html && Math.max(html.length, text.length) <= longest ? locate(text, html) : [];
  const links = linksOf(text, runs);
  const cells = text.length <= longest && tabSeparated(replaced(text, links));
  if (cells) {
    return { text: pipeTable(cells), table: true };
  }
  const linksByCell = groupBy(links, (link) => link.cell);
  const tables = new Map();
  for (const [table, parts] of groupBy(runs, (run) => run.cell?.table)) {
    const markup = !table.layout && tableOf(text, parts, linksByCell);
    if (markup) {
      const before = text.slice(Math.max(0, markup.from - 2), markup.from);
      tables.set(table, { ...markup, text: apart(before, markup.text, text.slice(markup.to, markup.to + 2), 2) });
    }
  }
  const outside = links.filter((link) => !tables.has(link.cell?.table));
  const replacements = [...tables.values(), ...outside].sort((a, b) => a.from - b.from);
  const markup = replaced(text, replacements);
  return { text: tables.size > 0 ? markup.trim() : markup, table: tables.size > 0 };
}

/** @param {string} text @returns {boolean} whether it has several lines, or looks like a line of a log */
export const mayBeCode = (text) => /\n|\d:\d\d:\d\d|\b(?:DEBUG|INFO|WARN|ERROR|FATAL)/u.test(text.trim());

/** @param {string} text @returns {string} a block of code, whose fences are longer than any backticks in the text */
export function fenced(text) {
  const backticks = (text.match(/`+/gu) ?? []).reduce((most, run) => Math.max(most, run.length), 2);
  const fence = "`".repeat(backticks + 1);
  return `${fence}\n${text.replace(/^\n+/u, "").trimEnd()}\n${fence}`;
}
