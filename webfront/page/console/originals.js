// The messages that a forward links to, as the server gives them with a hit, a conversation or a review item.

import { el } from "../client/base/dom.js";
import { badge, plain, when } from "./parts.js";

/**
 * @typedef {import("../client/base/dom.js").Child} Child
 * @typedef {{at?: string, title?: string, text?: string, files?: string[], more?: string[]}} OriginalVersion
 * @typedef {object} OriginalFacts
 * @property {boolean} [left_out] the reviewer may not see the message
 * @property {string} [room_name]
 * @property {string} [by]
 * @property {string} [name]
 * @property {OriginalVersion[]} [earlier]
 * @property {boolean} [withdrawn]
 * @property {boolean} [hidden]
 * @typedef {OriginalFacts & OriginalVersion} Original
 */

/**
 * drawOriginals has no links, because a reviewer may not open other rooms.
 * @param {Original[] | undefined} originals @param {(text: string) => Child[]} [mark] highlights parts of a text
 */
export function drawOriginals(originals = [], mark = (text) => [text]) {
  const lines = (/** @type {OriginalVersion} */ version, label = "") => {
    const line = (/** @type {string} */ text, kind = "") =>
      el(
        "p",
        { class: "written" },
        ...[label, kind].flatMap((name) => (name ? [badge(name), " "] : [])),
        el("bdi", {}, ...mark(text)),
      );
    return [
      ...[version.title, version.text].flatMap((text) => (text ? line(text) : [])),
      ...(version.more ?? []).map((text) => line(text, "Also in it")),
      ...(version.files ?? []).map((name) => line(name, "File")),
    ];
  };
  return originals.map((original) => {
    if (original.left_out) {
      return el("p", { class: "dim" }, "The forwarded message is left out, because you may not see it.");
    }
    const source = el(
      "small",
      { class: "dim" },
      "Forwarded from ",
      el("bdi", {}, original.room_name),
      ": ",
      el("bdi", { title: plain(original.by ?? "") }, original.name),
      ", ",
      when(original.at ?? ""),
      original.withdrawn && ", since deleted by its author",
      original.hidden && ", hidden from users",
    );
    const earlier = (original.earlier ?? []).flatMap((version) => lines(version, "Earlier version"));
    return el("blockquote", { class: "excerpt" }, source, ...lines(original), ...earlier);
  });
}
