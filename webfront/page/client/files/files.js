// Files that were shared: in their message, and all of a room as a tab of the panel.

import { markedName } from "../people/partners.js";
import { ask } from "../server/api.js";
import { bytes } from "./attachments.js";
import { button, el, fill, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { empty } from "../base/parts.js";
import { enlarge, play, viewerOf } from "./viewers.js";
import { isUpTo } from "../messages/timeline.js";
import { reloadWhenConnected } from "../server/retry.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Shared} Shared
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {(why: string) => void} Failed
 */

const day = new Intl.DateTimeFormat(locales, { dateStyle: "medium" });

/**
 * shared shows the files of a message.
 * @param {Shared[] | undefined} files @param {Failed} failed
 */
export function shared(files, failed) {
  const view = (/** @type {Shared} */ f) =>
    f.id && f.width ? el("li", {}, link(f, failed, picture(f, f.width))) : card(f, failed);
  return files?.length ? el("ul", { class: "files" }, ...files.map(view)) : null;
}

/** @param {Shared} f */
const path = (f) => `/files/${f.id}/${encodeURIComponent(f.name)}`;

/** @param {Shared} f @param {Failed} failed gets the reason why a download fails, which the browser does not say */
const explainFailure = (f, failed) =>
  ask("GET", path(f) + "?check", undefined, { patience: 300_000 }).catch((e) => failed(e.message));

/** @param {Shared} f @param {Failed} failed */
function downloadButton(f, failed) {
  const name = say("Download {0}", f.name);
  const attributes = { class: "button icon", "aria-label": name, title: name, download: f.name };
  return el(
    "a",
    { ...attributes, href: "/chat/v1" + path(f), onclick: () => explainFailure(f, failed) },
    icon("download"),
  );
}

/**
 * link opens a file that the browser can show, and downloads any other.
 * @param {Shared} f @param {Failed} failed @param {import("../base/dom.js").Child} content
 */
function link(f, failed, content) {
  const href = "/chat/v1" + path(f);
  const why = () => explainFailure(f, failed);
  const viewer = viewerOf(f.type);
  if (viewer === "tab") {
    return el("a", { href: href + "?show=viewer", target: "_blank", dir: "auto", onclick: why }, content);
  }
  const open = (/** @type {MouseEvent} */ e) => {
    e.preventDefault();
    return viewer ? play(f, href) : enlarge(f.name, href, why);
  };
  return el("a", { href, download: f.name, dir: "auto", onclick: f.width || viewer ? open : why }, content);
}

/**
 * picture has its size from the start, so the page keeps the place free until it is loaded.
 * @param {Shared} f @param {number} width
 */
function picture(f, width) {
  const height = f.height ?? width;
  const part = Math.min(1, 384 / width, 288 / height);
  const size = { width: Math.max(1, Math.round(width * part)), height: Math.max(1, Math.round(height * part)) };
  return el("img", { src: "/chat/v1" + path(f) + "?show", alt: f.name, ...size, loading: "lazy" });
}

/** @param {Shared} f @param {Failed} failed @param {...import("../base/dom.js").Child} more stands after its size */
function card(f, failed, ...more) {
  const name = f.id ? link(f, failed, f.name) : el("span", { dir: "auto" }, f.name); // without an id it is not in this pool
  const about = el("small", {}, el("bdi", {}, bytes(f.size)), ...more);
  const viewer = f.id ? viewerOf(f.type) : "";
  const sign = icon(f.width ? "image" : viewer === "player" ? "play" : "file");
  const download = viewer ? downloadButton(f, failed) : null;
  return el("li", { class: "file" }, sign, el("div", { class: "grow" }, name, about), download);
}

/**
 * @param {import("../shell/state.js").State} state
 * @param {Failed} failed
 * @returns {import("../shell/panel.js").Tab}
 */
export const filesTab = (state, failed) => ({
  icon: "files",
  name: say("Files"),
  offered: (room) => room.history && room.may_enter,
  open: (room) => new RoomFiles(state, room.id, failed),
});

/** RoomFiles lists the files of a room, the newest first. It is a search, which the log records, and what the conversation has got since. */
class RoomFiles {
  /** @type {Map<number, Message>} those with files, by id */
  #messages = new Map();
  /** @type {WeakMap<Message, Element[]>} */
  #cards = new WeakMap();
  #before = 0; // where the search goes on; 0: it has ended
  #oldest = Infinity; // time down to which nothing is missing
  #list = el("ul", { class: "files all" });
  #end = el("div", { role: "status" });
  view = el("div", {}, this.#list, this.#end);

  /** @param {import("../shell/state.js").State} state @param {string} room @param {Failed} failed */
  constructor(state, room, failed) {
    this.state = state;
    this.room = room;
    this.failed = failed;
    this.#ask();
  }

  async #ask() {
    const goesOn = this.#before > 0;
    const known = this.#list.children.length;
    fill(this.#end, el("p", { class: "dim" }, say("Searching…")));
    try {
      /** @type {{hits: import("../search/search.js").Hit[], before?: number, incomplete?: string}} */
      const found = await ask(
        "GET",
        "/messages?" + new URLSearchParams({ text: "has:file", room: this.room, before: String(this.#before) }),
      );
      found.hits.forEach((h) => this.#messages.set(h.message.id, h.message));
      this.#before = found.before ?? 0;
      this.#oldest = this.#before ? Math.min(this.#oldest, ...found.hits.map((h) => Date.parse(h.message.at))) : 0;
      fill(
        this.#end,
        found.incomplete === "index_behind" &&
          el("p", { class: "dim" }, say("The search is still catching up. Newer messages may be missing.")),
        this.#before > 0
          ? button(say("More"), () => this.#ask())
          : empty("files", say("No files yet"), say("Files that are shared in this room appear here.")),
      );
      this.update();
      if (goesOn) {
        this.#list.children[known]?.querySelector("a")?.focus(); // the button is gone
      }
    } catch (e) {
      const again = button(say("Try again"), () => this.#ask());
      fill(this.#end, el("p", { class: "said" }, /** @type {Error} */ (e).message), again);
      reloadWhenConnected(e, again, () => this.#ask());
    }
  }

  /** @param {string} room @param {number[]} messages @param {string} [text] undefined: they are gone */
  changed(room, messages, text) {
    if (room === this.room && text === undefined) {
      this.#messages.forEach(
        (m, id) => (messages.includes(id) || messages.includes(m.version ?? 0)) && this.#messages.delete(id),
      );
      this.update();
    }
  }

  /** @param {string} until messages have expired up to this time */
  expired(until) {
    if ([...this.#messages.values()].some((m) => isUpTo(m, until))) {
      this.#messages.clear();
      this.#before = 0;
      this.#oldest = Infinity;
      this.#ask();
    }
  }

  update() {
    for (const m of this.state.timelines.get(this.room)?.visible ?? []) {
      if (m.files?.length && !m.withdrawn && !m.erased && Date.parse(m.at) >= this.#oldest) {
        this.#messages.set(m.id, m);
      } else if (!m.files?.length || m.withdrawn || m.erased) {
        this.#messages.delete(m.id);
      }
    }
    const all = [...this.#messages.values()].sort((a, b) => Date.parse(b.at) - Date.parse(a.at) || b.id - a.id);
    renew(this.#list, ...all.flatMap((m) => this.#cardsOf(m)));
  }

  /** @param {Message} m */
  #cardsOf(m) {
    const place = () =>
      el(
        "a",
        { href: `#${this.room}/${m.id}`, title: say("Link to this message") },
        el("bdi", {}, markedName(m.by)),
        ", ",
        day.format(new Date(m.at)),
      );
    const cards = this.#cards.get(m) ?? (m.files ?? []).map((f) => card(f, this.failed, " · ", place()));
    this.#cards.set(m, cards);
    return cards;
  }
}
