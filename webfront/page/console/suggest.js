// Names that the server suggests while somebody types.

import { el, fill } from "../client/base/dom.js";
import { plain } from "./parts.js";
import { get, may } from "./request.js";
import { isInputMethodKey } from "../client/base/keyboard.js";

/**
 * @typedef {{value: string, label: string, detail?: string, id?: string}} Option id: means the same as value, whatever others are called
 * @typedef {keyof typeof sources} Source
 */

const most = 6;

/**
 * @param {string} right @param {string} path @param {(row: any) => Option} option @param {boolean} [filters] the server does
 * @returns {(text: string) => Promise<Option[]>}
 */
const source =
  (right, path, option, filters = true) =>
  async (text) => {
    const query = filters ? { filter: text, result_size: most, list_size: path === "/units" ? "" : 1 } : {};
    /** @type {Option[]} */
    const all = may(right) ? (await get(path, query)).map(option) : [];
    return all.filter((o) => filters || o.label.toLowerCase().includes(text.toLowerCase())).slice(0, most);
  };

const users = source("user.read", "/users", (u) => ({
  value: plain(u.user),
  label: u.display_name || plain(u.user),
  detail: plain(u.user),
}));
const groups = source("user.read", "/groups", (g) => ({ value: g.name, id: g.group, label: g.name, detail: "Group" }));
const units = source("user.read", "/units", (u) => ({
  value: u.distinguished_name,
  id: u.unit,
  label: u.name,
  detail: u.distinguished_name,
}));

/** @param {string} text @returns {Option[]} */
const everyone = (text) => ("everyone".startsWith(text.toLowerCase()) ? [{ value: "*", label: "Everyone" }] : []);

/**
 * eligible returns those whom a room's category admits, and no information barrier keeps out.
 * @param {import("./request.js").Query} room @param {string} words @returns {Promise<Option[]>}
 */
async function eligible(room, words) {
  /** @type {(import("./fields.js").Who & {distinguished_name: string})[]} */
  const all = await get("/eligible", { ...room, search: words, result_size: 3 * most });
  const options = all.map(({ principal, kind, name, distinguished_name: path }) =>
    kind === "user"
      ? { value: plain(principal), label: name || plain(principal), detail: plain(principal) }
      : { value: kind === "unit" ? path : name, id: principal, label: name, detail: kind === "unit" ? path : "Group" },
  );
  return [...everyone(words), ...options];
}

const sources = {
  contentPolicies: source("supervision.read", "/content-policies", (p) => ({ value: p.name, label: p.name }), false),
  users,
  groups,
  units,
  rooms: source("room.read", "/rooms", (r) => ({ value: r.name, label: r.name, detail: r.category })),
  categories: source("category.read", "/categories", (c) => ({ value: c.category, label: c.category }), false),
  "add-ins": source("addin.read", "/add-ins", (a) => ({ value: a.add_in, label: a.add_in }), false),
  members: async (/** @type {string} */ text) => (await Promise.all([groups(text), users(text)])).flat(),
  principals: async (/** @type {string} */ text) => [
    ...everyone(text),
    ...(await Promise.all([groups(text), users(text), units(text)])).flat(),
  ],
};

/**
 * suggest makes a text field a combobox, and returns its list. Enter takes a suggestion only after an arrow key has gone to it.
 * @param {HTMLInputElement} input @param {Source} from @param {(option: Option) => void} take
 * @param {() => import("./request.js").Query} [room] only those who can be added to this room
 */
export function suggest(input, from, take, room) {
  // The server refuses a category that is mistyped.
  const find = (/** @type {string} */ text) =>
    room && may("eligible.read") ? eligible(room(), text).catch(() => sources[from](text)) : sources[from](text);
  const list = el("ul", {
    id: input.id + "-options",
    class: "options",
    role: "listbox",
    "aria-label": "Suggestions",
    hidden: true,
  });
  /** @type {Option[]} */
  let options = [];
  let chosen = -1;
  let asked = 0;
  let timer = 0;
  const show = (/** @type {Option[]} */ all, i = -1) => {
    [options, chosen] = [all, i];
    const line = (/** @type {Option} */ o, /** @type {number} */ n) =>
      el(
        "li",
        { id: `${list.id}-${n}`, role: "option", "aria-selected": String(n === i), onclick: () => pick(o) },
        el("bdi", {}, o.label),
        o.detail && el("small", { class: "dim" }, o.detail),
      );
    fill(list, ...all.map(line));
    list.hidden = all.length === 0;
    input.setAttribute("aria-expanded", String(!list.hidden));
    input.setAttribute("aria-activedescendant", i < 0 ? "" : `${list.id}-${i}`);
    (list.children[i] ?? list).scrollIntoView({ block: "nearest" });
  };
  const close = () => {
    asked++;
    clearTimeout(timer);
    show([]);
  };
  const pick = (/** @type {Option} */ o) => {
    close();
    take(o);
  };
  // Somebody who has typed the whole name of a person means that person, though the API wants the address.
  const leave = () => {
    const meant = options.filter((o) => o.label.toLowerCase() === input.value.trim().toLowerCase());
    close();
    if (meant.length === 1 && meant[0].label.includes(" ")) {
      input.value = meant[0].value;
    }
  };
  const look = async () => {
    const mine = ++asked;
    const found = await find(input.value.trim()).catch(() => []); // the field works without suggestions
    if (mine === asked && document.activeElement === input) {
      show(found);
    }
  };
  for (const [name, value] of Object.entries({
    role: "combobox",
    "aria-autocomplete": "list",
    "aria-controls": list.id,
    "aria-expanded": "false",
  })) {
    input.setAttribute(name, value);
  }
  input.addEventListener("input", () => {
    clearTimeout(timer);
    chosen = -1;
    timer = setTimeout(input.value.trim() ? look : close, 150);
  });
  input.addEventListener("click", look);
  input.addEventListener("blur", leave);
  list.addEventListener("mousedown", (e) => e.preventDefault()); // the field keeps the focus
  input.addEventListener("keydown", (e) => {
    if (isInputMethodKey(e)) {
      return;
    }
    if (e.key === "ArrowDown" || e.key === "ArrowUp") {
      e.preventDefault();
      const step = e.key === "ArrowDown" ? chosen + 1 : Math.max(chosen, 0) - 1 + options.length;
      list.hidden ? look() : show(options, step % options.length);
    } else if ((e.key === "Enter" && chosen >= 0) || (e.key === "Escape" && !list.hidden)) {
      e.preventDefault();
      e.key === "Enter" ? pick(options[chosen]) : close();
    } else if (e.key === "Enter") {
      leave();
    }
  });
  return list;
}
