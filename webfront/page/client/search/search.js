// The search for messages, as a view of the main area. Its address has the whole question.

import { ask, Refusal } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { filterBar, parse, written } from "./filters.js";
import { hitView } from "./hits.js";
import { icon } from "../base/icons.js";
import { empty } from "../base/parts.js";
import { queryAdvice } from "./queryadvice.js";
import { reloadWhenConnected } from "../server/retry.js";
import { rereadHits, revisedHits } from "./results.js";
import { say } from "../languages/words.js";

/** @typedef {import("./hits.js").Hit} Hit */

/** @param {string} text */
const address = (text) =>
  "#/search/" + new URLSearchParams({ text }).toString().slice("text=".length).replaceAll("+", "%20");

/**
 * searchEntry is the line of the side bar that leads to the search.
 * @param {string} text
 */
export const searchEntry = (text) =>
  el(
    "a",
    { class: "entry", href: address(text) },
    icon("search"),
    el("span", { class: "cut" }, say("Search messages for “{0}”", text)),
  );

/** Search asks once for each address, and not while the user types: each search is recorded. */
export class Search {
  title = say("Search");
  icon = /** @type {const} */ ("search");
  /** @type {Hit[]} */
  #hits = [];
  /** @type {Promise<unknown>} requests take turns, so that an older answer does not bring a text back */
  #requests = Promise.resolve();
  #submitted = false; // a room alone is searched only on request: the user usually goes on to type words
  #before = 0;
  #incomplete = "";
  #hint = "";
  #whyPlain = ""; // why the operators were taken as words
  #status = el("p", { role: "status", class: "dim" });
  #unsearched = el("p", { class: "dim", "aria-live": "polite", hidden: true });
  #list = el("ul", { class: "hits" });
  #end = el("div");

  /**
   * @param {import("../shell/state.js").State} state @param {string} text
   * @param {(query: string) => void} saveAsTopicFeed
   */
  constructor(state, text, saveAsTopicFeed) {
    this.state = state;
    this.text = text.trim();
    const { words, filters } = parse(this.text);
    const box = el("input", {
      class: "grow",
      "aria-label": say("Words"),
      placeholder: say("Words"),
      dir: "auto",
      enterkeyhint: "search",
    });
    box.value = words;
    const go = (/** @type {import("./filters.js").Filter[]} */ chosen) => {
      const to = written({ words: box.value, filters: chosen });
      if (to === this.text) {
        this.#submitted = true;
        this.#ask(0);
      } else {
        location.hash = address(to);
      }
    };
    const onsubmit = (/** @type {Event} */ e) => {
      e.preventDefault();
      go(filters);
    };
    this.tools = button(say("Save as topic feed"), () => saveAsTopicFeed(written({ words: box.value, filters })), {
      class: "save-search",
    });
    this.tools.prepend(icon("feed"));
    this.view = el(
      "div",
      { class: "found" },
      el(
        "form",
        { class: "choices", role: "search", onsubmit },
        box,
        el("button", { type: "submit", class: "main" }, say("Search")),
      ),
      filterBar(filters, state, go),
      el("section", { "aria-label": say("Search results") }, this.#status, this.#unsearched, this.#list, this.#end),
    );
    this.#ask(0);
  }

  /** Back shows the hits that the view has: asking again would be another recorded search. */
  resume() {}

  /** @param {number} before where the search goes on; 0: it begins */
  #ask(before) {
    this.#requests = this.#requests.then(() => this.#search(before));
  }

  /** @param {number} before */
  async #search(before) {
    const { words, filters } = parse(this.text);
    if (!words && filters.every(([operator]) => operator === "in" && !this.#submitted)) {
      fill(
        this.#end,
        empty(
          "search",
          say("Search for one or a few words."),
          say("It finds messages and files in all rooms that you may read."),
        ),
      );
      return;
    }
    // The offset serves if the server does not know the zone's name. It has the summer time of the first day.
    const day = new Date(this.text.match(/\d{4}-\d\d-\d\d/u)?.[0] ?? Date.now());
    const query = new URLSearchParams({
      text: this.text,
      time_zone: new Intl.DateTimeFormat().resolvedOptions().timeZone ?? "",
      utc_offset: String(Math.round(-day.getTimezoneOffset()) || 0),
      before: String(before),
      file_contents: "true",
    });
    fill(this.#status, say("Searching…"));
    fill(this.#end);
    try {
      const found = await ask("GET", "/messages?" + query);
      const known = before ? this.#hits : [];
      this.#hits = [...known, ...found.hits];
      this.#before = found.before ?? 0;
      this.#incomplete = found.incomplete ?? "";
      this.#hint = queryAdvice(found.hint ?? "");
      this.#whyPlain = whyPlain(found.doubt);
      this.#show();
      if (before) {
        this.#list.children[known.length]?.querySelector("a")?.focus(); // the button is gone
      } else {
        this.#unsearched.hidden = !found.unsearched_files;
        fill(this.#unsearched, found.unsearched_files > 0 && unsearchedFiles(found));
      }
    } catch (e) {
      if (!before) {
        this.#hits = []; // they may be outdated
        this.#unsearched.hidden = true;
        fill(this.#list);
      }
      reloadWhenConnected(e, this.#end, () => this.#ask(before));
      fill(this.#status, refused(/** @type {Error} */ (e)));
      fill(this.#end, before > 0 && button(say("Try again"), () => this.#ask(before)));
    }
  }

  /** @param {import("../server/api.js").Told} t */
  isOutdatedBy(t) {
    return revisedHits(this.#hits, t).length > 0;
  }

  /** @param {import("../server/api.js").Told} t */
  told(t) {
    if (t.type === "state" && this.#hits.length > 0) {
      this.#ask(0); // the new stream follows only the hits of a new search
    } else if (t.type === "revised") {
      this.#requests = this.#requests.then(() => this.#reread(revisedHits(this.#hits, t)));
    }
  }

  /** @param {Hit[]} hits */
  async #reread(hits) {
    if (hits.length > 0) {
      const gone = await rereadHits(hits).catch(() => {
        this.#ask(0); // it brings the hits back, or shows the failure
        return hits;
      });
      this.#hits = this.#hits.filter((h) => !gone.includes(h));
      this.#show();
    }
  }

  /**
   * changed shows the new text of messages, and takes away those that have none.
   * @param {string} room @param {number[]} messages @param {string} [text]
   */
  changed(room, messages, text) {
    const hits = this.#hits.filter(
      (h) => h.room === room && (messages.includes(h.message.id) || messages.includes(h.message.version ?? 0)),
    );
    if (hits.length > 0) {
      for (const { message } of hits) {
        const correction = this.state.timelines.get(room)?.corrections.get(message.id);
        const edit = correction?.text === text ? correction : undefined;
        Object.assign(message, { text: text ?? "", spans: edit?.spans, files: edit?.files });
      }
      this.#hits = this.#hits.filter((h) => text || !hits.includes(h));
      this.#show();
    }
  }

  #show() {
    const n = this.#hits.length;
    const none = n === 0 && !this.#incomplete;
    const count = this.#doubt() || say("Messages found: {0}", this.#before ? n + "+" : n);
    fill(
      this.#status,
      none ? this.#whyPlain || say("No messages found.") : [count, this.#whyPlain].filter(Boolean).join(" · "),
    );
    this.#status.classList.toggle("unseen", none);
    const { rooms, me } = this.state;
    const words = this.#whyPlain ? this.text.toLowerCase() : this.text; // in lower case, operators are marked as words
    fill(this.#list, ...this.#hits.map((h) => hitView(h, { words, room: rooms.get(h.room), me: me.address })));
    const advice = this.#whyPlain || this.#hint || say("Try fewer or shorter words, or remove a filter.");
    fill(
      this.#end,
      none && empty("search", this.#whyPlain ? say("Check your search") : say("Nothing found"), advice),
      this.#before > 0 && button(say("More"), () => this.#ask(this.#before)),
    );
  }

  /** doubt says why hits may be missing. */
  #doubt() {
    if (this.#incomplete === "index_behind") {
      return say("The search is still catching up. Newer messages may be missing.");
    }
    return (
      this.#incomplete &&
      say("The search took too long. Older messages may be missing: choose More, or add a word, a person or a room.")
    );
  }
}

/**
 * unsearchedFiles says into how many files a search has not wholly looked, and why.
 * @param {{unsearched_files: number, more_unsearched?: boolean, files?: Record<string, number>}} found
 */
function unsearchedFiles({ unsearched_files: count, more_unsearched: more, files = {} }) {
  const reasons = [
    files.partly_read && say("partly read: {0}", files.partly_read),
    files.scan && say("pictures or scans: {0}", files.scan),
    files.password && say("with a password: {0}", files.password),
    files.other_type && say("of another type: {0}", files.other_type),
    files.failed && say("could not be read: {0}", files.failed),
    files.waiting && say("not read yet: {0}", files.waiting),
    files.unavailable && say("not available: {0}", files.unavailable),
  ].filter(Boolean);
  const total = say("Files whose contents were not fully searched: {0}", `${count}${more ? "+" : ""}`);
  return reasons.length > 0 ? `${total} (${reasons.join(" · ")})` : total;
}

/**
 * refused returns why a search has failed.
 * @param {Error} error
 */
export function refused(error) {
  if (error instanceof Refusal && error.code === "invalid" && error.cause !== "search_operator") {
    const more = say("You can add {0}.", "from:bob, in:Lobby, before:2024-12-31, after:2024-12-31, has:file");
    return `${say("Search for one or a few words.")} ${more} (${error.message})`;
  }
  return error.cause === "search_operator" ? queryAdvice(error.message) : error.message;
}

/** @param {string | undefined} doubt of the server about a query */
function whyPlain(doubt) {
  return doubt ? `${queryAdvice(doubt)} ${say("The search took it as plain words.")}` : "";
}

/** @param {{doubt?: string, hint?: string}} found @returns why a query may not find what the user means */
export const queryWarning = ({ doubt, hint }) => whyPlain(doubt) || queryAdvice(hint ?? "");
