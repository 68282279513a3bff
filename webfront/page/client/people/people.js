// A field for a list of people and groups, which suggests them by name or address.

import { markedName } from "./partners.js";
import { ask } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { initials } from "../base/parts.js";
import { fold, say } from "../languages/words.js";
import { isInputMethodKey } from "../base/keyboard.js";

/** @typedef {import("../server/api.js").Person} Person a group or unit has its principal as address */

let fields = 0;

export class People {
  /** @type {Person[]} */
  #found = [];
  #chosen = 0;
  #timer = 0;
  /** @type {{text: string, answer: Promise<Person[]>} | null} the last question */
  #asked = null;
  /** @type {Promise<unknown>} what Enter has begun */
  #adding = Promise.resolve();

  /**
   * @param {string} title @param {string} label of the box to add somebody @param {Person[]} list
   * @param {{groups?: boolean, also?: People, but?: string}} options also: gets everybody who is added here; but: is not suggested
   */
  constructor(title, label, list, options) {
    this.list = [...list];
    this.options = options;
    this.id = "people" + ++fields;
    this.chips = el("ul", { class: "chips" });
    this.suggestions = el("ul", { id: this.id, role: "listbox", "aria-label": say("Suggestions"), hidden: true });
    this.suggestions.addEventListener("mousedown", (e) => e.preventDefault()); // the box keeps the focus
    this.said = el("p", { role: "alert", class: "said" });
    const combobox = {
      role: "combobox",
      "aria-controls": this.id,
      "aria-autocomplete": "list",
      "aria-expanded": "false",
    };
    this.box = el("input", {
      ...combobox,
      "aria-label": label,
      placeholder: say("Name or address"),
      autocomplete: "off",
      dir: "auto",
    });
    this.box.addEventListener("input", () => this.#typed());
    this.box.addEventListener("keydown", (e) => isInputMethodKey(e) || this.#key(e));
    this.view = el(
      "fieldset",
      { class: "people" },
      el("legend", {}, title),
      this.chips,
      this.box,
      this.suggestions,
      this.said,
    );
    this.#show();
  }

  get #text() {
    return this.box.value.trim().replace(/^@/u, "");
  }

  /** @param {string} text */
  #find(text) {
    if (this.#asked?.text !== text) {
      const query = new URLSearchParams({ find: text, groups: String(Boolean(this.options.groups)) });
      const others = (/** @type {Person[]} */ all) => all.filter((p) => p.address !== this.options.but);
      this.#asked = { text, answer: ask("GET", "/people?" + query).then(others, () => []) };
    }
    return this.#asked.answer;
  }

  #typed() {
    clearTimeout(this.#timer);
    fill(this.said);
    this.#suggest([]);
    const text = this.#text;
    this.#timer = setTimeout(async () => {
      const found = text ? await this.#find(text) : [];
      if (text === this.#text) {
        this.#suggest(found);
      }
    }, 120);
  }

  /** @param {Person[]} found @param {number} [chosen] */
  #suggest(found, chosen = 0) {
    this.#found = found;
    this.#chosen = (chosen + found.length) % found.length;
    const options = found.map((p, i) => {
      const group = !p.address.includes("@");
      const attributes = {
        id: this.id + "-" + i,
        role: "option",
        "aria-selected": String(i === this.#chosen),
        onclick: () => this.#take(p),
      };
      const sign = group ? icon("users") : initials(p, "small");
      return el(
        "li",
        attributes,
        sign,
        el("bdi", { class: "cut" }, markedName(p)),
        el("small", { class: "cut dim" }, group ? say("Group") : p.address),
      );
    });
    fill(this.suggestions, ...options);
    this.suggestions.hidden = found.length === 0;
    this.box.setAttribute("aria-expanded", String(found.length > 0));
    this.box.setAttribute("aria-activedescendant", options[this.#chosen]?.id ?? "");
    options[this.#chosen]?.scrollIntoView({ block: "nearest" });
  }

  /** @param {KeyboardEvent} e */
  #key(e) {
    const by = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    const open = this.#found.length > 0;
    if (open && (by || e.key === "Escape")) {
      this.#suggest(by ? this.#found : [], this.#chosen + (by ?? 0));
    } else if (e.key === "Enter" && open) {
      this.#take(this.#found[this.#chosen]);
    } else if (e.key === "Enter" && this.#text) {
      this.#adding = this.#resolve();
    } else {
      return;
    }
    e.preventDefault();
    e.stopPropagation();
  }

  /** resolve adds whom the text in the box means, and reports whether that is clear. If not, it says so. */
  async #resolve() {
    const text = this.#text;
    const found = await this.#find(text);
    const same = found.filter((p) =>
      [p.name, p.address, p.address.split("@")[0]].some((name) => fold(name) === fold(text)),
    );
    if (same.length === 1 || (found.length === 0 && /[@:=*]/u.test(text))) {
      this.#take(same[0] ?? { address: text, name: text }, text); // the server knows other forms too, such as domain:NAME
      return true;
    }
    this.#suggest(found);
    fill(this.said, found.length > 0 ? say("Choose one of the suggestions.") : say("Nobody is called {0}.", text));
    this.view.closest("details")?.setAttribute("open", "");
    this.box.focus();
    this.said.scrollIntoView({ block: "nearest" });
    return false;
  }

  /** @param {Person} p @param {string} [typed] for which it was found: the user may have gone on typing */
  #take(p, typed = this.#text) {
    this.include(p);
    this.options.also?.include(p);
    this.box.value = this.#text.startsWith(typed) ? this.#text.slice(typed.length) : this.box.value;
    this.#typed();
  }

  /** @param {Person} p */
  include(p) {
    if (!this.list.some((other) => other.address === p.address)) {
      this.list.push(p);
      this.#show();
    }
  }

  #show() {
    const chip = (/** @type {Person} */ p) => {
      const onclick = () => {
        this.list = this.list.filter((other) => other !== p);
        this.#show();
        this.box.focus();
      };
      const remove = el("button", { type: "button", "aria-label": say("Remove {0}", p.name), onclick }, icon("close"));
      return el("li", { title: p.address }, el("bdi", { class: "cut" }, markedName(p)), remove);
    };
    fill(this.chips, ...this.list.map(chip));
  }

  /** settle adds whom the box still names, and reports whether the list is complete. */
  async settle() {
    await this.#adding;
    return !this.#text || this.#resolve();
  }

  get addresses() {
    return this.list.map((p) => p.address);
  }
}
