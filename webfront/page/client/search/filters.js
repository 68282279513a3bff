// The filters of a search. They are operators in its text, so that what is clicked and what is typed mean the same.

import { markedName } from "../people/partners.js";
import { ask } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { roomIcon } from "../rooms/header.js";
import { icon } from "../base/icons.js";
import { iconButton, initials, popup } from "../base/parts.js";
import { matcher, Rank } from "./match.js";
import { compare, say } from "../languages/words.js";

/**
 * @typedef {[operator: string, value: string]} Filter
 * @typedef {{words: string, filters: Filter[]}} Query
 * @typedef {{value: string, name: string, sign: Element}} Choice
 */

// As the server reads it (internal/front/access/gate): an operator with its value, a phrase in quotes, or a word.
const typed = new RegExp(
  [
    /(from|in|before|after|on|has|is(?=:important(?!\S))):\s*(?:["“„«]([^"“”»]*)["“”»]|(\S+))/u.source,
    /\(*["“„«][^"“”»]*["“”»]\)*/u.source,
    /\S+/u.source,
  ].join("|"),
  "giu",
);

/**
 * parse takes the filters out of a text. One that is combined with AND, OR or NOT stays among the words, because
 * moving it would change the meaning; the server reads it there, or explains why it cannot.
 * @param {string} text @returns {Query}
 */
export function parse(text) {
  const all = [...text.matchAll(typed)];
  const hasOperators = all.some((m) => /^[()]*(?:AND|OR|NOT)(?:\(|$)/u.test(m[0]));
  const combined = (/** @type {number} */ i) =>
    /^[()]*(?:AND|OR|NOT)$/u.test(all[i - 1]?.[0] ?? "") ||
    /^(?:AND|OR)(?:\(|$)/u.test(all[i + 1]?.[0] ?? "") ||
    text.slice(0, all[i].index).split("(").length > text.slice(0, all[i].index).split(")").length;
  const filters = all.filter((m, i) => m[1] && !(hasOperators && combined(i)));
  return {
    words: all.flatMap((m) => (filters.includes(m) ? [] : m[0])).join(" "),
    filters: filters.map((m) => [m[1].toLowerCase(), m[2] ?? m[3]]),
  };
}

// An operator, a bracket, a phrase in quotes, or a word, which may have brackets as in f(x).
const queryPart = /(?:AND|OR|NOT)(?=[\s("“„«]|$)|[()]|["“„«][^"“”»]*["“”»]|(?:[^\s()]|\([^\s()]*\))+/gu;

/**
 * soughtWords returns the words and phrases that a search looks for: not its filters, its operators, or what NOT
 * excludes.
 * @param {string} text
 */
export function soughtWords(text) {
  const sought = [];
  const outer = []; // whether each open bracket was opened in an excluded part
  let [excluded, nextExcluded] = [false, false];
  for (const part of parse(text).words.match(queryPart) ?? []) {
    if (part === "NOT") {
      nextExcluded = !nextExcluded;
      continue;
    }
    if (part === "(") {
      outer.push(excluded);
      excluded = nextExcluded;
    } else if (part === ")") {
      excluded = outer.pop() ?? false;
    } else if (!nextExcluded && part !== "AND" && part !== "OR") {
      sought.push(part);
    }
    nextExcluded = excluded;
  }
  return sought;
}

/** @param {string} value of a filter @returns it in quotes, if it needs them */
const quoted = (value) => (/\s|^["“„«]|^$/u.test(value) ? `"${value}"` : value);

/**
 * written returns the text of a query. The operators come first: a quote that the words leave open would take them in.
 * @param {Query} query
 */
export const written = ({ words, filters }) =>
  [...filters.map(([operator, value]) => operator + ":" + quoted(value)), words].join(" ").trim();

/** @param {Filter} filter */
const namesRoomByID = ([operator, value]) =>
  operator === "in" && /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/u.test(value);

/**
 * isUnknownRoom reports whether a filter of a topic feed names a room that the user has lost.
 * @param {Filter} filter @param {import("../shell/state.js").State} state
 */
export const isUnknownRoom = (filter, state) => namesRoomByID(filter) && !state.rooms.get(filter[1])?.may_enter;

/** @returns {Record<string, string>} by operator */
const filterNames = () => ({
  from: say("From"),
  in: say("In"),
  after: say("After"),
  before: say("Before"),
  on: say("Day"),
});

/** @returns {Record<string, string>} the names of filters that are only on or off */
const switchNames = () => ({ "has,file": say("With a file"), "is,important": say("High importance") });

/** @param {Filter} filter @param {import("../shell/state.js").State} state @returns it in the user's language */
function shownFilter(filter, state) {
  const [operator, value] = filter;
  const room = isUnknownRoom(filter, state)
    ? say("Unknown room")
    : namesRoomByID(filter) && state.rooms.get(value)?.name;
  return switchNames()[String(filter).toLowerCase()] ?? (filterNames()[operator] ?? operator) + ": " + (room || value);
}

/** @param {string} text of a query @param {import("../shell/state.js").State} state @returns it for people to read */
export function shownQuery(text, state) {
  const { words, filters } = parse(text);
  return [words, ...filters.map((filter) => shownFilter(filter, state))].filter(Boolean).join(" · ");
}

/**
 * filterBar shows the filters of a search, and buttons for more.
 * @param {Filter[]} filters
 * @param {import("../shell/state.js").State} state
 * @param {(filters: Filter[]) => void} change
 */
export function filterBar(filters, state, change) {
  const [names, switches] = [filterNames(), switchNames()];
  const active = filters.map((filter) => {
    const text = shownFilter(filter, state);
    const remove = iconButton("close", say("Remove {0}", text), () => change(filters.filter((f) => f !== filter)));
    return el("li", { class: "on" }, el("bdi", {}, text), remove);
  });
  /**
   * @param {string} operator
   * @param {import("../base/icons.js").Icon} sign
   * @param {(chosen: (value: string) => void) => Element} content
   */
  const adder = (operator, sign, content) => {
    const view = el(
      "button",
      { type: "button", class: "chip", "aria-haspopup": "dialog" },
      icon(sign),
      names[operator],
    );
    view.addEventListener("click", () => {
      const chosen = (/** @type {string} */ value) => {
        opened.close();
        change([...filters, [operator, value]]);
      };
      const opened = popup(view, names[operator], content(chosen));
    });
    return el("li", {}, view);
  };
  const lacks = (/** @type {string} */ operator) => !filters.some((f) => f[0] === operator);
  /** @param {Filter} filter @param {import("../base/icons.js").Icon} sign */
  const switchOn = (filter, sign) => {
    const onclick = () => change([...filters, filter]);
    return el("li", {}, el("button", { type: "button", class: "chip", onclick }, icon(sign), switches[String(filter)]));
  };
  return el(
    "ul",
    { class: "chips filters", "aria-label": say("Filters") },
    ...active,
    adder("from", "user", (chosen) => picker(say("Person"), (text) => people(state, text), chosen)),
    adder("in", "hash", (chosen) => picker(say("Room"), async (text) => rooms(state, text), chosen)),
    lacks("after") && adder("after", "clock", dayPicker),
    lacks("before") && adder("before", "clock", dayPicker),
    lacks("has") && switchOn(["has", "file"], "clip"),
    lacks("is") && switchOn(["is", "important"], "alert"),
  );
}

const offered = 10;

/** @param {import("../shell/state.js").State} state @param {string} text @returns {Promise<Choice[]>} */
async function people(state, text) {
  const authors = [...state.timelines.values()].flatMap((line) => line.visible.map((m) => m.by));
  const known = new Map([state.me, ...authors.reverse()].map((p) => [p.address, p]));
  /** @type {import("../server/api.js").Person[]} */
  const found = text
    ? await ask("GET", "/people?find=" + encodeURIComponent(text)).catch(() => [])
    : [...known.values()];
  return found.slice(0, offered).map((p) => ({ value: p.address, name: markedName(p), sign: initials(p, "small") }));
}

/** @param {import("../shell/state.js").State} state @param {string} text @returns {Choice[]} */
function rooms(state, text) {
  const rank = matcher(text);
  const found = [...state.rooms.values()]
    .filter((r) => r.history && (text === "" || rank(r.name) <= Rank.inside))
    .sort((a, b) => rank(a.name) - rank(b.name) || compare(a.name, b.name));
  const value = (/** @type {{name: string, notes?: boolean}} */ r) => (r.notes ? "@" + state.me.address : r.name);
  return found.slice(0, offered).map((r) => ({ value: value(r), name: r.name, sign: roomIcon(r) }));
}

/**
 * picker lets the user type and choose. Enter takes the first choice, or without any what was typed.
 * @param {string} label @param {(text: string) => Promise<Choice[]>} find @param {(value: string) => void} chosen
 */
function picker(label, find, chosen) {
  const box = el("input", { "aria-label": label, placeholder: label, autocomplete: "off", dir: "auto" });
  const list = el("div");
  const look = async () => {
    const text = box.value.trim();
    const found = await find(text);
    if (text === box.value.trim()) {
      const line = (/** @type {Choice} */ c) =>
        el(
          "button",
          { type: "button", class: "entry", title: c.value, onclick: () => chosen(c.value) },
          c.sign,
          el("bdi", { class: "cut" }, c.name),
        );
      fill(list, ...found.map(line));
    }
    return found[0]?.value ?? text;
  };
  const onsubmit = async (/** @type {Event} */ e) => {
    e.preventDefault();
    const value = await look();
    if (value) {
      chosen(value);
    }
  };
  look();
  return el("form", { class: "picker", onsubmit, oninput: look }, box, list);
}

/** @param {(value: string) => void} chosen */
function dayPicker(chosen) {
  const day = el("input", {
    type: "date",
    required: true,
    min: "1970-01-02",
    max: "2200-01-01",
    "aria-label": say("Day"),
  });
  const onsubmit = (/** @type {Event} */ e) => {
    e.preventDefault();
    chosen(day.value);
  };
  return el("form", { class: "choices", onsubmit }, day, el("button", { type: "submit", class: "main" }, say("Add")));
}
