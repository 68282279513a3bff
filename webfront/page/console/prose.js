// Texts of the server, which are written for a terminal, as parts of a page.

import { el } from "../client/base/dom.js";
import { withoutCommands } from "./terminal.js";

/** @typedef {import("../client/base/dom.js").Child} Child */

/**
 * withManualLinks turns each 'parley manual PAGE' of a text into a link to that page.
 * @param {string} text @returns {Child[]}
 */
function withManualLinks(text) {
  const textsAndPages = text.split(/'parley manual ([a-z0-9/#-]+)'/u);
  const manual = (/** @type {string} */ page) => el("a", { href: "/help/" + page, target: "_blank" }, "the manual");
  return textsAndPages.map((part, i) => (i % 2 ? manual(part) : part));
}

/**
 * prose begins a text with a capital, unless it begins with a name, and shows what is between backticks as code.
 * @param {string} text @returns {Child[]}
 */
export function prose(text) {
  const capitalised = text.replace(/^(?!parley )[a-z](?=[a-z]*[ :,])/u, (first) => first.toUpperCase());
  return capitalised.split(/`([^`]+)`/u).flatMap((part, i) => (i % 2 ? el("code", {}, part) : withManualLinks(part)));
}

/**
 * forOperators keeps the whole text of a fault at hand, because many can be repaired only with a command.
 * @param {string} text @returns {Element | null} null if its sentence omits nothing
 */
export function forOperators(text) {
  if (withoutCommands(text) === text) {
    return null;
  }
  return el("details", {}, el("summary", {}, "For whoever runs the servers"), el("p", {}, ...prose(text)));
}
