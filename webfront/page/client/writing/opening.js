// The dialog that takes the keys while a conversation is opening. On a fast network it is gone before it is visible.

import { button, el, fill } from "../base/dom.js";
import { isInputMethodKey, shortcutLetter } from "../base/keyboard.js";
import { dialog, toast } from "../base/parts.js";
import { say } from "../languages/words.js";
import { EarlyText } from "./destination.js";

/** @param {HTMLTextAreaElement} box @returns {() => Promise<void>} waits until no input method is composing there */
function watchComposition(box) {
  let composing = false;
  box.addEventListener("compositionstart", () => (composing = true));
  box.addEventListener("compositionend", () => (composing = false));
  return async () => {
    // In Korean, the next syllable begins as soon as one has ended.
    while (composing) {
      await new Promise((done) => box.addEventListener("compositionend", () => setTimeout(done), { once: true }));
    }
  };
}

/** @param {EarlyText} early receives what is typed into the box */
function earlyBox(early) {
  const box = el("textarea", { "aria-label": say("Your first message"), dir: "auto", rows: "3" });
  if (matchMedia("(pointer: coarse)").matches) {
    box.inputMode = "none"; // the screen's keyboard would open, and close again
    box.addEventListener("pointerdown", () => (box.inputMode = "text"));
  }
  box.addEventListener("input", () => (early.text = box.value));
  box.addEventListener("keydown", (e) => {
    if (e.key === "Enter" && !e.shiftKey && !isInputMethodKey(e)) {
      e.preventDefault();
      early.enter();
      box.value = early.text;
    } else if (e.key === "Escape" && early.text) {
      e.preventDefault(); // only the button discards a text
    } else if (shortcutLetter(e) === "k") {
      early.doubtful = true;
    }
  });
  return box;
}

/**
 * takeKeysUntilOpen collects what the user types until a conversation is found. If that fails, the text stays in the
 * dialog, from which it can be copied.
 * @template T
 * @param {string} name of the conversation, as far as it is known
 * @param {(cancelled: AbortSignal) => Promise<T | null>} find null: there is no such conversation
 * @returns {Promise<{found: T | null, early: EarlyText} | null>} null: cancelled, or failed and reported
 */
export async function takeKeysUntilOpen(name, find) {
  const early = new EarlyText();
  const box = earlyBox(early);
  const compositionEnd = watchComposition(box);
  const problem = el("p", { class: "said", role: "alert" });
  const cancel = button(say("Cancel"), () => view.close());
  const view = dialog(say("Opening {0}…", name), [box, problem], [cancel], { class: "opening" });
  const closed = new AbortController();
  view.addEventListener("close", () => closed.abort());
  const outcome = await find(closed.signal).then(
    (found) => ({ found, error: "" }),
    (e) => ({ found: null, error: e instanceof Error ? e.message : String(e) }),
  );
  await compositionEnd();
  if (!view.open) {
    return null;
  }
  if (outcome.found === null && early.text.trim()) {
    fill(problem, outcome.error || say("No conversation has this name."), " ", say("Your text was not sent."));
    return null;
  }
  view.close();
  if (outcome.error) {
    toast(outcome.error);
    return null;
  }
  return { found: outcome.found, early };
}
