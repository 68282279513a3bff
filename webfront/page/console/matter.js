// A legal hold as a matter: search what it covers, save terms, mark messages, and export.

import { el } from "../client/base/dom.js";
import { dayFields } from "./days.js";
import { actor, answered, stamp, withMatches } from "./deskparts.js";
import { exportFields, exportForm } from "./exportform.js";
import { form } from "./form.js";
import { remember } from "./links.js";
import { messageLink } from "./markedlists.js";
import { markBadge, OpenMatter } from "./marking.js";
import { action, banner, called, card, pagesOf } from "./parts.js";
import { may } from "./request.js";
import { hits, termsHelp } from "./search.js";

/** @param {string} who a principal */
export const officer = (who) => actor({ by: who, name: called(who) });

/**
 * matterView returns the cards below the definition of a hold.
 * @param {import("./frame.js").View} view @param {{hold: string, reason: string, released?: boolean}} hold
 */
export async function matterView({ query, signal }, hold) {
  const matter = await new OpenMatter(hold.hold, signal).read();
  if (hold.released || !may("message.read")) {
    return el("div", { class: "columns" }, marksCard(matter, false), exportsCard(matter));
  }
  return el(
    "div",
    { class: "columns" },
    searchCard(matter, query),
    el(
      "div",
      { class: "stack" },
      may("log.read") && exportCard(matter, hold.reason),
      marksCard(matter, may("hold.change")),
      exportsCard(matter),
    ),
  );
}

/**
 * termsNote says whether the words of a search are the hold's terms, and offers to save them.
 * @param {OpenMatter} matter @param {string} words
 */
const termsNote = (matter, words) =>
  matter.live(el("div"), () => {
    if (words === matter.stored.terms) {
      return [words && banner("good", "These are the hold’s terms.")];
    }
    const label = words ? "Save as the hold’s terms" : "Remove the hold’s terms";
    const save = may("hold.change") && action(label, () => matter.setTerms(words));
    return [banner("", "The export does not use this search.", save)];
  });

/** @param {OpenMatter} matter @param {URLSearchParams} query */
function searchCard(matter, query) {
  const results = el("div", { class: "stack" });
  const run = answered(results, async ({ filter = "" }) => {
    const found = await hits({ filter, order: "oldest" }, matter.signal, matter);
    remember(["holds", "hold", matter.hold], { filter, searched: true });
    return el("div", { class: "stack" }, termsNote(matter, filter), found);
  });
  const asking = form({
    label: "Search in the hold",
    fields: [{ name: "filter", label: "Terms", kind: "lines", help: termsHelp + " Empty: all that the hold covers." }],
    values: { filter: query.get("filter") ?? (query.has("searched") ? "" : matter.stored.terms) },
    submit: "Search",
    run,
  });
  requestAnimationFrame(() => {
    if (String(query)) {
      asking.requestSubmit();
    } else if (!matter.stored.terms && !document.querySelector("main :is(input, textarea, dialog):focus-within")) {
      asking.querySelector("textarea")?.focus({ preventScroll: true });
    }
  });
  const recorded = el("p", { class: "dim" }, "Your reads are recorded with the purpose ", el("q", {}, matter.purpose));
  return card("Search and mark", recorded, asking, results);
}

/** @param {string} terms */
const scopeOfExport = (terms) =>
  terms
    ? ["What the hold covers, narrowed by the terms ", el("q", { class: "terms" }, terms)]
    : ["All that the hold covers, because it has no terms."];

/** @param {OpenMatter} matter @param {string} reason of the hold */
function exportCard(matter, reason) {
  const { format, purpose, around, withholdRooms, withholdMarked, selectedOnly } = exportFields;
  const rare = [around, withholdRooms, ...dayFields("since", "until"), withholdMarked, withMatches, selectedOnly];
  const { chosen, result, outcome, forget } = exportForm({
    fields: [format, purpose, ...rare.map((field) => ({ ...field, more: true }))],
    values: { purpose: reason },
    scope: () => ({ hold: matter.hold }),
    described: () => ({ filter: matter.stored.terms }),
    signal: matter.signal,
  });
  const choices = () => JSON.stringify([matter.stored.terms, matter.stored.marks]);
  let counted = choices();
  matter.addEventListener("change", () => {
    if (counted !== choices()) {
      counted = choices();
      forget();
    }
  });
  outcome.addEventListener("ended", () => matter.read().catch(() => null)); // the list of exports is only out of date
  const scope = matter.live(el("p"), () => scopeOfExport(matter.stored.terms));
  return card("Export for eDiscovery", scope, chosen, result, outcome);
}

/** @param {OpenMatter} matter @param {boolean} changes the user can unmark messages */
function marksCard(matter, changes) {
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Message", cell: (m) => messageLink(m, matter.hold) },
    { title: "Mark", cell: (m) => el("div", {}, markBadge(m), el("small", {}, el("bdi", {}, m.reason))) },
    { title: "", cell: (m) => changes && action("Unmark", () => matter.unmark(m)) },
  ];
  const list = () => [pagesOf("Marks", columns, matter.stored.marks, "No message is marked.")];
  return card("Marked messages", matter.live(el("div"), list));
}

/** @param {OpenMatter} matter */
function exportsCard(matter) {
  const details = (/** @type {import("./marking.js").Export} */ x) =>
    el(
      "small",
      {},
      x.format.toUpperCase(),
      x.terms && ", with the terms ",
      x.terms && el("q", { class: "terms" }, x.terms),
    );
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "When", cell: (x) => el("div", {}, stamp(x.at), el("small", {}, "by ", officer(x.by))) },
    { title: "Purpose", cell: (x) => el("div", {}, el("bdi", {}, x.purpose), details(x)) },
  ];
  const list = () => [pagesOf("Exports", columns, matter.stored.exports, "The hold has not been exported yet.")];
  return card("Exports so far", matter.live(el("div"), list));
}
