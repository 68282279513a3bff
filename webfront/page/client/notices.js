// Notices on the desktop: for mentions, followed rooms and words, as the user has chosen on this device. A notice goes when
// its message is read, on whatever device.

import { el } from "./dom.js";
import { careful } from "./settings.js";
import { say } from "./words.js";

/** @typedef {{mentions: boolean, rooms: boolean, words: string}} Choice */

/** Notices shows them. */
export class Notices {
  /** @param {import("./chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    /** @type {Map<string, {notice: Notification, id: number, by: string}>} */
    this.shown = new Map();
    // Chrome on Android grants the permission, but leaves notices to service workers: the constructor throws.
    this.able = "Notification" in window;
  }

  /** @returns {Choice} */
  get choice() {
    return { mentions: false, rooms: false, words: "", ...JSON.parse(this.chat.drafts.read("notices") ?? "{}") };
  }

  /**
   * heard looks at a message that somebody else has posted in a room that this browser is in.
   * @param {import("./api.js").Room} room @param {import("./api.js").Message} m
   */
  heard(room, m) {
    const { rooms, words } = this.choice;
    const text = [m.text, ...(m.files ?? []).map((f) => f.name)].join(" ").trim();
    const wanted = words.split(",").map((w) => w.trim().toLowerCase()).filter(Boolean);
    if (rooms && room.followed || wanted.some((w) => text.toLowerCase().includes(w))) {
      this.show(room.id, m.id, room.name, text, m.by.name);
    }
  }

  /** @param {string} room @param {string} name of the room @param {string} by @param {number} id of the message */
  mentioned(room, name, by, id) {
    if (this.choice.mentions) {
      this.show(room, id, name, say("{0} mentions you", by));
    }
  }

  /** @param {string} room @param {number} id @param {string} title @param {string} text @param {string} [by] who wrote it */
  show(room, id, title, text, by = "") {
    if (!this.able || Notification.permission !== "granted" || !document.hidden && document.hasFocus() && room === this.chat.state.current) {
      return;
    }
    /** @type {Notification} */
    let notice;
    try {
      notice = new Notification(title, { body: by ? by + ": " + text : text, tag: room });
    } catch {
      this.able = false;
      return;
    }
    notice.addEventListener("click", () => {
      focus();
      notice.close();
      this.chat.open(room, id);
    });
    this.shown.set(room, { notice, id, by });
  }

  /**
   * changed shows the new text of a message in its notice, or takes the notice away.
   * @param {string} room @param {number[]} [messages] undefined: all of the room @param {string} [text] undefined: there is none
   */
  changed(room, messages, text) {
    const shown = this.shown.get(room);
    if (!shown || messages && !messages.includes(shown.id)) {
      return;
    }
    if (!text) {
      shown.notice.close();
      this.shown.delete(room);
    } else if (shown.by) { // otherwise it only says who mentions the user
      this.show(room, shown.id, shown.notice.title, text, shown.by);
    }
  }

  /** read takes notices away whose messages were read. */
  read() {
    for (const [room, { notice, id }] of this.shown) {
      if ((this.chat.state.rooms.get(room)?.read ?? 0) >= id && !this.chat.state.mentions.get(room)?.includes(id)) {
        notice.close();
        this.shown.delete(room);
      }
    }
  }

  /** tryOut reports whether the browser can show notices. It tries only without the permission, when nothing appears. */
  tryOut() {
    try {
      if (this.able && Notification.permission !== "granted") {
        new Notification("");
      }
    } catch {
      this.able = false;
    }
    return this.able;
  }

  /** choose asks the user what to be told of. */
  choose() {
    const now = this.choice;
    const check = (/** @type {string} */ text, /** @type {boolean} */ on) => {
      const box = el("input", { type: "checkbox", checked: on });
      return { box, view: el("label", { class: "check" }, box, " ", text) };
    };
    const mentions = check(say("When somebody mentions me"), now.mentions);
    const rooms = check(say("For each message in rooms that I follow"), now.rooms);
    const words = el("input", { id: "words", dir: "auto", value: now.words, autocomplete: "off" });
    const said = el("p", { role: "alert", class: "said" });
    const dialog = el("dialog", { "aria-label": say("Notices"), onclose: () => dialog.remove() }, el("form", { onsubmit: async (/** @type {SubmitEvent} */ e) => {
      e.preventDefault();
      const choice = { mentions: mentions.box.checked, rooms: rooms.box.checked, words: words.value.trim() };
      const any = choice.mentions || choice.rooms || choice.words !== "";
      if (any && !this.tryOut()) {
        said.textContent = say("This browser cannot show notices of this page.");
        return;
      }
      if (any && (await Notification.requestPermission()) !== "granted") {
        said.textContent = say("The browser does not allow notices from this page. Change that in its settings.");
        return;
      }
      this.chat.drafts.write("notices", any ? JSON.stringify(choice) : "");
      dialog.close();
    } }, el("h1", {}, say("Notices")), mentions.view, rooms.view,
    el("div", { class: "field" }, el("label", { for: "words" }, say("For messages with one of these words, separated by commas")), words), said,
    el("p", { class: "choices" }, el("button", { type: "submit", class: "main" }, say("Save")), el("button", { type: "button", onclick: () => dialog.close() }, say("Cancel")))));
    careful(dialog);
    document.body.append(dialog);
    dialog.showModal();
  }
}
