// Making elements. Texts become text nodes, so what users write is never markup.

/** @typedef {Node | string | number | null | undefined | false} Child */

/**
 * el makes an element. Attributes that begin with "on" are listeners; false, null and undefined leave an attribute out.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Record<string, any>} [attributes]
 * @param {...Child} children
 * @returns {HTMLElementTagNameMap[T]}
 */
export function el(tag, attributes = {}, ...children) {
  const e = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      e.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== null && value !== undefined) {
      e.setAttribute(name, value === true && !name.startsWith("aria-") ? "" : String(value));
    }
  }
  fill(e, ...children);
  return e;
}

/** @param {Child} label @param {(e: MouseEvent) => unknown} onclick @param {Record<string, any>} [attributes] */
export const button = (label, onclick, attributes) => el("button", { type: "button", ...attributes, onclick }, label);

/** texts.shown makes the text of a node. The console has its own. */
export const texts = { shown: (/** @type {string} */ text) => text };

/**
 * fill replaces the children of an element.
 * @param {Element} e
 * @param {...Child} children
 */
export function fill(e, ...children) {
  const text = (/** @type {Child} */ c) => (e.localName === "textarea" ? String(c) : texts.shown(String(c))); // that of a field is its value
  e.replaceChildren(...children.filter((c) => c !== null && c !== undefined && c !== false).map((c) => (c instanceof Node ? c : text(c))));
}

/**
 * setText changes the text of an element only if it differs. So a selection stays, and a screen reader says it once.
 * @param {Element} e @param {string} text
 */
export function setText(e, text) {
  if (e.textContent !== text) {
    fill(e, text);
  }
}

/**
 * renew replaces the children of an element. Those that are in both lists stay, and so do equal ones at the start and at the end: they
 * keep the focus, a selection and a click that has begun. Listeners do not count for equality.
 * @param {Element} e
 * @param {...Element} children
 */
export function renew(e, ...children) {
  const old = [...e.children];
  const equal = (/** @type {Element} */ a, /** @type {Element} */ b) => a === b || a.isEqualNode(b);
  let from = 0;
  while (from < Math.min(old.length, children.length) && equal(old[from], children[from])) {
    from++;
  }
  let same = 0;
  while (same < Math.min(old.length, children.length) - from && equal(old[old.length - 1 - same], children[children.length - 1 - same])) {
    same++;
  }
  const fresh = children.slice(from, children.length - same);
  const stay = new Set(fresh);
  old.slice(from, old.length - same).forEach((c) => stay.has(c) || c.remove());
  /** @type {Element | null} */
  let next = e.children[from];
  for (const c of fresh) {
    if (c === next) {
      next = c.nextElementSibling;
    } else {
      e.insertBefore(c, next);
    }
  }
}
