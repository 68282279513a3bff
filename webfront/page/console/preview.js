// Before a change puts people out, lets them across a barrier or erases something, the console shows who and what.

import { button, el } from "../client/base/dom.js";
import { dialog } from "../client/base/parts.js";
import { changesEndDate } from "../client/people/guestfields.js";
import { effectView } from "./effect.js";
import { formDialog } from "./form.js";
import { warningBanner } from "./keptsearches.js";
import { banner, count, number, plain, separatorOf, table } from "./parts.js";
import { dialogs, self, send, sentence, warningsOf } from "./request.js";

/** @typedef {import("../client/base/dom.js").Child} Child */

/**
 * @param {string} title @param {string} verb the name of the button that agrees @param {...Child} children
 * @returns {Promise<boolean>}
 */
export function confirm(title, verb, ...children) {
  const buttons = [
    button("Cancel", () => view.close(), { autofocus: true }),
    el("button", { type: "submit", class: "danger" }, verb),
  ];
  const view = dialog(title, children, buttons, { onsubmit: () => view.close("yes"), class: "preview" });
  return new Promise((done) => view.addEventListener("close", () => done(view.returnValue === "yes")));
}

/** @param {string} effect such as "erase 3 messages" */
const lossBanner = (effect) =>
  banner("warn", (changesEndDate(effect) ? "" : "This lowers compliance coverage. ") + sentence("it would " + effect));

dialogs.confirmLoss = (effects) =>
  effects.every(changesEndDate)
    ? confirm("Change the end of the access?", "Change the end", ...effects.map(lossBanner))
    : confirm("Make this change, and accept the loss?", "Accept the loss", ...effects.map(lossBanner));

/** The warnings of changes stay below every page until the user dismisses them. */
dialogs.showWarnings = (warnings) => {
  if (!document.querySelector(".console > .warnings")) {
    const list = el("div", { class: "stack grow", role: "log" });
    const dismiss = button("Dismiss", () => area.remove());
    const area = el("section", { class: "warnings", "aria-label": "Warnings" }, list, dismiss);
    document.querySelector(".console")?.append(area);
  }
  // Screen readers say what is added to a log, not what it begins with.
  setTimeout(() => document.querySelector(".console > .warnings > div")?.prepend(...warnings.map(warningBanner)));
};

/** @param {string[]} names @param {number} [total] */
const some = (names, total = names.length) =>
  names.slice(0, 8).join(separatorOf(names)) +
  (total > Math.min(names.length, 8) ? ` and ${number(total - Math.min(names.length, 8))} more` : "");

/** @param {{chat: boolean, categories?: string[], rooms?: string[], room_count: number}} loss */
const lost = ({ chat, categories = [], rooms = [], room_count }) =>
  chat
    ? "The whole chat"
    : [some(rooms, room_count), categories.length > 0 && "the category " + some(categories)].filter(Boolean).join("; ");

/**
 * @typedef {object} Gain what a change opens to one person
 * @property {string} user
 * @property {string} name
 * @property {{wall: string, side: string}[]} [leaves]
 * @property {string[]} [rooms]
 * @property {number} room_count
 * @property {number} [hidden]
 * @property {boolean} [disabled]
 * @property {boolean} [uncounted]
 */

/** @param {Gain} gain */
function gained({ rooms = [], room_count, hidden = 0, disabled, uncounted }) {
  if (uncounted) {
    return "Unknown: there are too many rooms to compare";
  }
  const parts = [some(rooms, room_count - hidden), hidden > 0 && count(hidden, "secret room") + " hidden from you"];
  const text = parts.filter(Boolean).join("; ") || "None now, but the barrier no longer keeps them out";
  return disabled ? text + " (once the account is enabled)" : text;
}

/** @param {Gain} gain */
const left = ({ leaves = [] }) => leaves.map((l) => `${l.side} (${l.wall})`).join(", ");

/**
 * opened shows who leaves a side of an information barrier, and who gets rooms across one.
 * @param {{people: Gain[], more: number}} opening
 */
function opened({ people, more }) {
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Person", cell: (p) => el("div", {}, el("bdi", {}, p.name), " ", el("small", {}, plain(p.user))) },
    ...(people.some((p) => p.leaves) ? [{ title: "Leaves the side", cell: left }] : []),
    { title: "Gets these rooms, with their history", cell: gained },
  ];
  return [
    banner("warn", `This lifts an information barrier for ${count(people.length + more, "person")}.`),
    table("Who gets rooms across a barrier", columns, people),
    ...(more > 0 ? [el("p", {}, `And ${number(more)} more.`)] : []),
  ];
}

/**
 * @typedef {{user: string, name: string, right: string, rooms: string[], room_count: number}} Restriction
 * @typedef {{users: any[], more: number, restricted?: Restriction[], more_restricted?: number}} Losing
 */

/** @param {Losing} losing @returns {Element[]} who could no longer post or manage */
function restrictions({ restricted = [], more_restricted: more = 0 }) {
  const columns = [
    { title: "Person", cell: (/** @type {Restriction} */ r) => el("bdi", {}, r.name || plain(r.user)) },
    { title: "Can no longer", cell: (/** @type {Restriction} */ r) => r.right },
    { title: "Rooms", cell: (/** @type {Restriction} */ r) => some(r.rooms, r.room_count) },
  ];
  return [
    ...(restricted.length > 0 ? [table("Who loses rights", columns, restricted)] : []),
    ...(more > 0 ? [el("p", {}, `${number(more)} more can no longer post or manage.`)] : []),
  ];
}

/**
 * consequences says what an answer to what_if means for people. It is empty if the change does no harm.
 * @param {{events?: any[], losing?: Losing, opening?: any}} answer
 * @returns {Element[]}
 */
export function consequences({ events = [], losing, opening }) {
  const those = (/** @type {string} */ kind, /** @type {string} */ field) => [
    ...new Set(events.filter((e) => e.kind === kind).map((e) => plain(String(e[field])))),
  ];
  /** @type {Element[]} */
  const out = opening ? opened(opening) : [];
  if (losing) {
    const { users, more } = losing;
    const columns = [
      {
        title: "Person",
        cell: (/** @type {any} */ u) =>
          el("div", {}, el("bdi", {}, u.name), " ", el("small", { class: "dim" }, plain(u.user))),
      },
      { title: "Loses", cell: lost },
    ];
    if (users.some((u) => u.chat && u.user === self.admin)) {
      out.push(banner("bad", "This shuts you out too, also from the console."));
    }
    if (users.length > 0) {
      out.push(
        el(
          "p",
          {},
          el("strong", {}, count(users.length, "person") + (users.length === 1 ? " loses" : " lose") + " access."),
        ),
      );
      out.push(table("Who loses access", columns, users));
    }
    if (more > 0) {
      out.push(
        el("p", {}, el("strong", {}, `Up to ${number(more)} ${users.length > 0 ? "more" : "people"} may lose access.`)),
      );
    }
    out.push(...restrictions(losing));
  }
  const present = those("parted", "by");
  if (present.length > 0) {
    out.push(el("p", {}, `In a room now, and put out at once: ${some(present)}.`));
  }
  const tokens = those("token_revoked", "token").length;
  if (tokens > 0) {
    out.push(el("p", {}, `It revokes ${count(tokens, "token")} for the admin API.`));
  }
  return out;
}

/**
 * @typedef {{lowers_coverage?: string[], short_locks?: string[], opening?: {people: Gain[]},
 *   effect?: import("./effect.js").Effect}} Foreseen an answer to what_if
 */

/**
 * previewWarnings shows the warnings of a preview, and the losses and short locks that it lists.
 * It leaves out the warnings that only repeat those, or the table of people who cross a barrier.
 * @param {Foreseen} foreseen @returns {Element[]}
 */
export function previewWarnings(foreseen) {
  const { lowers_coverage: losses = [], short_locks: locks = [], opening } = foreseen;
  const isOpening = (/** @type {string} */ text) =>
    opening && /^"[^"]*" (?:leaves|gets|may get|once the account) |^and \d+ more who leave/u.test(text);
  const isListed = (/** @type {string} */ text) => [...losses, ...locks].some((part) => text.endsWith(part));
  return [
    ...losses.map(lossBanner),
    ...locks.map((text) => warningBanner("WORM storage, " + text)),
    ...warningsOf(foreseen)
      .filter((text) => !isListed(text) && !isOpening(text))
      .map(warningBanner),
  ];
}

/**
 * coverageNotes has the warnings of a preview, and what the approver of the change will see.
 * @param {Foreseen} foreseen @returns {Element[]}
 */
export const coverageNotes = (foreseen) => [...previewWarnings(foreseen), effectView(foreseen.effect) ?? []].flat();

export const approvalNote = () =>
  banner("", "It needs a second administrator. Nothing is changed until one approves it.");

/**
 * change sends a request after it has tried it with what_if, and after the user has agreed to any harm.
 * @param {object} request
 * @param {string} request.method
 * @param {string} request.path
 * @param {object} [request.body]
 * @param {Record<string, any>} [request.query]
 * @param {string} request.title of the question
 * @param {string} request.verb the name of the button that agrees
 * @param {boolean} [request.always] ask even if nobody loses anything
 * @param {Child} [request.note] is said first, and makes it ask
 * @param {boolean} [request.reason] it asks for one, which the log keeps
 * @param {(answer: any) => Child} [request.describe] instead of the console's reading of the answer
 * @returns {Promise<any>} the answer, or false if the user has cancelled
 */
export async function change({ method, path, body, query, title, verb, always, note, reason, describe }) {
  const foreseen = await send(method, path, body, { ...query, what_if: true });
  const harm = [note && el("p", {}, note), ...(describe ? [describe(foreseen)] : consequences(foreseen))].filter(
    Boolean,
  );
  harm.push(...(describe ? previewWarnings(foreseen) : coverageNotes(foreseen)));
  if (foreseen.needs_approval) {
    harm.push(approvalNote());
    verb = "Ask for approval";
  }
  if (reason || foreseen.needs_approval) {
    const fields = [{ name: "reason", help: "The audit log keeps it, with your name.", required: true }];
    const run = (/** @type {object} */ given) => send(method, path, body, { ...query, ...given }, foreseen);
    return (await formDialog(title, { fields, submit: verb, danger: true, run }, ...harm)) ?? false;
  }
  if ((always || harm.length > 0) && !(await confirm(title, verb, ...harm))) {
    return false;
  }
  return send(method, path, body, query, foreseen);
}
