// The messages that a legal hold has marked: to be produced even without a hit, or to be withheld.

import { el, fill } from "../client/base/dom.js";
import { formDialog } from "./form.js";
import { action, badge, done } from "./parts.js";
import { at, get, may, send } from "./request.js";

/**
 * @typedef {{room_id: string, room_name: string, message_id: number, mark: string, reason: string}} Mark
 * @typedef {{at: string, by: string, purpose: string, format: string, terms: string}} Export
 * @typedef {{terms: string, marks: Mark[], exports: Export[]}} Matter
 */

/** @param {Mark} mark */
export const markBadge = ({ mark }) =>
  mark === "withhold" ? badge("Withheld", "bad") : badge("Always produced", "good");

/** OpenMatter has the terms, marks and exports of a hold. It sends the event "change" when they have changed. */
export class OpenMatter extends EventTarget {
  /** @type {Matter} */
  #stored = { terms: "", marks: [], exports: [] };
  #reads = 0;
  #lastReason = "";
  /** @type {import("./markedlists.js").Named[]} the messages that repeat a withheld one */
  #quotations = [];
  /** What the quotations were counted for, and the way to stop that count. */
  #count = { choices: "", running: new AbortController() };

  /** @param {string} hold @param {AbortSignal} signal */
  constructor(hold, signal) {
    super();
    this.hold = hold;
    this.signal = signal;
    /** The audit log records it with what is read on the hold's page. */
    this.purpose = "Legal hold " + hold;
  }

  get stored() {
    return this.#stored;
  }

  async read() {
    const mine = ++this.#reads;
    const stored = await get(at`/holds/${this.hold}/matter`, { purpose: this.purpose }, this.signal);
    if (mine === this.#reads) {
      this.#stored = stored;
      this.dispatchEvent(new Event("change"));
      this.#findQuotations();
    }
    return this;
  }

  /** findQuotations counts the export in the background, because only its plan knows the quotations. */
  async #findQuotations() {
    const { terms, marks } = this.#stored;
    const choices = JSON.stringify([terms, marks]);
    if (choices === this.#count.choices || !may("log.read")) {
      return;
    }
    this.#count.running.abort();
    const mine = { choices, running: new AbortController() };
    this.#count = mine;
    const signal = AbortSignal.any([this.signal, mine.running.signal]);
    const ask = () => get("/case/count", { hold: this.hold, purpose: this.purpose }, signal);
    // A released hold cannot be counted. Count itself says why it fails, and lists the quotations too.
    const counted = marks.some((m) => m.mark === "withhold") ? await ask().catch(() => null) : null;
    const quotations = counted?.quotations ?? [];
    if (mine === this.#count && JSON.stringify(quotations) !== JSON.stringify(this.#quotations)) {
      this.#quotations = quotations;
      this.dispatchEvent(new Event("change"));
    }
  }

  /**
   * live fills an element now and after each change. If the focus was in the element, it stays there.
   * @template {HTMLElement} E
   * @param {E} view @param {() => import("../client/base/dom.js").Child[]} children
   */
  live(view, children) {
    const draw = () => {
      const hadFocus = view.contains(document.activeElement);
      fill(view, ...children());
      if (hadFocus) {
        view.tabIndex = -1;
        (view.querySelector("button") ?? view).focus({ preventScroll: true });
      }
    };
    this.addEventListener("change", draw);
    draw();
    return view;
  }

  /** @param {string} terms */
  async setTerms(terms) {
    await send("PUT", at`/holds/${this.hold}/terms`, { terms });
    done(terms ? "The terms are saved." : "The hold has no terms now.");
    await this.read();
  }

  /** @param {string} room its id @param {number} id @param {string} mark empty to unmark @param {string} [reason] */
  async setMark(room, id, mark, reason) {
    await send("POST", at`/holds/${this.hold}/marks`, { room, message_id: id, mark, reason });
  }

  /** @param {Mark} mark */
  async unmark({ room_id: room, message_id: id }) {
    await this.setMark(room, id, "");
    await this.read();
  }

  /** @param {string} room its id @param {number} id */
  async #withhold(room, id) {
    const run = async (/** @type {Record<string, any>} */ { reason }) => {
      await this.setMark(room, id, "withhold", reason);
      this.#lastReason = reason;
      return true;
    };
    const help = "Such as: attorney-client privilege. The recipient reads the reason, so do not quote the message.";
    const fields = [{ name: "reason", label: "Reason", required: true, help }];
    const effect =
      "Exports leave out the message with its versions, files and quotations. " +
      "Their privilege log has its date, author and recipients. Only an export of this hold has the reason.";
    const options = { fields, values: { reason: this.#lastReason }, submit: "Withhold", run };
    if (await formDialog(`Withhold message ${id}?`, options, el("p", {}, effect))) {
      await this.read();
    }
  }

  /**
   * controls shows the mark of a message, and lets an officer change it.
   * @param {string} room its id @param {number[]} ids of the message's versions as far as they are known, oldest first
   */
  controls(room, ids) {
    const produce = async () => {
      await this.setMark(room, ids[0], "produce");
      await this.read();
    };
    const plain = { class: "plain" };
    return this.live(el("span", { class: "marking" }), () => {
      const all = this.#stored.marks.filter((m) => m.room_id === room && ids.includes(m.message_id));
      const mark = all.find((m) => m.mark === "withhold") ?? all[0]; // as in the export
      const changes = may("hold.change") && [
        mark?.mark !== "withhold" && action("Withhold…", () => this.#withhold(room, mark?.message_id ?? ids[0]), plain),
        mark ? action("Unmark", () => this.unmark(mark), plain) : action("Always produce", produce, plain),
      ];
      const isQuotation = this.#quotations.some((m) => m.room_id === room && ids.includes(m.message_id));
      if (isQuotation && mark?.mark !== "withhold") {
        return [badge("Withheld, because it repeats a withheld message", "bad"), mark && changes && changes[1]];
      }
      return [mark && markBadge(mark), mark?.reason && el("q", {}, mark.reason), ...(changes || [])];
    });
  }
}
