// Markup in the text box, for those who do not type it.

import { say } from "../languages/words.js";

/** @param {string} before the cursor @returns whether that is in a block of code which has not ended */
export function inBlock(before) {
  let open = 0; // backticks of the fence that has begun the block
  for (const { length } of before.match(/`{3,}/gu) ?? []) {
    if (open === 0) {
      open = length;
    } else if (length >= open) {
      open = 0;
    }
  }
  return open > 0;
}

/** @param {string} before the cursor @returns whether that is in any code */
export const inCode = (before) => inBlock(before) || /(?:^|[\s(])`[^`\n]*$/u.test(before.slice(-300));

/**
 * insert replaces the selection, or another range, with the events of typing. So the user can undo it.
 * @param {HTMLTextAreaElement} box @param {string} text
 */
export function insert(box, text, from = box.selectionStart, to = box.selectionEnd) {
  const change = { inputType: "insertReplacementText" };
  box.focus();
  box.dispatchEvent(new InputEvent("beforeinput", change));
  box.setRangeText(text, from, to, "end");
  box.dispatchEvent(new InputEvent("input", change));
  if (box.selectionEnd === box.value.length) {
    box.scrollTop = box.scrollHeight;
  }
}

/**
 * around puts marks around the selection, without the blanks at its ends, or takes them away.
 * @param {HTMLTextAreaElement} box @param {string} open @param {string} [close]
 */
function around(box, open, close = open) {
  const selected = box.value.slice(box.selectionStart, box.selectionEnd);
  const text = open.includes("\n") ? selected : selected.trim();
  const from = box.selectionStart + selected.indexOf(text);
  const has = box.value.endsWith(open, from) && box.value.startsWith(close, from + text.length);
  const at = has ? from - open.length : from + open.length;
  box.setSelectionRange(has ? at : from, from + text.length + (has ? close.length : 0));
  insert(box, has ? text : open + text + close);
  box.setSelectionRange(at, at + text.length);
}

/** @param {HTMLTextAreaElement} box @returns the lines that the selection touches, which it then has whole */
function wholeLines(box) {
  const { value, selectionStart, selectionEnd } = box;
  box.setSelectionRange(
    value.slice(0, selectionStart).lastIndexOf("\n") + 1,
    (value + "\n").indexOf("\n", selectionEnd),
  );
  return value.slice(box.selectionStart, box.selectionEnd).split("\n");
}

/** @param {HTMLTextAreaElement} box @param {(i: number) => string} mark for the beginning of each line */
function before(box, mark) {
  const lines = wholeLines(box).map((line, i) => mark(i) + line);
  insert(box, lines.join("\n"));
}

/** @param {HTMLTextAreaElement} box @returns what the menu offers; key goes with Ctrl */
export const formats = (box) => [
  { name: say("Bold"), key: "b", run: () => around(box, "**") },
  { name: say("Italic"), key: "i", run: () => around(box, "_") },
  { name: say("Code"), key: "e", run: () => around(box, "`") },
  { name: say("Block of code"), run: () => wholeLines(box) && around(box, "```\n", "\n```") },
  { name: say("Quotation"), run: () => before(box, () => "> ") },
  { name: say("List"), run: () => before(box, () => "- ") },
  { name: say("Numbered list"), run: () => before(box, (i) => i + 1 + ". ") },
];
