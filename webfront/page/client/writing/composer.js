// The box to write in, with its files: for a new message, or for a correction. What the user types is kept in the drafts at once.

import { bytes, pasted } from "../files/attachments.js";
import { button, el, fill } from "../base/dom.js";
import { confirmWarning } from "../server/contentpolicy.js";
import { additionTo, slashWord } from "./drafttext.js";
import { keyOf } from "./drafts.js";
import { emojiNames, lacksEmoji, loadEmoji, pickEmoji, withEmoji } from "./emoji.js";
import { Extras } from "./extras.js";
import { formats, inBlock, insert } from "./format.js";
import { icon } from "../base/icons.js";
import { isInputMethodKey, shortcutLetter } from "../base/keyboard.js";
import { LostDraft } from "./lostdraft.js";
import { iconButton, menuButton, sure } from "../base/parts.js";
import { Paste } from "../clipboard/paste.js";
import { MentionPreview } from "./mentionpreview.js";
import { Suggestions } from "./suggestions.js";
import { Undo } from "./undo.js";
import { say } from "../languages/words.js";

/**
 * @typedef {Pick<import("../server/api.js").Message, "id" | "version" | "text" | "files" | "thread" | "in_thread">}
 *   Original a message that the user corrects
 */

const touchScreen = () => matchMedia("(pointer: coarse)").matches;

/** @param {string} text @param {number} limit in bytes, as the server has it @returns by how many characters the text is too long */
const over = (text, limit) => [...text.slice(new TextEncoder().encodeInto(text, new Uint8Array(limit)).read)].length;

export class Composer {
  #toldTooLong = false; // the page says that the text is too long
  #enteredWhileComposing = false; // Enter was pressed while an input method was composing
  #loadedKey = ""; // of the draft that is in the box
  #composing = false; // an input method has unfinished text in the box
  #submitting = false; // the user has sent the text, and it is still in the box

  /**
   * @param {import("../shell/state.js").State} state @param {import("./drafts.js").Drafts} drafts
   * @param {import("../files/attachments.js").Attachments} attachments
   * @param {object} on
   * @param {(what: import("./outbox.js").Content) => void} on.send a message or a correction
   * @param {(m: Original) => Promise<boolean>} on.withdraw the user has emptied a message; false: it stays
   * @param {() => boolean} on.editLast the user wants to edit the last message; false: there is none
   * @param {() => void} on.editing a correction has begun or ended
   * @param {(why: string) => void} on.tell
   * @param {() => number} [thread] for the box of the panel: the first message of the thread that is shown
   */
  constructor(state, drafts, attachments, on, thread) {
    this.thread = thread;
    this.state = state;
    this.drafts = drafts;
    this.attachments = attachments;
    this.on = on;
    const name = thread ? say("Reply in the thread") : say("Message");
    this.box = el("textarea", {
      "aria-label": name,
      rows: "1",
      dir: "auto",
      placeholder: name,
      oninput: () => this.#typed(),
    });
    this.suggestions = new Suggestions(this.box, state, (warning) => on.tell(warning));
    this.mentioned = new MentionPreview();
    this.undo = new Undo(this.box);
    this.paste = new Paste(this.box, state, {
      received: (text) => this.extras.keepLiteral(text),
      takesFiles: () => !this.attachButton.hidden,
      attach: (file) => this.#attach([file]),
    });
    this.box.addEventListener("beforeinput", (e) => {
      if (e.inputType === "insertText" && e.data === ":") {
        this.extras.pruneLiteral(this.box.value + "\n" + drafts.get(this.draftKey)); // an edit hides the draft
      }
    });
    this.lostDraft = new LostDraft(drafts, attachments, on.editing);
    const draftKey = () => this.draftKey;
    this.files = attachments.viewOf(draftKey);
    this.extras = new Extras(state, drafts, draftKey, () => {
      this.#typed();
      (this.extras.story && !this.extras.title.value ? this.extras.title : this).focus();
    });
    this.extras.title.addEventListener(
      "keydown",
      (e) => e.key === "Enter" && !isInputMethodKey(e) && (e.preventDefault(), this.focus()),
    );
    this.box.addEventListener("keydown", (e) => this.suggestions.key(e) || this.#key(e));
    this.box.addEventListener("compositionstart", () => {
      this.#composing = true;
      this.#enteredWhileComposing = false;
    });
    this.box.addEventListener("blur", () => (this.#composing = false));
    this.box.addEventListener("compositionend", (e) => this.#composed(e));
    const pick = el("input", { type: "file", multiple: true, hidden: true });
    pick.addEventListener("change", () => {
      this.#attach([...(pick.files ?? [])]);
      pick.value = "";
    });
    this.attachButton = iconButton("clip", say("Attach files"), () => pick.click(), { class: "wide" });
    this.emojiButton = iconButton("smile", say("Emoji"), (e) => this.#pickEmoji(e.currentTarget), { class: "wide" });
    this.moreButton = menuButton("plus", say("Add to the message"), () => this.#moreItems());
    const formatButton = menuButton("letters", say("Formatting"), () => formats(this.box));
    this.tools = [formatButton, this.emojiButton];
    this.sendButton = el(
      "button",
      { type: "submit", class: "main" },
      icon("send"),
      el("span", { class: "unseen" }, say("Send")),
    );
    this.sendButton.addEventListener("mousedown", (e) => e.preventDefault()); // the focus, and a phone's keyboard, stay with the box
    const cancel = button(say("Cancel"), () => this.#endEdit());
    this.editBar = el("p", { class: "editing", hidden: true }, el("span", {}, say("Edit your message")), cancel);
    this.asStory = button(say("Write a story"), () => this.extras.storyButton.click());
    this.asFile = button(say("Send as a file"), () => this.#sendAsFile());
    this.tooLong = el("span", { class: "grow" }, say("This text is too long."));
    this.longBar = el("p", { class: "editing", hidden: true }, this.tooLong, this.asStory, this.asFile);
    const { replyBar, title, alertButton, storyButton } = this.extras;
    this.guestBar = el("p", { class: "editing guests", role: "status", hidden: true });
    const bars = [this.guestBar, this.lostDraft.view, this.editBar, replyBar, this.paste.view, this.longBar];
    const above = [this.mentioned.view, ...bars, this.suggestions.view, this.files, pick, title];
    const buttons = [...this.tools, this.attachButton, this.moreButton, alertButton, storyButton, this.sendButton];
    this.view = el("form", { class: "composer" }, ...above, this.box, el("div", { class: "buttons" }, ...buttons));
    if (thread) {
      this.view.append(this.extras.roomChoice);
    }
    this.box.setAttribute("aria-describedby", this.extras.quoted.id);
    this.view.addEventListener("submit", (e) => {
      e.preventDefault();
      this.#submit();
    });
  }

  /** draftKey is the key under which the drafts keep what is in this box. */
  get draftKey() {
    return keyOf(this.state.current ?? "", this.thread?.());
  }

  /** edit is the correction that the user is writing in this box. */
  get edit() {
    return this.drafts.edits.get(this.draftKey);
  }

  /** @returns {import("../base/parts.js").Item[]} a narrow box has the buttons for files and emoji in this menu */
  #moreItems() {
    const { attachButton, emojiButton, extras } = this;
    const inMenu = (/** @type {HTMLElement} */ b) => !b.hidden && b.offsetWidth === 0;
    return [
      inMenu(attachButton) && { name: say("Attach files"), icon: "clip", run: () => attachButton.click() },
      inMenu(emojiButton) && { name: say("Emoji"), icon: "smile", run: () => this.#pickEmoji(this.moreButton) },
      ...(extras.off ? [] : extras.items),
    ];
  }

  /** @param {Element} anchor */
  async #pickEmoji(anchor) {
    const chosen = await pickEmoji(anchor);
    return chosen ? insert(this.box, chosen) : this.focus();
  }

  /** @param {HTMLElement} area in which the user can drop and paste files */
  takeFilesFrom(area) {
    // The browser puts a text into the box itself. Elsewhere it would leave the page for a link or a file.
    const text = (/** @type {DragEvent} */ e) => e.target === this.box && !e.dataTransfer?.types.includes("Files");
    const take = (/** @type {Event} */ e, /** @type {File[]} */ files) => {
      e.preventDefault();
      this.#attach(files);
    };
    area.addEventListener("dragover", (e) => text(e) || e.preventDefault());
    const drop = (/** @type {DragEvent} */ e) => {
      const entries = [...(e.dataTransfer?.items ?? [])].map((item) => item.webkitGetAsEntry());
      const folders = entries.flatMap((entry) => (entry?.isDirectory ? entry.name : []));
      take(
        e,
        [...(e.dataTransfer?.files ?? [])].filter((file) => !folders.includes(file.name)),
      );
      if (folders.length > 0) {
        this.on.tell(say("Folders cannot be shared. Pack {0} into a ZIP file first.", folders[0]));
      }
    };
    area.addEventListener("drop", (e) => text(e) || drop(e));
    area.addEventListener("paste", (e) => pasted(e.clipboardData).length > 0 && take(e, pasted(e.clipboardData)));
  }

  /** @param {FocusOptions} [options] */
  focus(options) {
    this.box.focus(options);
  }

  /**
   * @param {import("../server/api.js").Room} room if the user may not write there, the box says why, and the drafts
   *   keep what was typed
   */
  show(room) {
    const may = room.may_post;
    const whyNot = room.auditorium ? say("Only presenters can write here") : say("You cannot write here");
    const frozen = room.frozen && say("Frozen by an information barrier until compliance decides");
    const invitation = this.thread ? say("Reply in the thread") : say("Message to {0}", room.name);
    const archived = room.read_only && say("This room is archived");
    this.box.placeholder = may ? invitation : frozen || archived || whyNot;
    const domains = this.state.me.guest ? "" : (room.guests ?? []).join(", ");
    const sentence = room.direct
      ? say("Guests of {0} read this conversation", domains)
      : say("Guests of {0} read this room", domains);
    const readers = domains && sentence;
    this.guestBar.hidden = !readers;
    if (this.guestBar.textContent !== readers) {
      this.guestBar.textContent = readers; // only a change is announced
    }
    this.extras.roomChoice.hidden = !may || !room.folds || Boolean(this.edit);
    this.attachButton.hidden = !may || !room.files || Boolean(this.edit);
    [...this.tools, this.sendButton].forEach((b) => (b.hidden = !may));
    this.moreButton.hidden = !may;
    this.moreButton.classList.toggle("narrow", Boolean(this.edit)); // then its menu has only the emoji
    const inThreads = room.gone || !may ? this.drafts.threads(room.id) : [];
    this.lostDraft.show(this.thread ? [] : [...(may ? [] : [room.id]), ...inThreads]);
    this.extras.show();
    // A link can lead to a room that the tab learns of only later.
    if (this.box.disabled === may || this.#loadedKey !== this.draftKey) {
      this.box.disabled = !may;
      this.load();
    }
  }

  /** load puts into the box what the user was writing in the room: a correction, or the draft. */
  load() {
    const { edit } = this;
    const { room } = this.state;
    this.#loadedKey = room ? this.draftKey : "";
    if (room?.may_post) {
      this.undo.load(this.draftKey + " " + (edit?.id ?? ""), edit?.text ?? this.drafts.get(this.draftKey));
    } else {
      this.undo.load("", "");
    }
    this.paste.dismiss();
    this.editBar.hidden = !edit || !room?.may_post;
    this.files.hidden = Boolean(edit) || !room?.may_post; // files go with the next message
    this.attachments.show();
    fill(this.sendButton, ...(edit ? [say("Save")] : [icon("send"), el("span", { class: "unseen" }, say("Send"))]));
    this.suggestions.hide();
    this.extras.show();
    this.mentioned.show(this.state.current ?? "", this.box.value);
    this.#grow();
  }

  /** @param {import("../server/api.js").Message} m is answered by the message that the user is writing */
  async reply(m) {
    if (this.edit && (await this.#mayDiscard())) {
      this.#endEdit();
    }
    if (!this.edit) {
      this.extras.set({ reply_to: m.id });
      this.focus();
    }
  }

  /** mayDiscard asks if the correction that the user is writing has changes. */
  async #mayDiscard() {
    return (
      this.edit?.text === this.edit?.was ||
      sure(say("Discard what you have entered?"), say("Discard"), { danger: true })
    );
  }

  /**
   * beginEdit puts the text of a message into the box. false: the user goes on with another correction.
   * @param {Original} m @param {string} [text] that the user has already typed
   */
  async beginEdit(m, text = m.text) {
    const open = this.edit?.text !== this.edit?.was ? this.edit : undefined;
    const same = open?.id === m.id && text === m.text;
    if (open && !same && !(await this.#mayDiscard())) {
      return false;
    }
    if (!same) {
      this.#setEdit({ id: m.id, version: m.version ?? m.id, text, was: m.text, files: m.files ?? [] });
    }
    this.focus();
    this.box.setSelectionRange(this.box.value.length, this.box.value.length);
    return true;
  }

  #endEdit() {
    this.on.tell("");
    this.#setEdit(null);
    this.focus();
  }

  /** @param {import("./drafts.js").Edit | null} edit the draft of the room stays as it is, and comes back after it */
  #setEdit(edit) {
    this.drafts.setEdit(this.draftKey, edit);
    this.load();
    this.on.editing();
  }

  /**
   * takeEarlyText continues with what the user has typed while this conversation was opening.
   * @param {import("./destination.js").EarlyText} early @param {boolean} confirmed the user knew which one would open
   */
  takeEarlyText(early, confirmed) {
    const { drafts, draftKey } = this;
    const hasExtras = Object.keys(this.extras.value).some((name) => name !== "literal");
    const busy = Boolean(this.edit) || hasExtras || this.attachments.of(draftKey).length > 0;
    const { draft, send } = early.deliverTo({ confirmed, draft: drafts.get(draftKey), busy });
    drafts.set(draftKey, draft);
    this.load();
    this.focus();
    this.box.setSelectionRange(this.box.value.length, this.box.value.length);
    if (send) {
      this.#submit();
    }
  }

  /** @param {string} key of another draft, which moves into this box */
  takeOver(key) {
    const { drafts, attachments } = this;
    this.takeBack(this.draftKey, { ...drafts.extra(key), text: drafts.get(key), files: attachments.of(key) });
    attachments.clear(key);
    drafts.discard(key);
  }

  /** @param {string} key of the draft @param {import("./outbox.js").Content} d was not sent: it goes before the draft */
  takeBack(key, d) {
    const draft = this.drafts.get(key);
    this.attachments.again(key, d.files);
    this.drafts.set(key, d.text + (draft ? "\n" + draft : ""));
    const { reply_to, alert, title, also_in_room } = d;
    this.drafts.setExtra(key, { reply_to, alert, title, also_in_room, ...this.drafts.extra(key) });
    this.extras.keepLiteral(d.text);
    this.load();
    this.focus();
  }

  /**
   * addToDraft appends the text of an add-in, and reports whether it could. Somebody who is typing keeps their place.
   * @param {string} text
   */
  addToDraft(text) {
    const { box, drafts, draftKey, edit } = this;
    const draft = edit ? drafts.get(draftKey) : box.value;
    const addition = additionTo(draft, text, this.#limit);
    if (!addition || !this.state.room?.may_post || this.#composing || this.#submitting) {
      return false;
    }
    const extra = drafts.extra(draftKey);
    const literal = [...new Set([...(extra.literal ?? []), ...emojiNames(addition)])];
    if (literal.length > 0) {
      drafts.setExtra(draftKey, { ...extra, literal }); // not through the extras, which would take the focus
    }
    if (edit) {
      drafts.set(draftKey, draft + addition); // it comes back after the correction
      return true;
    }
    const isTyping = document.activeElement === box && draft !== "";
    box.setRangeText(addition, draft.length, draft.length, isTyping ? "preserve" : "end");
    box.dispatchEvent(new InputEvent("input", { inputType: "insertReplacementText" }));
    return true;
  }

  #typed() {
    const { edit } = this;
    const { room } = this.state;
    if (this.#toldTooLong) {
      this.#fits(this.box.value);
    }
    if (room && edit) {
      this.drafts.setEdit(this.draftKey, { ...edit, text: this.box.value });
    } else if (room) {
      this.drafts.set(this.draftKey, this.box.value);
    }
    this.mentioned.show(this.state.current ?? "", this.box.value);
    this.#grow();
  }

  get #limit() {
    return this.extras.story ? this.state.me.story_bytes : this.state.me.message_bytes;
  }

  /** grow makes room for the text, and offers other ways to send one that is too long. */
  #grow() {
    const { box, asStory, asFile } = this;
    // If the box shrank while it is measured, the list above would lose its place.
    this.view.style.minHeight = this.view.getBoundingClientRect().height + "px";
    box.style.height = "auto";
    box.style.height = Math.min(box.scrollHeight + 2, innerHeight / 3) + "px";
    this.view.style.minHeight = "";
    const long = !this.extras.off && over(box.value, this.#limit) > 0;
    asFile.hidden = !this.state.room?.files;
    asStory.hidden = !long || over(box.value, this.state.me.story_bytes) > 0;
    this.longBar.hidden = !long;
  }

  #sendAsFile() {
    const { room, me } = this.state;
    const name = this.extras.value.title?.replace(/[\\/]/gu, " ").trim() || "message";
    const file = new File([this.box.value], name + ".txt", { type: "text/plain" });
    this.#attach([file]);
    if (room?.files && file.size <= me.file_bytes) {
      insert(this.box, "", 0, this.box.value.length);
      this.extras.set({ title: undefined });
      this.#submit();
    }
  }

  /**
   * fits reports whether a text is short enough, and says by how many characters it is too long.
   * @param {string} text
   */
  #fits(text) {
    const excess = over(text, this.#limit);
    if (excess > 0 || this.#toldTooLong) {
      this.on.tell(excess > 0 ? say("The message is too long. Characters over the limit: {0}.", excess) : "");
    }
    this.tooLong.hidden = this.#toldTooLong = excess > 0;
    return excess === 0;
  }

  /** @param {KeyboardEvent} e */
  #key(e) {
    const plain = !isInputMethodKey(e) && !e.shiftKey && !e.ctrlKey && !e.altKey && !e.metaKey;
    // The keyboard of a touch screen has no Shift+Enter, and stories and blocks of code have many lines.
    const lines = () => touchScreen() || this.extras.story || inBlock(this.box.value.slice(0, this.box.selectionStart));
    const sends = e.key === "Enter" && !e.shiftKey && (e.ctrlKey || e.metaKey || !lines());
    const format = !e.shiftKey && formats(this.box).find((f) => f.key === shortcutLetter(e));
    if (format) {
      e.preventDefault();
      format.run();
    } else if (plain && e.key === "Escape" && this.edit) {
      e.preventDefault();
      this.#endEdit();
    } else if (plain && e.key === "Escape" && this.extras.value.reply_to) {
      e.preventDefault();
      this.extras.set({ reply_to: undefined });
    } else if (plain && e.key === "ArrowUp" && !this.box.value && !this.edit && this.on.editLast()) {
      e.preventDefault();
    } else if (sends && isInputMethodKey(e)) {
      this.#enteredWhileComposing = true;
    } else if (sends) {
      e.preventDefault();
      this.#submit();
    }
  }

  /**
   * composed follows the end of a composition. Enter confirms a conversion in Japanese and Chinese, but in Korean there is
   * nothing to confirm, and the user means to send.
   * @param {CompositionEvent} e
   */
  #composed(e) {
    this.#composing = false;
    // With suggestions, the browser's next key event takes one.
    if (this.#enteredWhileComposing && !this.suggestions.shown && /\p{Script=Hangul}$/u.test(e.data)) {
      setTimeout(() => this.#submit()); // after the text is in the box
    }
    this.#enteredWhileComposing = false;
  }

  /** @param {File[]} files */
  #attach(files) {
    const { room, me } = this.state;
    if (!room || files.length === 0) {
      return;
    }
    if (this.edit || !room.files) {
      this.on.tell(
        this.edit
          ? say("Files cannot be added to a message that was sent.")
          : say("Files cannot be shared in this room."),
      );
      return;
    }
    const large = files.find((f) => f.size > me.file_bytes);
    const small = files.filter((f) => f.size <= me.file_bytes);
    this.on.tell(
      large ? say("{0} is too large: {1}, at most {2}.", large.name, bytes(large.size), bytes(me.file_bytes)) : "",
    );
    this.attachments.add(this.draftKey, small);
    this.focus();
  }

  /** submit passes the text on. The room belongs to the text from here on. */
  async #submit() {
    const { room } = this.state;
    const { draftKey } = this;
    const command = !this.edit && !this.extras.story && slashWord(this.box.value);
    if (this.#submitting) {
      return;
    }
    this.#submitting = true;
    const meant =
      !command || (await confirmWarning(say("{0} is not a command here. Others will see your text.", command)));
    if (meant && lacksEmoji(this.box.value)) {
      await Promise.race([loadEmoji(), new Promise((done) => setTimeout(done, 2000))]);
    }
    this.#submitting = false;
    if (!meant || room !== this.state.room || draftKey !== this.draftKey) {
      return; // the text stays a draft
    }
    const literal = new Set([...(this.extras.value.literal ?? []), ...emojiNames(this.edit?.was ?? "")]);
    const text = withEmoji(this.box.value.replace(/^\s*\n/u, "").trimEnd(), literal);
    if (this.edit) {
      this.#save(this.edit, text);
      return;
    }
    const files = room ? [...this.attachments.of(draftKey)] : [];
    const refused = files.find((f) => f.why);
    const { reply_to, alert, title, also_in_room } = this.extras.value;
    if (refused) {
      this.on.tell(say("{0} cannot be sent. Remove it first.", refused.name));
    } else if (this.extras.story && !title?.trim()) {
      this.on.tell(say("A story needs a title."));
      this.extras.title.focus();
    } else if (room && (text || files.length > 0) && this.#fits(text)) {
      this.on.tell("");
      this.undo.clear();
      this.paste.dismissIfChanged();
      this.extras.clear();
      this.suggestions.hide();
      this.#typed();
      if (!touchScreen()) {
        this.focus();
      }
      this.on.send({ text, files, reply_to, alert, title: title?.trim(), also_in_room });
      this.attachments.clear(draftKey);
    }
  }

  /** @param {import("./drafts.js").Edit} edit @param {string} text */
  async #save(edit, text) {
    const empty = !text && edit.files.length === 0;
    if (empty ? await this.on.withdraw({ ...edit, text: edit.was }) : this.#fits(text)) {
      this.#endEdit();
      if (!empty && text !== edit.was) {
        this.on.send({ text, files: edit.files, replaces: edit.id, withdraws: false, version: edit.version });
      }
    }
  }
}
