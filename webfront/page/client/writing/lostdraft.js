// Drafts that cannot be sent, because the user may not write in their room. They can be read, copied and deleted.

import { button, el, setText } from "../base/dom.js";
import { sure, toast } from "../base/parts.js";
import { say } from "../languages/words.js";

export class LostDraft {
  /** @type {string[]} */
  #keys = [];
  #text = el("p", { dir: "auto", tabindex: "0" });

  /**
   * @param {import("./drafts.js").Drafts} drafts @param {import("../files/attachments.js").Attachments} attachments
   * @param {() => void} deleted
   */
  constructor(drafts, attachments, deleted) {
    this.drafts = drafts;
    this.attachments = attachments;
    this.deleted = deleted;
    const title = say("This draft cannot be sent.");
    const copy = button(say("Copy text"), () => this.#copy());
    const remove = button(say("Delete draft"), () => this.#delete());
    const bar = el("p", { class: "editing" }, el("span", { class: "grow" }, title), copy, remove);
    this.view = el("div", { class: "lostdraft", role: "group", "aria-label": title, hidden: true }, bar, this.#text);
  }

  /** @param {string[]} keys of the drafts that no box shows */
  show(keys) {
    const { drafts, attachments } = this;
    const names = (/** @type {string} */ key) => attachments.of(key).map((file) => file.name);
    const parts = keys.flatMap((key) => [drafts.edits.get(key)?.text, drafts.get(key), ...names(key)]).filter(Boolean);
    const text = [...keys.map((key) => drafts.extra(key).title).filter(Boolean), ...parts].join("\n");
    this.#keys = keys;
    this.view.hidden = parts.length === 0;
    setText(this.#text, text);
  }

  async #copy() {
    try {
      await navigator.clipboard.writeText(this.#text.textContent ?? "");
      toast(say("Copied"));
    } catch {
      toast(say("The browser does not let this page copy."));
    }
  }

  async #delete() {
    const keys = this.#keys;
    if (!(await sure(say("Discard what you have entered?"), say("Discard"), { danger: true }))) {
      return;
    }
    keys.forEach((key) => this.attachments.discardDraft(key));
    this.deleted();
  }
}
