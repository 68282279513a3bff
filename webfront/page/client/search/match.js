// How well the name of a room or a person matches what the user has typed. Up to Rank.inside, the server ranks
// names in the same way (internal/text/namematch). Only the room switcher also takes abbreviations and typos.

import { fold } from "../languages/words.js";

/** The ranks of a match, the best first. */
export const Rank = { whole: 0, beginning: 1, wordBeginnings: 2, inside: 3, abbreviation: 4, typo: 5, none: 6 };

const shortestWithTypo = 4; // letters; a shorter word with one wrong letter matches nearly everything
const longestQuery = 200; // characters

/** @param {string} name */
const foldName = (name) => fold(name).trim().replace(/\s+/gu, " ");

/** @param {string} text @returns {string[]} */
const wordsOf = (text) => text.match(/[\p{L}\p{N}\p{M}]+/gu) ?? [];

/**
 * matcher returns a function that ranks names. Blanks, hyphens and other signs between words count as equal.
 * @param {string} query
 * @returns {(name: string) => number}
 */
export function matcher(query) {
  const text = foldName(query.slice(0, longestQuery));
  const typed = wordsOf(text);
  const joined = typed.join("");
  return (name) => {
    const plain = foldName(name);
    if (plain === text) {
      return Rank.whole;
    }
    if (typed.length === 0) {
      return plain.includes(text) ? Rank.inside : Rank.none;
    }
    const words = wordsOf(plain);
    const letters = words.join("");
    if (words.join(" ").startsWith(typed.join(" "))) {
      return Rank.beginning;
    }
    if (typed.every((part) => words.some((word) => word.startsWith(part)))) {
      return Rank.wordBeginnings;
    }
    if (letters.includes(joined) || typed.every((part) => plain.includes(part))) {
      return Rank.inside;
    }
    if (words.map((word) => word[0]).join("") === joined) {
      return Rank.abbreviation;
    }
    const nearly = (/** @type {string} */ part) => [...words, letters].some((word) => beginsNearly(word, part));
    return typed.every(nearly) ? Rank.typo : Rank.none;
  };
}

/**
 * spellsOut reports whether each part of a text between blanks begins another word of a name. Otherwise the user has
 * written more than the name.
 * @param {string} text @param {string} name
 */
export function spellsOut(text, name) {
  const parts = foldName(text).split(" ").map(wordsOf);
  const unused = wordsOf(foldName(name));
  const longestFirst = parts.flat().sort((a, b) => b.length - a.length);
  const use = (/** @type {string} */ typed) => {
    const at = unused.findIndex((word) => word.startsWith(typed));
    return at >= 0 && unused.splice(at, 1).length > 0;
  };
  return parts.every((words) => words.length > 0) && longestFirst.every(use);
}

/**
 * beginsNearly reports whether a word begins with a part, but for one wrong, extra, missing or swapped letter.
 * @param {string} word @param {string} part
 */
function beginsNearly(word, part) {
  if (word.startsWith(part)) {
    return true;
  }
  if (part.length < shortestWithTypo || /\p{N}/u.test(part)) {
    return false; // another number is another room
  }
  let at = 0;
  while (word[at] === part[at]) {
    at++;
  }
  const rest = part.slice(at + 1);
  const swapped = rest.slice(0, 1) + part[at] + rest.slice(1);
  const wrongOrMissing = word.startsWith(rest, at + 1) || word.startsWith(part.slice(at), at + 1);
  return wrongOrMissing || word.startsWith(rest, at) || word.startsWith(swapped, at);
}

/** KeyboardLayout learns from key presses which Latin letters the same keys would have written. */
export class KeyboardLayout {
  /** @type {Map<string, string>} */
  #latin = new Map();

  /** @param {{key?: string, code?: string}} e */
  learn({ key = "", code = "" }) {
    const letter = /^Key([A-Z])$/u.exec(code)?.[1];
    if (letter && /[^\p{ASCII}\p{Script=Latin}]/u.test(key)) {
      this.#latin.set(key, letter.toLowerCase());
    }
  }

  /** @param {string} text */
  toLatin(text) {
    return [...text].map((letter) => this.#latin.get(letter) ?? letter).join("");
  }
}
