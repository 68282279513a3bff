// The addresses of the console's pages. They are in the fragment, so that no proxy logs what somebody looks for.

import { queryText } from "./request.js";

/** @typedef {import("./request.js").Query} Query */

/** @param {string[]} parts @param {Query} [query] */
export const href = (parts, query) => "#/" + parts.map(encodeURIComponent).join("/") + queryText(query);

/**
 * parse is the reverse of href.
 * @param {string} hash
 */
export function parse(hash) {
  const [, path, query] = /^#?\/?([^?]*)(.*)$/su.exec(hash) ?? [];
  const decode = (/** @type {string} */ part) => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part; // typed by hand, with a percent sign
    }
  };
  return { parts: path.split("/").filter(Boolean).map(decode), query: new URLSearchParams(query) };
}

/** reload draws the page again. */
export const reload = () => void dispatchEvent(new Event("hashchange"));

/** @param {string[]} parts @param {Query} [query] */
export function go(parts, query) {
  if (href(parts, query) !== location.hash) {
    history.pushState(null, "", href(parts, query));
  }
  reload();
}

/**
 * remember changes the address, and draws nothing.
 * @param {string[]} parts @param {Query} [query]
 */
export const remember = (parts, query) => history.replaceState(null, "", href(parts, query));
