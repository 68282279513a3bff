// Undo and redo in a text box. The browser's own history forgets what a script changes, and its command for undoable
// changes is slow for a text of many lines.

import { shortcutLetter } from "../base/keyboard.js";

/** @typedef {{text: string, start: number, end: number}} Snapshot a text and its selection */

const mostSteps = 200;

/** UndoHistory has the states of one text. */
export class UndoHistory {
  /** @type {Snapshot[]} */
  #past = [];
  /** @type {Snapshot[]} */
  #future = [];
  #kind = ""; // of the last change

  /** @param {Snapshot} current */
  constructor(current) {
    this.current = current;
  }

  /**
   * select notes the selection before a change. A change at another place begins a new step.
   * @param {number} start @param {number} end
   */
  select(start, end) {
    if (start !== this.current.start || end !== this.current.end) {
      this.current = { text: this.current.text, start, end };
      this.#kind = "";
    }
  }

  /**
   * record notes a change. Changes of one kind in a row are one step.
   * @param {Snapshot} next @param {string} [kind] without one, the change is a step of its own
   */
  record(next, kind = "") {
    if (next.text === this.current.text) {
      return;
    }
    if (!kind || kind !== this.#kind) {
      this.#past = [...this.#past.slice(1 - mostSteps), this.current];
    }
    this.#future = [];
    this.#kind = kind;
    this.current = next;
  }

  undo() {
    return this.#move(this.#past, this.#future);
  }

  redo() {
    return this.#move(this.#future, this.#past);
  }

  /** @param {Snapshot[]} from @param {Snapshot[]} to */
  #move(from, to) {
    const next = from.pop();
    if (next) {
      to.push(this.current);
      this.current = next;
    }
    this.#kind = "";
    return this.current;
  }
}

/** @param {string} [inputType] @returns the kind of a change that the user makes key by key */
function kindOf(inputType = "") {
  if (inputType === "insertText" || inputType.includes("Composition")) {
    return "typing";
  }
  return inputType.startsWith("deleteContent") ? "deleting" : "";
}

/** Undo keeps a history for each text that a box shows, such as the drafts of several rooms. */
export class Undo {
  /** @type {Map<string, UndoHistory>} */
  #histories = new Map();
  #history = new UndoHistory({ text: "", start: 0, end: 0 });
  #key = "";

  /** @param {HTMLTextAreaElement} box */
  constructor(box) {
    this.box = box;
    box.addEventListener("keydown", (e) => this.#keyDown(e));
    box.addEventListener("beforeinput", (e) => this.#beforeInput(e));
    box.addEventListener("input", (e) => {
      this.#history.record(this.#snapshot(), kindOf(/** @type {InputEvent} */ (e).inputType));
    });
  }

  /**
   * load puts a text into the box. If the text with this key was another one, the user can go back to that.
   * @param {string} key @param {string} text
   */
  load(key, text) {
    if (this.box.value !== text) {
      this.box.value = text;
    }
    this.#key = key;
    this.#history = this.#histories.get(key) ?? new UndoHistory(this.#snapshot());
    this.#history.record(this.#snapshot());
    this.#histories.set(key, this.#history);
  }

  /** clear empties the box and its history, after the text was sent. */
  clear() {
    this.#histories.delete(this.#key);
    this.load(this.#key, "");
  }

  #snapshot() {
    return { text: this.box.value, start: this.box.selectionStart, end: this.box.selectionEnd };
  }

  /** @param {KeyboardEvent} e */
  #keyDown(e) {
    const letter = e.isComposing ? "" : shortcutLetter(e);
    if (letter === "z" || (letter === "y" && e.ctrlKey)) {
      e.preventDefault();
      this.#restore(letter === "y" || e.shiftKey ? this.#history.redo() : this.#history.undo());
    }
  }

  /** @param {InputEvent} e the browser's menu and a phone's gestures undo too */
  #beforeInput(e) {
    if (e.inputType?.startsWith("history")) {
      e.preventDefault();
      this.#restore(e.inputType === "historyRedo" ? this.#history.redo() : this.#history.undo());
    } else if (!e.isComposing) {
      this.#history.select(this.box.selectionStart, this.box.selectionEnd);
    }
  }

  /** @param {Snapshot} snapshot */
  #restore({ text, start, end }) {
    if (text !== this.box.value) {
      this.box.value = text;
      this.box.setSelectionRange(start, end);
      this.box.dispatchEvent(new InputEvent("input", { inputType: "historyUndo" }));
    }
  }
}
