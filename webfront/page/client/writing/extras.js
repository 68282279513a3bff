// What a new message has beside its text and files: the message that it answers, high importance, and the title of a story. The drafts
// keep them.

import { markedName } from "../people/partners.js";
import { el, renew } from "../base/dom.js";
import { emojiNames } from "./emoji.js";
import { icon } from "../base/icons.js";
import { iconButton } from "../base/parts.js";
import { excerpt } from "../markup/spans.js";
import { say } from "../languages/words.js";

/** @typedef {import("./drafts.js").Extra} Extra */

let boxes = 0; // for ids of elements

export class Extras {
  /**
   * @param {import("../shell/state.js").State} state @param {import("./drafts.js").Drafts} drafts
   * @param {() => string} draftKey @param {() => void} changed by a button
   */
  constructor(state, drafts, draftKey, changed) {
    this.draftKey = draftKey;
    this.state = state;
    this.drafts = drafts;
    const press = (/** @type {() => Extra} */ change) => () => {
      this.set(change());
      changed();
    };
    this.quoted = el("span", { class: "cut grow", id: "answered" + ++boxes });
    const cancel = press(() => ({ reply_to: undefined }));
    this.replyBar = el(
      "p",
      { class: "editing", hidden: true },
      icon("reply"),
      this.quoted,
      iconButton("close", say("Cancel reply"), cancel),
    );
    const name = say("Title of the story");
    this.title = el("input", {
      class: "title",
      "aria-label": name,
      placeholder: name,
      dir: "auto",
      maxlength: 256,
      hidden: true,
    });
    this.title.addEventListener("input", () => this.set({ title: this.title.value }));
    this.alsoInRoom = el("input", { type: "checkbox" });
    this.alsoInRoom.addEventListener(
      "change",
      press(() => ({ also_in_room: this.alsoInRoom.checked || undefined })),
    );
    this.roomChoice = el("label", { class: "check also", hidden: true }, this.alsoInRoom, say("Also show in the room"));
    const alert = press(() => ({ alert: !this.value.alert || undefined }));
    const story = press(() => ({ title: this.story ? undefined : this.title.value }));
    this.alertButton = iconButton("alert", say("High importance"), alert, { class: "important" });
    this.storyButton = iconButton("story", say("Write a story"), story);
  }

  get value() {
    return this.drafts.extra(this.draftKey());
  }

  /** off is true while the user corrects a message, or may not write. */
  get off() {
    return this.drafts.edits.has(this.draftKey()) || !this.state.room?.may_post;
  }

  get story() {
    return !this.off && this.value.title !== undefined;
  }

  /** @param {Extra} change */
  set(change) {
    this.drafts.setExtra(this.draftKey(), { ...this.value, ...change });
    this.show();
  }

  clear() {
    this.set({ reply_to: undefined, alert: undefined, title: undefined, literal: undefined, also_in_room: undefined });
  }

  /** @param {string} text that the user has not typed: its names of emoji are sent as they are */
  keepLiteral(text) {
    const names = emojiNames(text);
    if (names.length > 0) {
      this.set({ literal: [...new Set([...(this.value.literal ?? []), ...names])] });
    }
  }

  /** @param {string} text of the box: a name that it has lost is an emoji when the user types it */
  pruneLiteral(text) {
    const { literal } = this.value;
    if (literal) {
      const present = new Set(emojiNames(text));
      this.set({ literal: literal.filter((name) => present.has(name)) });
    }
  }

  /**
   * @returns {import("../base/parts.js").Item[]} for the menu of the box. Their buttons are shown while they are on.
   */
  get items() {
    const { alertButton, storyButton, story } = this;
    const alert = Boolean(this.value.alert);
    return [
      { name: say("High importance"), icon: "alert", checked: alert, run: () => alertButton.click() },
      { name: say("Write a story"), icon: "story", checked: story, run: () => storyButton.click() },
    ];
  }

  /** show takes the words of the answered message from the timeline: the drafts must not keep a text that may be removed. */
  show() {
    const { off, story } = this;
    const { reply_to, alert = false, title = "" } = this.value;
    const m = reply_to ? this.state.line?.related.message(reply_to) : null;
    const words = m && (m.title || excerpt(m) || m.files?.[0]?.name);
    this.replyBar.hidden = off || !reply_to;
    const whom = el("strong", {}, m ? say("Reply to {0}", markedName(m.by)) : say("Reply to an earlier message"));
    renew(this.quoted, ...(this.replyBar.hidden ? [] : [whom, el("bdi", {}, " ", words)]));
    this.alsoInRoom.checked = Boolean(this.value.also_in_room);
    this.title.hidden = !story;
    if (this.title.value !== title) {
      this.title.value = title;
    }
    this.alertButton.hidden = off || !alert;
    this.storyButton.hidden = !story;
    this.alertButton.setAttribute("aria-pressed", String(alert));
    this.storyButton.setAttribute("aria-pressed", String(story));
  }
}
