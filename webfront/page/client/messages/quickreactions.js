// The reactions that the user has added most often on this device. The bar of each message offers them.

import { el } from "../base/dom.js";
import { say } from "../languages/words.js";

const storageKey = "parley.reactions";
const defaults = ["👍", "✅", "👀"];
const remembered = 50; // the last reactions, so that old habits fade

/**
 * @param {string[]} used the newest first
 * @returns {string[]} the three most frequent. A default counts as used once, and wins a tie
 */
export function mostUsed(used) {
  const counts = new Map(defaults.map((emoji) => [emoji, 1]));
  for (const emoji of used) {
    counts.set(emoji, (counts.get(emoji) ?? 0) + 1);
  }
  const ranked = [...counts].sort((a, b) => b[1] - a[1]);
  return ranked.slice(0, defaults.length).map(([emoji]) => emoji);
}

const lastUsed = () => localStorage.getItem(storageKey)?.split(" ") ?? [];

/** @param {string} emoji that the user has added to a message */
export function countReaction(emoji) {
  try {
    localStorage.setItem(storageKey, [emoji, ...lastUsed()].slice(0, remembered).join(" "));
  } catch {
    return; // the browser's storage is full
  }
  for (const view of document.querySelectorAll("article:not(:hover, :focus-within)")) {
    offerMostUsed(view);
    markQuickReactions(view);
  }
}

/** @param {Element} view @returns {NodeListOf<HTMLButtonElement>} */
const buttonsIn = (view) => view.querySelectorAll(".quick > button");

/** @param {Element} view */
function offerMostUsed(view) {
  const offered = mostUsed(lastUsed());
  buttonsIn(view).forEach((button, i) => {
    button.value = offered[i];
    button.setAttribute("aria-label", offered[i]);
  });
}

/** @param {Element} view of a message: the buttons of the user's own reactions to it are pressed */
export function markQuickReactions(view) {
  const chips = view.querySelectorAll('.reactions [aria-pressed="true"]');
  const own = Array.from(chips, (chip) => chip.getAttribute("value"));
  for (const button of buttonsIn(view)) {
    button.setAttribute("aria-pressed", String(own.includes(button.value)));
  }
}

/** @param {(emoji: string, add: boolean) => unknown} react */
export function quickReactions(react) {
  const buttons = defaults.map(() => {
    const button = el("button", { type: "button", class: "icon" });
    button.addEventListener("click", () => react(button.value, button.getAttribute("aria-pressed") !== "true"));
    return button;
  });
  const group = el("div", { class: "quick", role: "group", "aria-label": say("Quick reactions") }, ...buttons);
  offerMostUsed(group);
  return group;
}
