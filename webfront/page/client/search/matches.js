// Where the words of a search are in a message.

import { el } from "../base/dom.js";
import { soughtWords } from "./filters.js";
import { plain } from "../markup/spans.js";
import { fold } from "../languages/words.js";

/**
 * passage returns the part of a message around the first word that was searched for, or else its first mention, with these set apart.
 * @param {import("../server/api.js").Message} message @param {string} wanted
 * @returns {[text: string, kind?: string][]}
 */
export function passage(message, wanted) {
  let text = message.title ? message.title + " · " : "";
  /** @type {[number, number, string][]} */
  const mentions = [];
  plain(message).forEach((words, i) => {
    if (message.spans?.[i].type === "mention") {
      mentions.push([text.length, text.length + words.length, "mention"]);
    }
    text += words;
  });
  text = [text, ...(message.files ?? []).map((f) => f.name)].filter(Boolean).join(" · ");
  const found = places(text, wanted).map(([a, b]) => /** @type {[number, number, string]} */ ([a, b, "found"]));
  const first = (found[0] ?? mentions[0])?.[0] ?? 0;
  const from = first < 160 ? 0 : first - 80;
  const to = Math.min(text.length, from + 320);
  /** @type {[string, string?][]} */
  const parts = from > 0 ? [["…"]] : [];
  let end = from;
  for (const [a, b, kind] of [...found, ...mentions.filter((m) => !found.some((f) => f[0] < m[1] && f[1] > m[0]))].sort(
    (x, y) => x[0] - y[0],
  )) {
    if (a >= end && b <= to) {
      parts.push([text.slice(end, a)], [text.slice(a, b), kind]);
      end = b;
    }
  }
  return [...parts, [text.slice(end, to) + (to < text.length ? "…" : "")]];
}

// The signs of a sentence, which the server's search leaves out too.
const separator = /[;、。]|(?<!\d),|,(?!\d)/u;
const opening = /^["'`*_<¿¡\p{Ps}\p{Pe}\p{Pi}\p{Pf}]+/u;
const closing = /["'`*_>\p{Ps}\p{Pe}\p{Pi}\p{Pf}\p{Terminal_Punctuation}]+$/u;
const bracketed = /^\w+\(\w*\)$/u; // such as f(x), whose bracket is not the sentence's

/** @param {string} typed */
const withoutPunctuation = (typed) =>
  typed.split(separator).map((word) => word.replace(opening, "").replace(closing, ""));

/** @param {string} text has another length without its accents, so each folded letter remembers its place */
function foldWithPlaces(text) {
  let folded = "";
  /** @type {number[]} */
  const at = [];
  for (const { 0: letter, index = 0 } of text.matchAll(/./gsu)) {
    const letters = fold(letter);
    folded += letters;
    at.push(...Array(letters.length).fill(index));
  }
  return { folded, at: [...at, text.length] };
}

// A letter or digit of a script that has spaces between its words.
const spaced = "(?![\\p{sc=Han}\\p{sc=Hiragana}\\p{sc=Katakana}\\p{sc=Thai}])[\\p{L}\\p{N}]";

/** @type {WeakMap<string[], RegExp>} */
const phrasePatterns = new WeakMap();

/** @param {string[]} phrases @returns what finds any of them as whole words in a folded text, the longest first */
function phrasePattern(phrases) {
  const sources = phrases
    .map((phrase) => fold(phrase).split(/\s+/u).flatMap(withoutPunctuation).filter(Boolean))
    .filter((parts) => parts.length > 0)
    .map((parts) => parts.map((part) => part.replace(/[$()*+.?[\\\]^{|}]/gu, "\\$&")).join("[^\\p{L}\\p{N}]+"))
    .sort((a, b) => b.length - a.length);
  const boundary = `(?!(?<=${spaced})${spaced})`;
  return new RegExp(`${boundary}(?:${sources.join("|") || "(?!)"})${boundary}`, "gu");
}

/**
 * phrasePlaces returns where whole words or phrases are in a text, in its order.
 * @param {string} text @param {string[]} phrases
 * @returns {[number, number][]}
 */
export function phrasePlaces(text, phrases) {
  const pattern = phrasePatterns.get(phrases) ?? phrasePattern(phrases);
  phrasePatterns.set(phrases, pattern);
  if (fold(text).search(pattern) < 0) {
    return []; // as for most messages: folding letter by letter is slow
  }
  const { folded, at } = foldWithPlaces(text);
  return [...folded.matchAll(pattern)].map(({ 0: found, index = 0 }) => [at[index], at[index + found.length]]);
}

/**
 * places returns where the words are in a text, in its order: at the beginning of other words, or inside of them if
 * there is no such place.
 * @param {string} text @param {string} wanted
 * @returns {[number, number][]}
 */
export function places(text, wanted) {
  const { folded, at } = foldWithPlaces(text);
  return soughtWords(wanted)
    .flatMap((phrase) => phrase.split(/[\s"“”„«»]+/u))
    .flatMap((word) => (folded.includes(fold(word)) ? word : word.split(/\p{Default_Ignorable_Code_Point}/u)))
    .map(fold)
    .flatMap((word) => (folded.includes(word) && bracketed.test(word) ? word : withoutPunctuation(word)))
    .filter(Boolean)
    .flatMap((word) => {
      /** @type {number[]} */
      const all = [];
      for (let i = folded.indexOf(word); i >= 0; i = folded.indexOf(word, i + word.length)) {
        all.push(i);
      }
      const begin = all.filter((i) => !/[\p{L}\p{N}]$/u.test(folded.slice(Math.max(0, i - 2), i)));
      return (begin.length > 0 ? begin : all).map(
        (i) => /** @type {[number, number]} */ ([at[i], at[i + word.length]]),
      );
    })
    .sort((a, b) => a[0] - b[0]);
}

/**
 * markWords marks the words of a search in a text that is drawn. A word may run through several elements.
 * @param {Element} root @param {string | string[]} wanted a search, or whole words and phrases
 */
export function markWords(root, wanted) {
  if (wanted.length === 0) {
    return;
  }
  const { text, nodes } = textNodes(root);
  const found = typeof wanted === "string" ? places(text, wanted) : phrasePlaces(text, wanted);
  let next = 0; // the places before this one end before the node
  for (const { node, start } of nodes) {
    while (found[next]?.[1] <= start) {
      next++;
    }
    /** @type {(Node | string)[]} */
    const parts = [];
    let done = 0;
    for (let i = next; found[i]?.[0] < start + node.length; i++) {
      const [from, to] = found[i];
      const [first, end] = [Math.max(from - start, done), Math.min(to - start, node.length)];
      if (first < end) {
        parts.push(node.data.slice(done, first), el("mark", {}, node.data.slice(first, end)));
        done = end;
      }
    }
    if (done > 0) {
      node.replaceWith(...[...parts, node.data.slice(done)].filter(Boolean));
    }
  }
}

/**
 * textNodes returns what the author wrote in an element, a line for each block, and where each node begins in that.
 * @param {Element} root
 */
function textNodes(root) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const nodes = [];
  let text = "";
  let lastBlock = null;
  while (walker.nextNode()) {
    const node = /** @type {Text} */ (walker.currentNode);
    if (!node.parentElement?.closest("header, button, small, .unseen, .erased")) {
      const block = node.parentElement?.closest("p, h3, li, td, th, pre");
      text += block === lastBlock ? "" : "\n";
      lastBlock = block;
      nodes.push({ node, start: text.length });
      text += node.data;
    }
  }
  return { text, nodes };
}
