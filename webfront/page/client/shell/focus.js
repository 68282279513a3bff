// Keeps the box ready: what is typed outside a field goes there, and so does the focus after an action with the mouse.
// Tab, the arrows, Enter and the space bar stay with the element that has the focus.

import { isInputMethodKey, onApple, shortcutLetter } from "../base/keyboard.js";

const fields = "textarea, select, iframe, input:not([type=checkbox], [type=radio])";
const pageShare = 0.85; // of the list's height that Page Up and Page Down scroll

const inDialog = () => document.querySelector("dialog[open]") !== null;

/** @param {KeyboardEvent} e @returns {boolean} whether the key writes or pastes something */
function writes(e) {
  // AltGr, and Option on a Mac, write signs such as @.
  const altWrites = e.getModifierState("AltGraph") || (onApple() && !e.ctrlKey && !e.metaKey);
  const command = (e.ctrlKey || e.metaKey || e.altKey) && !altWrites;
  return shortcutLetter(e) === "v" || (!command && /^(?:\S|Dead|Process)$/u.test(e.key));
}

/** @param {Element} box @returns {boolean} whether the panel lies over it, as in a narrow window */
function isCovered(box) {
  const { x, y, width, height } = box.getBoundingClientRect();
  return (
    document
      .elementFromPoint(x + width / 2, y + height / 2)
      ?.closest("aside")
      ?.contains(box) === false
  );
}

/** @param {Element | null} area @returns {HTMLTextAreaElement | undefined} its box, if the user can write in it */
function boxIn(area) {
  const box = area?.querySelector(".composer > textarea:enabled");
  return box instanceof HTMLTextAreaElement && box.offsetWidth > 0 && !isCovered(box) ? box : undefined;
}

/** @param {KeyboardEvent} e in a box: Page Up and Page Down scroll the messages above it, unless its own text scrolls */
function scrollMessages(e) {
  const box = e.target;
  const direction = { PageUp: -1, PageDown: 1 }[e.key];
  const modified = e.shiftKey || e.ctrlKey || e.metaKey || e.altKey || isInputMethodKey(e);
  if (!direction || modified || !(box instanceof Element) || !box.matches(".composer > textarea")) {
    return;
  }
  const list = box.closest("main, aside")?.querySelector(".messages");
  if (list && box.scrollHeight <= box.clientHeight + 1) {
    e.preventDefault();
    list.scrollBy(0, direction * pageShare * list.clientHeight);
  }
}

/**
 * enterListFromBelow lets Shift+Tab stop at the list of messages, and not at a button far above its newest message.
 * Tab leads on to such buttons.
 * @param {FocusEvent} e
 */
function enterListFromBelow({ target, relatedTarget }) {
  const list = target instanceof Element && !target.closest("article") ? target.closest(".messages") : null;
  if (list instanceof HTMLElement && relatedTarget instanceof Node && !list.contains(relatedTarget)) {
    list.focus({ preventScroll: true });
  }
}

/** @param {AbortSignal} signal ends the listeners on the window */
export function keepBoxReady(signal) {
  let device = "keyboard"; // or the type of the pointer, with which the last action has begun
  /** @type {Element | null} the panel, if the user has been there after the conversation: it may have a box */
  let panel = null;
  const nearestBox = () => boxIn(panel) ?? boxIn(document.querySelector("main"));

  const entered = (/** @type {Event} */ e) => {
    if (e.target instanceof Element && e.target.closest("main, aside")) {
      panel = e.target.closest("aside");
    }
  };
  const used = (/** @type {Event} */ e) => {
    if (!inDialog()) {
      device = e instanceof PointerEvent ? e.pointerType : "keyboard";
    }
  };
  const typed = (/** @type {KeyboardEvent} */ e) => {
    if (!e.defaultPrevented && !inDialog() && !document.activeElement?.matches(fields) && writes(e)) {
      const box = nearestBox();
      box?.focus({ preventScroll: true }); // the browser then writes the key there
      box?.setSelectionRange(box.selectionEnd, box.selectionEnd);
    }
  };
  const returnFocus = () => {
    const focused = document.activeElement ?? document.body;
    const lost = focused === document.body;
    const clicked =
      device === "mouse" && focused.matches(":is(main, aside article, .composer) :is(button, a), article");
    // On a touch screen the focus would open the keyboard.
    if ((lost || clicked) && ["mouse", "keyboard"].includes(device) && !inDialog()) {
      nearestBox()?.focus({ preventScroll: true });
    }
  };
  const acted = (/** @type {Event} */ e) => {
    if (e.target instanceof Element && e.target.closest("button, dialog")) {
      setTimeout(returnFocus); // after the action has moved the focus itself
    }
  };

  let tabsBack = false; // Shift+Tab is down
  const noteKey = (/** @type {Event} */ e) => {
    tabsBack = e instanceof KeyboardEvent && e.type === "keydown" && e.key === "Tab" && e.shiftKey;
  };

  const early = { signal, capture: true };
  ["keydown", "keyup", "pointerdown"].forEach((type) => addEventListener(type, noteKey, early));
  addEventListener("focusin", (e) => tabsBack && enterListFromBelow(e), early);
  addEventListener("pointerdown", used, early);
  addEventListener("keydown", used, early);
  addEventListener("pointerdown", entered, early);
  addEventListener("focusin", entered, early);
  addEventListener("click", acted, early);
  addEventListener("close", acted, early);
  addEventListener("keydown", typed, { signal });
  addEventListener("keydown", scrollMessages, { signal });
}

/** LinkFocus gives the focus to a message that the user has opened by keyboard, unless the user has gone on since. */
export class LinkFocus {
  /** @type {"room" | "thread" | null} where the message will be shown */
  #awaited = null;

  /** @param {AbortSignal} signal ends the listeners on the window */
  constructor(signal) {
    const early = { signal, capture: true };
    addEventListener("keydown", () => this.cancel(), early);
    addEventListener("pointerdown", () => this.cancel(), early);
    addEventListener("click", (e) => this.#clicked(e), early);
  }

  /** @param {MouseEvent} e counts no clicks if it comes from a key or a screen reader */
  #clicked(e) {
    if (e.isTrusted && e.detail === 0 && e.target instanceof Element) {
      this.#awaited = e.target.closest("a[data-thread]") ? "thread" : "room";
    }
  }

  cancel() {
    this.#awaited = null;
  }

  /** @param {"room" | "thread"} area has scrolled to a message @param {HTMLElement | null} message */
  give(area, message) {
    if (message && area === this.#awaited) {
      this.cancel();
      message.focus({ preventScroll: true });
    }
  }
}
