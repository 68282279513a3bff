// Emoji by their names, and the dialog that offers them. The list is fetched when it is first needed.

import { button, el, fill } from "../base/dom.js";
import { popup } from "../base/parts.js";
import { say } from "../languages/words.js";
import { isInputMethodKey } from "../base/keyboard.js";

/** @typedef {{emoji: string, names: string[]}} Emoji */

const usual = ["👍", "❤️", "😄", "🎉", "👀", "✅", "🙏", "😂", "🤔", "👋", "🚀", "🔥", "👏", "💯", "😢", "👎"];
const perRow = 8; // as in writing.css
const recentKey = "parley.emoji";

/** @type {Emoji[][]} by category; empty until it is fetched */
let categories = [];
/** @type {Promise<void> | null} */
let fetching = null;

/** loadEmoji fetches the list. If that fails, it stays empty until the next call. */
export function loadEmoji() {
  const emoji = (/** @type {string} */ line) => ({ emoji: line.split(" ")[0], names: line.split(" ").slice(1) });
  fetching ??= fetch(new URL("emoji.txt", import.meta.url))
    .then((r) => (r.ok ? r.text() : Promise.reject(new Error(r.statusText))))
    .then((text) => {
      const [, ...parts] = text.trim().split("\n\n");
      categories = parts.map((part) => part.split("\n").map(emoji));
    })
    .catch(() => void (fetching = null));
  return fetching;
}

/**
 * findEmoji returns those with a text in a name: first the one that is called so, then those whose name begins with it.
 * @param {string} text
 */
export function findEmoji(text) {
  const sought = text.toLowerCase().replaceAll(":", "").trim().replaceAll(" ", "_");
  const rank = (/** @type {string} */ name) =>
    [name === sought, name.startsWith(sought), name.includes(sought), true].indexOf(true);
  const ranked = categories.flat().map((e) => ({ e, rank: e.emoji === sought ? 0 : Math.min(...e.names.map(rank)) }));
  return ranked
    .filter((x) => x.rank < 3)
    .sort((a, b) => a.rank - b.rank)
    .map((x) => x.e);
}

/** named matches code, which stays as it is, and names of emoji that are not inside of a word, a time or an address. */
const named = /```[^]*?(?:```|$)|`[^`\n]*`|:\/\/\S*|(?<![\p{LC}\p{N}:])((?::[\w+-]+:)+)(?![\p{LC}\p{N}])/gu;

/** @param {string} text @returns whether withEmoji needs the list for it, which is not here yet */
export const lacksEmoji = (text) => categories.length === 0 && [...text.matchAll(named)].some((m) => m[1]);

/** @param {string} text @returns {string[]} all that could be a name of an emoji in it, such as :tada: */
export const emojiNames = (text) => [...new Set(Array.from(text.matchAll(/(?=(:[\w+-]+:))/gu), (m) => m[1]))];

/**
 * withEmoji returns a text with emoji in the place of their names.
 * @param {string} text @param {Set<string>} literal names that stay, because the user has not typed them
 */
export function withEmoji(text, literal) {
  const all = categories.flat();
  const find = (/** @type {string} */ name) => all.find((e) => e.names.includes(name))?.emoji;
  const one = (/** @type {string} */ typed) => (literal.has(typed) ? typed : (find(typed.slice(1, -1)) ?? typed));
  return text.replace(named, (match, run) => (run ? run.replace(/:[^:]+:/gu, one) : match));
}

function recent() {
  const used = localStorage.getItem(recentKey)?.split(" ") ?? [];
  return [...new Set([...used, ...usual])].slice(0, 3 * perRow);
}

/** @param {string} emoji comes first from now on */
function usedEmoji(emoji) {
  try {
    localStorage.setItem(recentKey, [...new Set([emoji, ...recent()])].join(" "));
  } catch {
    // The browser's storage is full.
  }
}

/** @param {Element} row of buttons, of which Tab reaches one: the arrow keys go to the others @param {number} width in buttons */
function withArrows(row, width) {
  row.addEventListener("keydown", (e) => {
    const all = [...row.querySelectorAll("button")];
    const next = document.documentElement.dir === "rtl" ? -1 : 1;
    const step =
      e instanceof KeyboardEvent && { ArrowRight: next, ArrowLeft: -next, ArrowDown: width, ArrowUp: -width }[e.key];
    const to = step && all[all.findIndex((b) => b === e.target) + step];
    if (to) {
      e.preventDefault();
      all.forEach((b) => (b.tabIndex = b === to ? 0 : -1));
      to.focus();
    }
  });
  return row;
}

/**
 * pickEmoji lets the user choose an emoji, in a dialog beside a button.
 * @param {Element} anchor
 * @returns {Promise<string>} empty: the user has chosen none
 */
export function pickEmoji(anchor) {
  const tabs = [
    ["🕘", say("Frequently used")],
    ["😀", say("Smileys")],
    ["👋", say("People")],
    ["🐻", say("Nature")],
    ["🍎", say("Food")],
    ["🚗", say("Travel")],
    ["⚽", say("Activities")],
    ["💡", say("Objects")],
    ["🔣", say("Symbols")],
    ["🏁", say("Flags")],
  ];
  let chosen = 0;
  const choice = (/** @type {Emoji} */ e, /** @type {number} */ i) =>
    button(e.emoji, () => view.close(e.emoji), {
      class: "plain",
      tabindex: i ? "-1" : "0",
      title: e.names[0] && ":" + e.names[0] + ":",
    });
  const show = () => {
    const often = () =>
      recent().map((emoji) => categories.flat().find((e) => e.emoji === emoji) ?? { emoji, names: [] });
    const list = box.value ? findEmoji(box.value).slice(0, 200) : chosen ? (categories[chosen - 1] ?? []) : often();
    fill(title, box.value ? (list.length > 0 ? say("Results") : say("No emoji has this name.")) : tabs[chosen][1]);
    fill(grid, ...list.map(choice));
    grid.scrollTop = 0;
    [...bar.children].forEach((b, i) => b.setAttribute("aria-pressed", String(!box.value && i === chosen)));
  };
  const onkeydown = (/** @type {KeyboardEvent} */ e) => {
    if (!isInputMethodKey(e) && (e.key === "Enter" || e.key === "ArrowDown")) {
      e.preventDefault();
      loadEmoji().then(() => grid.querySelector("button")?.[e.key === "Enter" ? "click" : "focus"]());
    }
  };
  const name = say("Find an emoji by its English name");
  const box = el("input", {
    "aria-label": name,
    placeholder: name,
    autofocus: !matchMedia("(pointer: coarse)").matches,
    oninput: show,
    onkeydown,
  });
  const choose = (/** @type {number} */ i) => () => {
    [chosen, box.value] = [i, ""];
    show();
  };
  const tab = (/** @type {string[]} */ [sign, label], /** @type {number} */ i) =>
    button(sign, choose(i), { class: "icon", "aria-label": label, title: label, tabindex: i ? "-1" : "0" });
  const bar = withArrows(
    el("div", { class: "kinds", role: "toolbar", "aria-label": say("Kinds of emoji") }, ...tabs.map(tab)),
    1,
  );
  const title = el("p", { class: "dim", role: "status" });
  const grid = withArrows(el("div", { class: "choice" }), perRow);
  const view = popup(anchor, say("Emoji"), el("div", { class: "emoji" }, box, bar, title, grid));
  show();
  if (categories.length === 0) {
    loadEmoji().then(() => grid.contains(document.activeElement) || show());
  }
  return new Promise((done) => {
    view.addEventListener("close", () => {
      if (view.returnValue) {
        usedEmoji(view.returnValue);
      }
      done(view.returnValue);
    });
  });
}
