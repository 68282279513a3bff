// Rules for the text of a draft.

/** @param {string} text @returns the "/word" that it begins with, unless that is the start of a path */
export const slashWord = (text) => /^\/\p{L}[\p{L}\p{M}\p{N}_-]*(?=[.,:;!?…]*(?:\s|$))/u.exec(text)?.[0];

// Control characters other than tab and line feed, halves of characters, and those that reorder what the user sees.
const unwanted = /(?![\t\n])[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * additionTo returns what to append to a draft for the text of a program, or "" if the text is empty or does not fit.
 * @param {string} draft @param {string} text @param {number} limit of the whole, in bytes
 */
export function additionTo(draft, text, limit) {
  const clean = text.length > limit ? "" : text.replace(unwanted, "").replace(/^\s*\n/u, "");
  const addition = (draft === "" || draft.endsWith("\n") ? "" : "\n") + clean;
  return clean.trim() && new TextEncoder().encode(draft + addition).length <= limit ? addition : "";
}
