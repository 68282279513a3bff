// The box in which the user answers a match. Only the user's choice sets its destination, which stands above the box.
// An answer is a reply in the match's thread, and shares its draft with the thread's own box.

import { el, fill, renew } from "../base/dom.js";
import { isInputMethodKey } from "../base/keyboard.js";
import { iconButton } from "../base/parts.js";
import { say } from "../languages/words.js";
import { unsentView } from "../messages/message.js";
import { roomIcon } from "../rooms/header.js";
import { questionView } from "../search/questions.js";
import { fetchRoom, Refusal } from "../server/api.js";
import { Composer } from "../writing/composer.js";
import { matchKey } from "./matchlist.js";

/**
 * @typedef {{room: string, name: string, original: number, root: number, version?: number}} Destination name: of the
 *   room; original: the message that is answered; version: the id of its text; root: the first message of its thread
 */

/** @param {Destination} destination @returns {import("../server/api.js").Room} until the server has described it */
function presumedRoom({ room: id, name }) {
  const unknown = { category: "", privacy: "", people: 0, last: 0, last_new: 0, read: 0, followed: false };
  return { id, name, ...unknown, visitor: true, history: true, folds: true, may_enter: true, may_post: true };
}

export class AnswerBox {
  /** @type {Set<string>} the rooms in which the user has begun an answer */
  rooms = new Set();
  /** @type {Destination | null} */
  #destination = null;
  #where = el("strong", { class: "cut" });
  #answered = el("div");
  #unsent = el("div", { class: "messages" });
  #said = el("p", { role: "alert", class: "said" });
  #form = el("section", { "aria-label": say("Reply"), hidden: true });
  view = el("div", { class: "answer" }, this.#unsent, this.#form);

  /**
   * @param {import("../shell/chat.js").Chat} chat @param {string} id of the topic feed
   * @param {(matchKey: string) => void} ended the user has closed the box @param {AbortSignal} closed
   */
  constructor(chat, id, ended, closed) {
    const { state, drafts, attachments } = chat;
    this.chat = chat;
    this.ended = ended;
    this.storageKey = `parley answer ${state.me.address} ${id}`;
    /** @type {typeof state} for the composer, the current room is the destination */
    this.state = Object.create(state, { current: { get: () => this.#destination?.room ?? null } });
    /** @type {Composer["on"]} */
    const on = {
      send: (what) => this.#send(what),
      withdraw: async () => false,
      editLast: () => false,
      editing: () => this.draw(),
      tell: (why) => fill(this.#said, why),
    };
    this.composer = new Composer(this.state, drafts, attachments, on, () => this.#destination?.root ?? 0);
    this.composer.takeFilesFrom(this.#form);
    const label = el("div", { class: "grow", id: "destination" }, this.#where, this.#answered);
    const cancel = iconButton("close", say("Cancel reply"), () => this.#end());
    this.composer.box.setAttribute("aria-describedby", label.id);
    fill(this.#form, el("div", { class: "destination" }, label, cancel), this.#said, this.composer.view);
    this.#form.addEventListener("keydown", (e) => {
      if (e.key === "Escape" && !e.defaultPrevented && !isInputMethodKey(e)) {
        this.#end();
      }
    });
    addEventListener("storage", (e) => this.#stored(e), { signal: closed });
    closed.addEventListener("abort", () => attachments.views.delete(this.composer.files));
    // The box can measure its text only once it is in the page.
    queueMicrotask(() => this.#resumeDraft());
  }

  /** resumeDraft returns to the last destination only if an answer is unfinished there. */
  #resumeDraft() {
    this.#setDestination(JSON.parse(sessionStorage.getItem(this.storageKey) ?? "null"));
    if (!this.composer.box.value) {
      this.#setDestination(null);
    }
  }

  /** matchKey names the match that is answered. */
  get matchKey() {
    return this.#destination ? matchKey(this.#destination) : "";
  }

  /** @param {import("../search/hits.js").Hit} hit */
  begin({ room, name, message }) {
    this.#setDestination({
      room,
      name,
      original: message.id,
      root: message.thread ?? message.id,
      version: message.version,
    });
    this.composer.extras.set({ reply_to: undefined }); // the thread's draft may answer another message
    this.composer.focus();
  }

  #end() {
    const key = this.matchKey;
    this.#setDestination(null);
    this.ended(key);
  }

  /** @param {Destination | null} destination */
  #setDestination(destination) {
    this.#destination = destination;
    this.#form.hidden = !destination;
    try {
      sessionStorage.setItem(this.storageKey, JSON.stringify(destination));
    } catch {
      sessionStorage.removeItem(this.storageKey); // the storage is full: a reload must not find an earlier destination
    }
    fill(this.#said);
    fill(this.#answered, destination && questionView(destination.room, { reply_to: destination.original }));
    if (destination) {
      this.rooms.add(destination.room);
      this.chat.state.know(presumedRoom(destination));
      this.draw();
      this.composer.load();
      this.checkRights();
    }
  }

  /** checkRights asks for a destination outside the user's list of rooms, of which the stream tells nothing. */
  async checkRights() {
    const { room } = this.state;
    if (!room?.visitor && !room?.gone) {
      return;
    }
    try {
      this.chat.state.setRoom(await fetchRoom(room.id));
    } catch (e) {
      room.may_post &&= e instanceof Refusal && e.again; // during an outage, the answer waits in the outbox
    }
    this.draw();
  }

  /** @param {StorageEvent} e tells what the user has written in another tab */
  #stored(e) {
    if (this.#destination && e.key?.endsWith(" " + this.composer.draftKey)) {
      this.composer.load();
    }
  }

  /** @param {import("../writing/outbox.js").Content} what */
  #send(what) {
    const { room, root, original, version = original } = /** @type {Destination} */ (this.#destination);
    const line = this.chat.state.timeline(room);
    const foldedUnder = line.room.folds && !what.also_in_room ? root : undefined;
    const reply_to = what.replaces ? undefined : (what.reply_to ?? original);
    this.chat.outbox.add(line, { ...what, foldedUnder, reply_to });
    this.chat.marks.answered(room, [...new Set([original, version])]);
  }

  draw() {
    const { room, timelines } = this.state;
    if (room) {
      const where = room.folds ? say("To the thread in {0}", room.name) : say("Message to {0}", room.name);
      renew(this.#where, roomIcon(room), el("span", {}, where));
      this.composer.show(room);
    }
    const lines = [...this.rooms].flatMap((id) => timelines.get(id) ?? []);
    const unsent = lines.flatMap((line) => line.unsent.filter((d) => d.reply_to).map((d) => this.#unsentView(line, d)));
    renew(this.#unsent, ...unsent);
    this.#unsent.hidden = unsent.length === 0;
  }

  /** @param {import("../messages/timeline.js").Timeline} line @param {import("../messages/timeline.js").Draft} d */
  #unsentView(line, d) {
    const { outbox, state } = this.chat;
    const { id: room, name } = line.room;
    const rewrite = () => {
      const original = d.reply_to ?? 0;
      const root = d.foldedUnder ?? state.linked.get(room, original)?.thread ?? original;
      outbox.take(d);
      this.#setDestination({ room, name, original, root });
      this.composer.takeBack(this.composer.draftKey, { ...d, reply_to: undefined });
    };
    const view = unsentView({ ...d, reply_to: undefined }, line, state.me, {
      retry: () => outbox.retry(line, d),
      sendAnyway: () => outbox.sendAnyway(line, d),
      sendAnew: rewrite,
      rewrite,
      discard: () => {
        outbox.discard(d);
        this.draw();
      },
    });
    view.querySelector("header > strong")?.after(el("small", {}, roomIcon(line.room), el("bdi", {}, name)));
    return view;
  }
}
