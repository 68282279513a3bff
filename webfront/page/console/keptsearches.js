// Records of searches whose words a removal does not erase. An administrator can read them, and erase the words.

import { el, fill } from "../client/base/dom.js";
import { formDialog } from "./form.js";
import { action, banner, count, inform, plain, table, when } from "./parts.js";
import { purpose } from "./purpose.js";
import { lines, send, sentence } from "./request.js";

/** @param {number} offset of the event */
function eraseButton(offset) {
  const place = el("span");
  const erase = async () => {
    const fields = [{ name: "reason", required: true, help: "The audit log keeps it. Do not quote the words." }];
    const run = (/** @type {any} */ given) => send("POST", "/searches/erase", { offset }, given);
    if (await formDialog("Erase the words of this search?", { fields, submit: "Erase for good", danger: true, run })) {
      fill(place, "Erased");
    }
  };
  place.append(action("Erase the words…", erase));
  return place;
}

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "When", cell: (e) => when(e.at) },
  { title: "Who", cell: (e) => plain(e.by) },
  { title: "Words", cell: (e) => el("bdi", {}, e.query?.text || e.disclosed?.words || e.filter || e.terms) },
  { title: "", cell: (e) => eraseButton(e.offset) },
];

/** @param {string[]} offsets */
async function show(offsets) {
  const events = [];
  for (const offset of offsets) {
    events.push(...(await lines("/log/events", { from: offset, to: offset, purpose: purpose() })));
  }
  await inform("Searches that keep their words", table("Searches", columns, events));
}

/**
 * warningBanner shows a warning of the server. If it lists events for commands to read, a button takes their place.
 * @param {string} warning
 */
export function warningBanner(warning) {
  const [, amount, offsets] = /only by chance: (\d+) \(newest offsets: ([\d,]+)\)/u.exec(warning) ?? [];
  if (!offsets) {
    return banner("warn", sentence(warning));
  }
  const searches = count(Number(amount), "search", "searches");
  const text = `The audit log keeps the words of ${searches}, which may match the removed text only by chance.`;
  return banner(
    "warn",
    text,
    action("Show the searches", () => show(offsets.split(","))),
  );
}
