// The plain text of a selection of messages. It has the signs, numbers and marks that the page only draws, because
// they change the meaning.

/**
 * @typedef {"inline" | "block" | "struck" | "quote" | "item" | "row" | "cell"} Kind
 * @typedef {{kind: Kind, parts: Part[], mark?: string}} Container mark: the sign or the number of an item
 * @typedef {string | Container} Part
 */

/** @type {Set<Kind>} */
const onOwnLines = new Set(["block", "quote", "item", "row"]);

/**
 * strikeLines puts the markup for struck words around each line, without the blanks at its ends.
 * @param {string} text
 */
export const strikeLines = (text) => text.replace(/\S(?:.*\S)?/gu, "~~$&~~");

/** @param {Part[]} parts */
function joinParts(parts) {
  let text = "";
  let lineEnds = false;
  for (const part of parts) {
    const ownLines = typeof part !== "string" && onOwnLines.has(part.kind);
    const next = textOf(part);
    if (next === "") {
      continue;
    }
    const breaks = (ownLines || lineEnds) && text !== "" && !text.endsWith("\n");
    text += (breaks ? "\n" : "") + next;
    lineEnds = ownLines;
  }
  return text;
}

/** @param {Part} part @returns {string} */
function textOf(part) {
  if (typeof part === "string") {
    return part;
  }
  if (part.kind === "row") {
    return part.parts.map(textOf).join("\t");
  }
  const text = joinParts(part.parts);
  switch (part.kind) {
    case "struck":
      return strikeLines(text);
    case "quote":
      return text.replace(/^(?=[^])/gmu, "> ");
    case "item":
      return text && part.mark ? part.mark + " " + text.replace(/\n(?=.)/gu, "\n  ") : text;
    default:
      return text;
  }
}

/** @param {Part} selection */
export const copiedText = (selection) => textOf(selection).replace(/\n+$/u, "");
