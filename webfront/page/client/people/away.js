// Tells the server when the user has left the browser alone, so that colleagues see "Away".

import { ask } from "../server/api.js";
import { idleAfter } from "../reading/attention.js";
import { idleFor, onUserReturn } from "../reading/watching.js";

const checkEvery = 20_000; // milliseconds
const lastInputKey = "parley last input"; // of all tabs, which share one sign-in

/** @param {AbortSignal} signal ends with the sign-in */
export function reportAway(signal) {
  /** @type {boolean | null} */
  let reported = null;
  const check = () => {
    const now = Date.now();
    const inOtherTabs = Number(localStorage.getItem(lastInputKey));
    const lastInput = Math.max(now - idleFor(), inOtherTabs <= now ? inOtherTabs : 0);
    try {
      localStorage.setItem(lastInputKey, String(lastInput));
    } catch {
      // The storage is full: each tab speaks for itself.
    }
    const away = now - lastInput >= idleAfter;
    if (away !== reported) {
      reported = away;
      ask("PUT", "/me/presence", { away }).catch(() => (reported = null));
    }
  };
  const timer = setInterval(check, checkEvery);
  signal.addEventListener("abort", () => clearInterval(timer));
  onUserReturn(check, signal);
  check();
}
