// Where a text goes that the user types while a conversation is opening. It never goes to the conversation that was
// shown before, and it is sent only to a conversation that the user has seen named.

/**
 * @typedef {object} Destination the conversation that has opened
 * @property {boolean} confirmed the user had chosen it, and not only typed a part of a name
 * @property {string} draft the text in its message box
 * @property {boolean} busy the box has more than a text: an edit, files, a quoted message or a title
 */

/** EarlyText is what the user types before the destination is known. */
export class EarlyText {
  text = "";
  /** @type {string | null} the text at the time when the user pressed Enter */
  #entered = null;

  /** The user has wanted to go elsewhere meanwhile, so the text may be meant for another conversation. */
  doubtful = false;

  /** enter notes that the user wants to send the text. More text begins on a new line. */
  enter() {
    if (this.text.trim() && this.#entered !== this.text) {
      this.text += "\n";
      this.#entered = this.text;
    }
  }

  /**
   * deliverTo returns the new draft of the destination, and whether to send it. The text is sent only on its own.
   * @param {Destination} destination
   */
  deliverTo({ confirmed, draft, busy }) {
    const entered = this.#entered === this.text;
    const text = entered ? this.text.trimEnd() : this.text;
    const separator = draft && text ? "\n" : "";
    return { draft: draft + separator + text, send: entered && confirmed && !this.doubtful && !draft && !busy };
  }
}
