// The question before a changed form is closed.

import { isInputMethodKey } from "./keyboard.js";
import { sure } from "./parts.js";
import { say } from "../languages/words.js";

/** @param {HTMLElement} view */
function content(view) {
  const value = (/** @type {any} */ e) =>
    e.matches("li") ? e.title : e.matches("[type=checkbox], [type=radio]") ? e.checked : e.value;
  return [...view.querySelectorAll("input, select, textarea, .chips > li")].map(value).join("\n");
}

/**
 * confirmDiscard asks before the Escape key, or the back button of a phone, closes a dialog in which the user
 * has changed something.
 * @param {HTMLDialogElement} view
 */
export function confirmDiscard(view) {
  const before = content(view);
  const guard = async (/** @type {Event} */ e) => {
    if (content(view) !== before) {
      e.preventDefault();
      if (await sure(say("Discard what you have entered?"), say("Discard"), { danger: true })) {
        view.close();
      }
    }
  };
  // To cancel the event "cancel" works only once.
  view.addEventListener("keydown", (e) => e.key === "Escape" && !isInputMethodKey(e) && guard(e));
  view.addEventListener("cancel", (e) => e.target === view && guard(e));
}
