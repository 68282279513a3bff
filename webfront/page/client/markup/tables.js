// Tables in messages. The server has found their rows and cells (internal/text/spans).

import { el } from "../base/dom.js";

/**
 * alignments reads the delimiter row, such as `| --- | :-: | --: |`.
 * @param {string} endOfHeader the text of the first span of the type "row"
 * @returns {("start" | "center" | "end")[]} for each column
 */
export function alignments(endOfHeader) {
  return (endOfHeader.match(/:?-+:?/gu) ?? []).map((delimiter) => {
    if (!delimiter.endsWith(":")) {
      return "start";
    }
    return delimiter.startsWith(":") ? "center" : "end";
  });
}

/** Table draws a table cell by cell. Its first row is the header. */
export class Table {
  #head = el("thead");
  #body = el("tbody");
  #row = el("tr");
  #column = 0;
  /** @type {string[] | null} null until the header has ended */
  #alignments = null;

  /** @param {boolean} outermost the order of the columns follows from the first words of the table */
  constructor(outermost) {
    const table = el("table", {}, this.#head, this.#body);
    this.view = el("div", { class: "table", dir: outermost && "auto", tabindex: "0" }, table);
  }

  /** @returns {HTMLElement} the next cell of the row */
  addCell() {
    const align = this.#alignments?.[this.#column];
    this.#column++;
    return this.#row.appendChild(this.#alignments ? el("td", { class: align }) : el("th", { scope: "col" }));
  }

  /** @param {string} text of the span that ends the row */
  endRow(text) {
    if (this.#alignments) {
      this.#body.append(this.#row);
    } else {
      this.#endHeader(alignments(text));
    }
    this.#row = el("tr");
    this.#column = 0;
  }

  /** @param {string[]} columns their alignments */
  #endHeader(columns) {
    this.#alignments = columns;
    [...this.#row.children].forEach((cell, i) => {
      cell.className = columns[i];
      if (!cell.hasChildNodes()) {
        cell.replaceWith(el("td")); // an empty corner is no heading for a screen reader
      }
    });
    this.#head.append(this.#row);
  }
}
