// Files that go with the next message of a room. Each is uploaded at once, in pieces, and goes on where it stopped.

import { ask, newKey, Refusal, roomPath } from "../server/api.js";
import { el, renew } from "../base/dom.js";
import { roomOf } from "../writing/drafts.js";
import { icon } from "../base/icons.js";
import { enlarge } from "./viewers.js";
import { locales, say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Shared} Shared */

const atOnce = 200 << 10; // bytes: before a larger file the server is asked whether it takes the file, and how much of it it has
const largestPiece = 1_000_000; // nginx accepts bodies of 1 MiB by default
const smallestPiece = 50_000; // behind a proxy that accepts less
const pictureType = /^image\/(?:png|jpeg|gif|webp|avif|bmp)$/u; // not SVG, which can contain scripts

/** @typedef {{key: string, name: string, size: number, shared?: Shared}} Kept an attachment as drafts.js keeps it */

/** Attachment is a file of the user's device on its way to the server. */
export class Attachment {
  /** @type {string | null} the address of its picture on this device; empty: it has none, null: that is not known */
  #picture = null;

  /**
   * @param {string} room
   * @param {Kept} file shared: it was uploaded before
   * @param {() => Promise<Blob | null>} content null: the browser has not kept it
   * @param {() => void} changed
   */
  constructor(room, { key, name, size, shared }, content, changed) {
    this.room = room;
    this.key = key;
    this.name = name;
    this.size = size;
    this.shared = shared;
    this.content = content;
    this.changed = changed;
    this.sent = shared ? size : 0;
    this.why = ""; // it was refused
    this.waits = ""; // why it does not get on
    this.lost = false; // there is no content
    this.uploading = false; // by this tab
    this.stopped = false;
    if (!shared) {
      this.upload();
    }
  }

  /** upload sends the file. If another tab does that already, this one takes over when the other one is closed. */
  async upload() {
    this.why = "";
    const send = async () => {
      const content = await this.content(); // under the lock, because the tab that has it may still be storing it
      if (content) {
        await this.send(content);
      } else {
        this.lost = true;
        this.why = say("This file is missing. Attach it again.");
      }
    };
    await (navigator.locks ? navigator.locks.request("parley upload " + this.key, send) : send());
    this.changed();
  }

  /** @param {Blob} content */
  async send(content) {
    this.uploading = true;
    // An answer that comes before the end of a large piece closes the connection, and may be lost.
    let probe = this.size > atOnce;
    let piece = largestPiece;
    for (let pause = 500; !this.stopped && !this.shared && !this.why; ) {
      const size = probe ? 0 : piece;
      try {
        const q = new URLSearchParams({ name: this.name, size: String(this.size), offset: String(this.sent) });
        const answer = await ask("POST", `${roomPath(this.room)}/files/${this.key}?${q}`, content.slice(this.sent, this.sent + size), { patience: 300_000 });
        this.sent = answer.received;
        this.shared = answer.file;
        this.waits = "";
        probe = false;
        pause = 500;
      } catch (e) {
        if (e instanceof Refusal && e.status === 413 && !e.code && piece > smallestPiece) {
          piece = Math.floor(piece / 2); // the proxy has refused it
          continue;
        }
        this.waits = e instanceof Error ? e.message : String(e);
        if (!(e instanceof Refusal) || !e.again) {
          this.why = this.waits;
          break;
        }
        this.changed();
        probe = this.size > atOnce;
        await new Promise((r) => setTimeout(r, pause));
        pause = Math.min(2 * pause, 10_000);
      }
      this.changed();
    }
    this.uploading = false;
  }

  /** @returns {Kept} */
  toJSON() {
    const { key, name, size, shared } = this;
    return { key, name, size, shared };
  }

  /** progress is a bar, until everything is sent. */
  get progress() {
    const { name, size } = this;
    return !this.why && this.sent < size && el("progress", { max: size, value: this.sent, "aria-label": name, "data-upload": this.key });
  }

  async #loadPicture() {
    this.#picture = "";
    const content = await this.content();
    if (!content || !pictureType.test(content.type)) {
      return;
    }
    const src = URL.createObjectURL(content);
    const readable = await el("img", { src }).decode().then(() => true, () => false);
    if (readable && this.#picture === "") {
      this.#picture = src;
      this.changed();
    } else {
      URL.revokeObjectURL(src);
    }
  }

  /** dropPicture frees the memory of the picture, when the file has left the box. */
  dropPicture() {
    URL.revokeObjectURL(this.#picture ?? "");
    this.#picture = null;
  }

  /** thumbnail shows a picture before it is sent; a click enlarges it. Other files have an icon. */
  get #thumbnail() {
    const src = this.#picture;
    if (src === null) {
      this.#loadPicture();
    }
    if (!src) {
      return icon("file");
    }
    const onclick = (/** @type {MouseEvent} */ e) => {
      e.preventDefault();
      enlarge(this.name, src, () => {});
    };
    return el("a", { href: src, download: this.name, onclick }, el("img", { src, alt: this.name }));
  }

  get view() {
    const { name, size } = this;
    const part = this.why || this.waits || (this.sent < size ? say("{0} of {1}", bytes(this.sent), bytes(size)) : bytes(size));
    const about = el("div", {}, el("span", { dir: "auto", class: "name" }, name), el("small", {}, part));
    return el("li", { class: this.why ? "failed" : null }, this.#thumbnail, about,
      this.progress,
      el("button", { type: "button", class: "icon", "aria-label": say("Remove {0}", name), "data-key": this.key }, icon("close")));
  }
}

/** Attachments keeps them by room, so that none goes to a room that the user opens meanwhile. They are still there after a reload. */
export class Attachments {
  /**
   * @param {() => void} changed is called when the messages that wait for files get on
   * @param {import("../writing/drafts.js").Drafts} drafts
   */
  constructor(changed, drafts) {
    this.changed = changed;
    this.drafts = drafts;
    /** @type {Map<string, Attachment[]>} */
    this.waiting = new Map();
    for (const [room, files] of drafts.files()) {
      this.waiting.set(room, files.map((f) => this.restore(room, f)));
    }
    /** @type {Map<HTMLElement, () => string>} the list of each box, with the key of its draft */
    this.views = new Map();
  }

  /** @param {() => string} draftKey of a box @returns the list of its files */
  viewOf(draftKey) {
    const view = el("ul", { class: "attachments", "aria-label": say("Files"), onclick: (/** @type {MouseEvent} */ e) => {
      const key = e.target instanceof Element ? e.target.closest("button")?.dataset.key : null;
      if (key) {
        this.remove(key);
      }
    } });
    this.views.set(view, draftKey);
    return view;
  }

  /**
   * add begins to upload files.
   * @param {string} room @param {Iterable<File>} files
   */
  add(room, files) {
    const all = [...files].map((content) => ({ content, key: newKey() }));
    this.of(room).push(...all.map(({ content, key }) => this.attachment(room, { key, name: content.name, size: content.size }, async () => content)));
    this.keep(room);
    all.forEach(({ content, key }) => this.drafts.contents.put(key, content));
  }

  /**
   * restore takes over a file from an earlier page.
   * @param {string} room @param {Kept} file
   */
  restore(room, file) {
    return this.attachment(room, file, () => this.drafts.contents.get(file.key));
  }

  /** @param {string} room @param {Kept} file @param {() => Promise<Blob | null>} content */
  attachment(room, file, content) {
    const a = new Attachment(roomOf(room), file, content, () => {
      // A message that did not change otherwise stays the same element, with a click that has begun.
      document.querySelectorAll(`article [data-upload="${a.key}"]`).forEach((bar) => bar.setAttribute("value", String(a.sent)));
      this.show();
      this.changed();
    });
    return a;
  }

  /**
   * again takes back the files of a message that was not sent.
   * @param {string} room @param {(Attachment | Shared)[]} files
   */
  again(room, files) {
    this.of(room).push(...files.map((f) => (f instanceof Attachment ? f : this.restore(room, { key: newKey(), name: f.name, size: f.size, shared: f }))));
    this.keep(room);
  }

  /** @param {string} room */
  of(room) {
    let list = this.waiting.get(room);
    if (!list) {
      list = [];
      this.waiting.set(room, list);
    }
    return list;
  }

  /** @param {string} key */
  remove(key) {
    for (const [room, list] of this.waiting) {
      if (list.some((a) => a.key === key)) {
        list.find((a) => a.key === key)?.dropPicture();
        this.waiting.set(room, list.filter((a) => a.key !== key || !(a.stopped = true)));
        this.keep(room);
      }
    }
  }

  /** @param {string} draftKey of a draft that is deleted with its files */
  discardDraft(draftKey) {
    this.drafts.discard(draftKey);
    this.of(draftKey).forEach((file) => this.remove(file.key));
  }

  /**
   * clear empties the list of a room: a message has the files.
   * @param {string} room
   */
  clear(room) {
    this.of(room).forEach((a) => a.dropPicture());
    this.waiting.delete(room);
    this.keep(room);
  }

  /**
   * renew takes over what another tab has added to the list of a room or removed from it.
   * @param {string} room
   */
  renew(room) {
    const kept = this.drafts.files().get(room) ?? [];
    const known = this.of(room);
    known.forEach((a) => (a.stopped = !kept.some((f) => f.key === a.key)));
    known.filter((a) => a.stopped).forEach((a) => a.dropPicture());
    this.waiting.set(room, kept.map((f) => known.find((a) => a.key === f.key) ?? this.restore(room, f)));
    this.show();
  }

  /** @param {string} room */
  keep(room) {
    this.drafts.setFiles(room, this.of(room));
    this.show();
  }

  show() {
    this.views.forEach((draftKey, view) => renew(view, ...(this.waiting.get(draftKey()) ?? []).map((a) => a.view)));
  }
}

/**
 * pasted returns the files that the user pastes. Programs for texts and tables add a picture of the text: the text
 * counts then. Some file managers add the names of the files as a text.
 * @param {DataTransfer | null} data
 * @returns {File[]}
 */
export function pasted(data) {
  const files = [...data?.files ?? []];
  const text = data?.getData("text/plain").trim() ?? "";
  return !text || text.split("\n").every((line) => files.some((f) => line.trim().endsWith(f.name))) ? files : [];
}

/** @param {number} n */
export function bytes(n) {
  const units = ["byte", "kilobyte", "megabyte", "gigabyte"];
  const i = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(n, 1)) / 3));
  return new Intl.NumberFormat(locales, { style: "unit", unit: units[i], unitDisplay: i ? "short" : "long", maximumFractionDigits: n / 1000 ** i < 10 && i ? 1 : 0 }).format(n / 1000 ** i);
}
