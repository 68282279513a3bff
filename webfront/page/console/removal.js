// Erasing and hiding messages by hand. The page shows which messages go before they do.

import { el } from "../client/base/dom.js";
import { dayFields, endOf, spoken, startOf } from "./days.js";
import { linkButton, look, stamp } from "./deskparts.js";
import { form, formDialog } from "./form.js";
import { reload } from "./links.js";
import { banner, card, count, done, heading, number, plain, table } from "./parts.js";
import { confirm, previewWarnings } from "./preview.js";
import { at, get, may, Problem, send } from "./request.js";
import { erasureCard } from "./usererase.js";

/**
 * @typedef {import("./fields.js").Field} Field
 * @typedef {Record<string, any>} Values
 */

/** @type {Field} */
export const reason = {
  name: "reason",
  label: "Reason",
  required: true,
  help: "The audit log keeps it, with your name.",
};

/** @param {string} submit the name of the button that only hides @returns {Field[]} */
const how = (submit) => [
  { ...reason, help: "The audit log keeps it, with your name. Do not quote what is to be erased." },
  { name: "replace_message", label: "Leave this text in its place", help: "Without one, nothing stays in the room." },
  {
    name: "hide",
    label: "Only hide from users",
    kind: "switch",
    submit,
    help:
      "Nothing is erased, so this also works under a legal hold or a minimum retention. " +
      "Auditors and compliance officers still get everything. It cannot be undone.",
  },
];

const forGood =
  "All versions and files are erased on every node, for good. " +
  "The audit log keeps who wrote when, and who removed it. Archives and backups that have a copy keep it.";

const stillGetThem = "auditors, compliance officers, exports and archives still get them.";
const onlyHidden = "Users no longer get them, or their files. Nothing is erased: " + stillGetThem;

const approvalsOn = async () => may("admin.read") && (await get("/approval-rule")).on;

export function needsSecond() {
  return banner("", "Erasing needs a second administrator. Nothing is erased until one approves it.");
}

/** @param {Values} v */
const replacement = (v) => ({
  hide: v.hide,
  replace_message: v.replace_message || undefined,
  remove: !v.hide && !v.replace_message,
});

/**
 * remove sends a removal. If the messages have to be kept, the refusal says until when, and what can be done on this page.
 * @param {string} room @param {Values} body @param {import("./request.js").Query} query
 * @param {object} [confirmed] its preview
 */
async function remove(room, body, query, confirmed) {
  try {
    return await send("POST", at`/rooms/${room}/messages/remove`, body, query, confirmed);
  } catch (e) {
    if (!(e instanceof Problem && e.rule === "H2")) {
      throw e;
    }
    const detail = e.message
      .replace(/\d{4}-\d\d-\d\dT[\d:]+Z/gu, (time) => spoken(time))
      .replace("from users instead", "$& with “Only hide from users”");
    throw new Problem({ detail });
  }
}

/**
 * removeOne asks why a message is to be removed, and reports whether it was.
 * @param {{id: string}} room @param {number} id @param {Element} preview
 */
export async function removeOne(room, id, preview) {
  const asks = await approvalsOn();
  const run = async (/** @type {Values} */ v) => {
    const out = await remove(room.id, { id, ...replacement(v) }, { reason: v.reason });
    const said = v.hide ? "The message is hidden from users." : "The message is removed.";
    done(out.deferred ? out.note : said);
    return true;
  };
  return formDialog(
    "Remove this message?",
    { fields: how("Hide from users"), submit: asks ? "Ask for approval" : "Remove for good", danger: true, run },
    preview,
    el("p", { class: "dim" }, forGood + " A message that is only hidden is not erased."),
    asks && needsSecond(),
  );
}

/** @type {import("./parts.js").Column[]} */
const going = [
  { title: "When", cell: (m) => stamp(m.at) },
  { title: "Written by", cell: (m) => plain(m.by) },
  {
    title: "Text",
    cell: (m) => el("p", { class: "written", dir: "auto" }, m.text.length > 300 ? m.text.slice(0, 300) + "…" : m.text),
  },
];

/**
 * selectors returns the fields of the form that limit a removal. It leaves out those that are not filled in.
 * @param {Values} v @returns {Values}
 */
export function selectors(v) {
  const period = { start_date: startOf(v.start_date), end_date: endOf(v.end_date) };
  const all = { filter: v.filter, user_uri: v.user_uri, ...period };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value?.length > 0));
}

/** @param {Values} v @returns {Promise<boolean>} */
async function removeMany(v) {
  const [verb, gone] = v.hide ? ["Hide", "Hid"] : ["Remove", "Removed"];
  const which = selectors(v);
  const all = Object.keys(which).length === 0 || undefined;
  const body = { ...which, all, ...replacement(v) };
  const asks = !v.hide && (await approvalsOn());
  /** @type {any} */
  let preview;
  /** @type {object | undefined} */
  let confirmed;
  /** @returns {Promise<number[]>} */
  const foreseen = async () => {
    preview = await remove(v.room, body, { reason: v.reason, what_if: true });
    return preview.events
      .flatMap((/** @type {any} */ e) => (["messages_removed", "messages_hidden"].includes(e.kind) ? e.messages : []))
      .map((/** @type {any} */ m) => m.message_id);
  };
  // People may write more while the question is open: what goes is what was shown.
  for (let ids = await foreseen(), agreed = ""; String(ids) !== agreed || ids.length === 0; ids = await foreseen()) {
    if (ids.length === 0) {
      throw new Problem({ detail: "no message matches, so there is nothing to " + verb.toLowerCase() });
    }
    // The log lists the answer of this route, so it still says what was shown when the words are erased.
    const purpose = "Preview of a removal: " + v.reason.slice(0, 200);
    const first = await look("/messages/page", {
      ...which,
      room: v.room,
      all_texts: false,
      with_rooms: false,
      file_contents: false,
      oldest_first: true,
      result_size: 20,
      purpose,
    });
    const shown = first.rows.filter((m) => ids.includes(m.message_id));
    const rest =
      ids.length > shown.length &&
      el("p", {}, `And ${number(ids.length - shown.length)} more, or other versions of these.`);
    const parts = [
      agreed && el("p", {}, el("strong", {}, "The room has changed meanwhile.")),
      table(
        "Messages that would be " + (v.hide ? "hidden" : "removed"),
        going,
        shown,
        "Their texts cannot be shown here.",
      ),
      rest,
      ...previewWarnings(preview),
    ];
    if (
      !(await confirm(
        `${verb} ${count(ids.length, "message")}?`,
        asks ? "Ask for approval" : verb + " for good",
        ...parts,
        el("p", { class: "dim" }, v.hide ? onlyHidden : forGood),
        asks && needsSecond(),
      ))
    ) {
      return false;
    }
    agreed = String(ids);
    confirmed = preview;
  }
  const out = await remove(v.room, body, { reason: v.reason }, confirmed);
  const said = `${gone} ${count(out.messages, "message")} ${v.hide ? "in" : "from"} ${out.room}.`;
  done(out.deferred ? out.note : said);
  reload();
  return true;
}

function removalView() {
  /** @type {Field[]} */
  const fields = [
    { name: "room", label: "Room", suggest: "rooms", required: true },
    {
      name: "filter",
      label: "Words",
      help: "Only messages with all of them. AND, OR and NOT are words here, not operators.",
    },
    { name: "user_uri", label: "Written by", kind: "list", suggest: "users", placeholder: "Anybody" },
    ...dayFields("start_date", "end_date"),
    ...how("Show what would be hidden"),
  ];
  const view = form({ fields, submit: "Show what would be removed", label: "Removal", run: removeMany });
  view.classList.add("asking");
  const hint =
    "Nothing is removed before you have seen it. A single message can also be removed in its conversation. " +
    "If a legal hold or a minimum retention keeps one of the messages, none is removed: leave out its people or days.";
  return card("Remove messages from a room", el("p", { class: "dim" }, hint), view);
}

/** @type {import("./frame.js").Page} */
export const removal = {
  path: "removal",
  title: "Removal",
  right: "log.read",
  section: "Compliance",
  icon: "trash",
  show({ main }) {
    const earlier = linkButton("See what was removed", ["activity"], { about: "removals" });
    main.append(
      heading("Removal", "Erase messages for good, or hide them from users.", earlier),
      may("message.remove") ? removalView() : banner("", "Only an administrator can remove or hide messages here."),
      erasureCard(),
    );
  },
};
