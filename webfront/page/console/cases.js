// eDiscovery exports: choose people, rooms and dates, see the count, and download one zip file.

import { el, fill } from "../client/base/dom.js";
import { contentsOf } from "./casecontents.js";
import { dayFields, endOf, startOf } from "./days.js";
import { linkButton, warningText, withConversations, withMatches, withRooms } from "./deskparts.js";
import { downloadLink, outcomeArea } from "./downloads.js";
import { form } from "./form.js";
import { remember } from "./links.js";
import { banner, bytes, card, count, facts, heading, later, number, plain } from "./parts.js";
import { purpose } from "./purpose.js";
import { get, may, Problem } from "./request.js";
import { signingKeys } from "./signingkeys.js";

/** @type {import("./frame.js").Page} */
export const cases = {
  path: "cases",
  title: "eDiscovery exports",
  right: "log.read",
  section: "Compliance",
  show,
  about: {
    users: (user) => linkButton("Export for eDiscovery", ["cases"], { user: plain(user.user) }),
    rooms: (room) => linkButton("Export for eDiscovery", ["cases"], { room: room.name }),
  },
};

const version = 7; // of the format: the newest, as the command asks for

const formats = [
  ["csv", "CSV, for spreadsheets"],
  ["rsmf", "RSMF, for Relativity and other review tools"],
  ["eml", "EML, as mails"],
  ["actiance", "Actiance XML"],
  ["lyncxml", "Persistent Chat XML"],
  ["jsonl", "JSON Lines, for programs"],
];

/** @param {Record<string, any>} values of the form */
const ofEverybody = (values) => !values.user?.length;

/** @param {import("./frame.js").View} view */
function show({ main, query, signal }) {
  const [since, until] = [query.get("since") ?? "", query.get("until") ?? ""];
  const result = el("div", { class: "stack", role: "status" });
  const outcome = outcomeArea(); // it outlasts a change of the form, as the download does
  let choice = 0; // a count is shown only while the form is as it was counted
  const forget = () => {
    choice++;
    fill(result, el("p", { class: "none" }, "Choose, and press Count. Then you can download the export here."));
  };
  const chosen = form({
    label: "eDiscovery export",
    submit: "Count",
    fields: [
      {
        name: "user",
        label: "People",
        kind: "list",
        suggest: "members",
        help: "What they did and wrote, also under earlier addresses. Of a group: its members now. Empty: everybody.",
      },
      { ...withRooms, implied: ofEverybody },
      { ...withConversations, implied: (values) => values.with_rooms || ofEverybody(values) },
      {
        name: "room",
        label: "Rooms",
        kind: "list",
        suggest: "rooms",
        help: "By their present or earlier names. Empty: all rooms.",
      },
      {
        name: "withhold_room",
        label: "Withhold rooms",
        kind: "list",
        suggest: "rooms",
        help:
          "Such as privileged conversations. " +
          "The export counts their messages, and has neither their names nor their content.",
      },
      withMatches,
      ...dayFields("since", "until", [since, until]),
      {
        name: "format",
        label: "Format of the records",
        kind: "choice",
        choices: formats,
        help: "They are in the folder proof of the zip file.",
      },
      {
        name: "purpose",
        label: "Purpose",
        required: true,
        help: "Why you export this. The audit log records it, and your name.",
      },
      {
        name: "selected_only",
        label: "Tell nothing of other people and rooms",
        kind: "switch",
        help:
          "The pool's index then proves that nothing is missing. Turn it off for a recipient who will not rely on " +
          "that index: the export then lists all events of its period. " +
          "RSMF, EML and Actiance XML always name who received the exported messages.",
      },
    ],
    values: {
      user: query.getAll("user"),
      room: query.getAll("room"),
      withhold_room: query.getAll("withhold_room"),
      format: query.get("format") ?? "csv",
      since,
      until,
      selected_only: query.get("selected_only") ?? true,
      with_rooms: query.get("with_rooms") ?? true,
      with_conversations: query.get("with_conversations"),
      policy_matches: query.get("policy_matches"),
      purpose: query.get("purpose") ?? purpose(),
    },
    async run({ purpose: why, format, selected_only: only, policy_matches: matches, ...values }) {
      const direct = (values.with_conversations && !ofEverybody(values)) || null;
      const what = { ...values, selected_only: only || null, with_conversations: direct };
      const [from, to] = [startOf(values.since), endOf(values.until)];
      const received = (values.with_rooms && !ofEverybody(values)) || null;
      const asked = {
        ...what,
        with_rooms: received,
        without_policy_matches: !matches || null,
        since: from,
        until: to,
        purpose: why,
      };
      if (Date.parse(from) > Date.parse(to)) {
        throw Object.assign(new Problem({ detail: "the end is before the start" }), { field: "until" });
      }
      const switches = { selected_only: only, policy_matches: matches || null };
      remember(["cases"], { ...what, ...switches, format: format === "csv" ? null : format });
      forget();
      const mine = choice;
      const n = await get("/case/count", { ...asked, version }, signal);
      if (mine === choice) {
        fill(result, ...counted(n, { ...asked, format }, outcome));
        result.scrollIntoView({ block: "nearest" });
      }
    },
  });
  chosen.addEventListener("input", forget);
  // Half a date has no value, so it causes no input event.
  chosen.addEventListener(
    "keyup",
    (e) => e.target instanceof HTMLInputElement && e.target.validity.badInput && forget(),
  );
  const chips = new MutationObserver(forget);
  chosen.querySelectorAll(".chips").forEach((list) => chips.observe(list, { childList: true }));
  forget();
  const about = "One zip file with conversations, files and their proof. It opens in any browser, without this server.";
  main.append(
    heading("eDiscovery exports", about),
    el(
      "div",
      { class: "columns" },
      card("Choose", chosen),
      el(
        "div",
        { class: "stack" },
        card("The export", result, outcome),
        may("pool.read") && later(signingKeys(signal)),
      ),
    ),
  );
}

/**
 * @param {{messages: number, rooms: number, people: number, files: number, file_bytes: number, withheld?: number,
 *   notes?: string}} n
 * @param {Record<string, any>} asked @param {HTMLElement} outcome
 */
const counted = (n, asked, outcome) => [
  el("p", { class: "figure" }, count(n.messages, "message")),
  n.messages > 0 && el("p", { class: "dim" }, "Each edit and each withdrawal counts as one."),
  asked.withhold_room?.length > 0 && el("p", {}, `Withheld: ${count(n.withheld ?? 0, "message")}.`),
  ...(n.notes?.split("\n") ?? []).map((note) => banner("warn", warningText(note))),
  n.messages === 0 && !n.withheld && !(asked.selected_only && n.notes)
    ? el("p", {}, "The export proves that no message matches this choice.")
    : facts([
        ["Rooms", number(n.rooms)],
        ["Authors", number(n.people)],
        ["Files", n.files > 0 ? `${number(n.files)}, with ${bytes(n.file_bytes)}` : "none"],
      ]),
  el("h3", {}, "It contains"),
  el("ul", { class: "bullets" }, ...contentsOf(asked).map((line) => el("li", {}, line))),
  el("div", { class: "choices" }, downloadLink("/case/zip", { ...asked, version }, outcome)),
  el(
    "p",
    { class: "dim" },
    "After the download, you see here what the recipient’s check will say. To read the export, unpack it and open " +
      "index.html. The audit log records the download with your purpose.",
  ),
];
