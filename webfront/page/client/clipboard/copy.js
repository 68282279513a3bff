// Copying a selection that has lists, quotations or struck words. The browser alone would drop their marks.

import { copiedText } from "./copiedtext.js";

/** @typedef {import("./copiedtext.js").Part} Part @typedef {import("./copiedtext.js").Kind} Kind */

const marked = "s, .text :is(li, blockquote)";

/** @type {Record<string, Kind>} */
const kindsByTag = { S: "struck", BLOCKQUOTE: "quote", LI: "item", TR: "row", TD: "cell", TH: "cell" };

/**
 * showsMark reports whether an item or a quotation is copied with its mark. Some words out of it are not.
 * @param {Range} range @param {Element} element
 */
function showsMark(range, element) {
  const before = document.createRange();
  before.setStart(element, 0);
  before.setEnd(range.startContainer, range.startOffset);
  const beginsInside = before.toString() !== "";
  if (element.contains(range.commonAncestorContainer)) {
    return range.toString().trim() === element.textContent?.trim();
  }
  return !beginsInside || element.tagName === "BLOCKQUOTE";
}

/** @param {Range} range @param {Node} node @returns {Part} what is selected and visible of the node */
function selectedPart(range, node) {
  if (node instanceof Text) {
    const from = node === range.startContainer ? range.startOffset : 0;
    return node.data.slice(from, node === range.endContainer ? range.endOffset : undefined);
  }
  if (!(node instanceof HTMLElement) || node.matches("button:not([data-person]), textarea, .leads")) {
    return "";
  }
  const { display, visibility, userSelect } = getComputedStyle(node);
  if (display === "none" || visibility === "hidden" || userSelect === "none") {
    return "";
  }
  const selected = [...node.childNodes].filter((child) => range.intersectsNode(child));
  const parts = selected.map((child) => selectedPart(range, child));
  if (node.matches("a[title][rel]") && parts.some(Boolean)) {
    parts.push(` <${node.title}>`); // the address of a link with a label
  }
  const unmarked = node.matches("li, blockquote") && !(node.closest(".text") && showsMark(range, node));
  const byDisplay = display.startsWith("inline") ? "inline" : "block";
  const kind = unmarked ? "block" : (kindsByTag[node.tagName] ?? byDisplay);
  return { kind, parts, mark: node.dataset.mark ?? "-" };
}

/** @param {Range} range @returns {Element | null} the outermost element whose marks count for the selection */
function rootOf(range) {
  const common = range.commonAncestorContainer;
  const element = common instanceof Element ? common : common.parentElement;
  return element?.closest(".text") ?? element?.closest("s") ?? element;
}

/** @param {ClipboardEvent} e */
export function copyWithMarkup(e) {
  const selection = getSelection();
  const inField = document.activeElement?.matches("textarea, input") && e.target === document.activeElement;
  if (inField || !e.clipboardData || !selection || selection.isCollapsed) {
    return;
  }
  // Firefox splits a selection at what cannot be selected.
  const ranges = Array.from({ length: selection.rangeCount }, (_, i) => selection.getRangeAt(i));
  const selected = ranges.map((range) => ({ range, root: rootOf(range) ?? document.body }));
  const hasMarks = selected.some(({ range, root }) =>
    [root, ...root.querySelectorAll(marked)].some((x) => x.matches(marked) && range.intersectsNode(x)),
  );
  if (hasMarks) {
    // There is no HTML: a program that prefers it would get the text without its signs.
    const texts = selected.map(({ range, root }) => copiedText(selectedPart(range, root)));
    e.clipboardData.setData("text/plain", texts.join("\n"));
    e.preventDefault();
  }
}
