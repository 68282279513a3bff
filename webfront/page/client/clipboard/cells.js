// Cells as spreadsheets copy them, and as the markup of a table.

/** @typedef {{rows: string[][], width: number}} Cells a row may lack some of its cells */

/** @param {string} cell */
const isNumber = (cell) => /\d/u.test(cell) && /^[\d\s.,'’%()+−\p{Sc}-]+$/u.test(cell);

/** @param {string} text @returns {number} the length of its longest run of backticks */
export const mostBackticks = (text) => (text.match(/`+/gu) ?? []).reduce((most, run) => Math.max(most, run.length), 0);

/** @param {string} cell @returns {boolean} whether the server would look for the end of its code in the next cells */
function opensCode(cell) {
  let open = 0;
  for (const { 0: run, index = 0 } of cell.matchAll(/`+/gu)) {
    const apostrophe = run.length < 3 && /\p{LC}\p{M}*$/u.test(cell.slice(Math.max(0, index - 8), index));
    if (open === 0 && !apostrophe) {
      open = run.length;
    } else if (open === run.length) {
      open = 0;
    }
  }
  return open > 0;
}

/** @param {string} cell @returns {string} its text in one line. Figures in two lines do not become one figure */
function oneLine(cell) {
  const text = cell.trim();
  return text.replace(/\s+/gu, (blank, at) => {
    const figures = /\d/u.test(text[at - 1]) && /\d/u.test(text[at + blank.length]);
    return figures && /[\n\t]/u.test(blank) ? "; " : " ";
  });
}

/** @param {string} cell of one line @returns {string} markup that stays within its column */
function cellMarkup(cell) {
  const escaped = cell.replaceAll("|", "\\|");
  if (!opensCode(cell)) {
    return escaped;
  }
  const backticks = "`".repeat(mostBackticks(cell) + 1);
  const padding = cell.startsWith("`") || cell.endsWith("`") ? " " : "";
  return backticks + padding + escaped + padding + backticks;
}

/** @param {Cells} cells @returns {string} a table whose first row is the header */
export function pipeTable({ rows, width }) {
  const [header, ...body] = rows.map((row) => Array.from({ length: width }, (_, column) => oneLine(row[column] ?? "")));
  const delimiters = header.map((_, column) => {
    const values = body.map((row) => row[column]).filter(Boolean);
    return values.length > 0 && values.every(isNumber) ? "---:" : "---";
  });
  return [header, delimiters, ...body].map((row) => "| " + row.map(cellMarkup).join(" | ") + " |").join("\n");
}

/**
 * tabSeparated reads cells as spreadsheets copy them: a cell with a line break or a tab is in quotation marks.
 * @param {string} text @returns {Cells | null} null: the text is no rectangle of cells, or is indented code
 */
export function tabSeparated(text) {
  /** @type {string[][]} */
  const all = [[]];
  const cells = /"(?=[^"\t\n]*(?:""[^"\t\n]*)*[\t\n])([^"]*(?:""[^"]*)*)"([\t\n])|([^\t\n]*)([\t\n])/guy;
  for (const [, quoted, afterQuoted, bare, afterBare] of (text + "\n").matchAll(cells)) {
    all[all.length - 1].push(quoted?.replaceAll('""', '"') ?? bare);
    if ((afterQuoted ?? afterBare) === "\n") {
      all.push([]);
    }
  }
  const rows = all.filter((row) => row.length > 1 || row[0]);
  const width = rows[0]?.length ?? 0;
  const rectangle = width > 1 && rows.length > 1 && rows.every((row) => row.length === width);
  return rectangle && rows.some((row) => row[0].trim()) ? { rows, width } : null;
}
