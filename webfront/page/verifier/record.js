// Shows the result of a check. Texts of a proof only ever become text nodes.

/** @typedef {{text: string, kind?: string, partial?: boolean}} Item */

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Makes the characters visible that could reorder or hide a part of a file's name.
 * @param {string} name
 */
export const plainName = (name) => name.replace(/[\p{Cc}\p{Bidi_Control}]/gu, "\ufffd");

/**
 * @param {string} tag
 * @param {string} className
 * @param {...(Node | string)} children
 */
function element(tag, className, ...children) {
  const made = Object.assign(document.createElement(tag), { className });
  made.append(...children);
  return made;
}

/**
 * Replaces all that an earlier check has shown.
 * @param {string} state for the style
 * @param {string} summary its first sentence becomes the heading
 */
export function showStatus(state, summary) {
  const title = summary.replace(/\. .*/u, ".");
  document.body.dataset.state = state;
  byId("status").replaceChildren();
  if (summary) {
    byId("status").append(element("h2", "", title), element("p", "", summary.slice(title.length)));
  }
  for (const id of ["lists", "folded", "facts"]) {
    byId(id).replaceChildren();
  }
  for (const id of ["confirm", "details", "actions", "command"]) {
    byId(id).hidden = true;
  }
}

/**
 * @param {string} name
 * @param {string} value
 */
export function addFact(name, value) {
  byId("facts").append(element("dt", "", name), element("dd", "", value));
}

// The room for lists on a sheet of A4 or Letter. The style cuts an item that is longer than the lines it was given.
const sheet = { lines: 28, charactersInLine: 90, linesInItem: 5, linesAroundList: 3 };

/**
 * Shares out the lines of the sheet. The start of each list goes first, and then one gap of each kind.
 * @param {Item[][]} lists
 * @returns {Map<Item, number>} the items to print, with their lines
 */
function fitOnSheet(lists) {
  const firstOfKinds = lists.flatMap((items) =>
    items.filter((item) => item === items.find(({ kind }) => kind === item.kind)),
  );
  const printed = new Map();
  let free = sheet.lines - sheet.linesAroundList * lists.filter((items) => items.length > 0).length;
  for (const item of new Set([...lists.flatMap((items) => items.slice(0, 3)), ...firstOfKinds, ...lists.flat()])) {
    const length = item.text.length + (item.partial ? partialMark.length : 0);
    const lines = Math.min(Math.ceil(length / sheet.charactersInLine), sheet.linesInItem);
    if (lines <= free) {
      printed.set(item, lines);
      free -= lines;
    }
  }
  return printed;
}

const partialMark = "Limits the proof: ";

/** @param {Item[]} omitted */
function omissionNote(omitted) {
  const limiting = omitted.filter(({ partial }) => partial).length;
  const ofThem = limiting > 0 ? `, including ${limiting} limiting the proof` : "";
  return element("p", "omitted", `Not on this sheet: ${omitted.length} more${ofThem}. “Print everything” lists all.`);
}

/**
 * @param {string} title
 * @param {Item[]} items
 * @param {Map<Item, number>} printed
 */
function listSection(title, items, printed) {
  if (items.length === 0) {
    return "";
  }
  const list = element("ul", "");
  for (const item of items) {
    const text = element("span", "", item.partial ? element("strong", "", partialMark) : "", item.text);
    text.style.setProperty("--lines", String(printed.get(item) ?? 1));
    list.append(element("li", printed.has(item) ? "" : "off-sheet", text));
  }
  const omitted = items.filter((item) => !printed.has(item));
  return element("section", "", element("h3", "", title), list, omitted.length > 0 ? omissionNote(omitted) : "");
}

/** @param {VerifierAnswer} answer */
export function showAnswer({ verdict, report, titles }) {
  /** @type {(texts?: string[]) => Item[]} */
  const asItems = (texts = []) => texts.map((text) => ({ text }));
  const findings = asItems(verdict.findings);
  const gaps = verdict.gaps ?? [];
  const selection = asItems(verdict.selection);
  const printed = fitOnSheet([findings, gaps, selection]);

  const isTrial = verdict.result === "proven" && gaps.some((gap) => gap.kind === "trial_copy");
  showStatus(isTrial ? "trial copy" : verdict.result, verdict.summary);
  if (verdict.fingerprint) {
    byId("status").append(element("p", "fingerprint", " Key fingerprint: ", element("code", "", verdict.fingerprint)));
    byId("confirm").hidden = !verdict.proof; // only a genuine proof has a kind
  }
  byId("lists").append(
    listSection(titles.findings, findings, printed),
    listSection(titles.gaps, gaps, printed),
    listSection(titles.selection, selection, printed),
  );
  byId("folded").append(
    listSection(titles.vouched, asItems(verdict.rests_on_signature), printed),
    listSection(titles.details, asItems(verdict.details), printed),
    report && element("section", "", element("h3", "", "The report"), element("pre", "", report)),
  );
  byId("details").hidden = byId("folded").childElementCount === 0;
  byId("details").removeAttribute("open");
}
