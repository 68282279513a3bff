// Suggestions while the user types: people after an @, rooms after a #, and emoji after a colon.

import { accountKind } from "../people/partners.js";
import { ask, roomPath } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { findEmoji, loadEmoji } from "./emoji.js";
import { inCode, insert } from "./format.js";
import { icon } from "../base/icons.js";
import { initials } from "../base/parts.js";
import { statusView } from "../people/userstatus.js";
import { say } from "../languages/words.js";
import { isInputMethodKey } from "../base/keyboard.js";
import { matcher, Rank, spellsOut } from "../search/match.js";
import { mentionByAddress, personMatcher } from "../people/person.js";

/**
 * @typedef {import("../shell/state.js").State} State
 * @typedef {import("../server/api.js").Profile &
 *   {mention?: string, group?: boolean, outside?: boolean}} Named
 * @typedef {object} Option
 * @property {string} key is the same for all forms of an option, and can be typed in the place of text
 * @property {string} text replaces what the user has begun
 * @property {Node | string} sign
 * @property {string} name
 * @property {string} [hint]
 * @property {Named} [person]
 * @property {string} [warning]
 * @typedef {{begun: RegExp, known: (text: string, state: State) => Option[], ask: (text: string, state: State) => Promise<Option[]>}} Source
 *   begun matches the end of a text; known answers at once
 */

const most = 8;

let lists = 0; // for ids of elements

/**
 * fits is stricter after a blank, because the user may have gone on with the message.
 * @param {string} name @param {string} text
 */
const fits = (name, text) =>
  text.includes(" ") ? spellsOut(text, name) : text === "" || matcher(text)(name) <= Rank.inside;

/** @param {Named} p @param {State} state @returns {Option} */
function person(p, { me }) {
  if (p.group) {
    const text = "@" + p.address;
    const hint = p.name ? say("Group") : say("Everybody in this room");
    return { key: text, text, sign: icon("users"), name: text, hint };
  }
  const key = mentionByAddress(p, me);
  const hint = [key, accountKind(p), p.title].filter(Boolean).join(" · ");
  const warning = p.outside ? say("{0} cannot read this room, and is not told.", p.name) : undefined;
  return { key, text: p.mention ?? key, sign: initials(p, "small"), name: p.name, hint, warning, person: p };
}

/** @param {Named[]} all @param {string} text @param {State} state @returns {Option[]} those that match */
function people(all, text, state) {
  const rank = personMatcher(text);
  const isMeant = (/** @type {Named} */ p) => (text.includes(" ") ? fits(p.name, text) : rank(p) <= Rank.inside);
  const matches = (/** @type {Named} */ p) => (text ? isMeant(p) : p.address !== state.me.address);
  return all.filter(matches).map((p) => person(p, state));
}

/**
 * @param {Iterable<import("../server/api.js").Room>} all
 * @param {string} text
 * @returns {Option[]} those that the server links to
 */
function rooms(all, text) {
  const rank = matcher(text);
  return [...all]
    .filter((r) => r.privacy !== "secret" && rank(r.name) <= Rank.inside)
    .sort((a, b) => rank(a.name) - rank(b.name) || a.name.length - b.name.length)
    .map(({ name, privacy }) => {
      const text = "#" + name;
      return { key: text, text, sign: icon(privacy === "open" ? "hash" : "lock"), name };
    });
}

/** @param {string} text @returns {Option[]} */
const emoji = (text) =>
  findEmoji(text)
    .slice(0, most)
    .map((e) => ({
      key: e.emoji,
      text: e.emoji,
      sign: e.emoji,
      name: ":" + (e.names.find((n) => n.includes(text)) ?? e.names[0]) + ":",
    }));

/** @type {Source[]} */
const sources = [
  {
    // Up to four words, and not inside of an e-mail address or a path.
    begun:
      /(?<![\p{LC}\p{N}][_+-]?|[@＠/])[@＠](?:(?:[^\s@＠,;、，]+[@＠])?[^\s@＠,;、，]*|[^\s@＠,;、，]+(?: [^\s@＠,;、，]+){1,3})$/u,
    known: (text, state) => {
      const authors = (state.line?.visible ?? []).flatMap((m) => (m.importer ? [] : m.by)).reverse();
      const here = state.people.get(state.current ?? "")?.values() ?? [];
      return people([...new Map([...authors, ...here].map((p) => [p.address, p])).values()], text, state);
    },
    ask: async (text, state) => {
      /** @type {Named[]} */
      const found = await ask("GET", roomPath(state.current ?? "") + "/names?find=" + encodeURIComponent(text));
      return text.includes(" ") ? people(found, text, state) : found.map((p) => person(p, state));
    },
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
  #unmatched = ""; // the beginning of a text that has matched nobody, so more words will not either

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

  get shown() {
    return this.#options.length > 0;
  }

  /** begun is what the user has begun before the cursor, with its sign. */
  get #begun() {
    const before = this.box.value.slice(0, this.box.selectionStart);
    const found = inCode(before)
      ? []
      : sources.map((source) => ({ source, text: source.begun.exec(before.slice(-300))?.[0] ?? "" }));
    return found.reverse().find(({ text }) => text); // a name may reach back over a room or an emoji
  }

  async #look() {
    const begun = this.#begun;
    if (!begun || (this.#unmatched && begun.text.startsWith(this.#unmatched))) {
      this.hide();
      return;
    }
    this.#unmatched = "";
    const turn = ++this.#turn;
    const text = usual(begun.text.slice(1));
    const known = begun.source.known(text, this.state);
    // Until the answer is here, Enter must not take a name that the user has typed past.
    const still = this.#options.filter(
      (o) => o.text[0] === usual(begun.text[0]) && (fits(o.key.slice(1), text) || fits(o.name, text)),
    );
    this.#offer([...known, ...still], false);
    const more = await begun.source.ask(text, this.state).catch(() => null);
    if (turn === this.#turn) {
      const asKnown = (/** @type {Option} */ o) => more?.find(({ key }) => key === o.key) ?? o;
      const all = [...known.slice(0, most - 3).map(asKnown), ...(more ?? []), ...known];
      const isExact = (/** @type {Option} */ o) => [o.key.slice(1), o.name].some((name) => usual(name) === text);
      this.#offer([...all.filter(isExact), ...all], this.#picked);
      this.#unmatched = more && all.length === 0 && /^[@＠].* [ -~]+$/u.test(begun.text) ? begun.text : "";
    }
  }

  /** @param {Option[]} options @param {boolean} stay with the one that is chosen */
  #offer(options, stay) {
    const was = stay && this.#options[this.#chosen]?.key;
    this.#options = options.filter((o, i) => options.findIndex(({ key }) => key === o.key) === i).slice(0, most);
    this.#picked = this.#options.some((o) => o.key === was);
    this.#chosen = this.#picked ? this.#options.findIndex((o) => o.key === was) : 0;
    this.#show();
  }

  #show() {
    const line = (/** @type {Option} */ o, /** @type {number} */ i) =>
      el(
        "li",
        { id: this.view.id + "-" + i, role: "option", "aria-selected": String(i === this.#chosen) },
        o.sign,
        el("bdi", { class: "cut" }, o.name),
        o.hint && el("small", { dir: "auto", class: "cut" }, " " + o.hint, statusView(o.person)),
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
      [o.text, o.key, o.key + "@" + this.state.me.address.split("@")[1]].some((form) => usual(form) === typed);
    if (isInputMethodKey(e) || n === 0) {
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
