// The search for messages, as a view of the main area. Its address has the whole question.

import { ask, Refusal } from "./api.js";
import { button, el, fill } from "./dom.js";
import { filterBar, parse, written } from "./filters.js";
import { roomIcon } from "./header.js";
import { icon } from "./icons.js";
import { empty, initials } from "./parts.js";
import { reloadWhenConnected } from "./retry.js";
import { plain } from "./spans.js";
import { fold, locales, say } from "./words.js";

/** @typedef {{room: string, name: string, message: import("./api.js").Message}} Hit */

const moment = new Intl.DateTimeFormat(locales, { dateStyle: "medium", timeStyle: "short" });

/** @param {string} text */
const address = (text) => "#/search/" + new URLSearchParams({ text }).toString().slice("text=".length).replaceAll("+", "%20");

/**
 * searchEntry is the line of the side bar that leads to the search.
 * @param {string} text
 */
export const searchEntry = (text) =>
  el("a", { class: "entry", href: address(text) }, icon("search"), el("span", { class: "cut" }, say("Search messages for “{0}”", text)));

/** Search asks once for each address, and not while the user types: each search is recorded. */
export class Search {
  title = say("Search");
  icon = /** @type {const} */ ("search");
  /** @type {Hit[]} */
  #hits = [];
  #before = 0;
  #incomplete = "";
  #status = el("p", { role: "status", class: "dim" });
  #list = el("ul", { class: "hits" });
  #end = el("div");

  /** @param {import("./state.js").State} state @param {string} text */
  constructor(state, text) {
    this.state = state;
    this.text = text.trim();
    const { words, filters } = parse(this.text);
    const box = el("input", { class: "grow", "aria-label": say("Words"), placeholder: say("Words"), dir: "auto", enterkeyhint: "search" });
    box.value = words;
    const go = (/** @type {import("./filters.js").Filter[]} */ chosen) => {
      const to = written({ words: box.value, filters: chosen });
      if (to === this.text) {
        this.#ask(0);
      } else {
        location.hash = address(to);
      }
    };
    const onsubmit = (/** @type {Event} */ e) => {
      e.preventDefault();
      go(filters);
    };
    this.view = el(
      "div",
      { class: "found" },
      el("form", { class: "choices", role: "search", onsubmit }, box, el("button", { type: "submit", class: "main" }, say("Search"))),
      filterBar(filters, state, go),
      el("section", { "aria-label": say("Search results") }, this.#status, this.#list, this.#end),
    );
    this.#ask(0);
  }

  /** @param {number} before where the search goes on; 0: it begins */
  async #ask(before) {
    const { words, filters } = parse(this.text);
    if (!words && filters.every(([operator]) => operator === "in")) {
      fill(this.#end, empty("search", say("Search for one or a few words."), say("It finds messages and files in all rooms that you may read.")));
      return;
    }
    // The offset serves if the server does not know the zone's name. It has the summer time of the first day.
    const day = new Date(this.text.match(/\d{4}-\d\d-\d\d/u)?.[0] ?? Date.now());
    const query = new URLSearchParams({
      text: this.text,
      time_zone: moment.resolvedOptions().timeZone ?? "",
      utc_offset: String(Math.round(-day.getTimezoneOffset()) || 0),
      before: String(before),
    });
    fill(this.#status, say("Searching…"));
    fill(this.#end);
    try {
      const found = await ask("GET", "/messages?" + query);
      const known = before ? this.#hits : [];
      this.#hits = [...known, ...found.hits];
      this.#before = found.before ?? 0;
      this.#incomplete = found.incomplete ?? "";
      this.#show();
      if (before) {
        this.#list.querySelectorAll("a")[known.length]?.focus(); // the button is gone
      }
    } catch (e) {
      reloadWhenConnected(e, this.#end, () => this.#ask(before));
      fill(this.#status, refused(/** @type {Error} */ (e)));
      fill(this.#end, before > 0 && button(say("Try again"), () => this.#ask(before)));
    }
  }

  /**
   * changed shows the new text of messages, and takes away those that have none.
   * @param {string} room @param {number[]} messages @param {string} [text]
   */
  changed(room, messages, text) {
    const hits = this.#hits.filter((h) => h.room === room && (messages.includes(h.message.id) || messages.includes(h.message.version ?? 0)));
    if (hits.length > 0) {
      hits.forEach((h) => Object.assign(h.message, { text: text ?? "", spans: undefined }));
      this.#hits = this.#hits.filter((h) => text || !hits.includes(h));
      this.#show();
    }
  }

  #show() {
    const n = this.#hits.length;
    const none = n === 0 && !this.#incomplete;
    fill(this.#status, none ? say("No messages found.") : this.#doubt() || say("Messages found: {0}", this.#before ? n + "+" : n));
    this.#status.classList.toggle("unseen", none);
    fill(this.#list, ...this.#hits.map((h) => hitView(h, this.text, this.state.rooms.get(h.room))));
    fill(
      this.#end,
      none && empty("search", say("Nothing found"), say("Try fewer or shorter words, or remove a filter.")),
      this.#before > 0 && button(say("More"), () => this.#ask(this.#before)),
    );
  }

  /** doubt says why hits may be missing. */
  #doubt() {
    if (this.#incomplete === "index_behind") {
      return say("The search is still catching up. Newer messages may be missing.");
    }
    return this.#incomplete && say("The search took too long. Older messages may be missing: choose More, or add a word, a person or a room.");
  }
}

/**
 * hitView shows a message apart from its conversation, as an item of a list that leads there.
 * @param {Hit} hit @param {string} [words] are marked @param {import("./api.js").Room} [room] gives the sign beside its name
 */
export function hitView({ room: id, name, message: m }, words = "", room = undefined) {
  const about = el(
    "div",
    {},
    el("strong", { dir: "auto" }, m.by.name),
    name && el("small", {}, room && roomIcon(room), el("bdi", {}, name)),
    el("small", {}, el("time", { datetime: m.at }, moment.format(new Date(m.at)))),
    m.importer && el("small", {}, say("imported by {0}", m.importer.name)),
  );
  const parts = passage(m, words).map(([text, kind]) => (kind === "found" ? el("mark", {}, text) : kind ? el("bdi", { class: kind }, text) : text));
  return el("li", {}, el("a", { href: "#" + id + "/" + m.id }, initials(m.by), about, el("span", { dir: "auto" }, ...parts)));
}

/**
 * refused returns why a search has failed.
 * @param {Error} error
 */
export function refused(error) {
  if (error instanceof Refusal && error.code === "invalid" && !/^(before|after|on|has):/u.test(error.message)) {
    const more = say("You can add {0}.", "from:bob, in:Lobby, before:2024-12-31, after:2024-12-31, has:file");
    return `${say("Search for one or a few words.")} ${more} (${error.message})`;
  }
  return error.message;
}

/**
 * passage returns the part of a message around the first word that was searched for, or else its first mention, with these set apart.
 * @param {import("./api.js").Message} message @param {string} wanted
 * @returns {[text: string, kind?: string][]}
 */
export function passage(message, wanted) {
  let text = message.title ? message.title + " · " : "";
  /** @type {[number, number, string][]} */
  const mentions = [];
  plain(message).forEach((words, i) => {
    if (message.spans?.[i].type === "mention") {
      mentions.push([text.length, text.length + words.length, "mention"]);
    }
    text += words;
  });
  text = [text, ...(message.files ?? []).map((f) => f.name)].filter(Boolean).join(" · ");
  const found = places(text, wanted).map(([a, b]) => /** @type {[number, number, string]} */ ([a, b, "found"]));
  const first = (found[0] ?? mentions[0])?.[0] ?? 0;
  const from = first < 160 ? 0 : first - 80;
  const to = Math.min(text.length, from + 320);
  /** @type {[string, string?][]} */
  const parts = from > 0 ? [["…"]] : [];
  let end = from;
  for (const [a, b, kind] of [...found, ...mentions.filter((m) => !found.some((f) => f[0] < m[1] && f[1] > m[0]))].sort((x, y) => x[0] - y[0])) {
    if (a >= end && b <= to) {
      parts.push([text.slice(end, a)], [text.slice(a, b), kind]);
      end = b;
    }
  }
  return [...parts, [text.slice(end, to) + (to < text.length ? "…" : "")]];
}

/**
 * places returns where the words are in a text, in its order: at the beginning of other words, or inside of them if there is no such place.
 * @param {string} text @param {string} wanted
 * @returns {[number, number][]}
 */
export function places(text, wanted) {
  // Without its accents a text has another length, so each letter remembers its place.
  let folded = "";
  /** @type {number[]} */
  const at = [];
  for (const { 0: letter, index = 0 } of text.matchAll(/./gsu)) {
    const letters = fold(letter);
    folded += letters;
    at.push(...Array(letters.length).fill(index));
  }
  at.push(text.length);
  return fold(parse(wanted).words)
    .split(/[\s"“”„«»]+/u)
    .filter(Boolean)
    .flatMap((word) => {
      /** @type {number[]} */
      const all = [];
      for (let i = folded.indexOf(word); i >= 0; i = folded.indexOf(word, i + word.length)) {
        all.push(i);
      }
      const begin = all.filter((i) => !/[\p{L}\p{N}]$/u.test(folded.slice(0, i)));
      return (begin.length > 0 ? begin : all).map((i) => /** @type {[number, number]} */ ([at[i], at[i + word.length]]));
    })
    .sort((a, b) => a[0] - b[0]);
}
