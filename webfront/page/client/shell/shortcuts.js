// The sheet of keyboard shortcuts.

import { button, el } from "../base/dom.js";
import { onApple } from "../base/keyboard.js";
import { dialog } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {[action: string, ...keys: string[]]} Shortcut its keys are alternatives */

/** @returns {[title: string, shortcuts: Shortcut[]][]} */
function groups() {
  const apple = onApple();
  const control = apple ? "⌘" : say("Ctrl");
  const alt = apple ? "⌥" : "Alt";
  const shift = say("Shift");
  /** @type {Shortcut[]} */
  const rooms = [
    [say("Find a room, a person or messages"), `${control} K`],
    [say("Previous or next room"), `${alt} ↑`, `${alt} ↓`],
    [say("Previous or next unread room"), `${alt} ${shift} ↑`, `${alt} ${shift} ↓`],
    [say("Keyboard shortcuts"), `${control} /`],
  ];
  /** @type {Shortcut[]} */
  const messages = [
    [say("Scroll"), say("Page Up"), say("Page Down")],
    [say("Previous or next message, in the list"), "↑", "↓"],
    [say("Reply to the message"), "Enter"],
    [say("Open thread"), document.dir === "rtl" ? "←" : "→"],
    [say("React"), `${shift} Enter`],
    [say("Mark the room as read"), `${shift} Esc`],
    [say("Links and actions of a message"), "Tab"],
    [say("Leave the list, or close the panel"), "Esc"],
    [say("From the list to the header or the box"), say("Ctrl Home"), say("Ctrl End")],
    [say("Zoom a picture in, out or to fit"), "+", "-", "0"],
  ];
  /** @type {Shortcut[]} */
  const writing = [
    [say("Start typing anywhere to write in the box"), "A … Z", `${control} V`],
    [say("Send"), "Enter", `${control} Enter`],
    [say("New line"), `${shift} Enter`],
    [say("Edit your last message, in the empty box"), "↑"],
    [say("Cancel an edit or a reply"), "Esc"],
    [say("Choose a suggestion after @, # or :"), "↑", "↓"],
    [say("Take the suggestion"), "Tab"],
    [say("Close the suggestions"), "Esc"],
    [say("Bold"), `${control} B`],
    [say("Italic"), `${control} I`],
    [say("Code"), `${control} E`],
    [say("Undo"), `${control} Z`],
    [say("Redo"), `${control} ${shift} Z`, ...(apple ? [] : [`${control} Y`])],
    [say("Paste as plain text"), `${control} ${shift} V`],
  ];
  return [
    [say("Rooms"), rooms],
    [say("Messages"), messages],
    [say("Writing"), writing],
  ];
}

/** @param {Shortcut} shortcut */
function row([action, ...keys]) {
  const alternatives = keys.map((key) => el("kbd", { dir: "ltr" }, key));
  return el("tr", {}, el("th", { scope: "row" }, action), el("td", {}, ...alternatives));
}

/** showShortcuts opens the sheet, unless a dialog is open. */
export function showShortcuts() {
  if (document.querySelector("dialog[open]")) {
    return;
  }
  const tables = groups().map(([title, all]) => el("table", {}, el("caption", {}, title), ...all.map(row)));
  const close = button(say("Close"), () => view.close(), { class: "main" });
  const view = dialog(say("Keyboard shortcuts"), tables, [close], { class: "shortcuts" });
  const body = /** @type {HTMLElement} */ (view.querySelector(".body"));
  body.tabIndex = 0; // the arrow keys scroll it
  body.focus();
}
