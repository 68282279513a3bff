// The messages that mention the user, kept up to date for the view Mentions.

import { ask } from "../server/api.js";
import { revisedHits } from "../search/results.js";

/** @typedef {import("../search/search.js").Hit} Hit */

/**
 * groupMentions divides a list into unseen personal mentions, unseen calls to everybody, and the seen ones.
 * @param {import("../shell/state.js").State} state @param {Hit[]} hits
 */
export function groupMentions(state, hits) {
  /** @type {Record<"personal" | "calls" | "seen", Hit[]>} */
  const groups = { personal: [], calls: [], seen: [] };
  for (const hit of hits) {
    const unseen = state.mentionsIn(hit.room).filter((id) => id === hit.message.id || id === hit.message.version);
    const kind = unseen.some((id) => state.personalMentions.get(hit.room)?.has(id)) ? "personal" : "calls";
    groups[unseen.length > 0 ? kind : "seen"].push(hit);
  }
  return groups;
}

/** Mentions never keeps a text that was changed, or that the user may no longer read. */
export class Mentions {
  /** @type {Hit[]} */
  #hits = [];
  #asked = 0; // the number of the newest request: an earlier answer may have what is gone
  #waiting = false;

  /** @param {(hits: Hit[]) => void} show @param {(error: unknown) => void} fail */
  constructor(show, fail) {
    this.show = show;
    this.fail = fail;
  }

  async load() {
    const request = ++this.#asked;
    this.#waiting = true;
    const answer = await ask("GET", "/mentions").catch((error) => ({ error, hits: [] }));
    if (request !== this.#asked) {
      return;
    }
    this.#waiting = false;
    this.#hits = answer.hits;
    if (answer.error) {
      this.fail(answer.error);
    } else {
      this.show(this.#hits);
    }
  }

  /** @param {string} room @param {number[]} ids of messages that have a new text, or none */
  changed(room, ids) {
    this.#drop((h) => h.room === room && ids.some((id) => id === h.message.id || id === h.message.version));
  }

  /** @param {import("../server/api.js").Told} t an event of the stream */
  told(t) {
    if (t.type === "gone" || t.type === "expelled" || t.type === "cleared") {
      this.#drop((h) => (t.gone ?? [t.room]).includes(h.room));
    } else if (t.type === "access" || t.type === "state" || revisedHits(this.#hits, t).length > 0) {
      this.load(); // the stream does not name rooms that are not in the user's list
    } else if (t.type === "revised" && this.#waiting) {
      this.load(); // the answer may contain the old text
    }
  }

  /** @param {(hit: Hit) => boolean} isOutdated such messages go at once, even if the server does not answer */
  #drop(isOutdated) {
    const left = this.#hits.filter((h) => !isOutdated(h));
    const dropped = left.length < this.#hits.length;
    if (dropped) {
      this.#hits = left;
      this.show(left);
    }
    if (dropped || this.#waiting) {
      this.load();
    }
  }
}
