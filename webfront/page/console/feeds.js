// The feeds that deliver messages to archives, and security events to a SIEM.

import { el } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { checkBucket, deliveries, lockDate, newLockedFeed } from "./buckets.js";
import { linkButton, stamp } from "./deskparts.js";
import { downloadLink, outcomeArea } from "./downloads.js";
import { formDialog } from "./form.js";
import { reload } from "./links.js";
import {
  action,
  badge,
  banner,
  count,
  done,
  facts,
  faultBanner,
  heading,
  inform,
  link,
  number,
  table,
} from "./parts.js";
import { purpose, purposeField } from "./purpose.js";
import { reason } from "./removal.js";
import { at, get, may, send, sentence } from "./request.js";

/** @type {import("./frame.js").Page} */
export const feeds = { path: "feeds", title: "Archive feeds", right: "feed.read", section: "Compliance", show };

/** @type {Record<string, [string, "good" | "warn" | "bad"]>} */
const states = {
  waiting: ["Working", "good"],
  delivering: ["Delivering", "good"],
  catching_up: ["Catching up", "warn"],
  starting: ["Starting", "warn"],
  paused: ["Paused", "warn"],
  standby: ["Its node does not answer", "bad"],
  damaged: ["Archive damaged", "bad"],
  failing: ["Failing", "bad"],
};

/** @param {import("./frame.js").View} view */
async function show({ main, signal }) {
  main.append(
    heading(
      "Archive feeds",
      "A feed delivers messages to an archive, or security events to a SIEM. The audit log records each delivery.",
      may("log.read") && linkButton("Activity of administrators", ["activity"]),
      action("Refresh", reload),
      may("feed.change") && action("New WORM archive…", newLockedFeed, { class: "main" }),
    ),
  );
  /** @type {any[]} */
  const all = await get("/feeds", {}, signal);
  const whole = await Promise.all(all.map((f) => get(at`/feeds/${f.feed}`, {}, signal).catch(() => f)));
  const hint = "The audit log keeps everything, but no archive gets a copy.";
  const howToAdd = may("feed.change")
    ? "Feeds to a directory, a mail archive or a SIEM are added with the command “parley feed set”."
    : "Only an administrator can add or change a feed, because a feed can deliver all messages to any place.";
  main.append(
    ...(all.length > 0 ? whole.map(feed) : [empty("feed", "There are no feeds", hint)]),
    el("p", { class: "dim" }, howToAdd),
  );
}

/** @param {any} f a feed @returns {boolean} whether it delivers messages */
const isArchive = (f) => f.adapter !== "syslog";

/** @param {any} f a feed @returns {string[]} */
const faults = (f) => [f.last_error, f.files_error, f.refused, f.holds_error].filter(Boolean);

/** @param {any} f a feed */
function stateBadge(f) {
  const [word, tone] = states[f.state] ?? [f.state, "warn"];
  return tone === "good" && faults(f).length > 0 ? badge("Faulty", "bad") : badge(word, tone);
}

const framingAdvice =
  "No framing was chosen, so the feed uses octet counting. Splunk, SC4S on ports 514 and 6514, Elastic’s TCP input " +
  "and syslog-ng’s network() need “newline”, or they merge records without an error. Choose with “parley feed set” " +
  "and the option “framing”.";

/** @type {Record<string, string>} */
const holdStates = {
  setting: "Being set",
  set: "Set",
  releasing: "Being released",
  release_waits: "Released only when automatic deletion and the feed are resumed",
};

/**
 * feedTable shows the state of each feed in one row.
 * @param {any[]} all
 */
export function feedTable(all) {
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Feed", cell: (f) => link(f.feed, ["feeds"]) },
    { title: "To", cell: (f) => (isArchive(f) ? "Archive" : "SIEM") },
    { title: "State", cell: stateBadge },
    { title: "Events to deliver", cell: (f) => number(f.backlog), number: true },
    { title: "Oldest", cell: (f) => (f.backlog > 0 ? span(f.oldest_age_seconds) : ""), number: true },
  ];
  return table("Feeds", columns, all, "The pool has no feed: nothing is archived.");
}

/** @param {number} seconds */
function span(seconds) {
  const units = /** @type {const} */ ([
    [86_400, "day"],
    [3600, "hour"],
    [60, "minute"],
  ]);
  const [length, name] = units.find(([n]) => seconds >= 2 * n || (seconds >= n && seconds % n === 0)) ?? [1, "second"];
  return count(Math.round(seconds / length), name);
}

/** @param {string} text such as "1h30m0s" */
const secondsOf = (text) =>
  [...text.matchAll(/([\d.]+)([hms])/gu)].reduce(
    (sum, [, n, unit]) => sum + Number(n) * ({ h: 3600, m: 60 }[unit] ?? 1),
    0,
  );

/** @param {any} f */
function feed(f) {
  const paused = f.state === "paused";
  const change = async (/** @type {string} */ verb, /** @type {object} */ body) => {
    await send("POST", at`/feeds/${f.feed}/${verb}`, body);
    done(`The feed is ${verb}d.`);
    reload();
  };
  const effect =
    "It delivers nothing until it is resumed, and then all that it has missed." +
    (isArchive(f) ? " Meanwhile nothing is erased, and a category that waits for its archive may block posts." : "");
  const pause = () =>
    formDialog(
      `Pause the feed ${f.feed}?`,
      { fields: [reason], submit: "Pause", run: (v) => change("pause", v) },
      el("p", {}, effect),
    );
  const limited = [
    f.rooms?.length > 0 && count(f.rooms.length, "room"),
    f.categories?.length > 0 && count(f.categories.length, "category"),
  ].filter(Boolean);
  const covers = isArchive(f) ? limited.join(" and ") || "All rooms" : "Security events, without messages";
  return el(
    "section",
    { class: "card", "aria-label": "Feed " + f.feed },
    el(
      "div",
      { class: "choices" },
      el("h2", {}, el("bdi", {}, f.feed)),
      stateBadge(f),
      el("span", { class: "grow" }),
      may("feed.pause") &&
        (paused ? action("Resume", () => change("resume", {}), { class: "main" }) : action("Pause…", pause)),
      isArchive(f) && action("Deliveries", () => deliveries(f)),
      may("feed.prove") && f.folder && action("Check the bucket…", () => checkBucket(f.feed, period())),
      isArchive(f) && may("log.read") && action("Replay…", () => take(f, "replay")),
      isArchive(f) && may("feed.prove") && action("Prove…", () => take(f, "proof")),
    ),
    paused && f.reason && banner("warn", el("span", {}, "Paused because: ", el("bdi", {}, f.reason))),
    ...faults(f).map((fault) => faultBanner("bad", fault)),
    f.short_lock && banner("warn", sentence(f.short_lock)),
    !isArchive(f) && f.options && !f.options.framing && banner("warn", framingAdvice),
    facts([
      ["Covers", covers + (f.kinds?.length > 0 ? "; only " + f.kinds.join(", ").replaceAll("_", " ") : "")],
      ["Format", f.adapter],
      ["Receiver", !isArchive(f) && (f.options?.address ?? f.options?.server)],
      ["Framing", !isArchive(f) && f.options?.framing],
      ["Delivers", f.every && (secondsOf(f.every) > 0 ? "Every " + span(secondsOf(f.every)) : "At once")],
      ["Last delivery", f.last_at ? stamp(f.last_at) : "None yet"],
      ["Bucket", f.folder ?? f.options?.bucket],
      [
        "Lock",
        f.options?.lock &&
          `${f.options.lock} from each delivery, in ${f.options.lock_mode?.toLowerCase() ?? "compliance"} mode`,
      ],
      ["Last lock ends", f.locked_until && lockDate(f.locked_until)],
      ["Legal holds", f.legal_holds && `${holdStates[f.legal_holds]}; ${count(f.held_files ?? 0, "file")} held`],
      ["Holds checked", f.holds_checked && stamp(f.holds_checked)],
      ["Last version", f.last_version],
      [
        "Waiting",
        f.backlog > 0 ? `${count(f.backlog, "event")}, the oldest for ${span(f.oldest_age_seconds)}` : "Nothing",
      ],
      ["Node", f.owner],
    ]),
  );
}

/** @returns {import("./fields.js").Field[]} times, so that one delivery can be left out */
const period = () => [
  { name: "since", label: "From", kind: "time", help: "Empty: from the first delivery." },
  { name: "until", label: "To", kind: "time", help: "Empty: up to the last one." },
];

const replayText =
  "The files that the feed has delivered, written again from the audit log, byte for byte. " +
  "A delivery with a message that was erased since is left out, and named.";

/** @param {any} f the feed */
const proofText = (f) =>
  (f.adapter === "smtp"
    ? "The mails that the feed has sent, written again from the audit log. The mail archive itself is not checked."
    : "The files that the archive has now, with the pool’s signed proof of what was delivered.") +
  " Whoever gets the zip checks it with parley-verify.";

/** @param {any} f the feed @param {"replay" | "proof"} what */
async function take(f, what) {
  const name = f.feed;
  const [verb, text] = what === "replay" ? ["Replay", replayText] : ["Prove", proofText(f)];
  const hint = el(
    "p",
    {},
    text,
    " The zip has whole deliveries, so it may begin earlier and end later than the period.",
  );
  const title = `${verb} the feed ${name}`;
  const fields = [...period(), purposeField()];
  const chosen = await formDialog(title, { fields, submit: "Download", run: (values) => values }, hint);
  if (chosen) {
    const outcome = outcomeArea();
    const closed = inform(title, outcome);
    downloadLink(at`/feeds/${name}/${what}/zip`, { ...chosen, purpose: purpose() }, outcome).click();
    await closed;
    if (what === "proof") {
      reload(); // a proof can find damage, or that it is repaired
    }
  }
}
