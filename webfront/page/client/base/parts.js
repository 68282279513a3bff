// The parts that base.css describes: buttons with an icon, initials, empty states, dialogs and menus.

import { button, el, renew } from "./dom.js";
import { icon } from "./icons.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("./dom.js").Child} Child
 * @typedef {import("./icons.js").Icon} Icon
 * @typedef {{name: string, icon?: Icon, run: () => unknown, checked?: boolean, danger?: boolean} | "-" | false | null | undefined} Item "-" is a rule
 */

/**
 * @param {Icon} sign @param {string} name @param {(e: MouseEvent & {currentTarget: HTMLElement}) => unknown} onclick
 * @param {Record<string, any>} [attributes]
 */
export const iconButton = (sign, name, onclick, attributes = {}) =>
  el(
    "button",
    {
      type: "button",
      "aria-label": name,
      title: name,
      ...attributes,
      class: "icon " + (attributes.class ?? ""),
      onclick,
    },
    icon(sign),
  );

/**
 * letters returns the first letters of the first and the last word of a name, without what stands in brackets. Scripts without
 * capitals get one letter: two would join, or read as a word.
 * @param {string} name
 */
export function letters(name) {
  const words = name.replace(/(?<=\S)\s*[([@].*/su, "").match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}'’-]*/gu) ?? [name];
  const [first, last] = [words[0], words.length > 1 ? words[words.length - 1] : ""].map(
    (w) => [...w][0]?.toUpperCase() ?? "",
  );
  return /^[\p{Lu}\p{N}]+$/u.test(first + last) ? first + last : first;
}

/** @typedef {{address: string, name: string, picture?: number}} Face picture: the version of the profile picture */

/** @type {Map<string, number>} versions of pictures by address, which may be newer than a loaded message; 0: none */
const newestPictures = new Map();

/** forgetPictures is for a tab that may have missed changes of pictures. */
export const forgetPictures = () => newestPictures.clear();

/**
 * initials stands for a person: the profile picture, or else letters in a colour that follows from the address.
 * @param {Face} person @param {"small" | "large" | ""} [size]
 */
export function initials(person, size = "") {
  const { address, name } = person;
  const hash = [...address].reduce((h, c) => Math.imul(h ^ c.charCodeAt(0), 16777619), 2166136261);
  const attributes = { "data-of": address, "data-letters": letters(name || address), "data-colour": (hash >>> 12) % 8 };
  return el("span", { class: "initials " + size, "aria-hidden": true, ...attributes }, ...pictureOf(person));
}

/** @param {Face} person @returns the person's picture, if there is one. If it cannot be loaded, the letters show. */
function pictureOf({ address, picture: drawnWith }) {
  const picture = newestPictures.get(address) ?? drawnWith;
  const src = `/chat/v1/people/${encodeURIComponent(address)}/picture?version=${picture}`;
  return picture ? [el("img", { src, alt: "", loading: "lazy", draggable: "false" })] : [];
}

/** @param {Face} person as the server has just described them, whose picture may have changed since it was drawn */
export function renewPictures(person) {
  if (newestPictures.get(person.address) === (person.picture ?? 0)) {
    return;
  }
  newestPictures.set(person.address, person.picture ?? 0);
  for (const face of document.querySelectorAll(`.initials[data-of="${CSS.escape(person.address)}"]`)) {
    renew(face, ...pictureOf(person));
  }
}

/**
 * empty says why there is nothing to see, and what the user can do.
 * @param {Icon} sign @param {string} title @param {Child} [text] @param {...Child} buttons
 */
export const empty = (sign, title, text, ...buttons) =>
  el(
    "div",
    { class: "empty" },
    icon(sign),
    el("h2", {}, title),
    text ? el("p", {}, text) : null,
    buttons.some(Boolean) && el("div", { class: "choices" }, ...buttons),
  );

/**
 * @param {string} text is shown, and spoken, for a moment @param {number} [milliseconds] how long it stays
 * @param {...Element} buttons
 */
export function toast(text, milliseconds = 3000, ...buttons) {
  document.querySelector(".toast")?.remove();
  const view = el("p", { class: "toast", role: "status" });
  document.body.append(view);
  // Screen readers say what changes in a status, not what it begins with.
  requestAnimationFrame(() => view.append(text, ...buttons));
  setTimeout(() => view.remove(), milliseconds);
}

/**
 * modal opens a dialog, which leaves the page when it is closed.
 * @param {Record<string, any>} attributes @param {...Child} children
 */
export function modal(attributes, ...children) {
  const opener = document.activeElement;
  const view = el("dialog", attributes, ...children);
  view.addEventListener("close", () => {
    view.remove();
    // After a click in a dialog, Chromium returns the focus to a box without its cursor, and drops what is typed.
    const box = document.activeElement;
    if (box instanceof HTMLTextAreaElement && box === opener) {
      box.blur();
      box.focus({ preventScroll: true });
    }
  });
  document.body.append(view);
  view.showModal();
  return view;
}

/**
 * dialog opens a form whose title and buttons stay in view. The caller closes it.
 * @param {string} title @param {Child[]} body @param {Child[]} buttons
 * @param {{onsubmit?: (e: SubmitEvent) => unknown, class?: string}} [options]
 */
export function dialog(title, body, buttons, options = {}) {
  const onsubmit = (/** @type {SubmitEvent} */ e) => {
    e.preventDefault();
    options.onsubmit?.(e);
  };
  const parts = [
    el("h1", {}, title),
    el("div", { class: "body" }, ...body),
    el("footer", { class: "choices" }, ...buttons),
  ];
  return modal({ class: "framed " + (options.class ?? ""), "aria-label": title }, el("form", { onsubmit }, ...parts));
}

/**
 * sure asks a question, and reports whether the user has agreed.
 * @param {string} question @param {string} yes the name of the button that agrees
 * @param {{detail?: Child, danger?: boolean}} options
 * @returns {Promise<boolean>}
 */
export function sure(question, yes, { detail, danger } = {}) {
  return new Promise((done) => {
    const agree = el("button", { type: "submit", class: danger ? "danger" : "main", autofocus: true }, yes);
    const cancel = button(say("Cancel"), () => view.close());
    const view = dialog(question, [detail ? el("p", { class: "dim" }, detail) : null], [cancel, agree], {
      onsubmit: () => view.close("yes"),
    });
    view.addEventListener("close", () => done(view.returnValue === "yes"));
  });
}

/**
 * popup opens a small dialog below an element, or above it if there is more room. Escape and a click outside close it.
 * @param {Element} anchor @param {string} label @param {...Child} children
 */
export function popup(anchor, label, ...children) {
  const at = anchor.getBoundingClientRect();
  const view = modal({ class: "popup", "aria-label": label }, el("div", {}, ...children));
  const { width, height } = view.getBoundingClientRect();
  const within = (/** @type {number} */ from, /** @type {number} */ most) =>
    Math.max(8, Math.min(from, most - 8)) + "px";
  view.style.left = within(at.left + at.right < innerWidth ? at.left : at.right - width, innerWidth - width);
  view.style.top = within(
    at.bottom + height + 12 > innerHeight ? at.top - height - 4 : at.bottom + 4,
    innerHeight - height,
  );
  view.addEventListener("click", (e) => e.target === view && view.close());
  anchor.setAttribute("aria-expanded", "true");
  view.addEventListener("close", () => anchor.setAttribute("aria-expanded", "false"));
  return view;
}

/**
 * menu opens a list of actions. The arrow keys, Home and End move in it.
 * @param {Element} anchor @param {Item[]} items
 */
export function menu(anchor, items) {
  const shown = items
    .flatMap((item) => item || [])
    .filter((item, i, all) => item !== "-" || (i > 0 && (all[i + 1] ?? "-") !== "-"));
  const lines = shown.map((item) => (item === "-" ? el("hr") : menuLine(item, () => view.close())));
  const buttons = lines.filter((line) => line.matches("button"));
  const onkeydown = (/** @type {KeyboardEvent} */ e) => {
    const i = buttons.findIndex((b) => b === document.activeElement);
    const to = { ArrowDown: (i + 1) % buttons.length, ArrowUp: i - 1, Home: 0, End: -1 }[e.key];
    if (to !== undefined) {
      e.preventDefault();
      buttons.at(to)?.focus();
    }
  };
  const label = anchor.getAttribute("aria-label") ?? anchor.textContent ?? "";
  const view = popup(anchor, label, el("div", { role: "menu", "aria-label": label, onkeydown }, ...lines));
  return view;
}

/** @param {Extract<Item, object>} item @param {() => void} close */
function menuLine({ name, icon: sign, run, checked, danger }, close) {
  const role =
    checked === undefined ? { role: "menuitem" } : { role: "menuitemcheckbox", "aria-checked": String(checked) };
  const onclick = () => {
    close();
    run();
  };
  const parts = [sign && icon(sign), el("span", { class: "grow" }, name), checked && icon("check")];
  return el("button", { type: "button", class: danger ? "entry warns" : "entry", ...role, onclick }, ...parts);
}

/** @param {Icon} sign @param {string} name @param {() => Item[]} items @param {Record<string, any>} [attributes] */
export const menuButton = (sign, name, items, attributes) =>
  iconButton(sign, name, (e) => menu(e.currentTarget, items()), { "aria-haspopup": "menu", ...attributes });
