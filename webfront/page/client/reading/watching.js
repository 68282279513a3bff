// Tells attention.js what the user does, and what the browser knows of the page.

import { Attention, idleAfter } from "./attention.js";

const inputEvents = ["keydown", "input", "pointerdown", "pointermove", "wheel", "click"];
const returned = "userreturn"; // an event of the window
const unattendedKey = "parley unattended";

let attention = new Attention(Date.now());

/** idleFor returns the milliseconds since the user's last input. */
export const idleFor = () => attention.idleFor(Date.now());

export const userIsIdle = () => attention.isIdle(Date.now());

/** userIsWatching reports whether the page is in the foreground, and the user has used it in the last minutes. */
export const userIsWatching = () =>
  attention.isWatching({ hidden: document.hidden, focused: document.hasFocus() }, Date.now());

/** dialogCoversMessages reports whether a dialog is open. In a wide window, menus and cards cover too little. */
export function dialogCoversMessages() {
  const covering = matchMedia("(max-width: 45em)").matches ? "dialog[open]" : "dialog[open]:not(.popup)";
  return document.querySelector(covering) !== null;
}

/** reloadUnattended reloads the page while the user is idle. The new page knows that nobody is there. */
export function reloadUnattended() {
  sessionStorage.setItem(unattendedKey, "yes");
  location.reload();
}

/** @param {AbortSignal} signal ends with the sign-in, which counts as the first input */
export function followUserInput(signal) {
  attention = new Attention(Date.now() - (sessionStorage.getItem(unattendedKey) ? idleAfter : 0));
  sessionStorage.removeItem(unattendedKey);
  const note = (/** @type {Event} */ e) => {
    if (attention.noteInput(Date.now()) || e.type === "focus") {
      dispatchEvent(new Event(returned));
    }
  };
  for (const type of inputEvents) {
    addEventListener(type, (e) => e.isTrusted && note(e), { capture: true, passive: true, signal });
  }
  addEventListener("focus", note, { signal });
}

/**
 * onUserReturn calls a function when the window gets the focus, and at the first input after the user was idle.
 * @param {() => void} listener
 * @param {AbortSignal} signal
 */
export function onUserReturn(listener, signal) {
  addEventListener(returned, listener, { signal });
}
