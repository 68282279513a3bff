// Suggestions while the user types: people after an @, rooms after a #, and emoji after a colon.

import { ask, roomPath } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { findEmoji, loadEmoji } from "./emoji.js";
import { inCode, insert } from "./format.js";
import { icon } from "../base/icons.js";
import { initials } from "../base/parts.js";
import { fold, say } from "../languages/words.js";

/**
 * @typedef {import("../shell/state.js").State} State
 * @typedef {import("../server/api.js").Person & {group?: boolean, outside?: boolean}} Named
 * @typedef {{text: string, sign: Node | string, name: string, hint?: string, warning?: string}} Option text replaces what the user has begun
 * @typedef {{begun: RegExp, known: (text: string, state: State) => Option[], ask: (text: string, state: State) => Promise<Option[]>}} Source
 *   begun matches the end of a text; known answers at once
 */

const most = 8;

let lists = 0; // for ids of elements

/** @param {string} name @param {string} text */
const fits = (name, text) =>
  (" " + fold(name).replace(/[-_]/gu, " ")).includes(" " + fold(text).replace(/[-_]/gu, " "));

/**
 * mentionOf writes a name that means this person and no namesake: without the domain only if that is the user's own.
 * @param {Named} p @param {Named} me
 */
function mentionOf(p, me) {
  const [short, domain] = p.address.split("@");
  return "@" + (domain === me.address.split("@")[1] ? short : p.address);
}

/** @param {Named} p @param {State} state @returns {Option} */
function person(p, { me }) {
  if (p.group) {
    return {
      text: "@" + p.address,
      sign: icon("users"),
      name: "@" + p.address,
      hint: p.name ? say("Group") : say("Everybody in this room"),
    };
  }
  const text = mentionOf(p, me);
  const warning = p.outside ? say("{0} cannot read this room, and is not told.", p.name) : undefined;
  return { text, sign: initials(p, "small"), name: p.name, hint: text, warning };
}

/**
 * @param {Iterable<import("../server/api.js").Room>} all
 * @param {string} text
 * @returns {Option[]} those that the server links to
 */
const rooms = (all, text) =>
  [...all]
    .filter((r) => r.privacy !== "secret" && fits(r.name, text))
    .sort((a, b) => a.name.length - b.name.length)
    .map((r) => ({ text: "#" + r.name, sign: icon(r.privacy === "open" ? "hash" : "lock"), name: r.name }));

/** @param {string} text @returns {Option[]} */
const emoji = (text) =>
  findEmoji(text)
    .slice(0, most)
    .map((e) => ({
      text: e.emoji,
      sign: e.emoji,
      name: ":" + (e.names.find((n) => n.includes(text)) ?? e.names[0]) + ":",
    }));

/** @type {Source[]} */
const sources = [
  {
    begun: /(?<![\p{LC}\p{N}][_+-]?|[@＠/])[@＠](?:[^\s@＠,;、，]+[@＠])?[^\s@＠,;、，]*$/u, // not inside of an e-mail address or a path
    known: (text, state) =>
      [
        ...(state.line?.visible ?? []).flatMap((m) => (m.importer ? [] : m.by)).reverse(),
        ...(state.people.get(state.current ?? "")?.values() ?? []),
      ]
        .filter((p) => (text ? p.address.startsWith(text) || fits(p.name, text) : p.address !== state.me.address))
        .map((p) => person(p, state)),
    ask: async (text, state) =>
      (await ask("GET", roomPath(state.current ?? "") + "/names?find=" + encodeURIComponent(text))).map(
        (/** @type {Named} */ p) => person(p, state),
      ),
  },
  {
    begun: /(?<![^\s(])#\p{L}[^\s#]*$/u,
    known: (text, state) => rooms(state.rooms.values(), text),
    ask: async (text) => rooms((await ask("GET", "/rooms?find=" + encodeURIComponent(text))).rooms, text),
  },
  { begun: /(?<![^\s(]):(?:[a-z][\w+-]+|[+-]1)$/u, known: emoji, ask: (text) => loadEmoji().then(() => emoji(text)) },
];

/** @param {string} text @returns it without the wide letters and the curly apostrophe that some keyboards type */
const usual = (text) =>
  text
    .replace(/[！-～]/gu, (c) => c.normalize("NFKC"))
    .normalize()
    .toLowerCase()
    .replaceAll("’", "'");

/** Suggestions is the list above the text box. */
export class Suggestions {
  /** @type {Option[]} */
  #options = [];
  #chosen = 0;
  #picked = false; // with an arrow key
  #turn = 0;

  /** @param {HTMLTextAreaElement} box @param {State} state @param {(warning: string) => void} changed the text was completed */
  constructor(box, state, changed) {
    this.box = box;
    this.state = state;
    this.changed = changed;
    const id = "suggestions" + ++lists;
    this.view = el("ul", { id, role: "listbox", class: "suggestions", "aria-label": say("Suggestions"), hidden: true });
    this.view.addEventListener("pointerdown", (e) => {
      const at = e.target instanceof Element ? [...this.view.children].indexOf(e.target.closest("li") ?? e.target) : -1;
      e.preventDefault(); // the box keeps the focus
      if (at >= 0) {
        this.#take(at);
      }
    });
    box.setAttribute("aria-controls", this.view.id);
    box.addEventListener("blur", () => this.hide());
    box.addEventListener("input", (e) => {
      const typed = !/^(?:insertFrom|insertReplacement|history)/u.test(/** @type {InputEvent} */ (e).inputType);
      return typed ? this.#look() : this.hide();
    });
  }

  /** begun is what the user has begun before the cursor, with its sign. */
  get #begun() {
    const before = this.box.value.slice(0, this.box.selectionStart);
    const found = inCode(before)
      ? []
      : sources.map((source) => ({ source, text: source.begun.exec(before.slice(-300))?.[0] ?? "" }));
    return found.find(({ text }) => text);
  }

  async #look() {
    const begun = this.#begun;
    if (!begun) {
      this.hide();
      return;
    }
    const turn = ++this.#turn;
    const text = usual(begun.text.slice(1));
    const known = begun.source.known(text, this.state);
    // Until the answer is here, Enter must not take a name that the user has typed past.
    const still = this.#options.filter(
      (o) => o.text[0] === usual(begun.text[0]) && (fits(o.text.slice(1), text) || fits(o.name, text)),
    );
    this.#offer([...known, ...still], false);
    const more = await begun.source.ask(text, this.state).catch(() => known);
    if (turn === this.#turn) {
      const first = known.filter((o, i) => known.findIndex((k) => k.text === o.text) === i).slice(0, most - 3);
      this.#offer([...first.map((o) => more.find((m) => m.text === o.text) ?? o), ...more, ...known], this.#picked);
    }
  }

  /** @param {Option[]} options @param {boolean} stay with the one that is chosen */
  #offer(options, stay) {
    const was = stay && this.#options[this.#chosen]?.text;
    this.#options = options.filter((o, i) => options.findIndex(({ text }) => text === o.text) === i).slice(0, most);
    this.#picked = this.#options.some((o) => o.text === was);
    this.#chosen = this.#picked ? this.#options.findIndex((o) => o.text === was) : 0;
    this.#show();
  }

  #show() {
    const line = (/** @type {Option} */ o, /** @type {number} */ i) =>
      el(
        "li",
        { id: this.view.id + "-" + i, role: "option", "aria-selected": String(i === this.#chosen) },
        o.sign,
        el("bdi", { class: "cut" }, o.name),
        o.hint && el("small", { dir: "auto", class: "cut" }, " " + o.hint),
        o.warning && el("span", { class: "badge note" }, say("Cannot read this room")),
      );
    fill(this.view, ...this.#options.map(line));
    this.view.hidden = this.#options.length === 0;
    this.view.classList.toggle("bytab", !this.#picked && Boolean(this.#begun?.text.startsWith(":")));
    this.box.setAttribute("aria-activedescendant", this.view.children[this.#chosen]?.id ?? "");
  }

  hide() {
    this.#turn++;
    this.#offer([], false);
  }

  /**
   * key handles a key, and reports whether it was for the list.
   * @param {KeyboardEvent} e
   */
  key(e) {
    const n = this.#options.length;
    const typed = usual(this.#begun?.text ?? "");
    const whole = (/** @type {Option} */ o) =>
      usual(o.text) === typed || usual(o.text + "@" + this.state.me.address.split("@")[1]) === typed;
    if (e.isComposing || n === 0) {
      return false;
    }
    // Enter takes an emoji only after an arrow key: ":ok" may be what the user means.
    const complete = !this.#picked && (typed === "@" || typed.startsWith(":") || this.#options.some(whole));
    if (!typed || (e.key === "Enter" && (e.shiftKey || e.ctrlKey || e.metaKey || complete))) {
      this.hide(); // the cursor has left the name, or that is complete and the key sends the message
      return false;
    }
    if (e.key === "ArrowDown" || e.key === "ArrowUp") {
      this.#picked = true;
      this.#chosen = (this.#chosen + (e.key === "ArrowDown" ? 1 : n - 1)) % n;
      this.#show();
    } else if (e.key === "Enter" || e.key === "Tab") {
      this.#take(this.#chosen);
    } else if (e.key === "Escape") {
      this.hide();
    } else {
      return false;
    }
    e.preventDefault();
    return true;
  }

  /** @param {number} at */
  #take(at) {
    const { text, warning = "" } = this.#options[at];
    const end = this.box.selectionStart;
    insert(this.box, text + " ", end - (this.#begun?.text.length ?? 0), end);
    this.changed(warning);
  }
}
