// Feeds into a locked bucket: setting one up, its deliveries, and reading it back.

import { el } from "../client/base/dom.js";
import { stamp } from "./deskparts.js";
import { formDialog } from "./form.js";
import { reload } from "./links.js";
import { banner, bytes, count, done, inform, number, paged, table } from "./parts.js";
import { coverageNotes } from "./preview.js";
import { purpose, purposeField } from "./purpose.js";
import { at, get, lines, Problem, send, some } from "./request.js";

/** @param {string} time the end of a lock, which is midnight in UTC */
export const lockDate = (time) =>
  new Date(time).toLocaleDateString("en-GB", { dateStyle: "medium", timeZone: "UTC" }) + " (UTC)";

/** @param {string[]} buckets @param {string[]} added adapters of a firm's own build @returns {import("./fields.js").Field[]} */
const settings = (buckets, added) => [
  {
    name: "name",
    label: "Name",
    required: true,
    help: "Of the feed, and of its folder in the bucket: letters, digits, dots and hyphens.",
  },
  { name: "bucket", label: "Bucket", kind: "choice", choices: buckets.map((b) => [b, b]) },
  {
    name: "adapter",
    label: "Format",
    kind: "choice",
    choices: [
      ["eml", "Mail (EML): a transcript for each room"],
      ["jsonl", "JSON Lines: all events, also changes by administrators"],
      ["csv", "CSV: a row for each act in a room"],
      ["lyncxml", "XML of Microsoft’s Persistent Chat"],
      ["actiance", "XML of Actiance (Smarsh)"],
      ...added.map((name) => /** @type {[string, string]} */ ([name, name])),
    ],
  },
  {
    name: "lock",
    label: "Lock for",
    required: true,
    placeholder: "Such as: 6 years, 90 days",
    help: "Counted from each delivery.",
  },
  {
    name: "lock_mode",
    label: "Lock mode",
    kind: "choice",
    choices: [
      ["compliance", "Compliance: nobody can lift the lock"],
      ["governance", "Governance: a special right at the S3 server can"],
    ],
  },
  { name: "files", label: "With the files that users share", kind: "switch" },
  {
    name: "from",
    label: "Begin with",
    kind: "choice",
    choices: [
      ["first", "All that the pool has"],
      ["now", "What happens from now on"],
    ],
  },
  { name: "categories", label: "Only these categories", kind: "list", suggest: "categories", more: true },
  { name: "every", label: "Time between deliveries", placeholder: "15m", more: true },
  { name: "folder", label: "Folder in the bucket", help: "The feed’s own folder is below it.", more: true },
];

/** addedAdapters returns the names of the adapters of a firm's own build that write files. */
export async function addedAdapters() {
  /** @type {{name: string, built_in: boolean, files: boolean}[]} */
  const adapters = await get("/node/adapters");
  return adapters.filter((a) => a.files && !a.built_in).map((a) => a.name);
}

export async function newLockedFeed() {
  /** @type {string[]} */
  const buckets = await get("/locked-buckets");
  const title = "New WORM archive";
  if (buckets.length === 0) {
    const how =
      "The pool knows no bucket with Object Lock. " +
      "Whoever runs its servers adds one to their configuration, under “locked_buckets”.";
    return inform(title, el("p", {}, how));
  }
  const run = async (/** @type {Record<string, any>} */ v) => {
    const { name, bucket, lock, lock_mode: mode, folder, files, ...rest } = v;
    const body = {
      ...rest,
      create: true,
      options: { bucket, lock, lock_mode: mode, folder, files: files ? undefined : "false" },
    };
    const path = at`/feeds/${name}`;
    const foreseen = await send("PUT", path, body, { what_if: true });
    const notes = coverageNotes(foreseen);
    const effect =
      mode === "compliance"
        ? `For ${lock}, nobody can delete what this feed delivers: no administrator, and not the owner of the bucket. That includes messages that are erased in the pool later.`
        : `For ${lock}, only somebody with a special right at the S3 server can delete what this feed delivers.`;
    const form = { fields: [], submit: "Lock", danger: true, run: () => send("PUT", path, body, {}, foreseen) };
    if (!(await formDialog(`Lock for ${lock}?`, form, el("p", {}, effect), ...notes))) {
      return false;
    }
    done("The feed is set up.");
    reload();
    return true;
  };
  const added = await addedAdapters();
  const values = { bucket: buckets[0], adapter: "eml", lock_mode: "compliance", files: true, from: "first" };
  return formDialog(title, { fields: settings(buckets, added), values, submit: "Continue…", run });
}

/** @param {any} d a delivery with files @returns {string} the size of them all, not that of their list */
function size(d) {
  if (d.name.endsWith(".sha256")) {
    return d.listed_bytes ? bytes(d.listed_bytes) : "Not recorded";
  }
  return d.sha256 ? bytes(d.bytes) : "Not recorded";
}

/** @param {any} f the feed */
export function deliveries(f) {
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Delivered", cell: (d) => stamp(d.at) },
    { title: "Events", cell: (d) => `${number(d.first)} to ${number(d.last)}` },
    { title: "Size", number: true, cell: (d) => (d.name ? el("span", { title: d.name }, size(d)) : "No file") },
  ];
  if (f.folder) {
    columns.push(
      { title: "Locked until", cell: (d) => (d.locked_until ? lockDate(d.locked_until) : "Not in a bucket") },
      { title: "Version", cell: (d) => el("small", {}, d.version ?? "") },
    );
  }
  const load = (/** @type {number} */ skip, /** @type {number} */ most) =>
    some(at`/feeds/${f.feed}/deliveries`, { skip, result_size: most });
  return inform(
    `Deliveries of the feed ${f.feed}`,
    el("div", { class: "deliveries" }, paged("Deliveries", columns, load, "It has delivered nothing yet.")),
  );
}

/** @param {string} name of the feed @param {import("./fields.js").Field[]} period */
export async function checkBucket(name, period) {
  const run = async (/** @type {Record<string, any>} */ v) => {
    const all = await lines(at`/feeds/${name}/bucket`, { ...v, check: true, purpose: purpose() });
    if (!all.at(-1)?.ended) {
      throw new Problem({ code: "unreachable", detail: "the check broke off. Try again" });
    }
    return all;
  };
  const what = el("p", {}, "Each file is read back. Its version, content and lock are compared with the audit log.");
  /** @type {any[] | undefined} */
  const all = await formDialog(
    `Check the bucket of ${name}`,
    { fields: [...period, purposeField()], submit: "Check", run },
    what,
  );
  if (!all) {
    return;
  }
  const faults = all.flatMap((line) => line.fault ?? []);
  const read = count(all.filter((line) => line.delivery?.folder).length, "delivery");
  const columns = [
    { title: "Finding", cell: (/** @type {any} */ x) => el("span", {}, el("bdi", {}, x.name), " ", x.text) },
  ];
  await inform(
    `The bucket of ${name}`,
    faults.length === 0
      ? banner("good", `${read} read back. All is there once, unaltered, and locked as the receipts say.`)
      : banner("bad", `${read} read back, with ${count(faults.length, "finding")}.`),
    faults.length > 0 && table("Findings", columns, faults.slice(0, 500)),
  );
  reload(); // the feed's state follows the findings
}
