// What the search box finds: rooms by name, and messages by the words in them.

import { ask, Refusal } from "./api.js";
import { el, fill } from "./dom.js";
import { fold, locales, say } from "./words.js";

/** @typedef {import("./api.js").Room} Room @typedef {{room: string, name: string, message: import("./api.js").Message}} Hit */

const pause = 350; // milliseconds after the last letter: each search is recorded
const operators = /(?<!\S)(from|in|before|after|has):(["“„«][^"“”»]*["“”»]|\S+)/gu;
const moment = new Intl.DateTimeFormat(locales, { dateStyle: "short", timeStyle: "short" });

/** Search shows what was found below the list of rooms. */
export class Search {
  /** @param {import("./chat.js").Chat} chat */
  constructor(chat) {
    this.chat = chat;
    this.view = el("div", { class: "found", role: "region", "aria-label": say("Search results") });
    this.turn = 0;
    this.timer = 0;
    /** @type {Room[]} */
    this.rooms = [];
    /** @type {Hit[]} */
    this.hits = [];
    this.before = 0;
    this.incomplete = "";
    this.text = "";
  }

  /** @param {string} text */
  look(text) {
    clearTimeout(this.timer);
    this.turn++;
    this.text = text.trim();
    if (!this.text) {
      this.rooms = [];
      this.hits = [];
      this.before = 0;
      this.incomplete = "";
      this.show("");
      return;
    }
    this.timer = setTimeout(() => this.ask(this.turn), pause);
  }

  /** path returns the question for messages. Its days are those of the user's time zone, with the summer time of the first. */
  path() {
    const day = new Date(this.text.match(/\d{4}-\d\d-\d\d/u)?.[0] ?? Date.now());
    return "/messages?" + new URLSearchParams({ text: this.text, utc_offset: String(Math.round(-day.getTimezoneOffset()) || 0) });
  }

  /** @param {number} turn */
  async ask(turn) {
    const text = encodeURIComponent(this.text);
    const [rooms, found] = await Promise.allSettled([ask("GET", "/rooms?find=" + text), ask("GET", this.path())]);
    if (turn !== this.turn) {
      return; // the user went on typing
    }
    this.rooms = rooms.status === "fulfilled" ? rooms.value.rooms : [];
    this.hits = found.status === "fulfilled" ? found.value.hits : [];
    this.before = found.status === "fulfilled" ? found.value.before ?? 0 : 0;
    this.incomplete = found.status === "fulfilled" ? found.value.incomplete ?? "" : "";
    this.show(found.status === "rejected" ? refused(found.reason) : this.status());
  }

  async more() {
    const turn = this.turn;
    const found = await ask("GET", this.path() + "&before=" + this.before).catch(() => null);
    if (found && turn === this.turn) {
      this.hits.push(...found.hits);
      this.before = found.before ?? 0;
      this.incomplete = found.incomplete ?? "";
      this.show(this.status());
    }
  }

  /**
   * changed shows the new text of messages, and takes away those that have none.
   * @param {string} room @param {number[]} messages @param {string} [text]
   */
  changed(room, messages, text) {
    const hits = this.hits.filter((h) => h.room === room && (messages.includes(h.message.id) || messages.includes(h.message.version ?? 0)));
    if (hits.length > 0) {
      hits.forEach((h) => (h.message.text = text ?? ""));
      this.hits = this.hits.filter((h) => text || !hits.includes(h));
      this.show(this.status());
    }
  }

  /** status returns what there is to say about the hits. */
  status() {
    if (this.incomplete === "index_behind") {
      return say("The search is still catching up. Newer messages may be missing.");
    }
    if (this.incomplete) {
      return say("The search took too long. Older messages may be missing: choose More, or add a word, a person or a room.");
    }
    return this.hits.length === 0 ? say("No messages found.") : "";
  }

  /** @param {string} said */
  show(said) {
    const others = this.rooms.filter((r) => !this.chat.state.rooms.has(r.id));
    fill(this.view, others.length > 0 && el("h2", {}, say("Other rooms")), others.length > 0 && el("ul", { class: "rooms" }, ...others.map((r) => this.chat.list.item(r))),
      this.text && el("h2", {}, say("Messages")), this.text && el("p", { role: "status" }, said),
      this.text && el("ul", { class: "hits" }, ...this.hits.map((h) => el("li", {}, el("a", { href: "#" + h.room + "/" + h.message.id },
        el("small", {}, [h.name, h.message.by.name, moment.format(new Date(h.message.at)), h.message.importer && say("imported by {0}", h.message.importer.name)].filter(Boolean).join(" · ")), el("span", { dir: "auto" }, ...excerpt(h.message, this.text)))))),
      this.before > 0 && el("button", { type: "button", onclick: () => this.more() }, say("More")));
  }
}

/**
 * refused returns why a search has failed.
 * @param {Error} error
 */
export function refused(error) {
  if (error instanceof Refusal && error.code === "invalid") {
    const more = say("You can add {0}.", "from:bob, in:Lobby, before:2024-12-31, after:2024-12-31, has:file");
    return `${say("Search for one or a few words.")} ${more} (${error.message})`;
  }
  return error.message;
}

/**
 * excerpt returns the part of a message around the first word that was searched for, with all these words marked.
 * @param {import("./api.js").Message} message
 * @param {string} wanted
 */
function excerpt(message, wanted) {
  const text = [message.text, ...(message.files ?? []).map((f) => f.name)].filter(Boolean).join(" · ");
  const found = places(text, wanted);
  const first = found[0]?.[0] ?? 0;
  const from = first < 60 ? 0 : first - 40;
  const to = Math.min(text.length, from + 160);
  /** @type {import("./dom.js").Child[]} */
  const parts = [from > 0 && "…"];
  let end = from;
  for (const [a, b] of found) {
    if (a >= end && b <= to) {
      parts.push(text.slice(end, a), el("mark", {}, text.slice(a, b)));
      end = b;
    }
  }
  return [...parts, text.slice(end, to), to < text.length && "…"];
}

/**
 * places returns where the words are in a text, in its order: at the beginning of other words, or inside of them if there is no such place.
 * @param {string} text @param {string} wanted
 * @returns {[number, number][]}
 */
export function places(text, wanted) {
  // Without its accents a text has another length, so each letter remembers its place.
  let plain = "";
  /** @type {number[]} */
  const at = [];
  for (const { 0: letter, index = 0 } of text.matchAll(/./gsu)) {
    const folded = fold(letter);
    plain += folded;
    at.push(...Array(folded.length).fill(index));
  }
  at.push(text.length);
  return fold(wanted).replace(operators, " ").split(/[\s"“”„«»]+/u).filter(Boolean).flatMap((word) => {
    /** @type {number[]} */
    const all = [];
    for (let i = plain.indexOf(word); i >= 0; i = plain.indexOf(word, i + word.length)) {
      all.push(i);
    }
    const begin = all.filter((i) => !/[\p{L}\p{N}]$/u.test(plain.slice(0, i)));
    return (begin.length > 0 ? begin : all).map((i) => /** @type {[number, number]} */ ([at[i], at[i + word.length]]));
  }).sort((a, b) => a[0] - b[0]);
}
