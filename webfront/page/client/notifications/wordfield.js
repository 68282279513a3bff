// The field for a list of words.

import { el, setText } from "../base/dom.js";
import { isInputMethodKey } from "../base/keyboard.js";
import { say } from "../languages/words.js";
import { formatWords, parseWords } from "../search/wordlist.js";

const mostRows = 8;

/**
 * wordListField grows with the lines that are pasted into it. While it has one line, Enter submits its form.
 * @param {{id: string, label: string, hint: string, text: string}} field
 * @param {(text: string) => string} explain says how a text is understood; "": that is plain
 */
export function wordListField({ id, label, hint, text }, explain) {
  const box = el("textarea", { id, rows: 1, dir: "auto", "aria-describedby": `${id}-meaning ${id}-hint` }, text);
  const meaning = el("p", { id: id + "-meaning", class: "meaning" });
  const fit = () => {
    box.rows = Math.min(mostRows, Math.max(box.value.split("\n").length, Math.ceil(box.value.length / 40)));
  };
  box.addEventListener("input", () => {
    setText(meaning, box.value === text ? "" : explain(box.value));
    fit();
  });
  box.addEventListener("keydown", (e) => {
    if (e.key === "Enter" && !e.shiftKey && !isInputMethodKey(e) && !box.value.includes("\n")) {
      e.preventDefault();
      box.form?.requestSubmit();
    }
  });
  box.setSelectionRange(text.length, text.length);
  fit();
  const parts = [el("label", { for: id }, label), box, meaning, el("small", { id: id + "-hint" }, hint)];
  return { view: el("div", { class: "field word-list" }, ...parts), box, isChanged: () => box.value !== text };
}

/** @param {import("../server/api.js").Me} me */
export function myWordsField(me) {
  const stored = me.preferences?.words ?? [];
  const hint = say("Whole words or phrases, separated by commas or lines. They notify you in your unmuted rooms.");
  const explain = (/** @type {string} */ text) => {
    const words = parseWords(text);
    return words.length > 1 ? say("Finds: {0}", words.join(" · ")) : "";
  };
  const field = wordListField({ id: "words", label: say("My words"), hint, text: formatWords(stored) }, explain);
  return { view: field.view, value: () => (field.isChanged() ? parseWords(field.box.value) : stored) };
}
