// Follows the tags of pasted HTML, to tell which text is struck out and which number an item of a list has.

import { attribute } from "./htmltext.js";

/** @typedef {{number: string}} Item of a numbered list, such as "3." or "b." */

// Excel gives cells that are not struck the property "text-line-through: none".
const lineThrough = /(?:^|;)\s{0,100}text-decoration(?:-line)?\s{0,100}:[^;]{0,200}line-through/iu;
const strikingTags = new Set(["s", "del", "strike"]);
const tagsWithoutEnd = new Set(["br", "hr", "img", "input", "meta", "link", "col", "wbr"]);
const tagsWithOptionalEnd = new Set(["p", "li", "td", "th", "tr"]);

/** @param {string} source of the attributes of a tag */
const styleOf = (source) => attribute(source, "style");

/** @param {string} name of a tag, with the slash of an end tag @param {string} source of its attributes */
function strikes(name, source) {
  const encloses = !name.startsWith("/") && !tagsWithoutEnd.has(name);
  return strikingTags.has(name) || (encloses && lineThrough.test(styleOf(source)));
}

/** Striking follows whether the text is in an element that strikes it out. */
export class Striking {
  #tag = "";
  #depth = 0; // open elements with that tag

  get active() {
    return this.#depth > 0;
  }

  /** @param {string} name of a tag, with the slash of an end tag @param {string} source of its attributes */
  follow(name, source) {
    if (name === "/" + this.#tag || (name === this.#tag && tagsWithOptionalEnd.has(name))) {
      this.#depth = Math.max(0, this.#depth - 1);
    }
    if (this.active) {
      this.#depth += name === this.#tag ? 1 : 0;
    } else if (strikes(name, source)) {
      this.#tag = name;
      this.#depth = 1;
    }
  }
}

/** Numbering counts the items of lists. Roman numerals and reversed lists get no numbers, rather than wrong ones. */
export class Numbering {
  /** @type {{type: string, next: number}[]} the open lists, the innermost last; type "": without numbers */
  #lists = [];
  /** @type {Item | undefined} */
  item;

  /** @param {string} name of a tag, with the slash of an end tag @param {string} source of its attributes */
  follow(name, source) {
    const list = this.#lists.at(-1);
    if (name === "ol" || name === "ul") {
      const counted = name === "ol" && !/\breversed\b/iu.test(source);
      const type = counted ? listType(source, attribute(source, "type") || "1") : "";
      this.#lists.push({ type, next: numberIn(source, "start") ?? 1 });
    } else if (name === "/ol" || name === "/ul") {
      this.#lists.pop();
      this.item = undefined;
    } else if (name === "/li") {
      this.item = undefined;
    } else if (name === "li" && list) {
      const position = numberIn(source, "value") ?? list.next;
      list.next = position + 1;
      this.item = itemAt(position, list.type && listType(source, list.type));
    }
  }
}

/** @param {string} source of the attributes of a tag @param {string} name @returns {number | undefined} */
function numberIn(source, name) {
  const number = parseInt(attribute(source, name), 10);
  return Number.isNaN(number) ? undefined : number;
}

const listTypes = new Map([
  ["decimal", "1"],
  ["lower-alpha", "a"],
  ["lower-latin", "a"],
  ["upper-alpha", "A"],
  ["upper-latin", "A"],
]);

/** @param {string} source of the attributes of a list or an item @param {string} inherited unless its style has one */
function listType(source, inherited) {
  const words = /list-style(?:-type)?\s*:([^;]*)/iu.exec(styleOf(source))?.[1].toLowerCase().split(/\s+/u);
  return words ? (words.map((word) => listTypes.get(word)).find(Boolean) ?? "") : inherited;
}

/** @param {number} position @param {string} type as in the attribute of a list @returns {Item | undefined} */
function itemAt(position, type) {
  const letters = 26;
  if ((type === "a" || type === "A") && position >= 1 && position <= letters) {
    return { number: String.fromCharCode(type.charCodeAt(0) + position - 1) + "." };
  }
  return type === "1" ? { number: position + "." } : undefined;
}
