// Adds to a pasted text what only its HTML shows, and what changes its meaning: struck words and the numbers of lists.

import { strikeLines } from "./copiedtext.js";

/** @typedef {import("./clipboard.js").Located} Located */

/**
 * joinStruck joins struck runs that follow each other, so that they get one pair of marks.
 * @param {string} text @param {Located[]} runs
 */
function joinStruck(text, runs) {
  /** @type {Located[]} */
  const joined = [];
  for (const run of runs) {
    const last = joined.at(-1);
    const alike = last?.struck && run.struck && last.anchor === run.anchor && last.cell === run.cell;
    if (alike && last.item === run.item && last.from >= 0 && run.from >= 0 && !text.slice(last.to, run.from).trim()) {
      joined[joined.length - 1] = { ...last, to: run.to };
    } else {
      joined.push(run);
    }
  }
  return joined;
}

/**
 * withMarkup returns the text with marks and numbers, and the places of the runs in that text. An item keeps the number
 * that the plain text already has.
 * @param {string} text @param {Located[]} runs
 * @returns {{text: string, runs: Located[]}}
 */
export function withMarkup(text, runs) {
  let written = "";
  let copiedTo = 0;
  const numbered = new Set();
  const moved = joinStruck(text, runs).map((run) => {
    if (run.from < 0) {
      return run;
    }
    const gap = text.slice(copiedTo, run.from);
    const beginsLine = (copiedTo === 0 || gap.includes("\n")) && !gap.slice(gap.lastIndexOf("\n") + 1).trim();
    const number = run.item && !numbered.has(run.item) && beginsLine && !run.cell ? run.item.number + " " : "";
    numbered.add(run.item);
    written += gap + number;
    const from = written.length;
    const words = text.slice(run.from, run.to);
    written += run.struck && !gap.endsWith("~~") ? strikeLines(words) : words;
    copiedTo = run.to;
    return { ...run, from, to: written.length };
  });
  return { text: written + text.slice(copiedTo), runs: moved };
}
