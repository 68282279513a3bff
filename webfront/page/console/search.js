// The search through all rooms, and the ways to a room and to a person.

import { el } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { deeds } from "./activity.js";
import { showConversation } from "./conversation.js";
import { dayFields, endOf, startOf } from "./days.js";
import { defaultsOf, spelledOut } from "./described.js";
import { actor, answered, content, csvButton, face, further, leftOut, linkButton, look } from "./deskparts.js";
import { marks, numbered, reachOf, stamp, valuesOf, withConversations, withRooms } from "./deskparts.js";
import { form } from "./form.js";
import { go, href, remember } from "./links.js";
import { badge, banner, card, count, heading, link, plain, tabs } from "./parts.js";
import { askedOnce, purpose, purposeField, purposeLine } from "./purpose.js";
import { showReaders } from "./readers.js";
import { at, get, may } from "./request.js";
import { threadLink } from "./threads.js";
import { unsearchedButton } from "./unsearched.js";

/**
 * @typedef {import("./frame.js").View} View
 * @typedef {import("./marking.js").OpenMatter} OpenMatter
 * @typedef {{room_id: string, room_name: string, earlier_version?: boolean, replaces?: number,
 *   first_version?: number, room_removed?: boolean}} Place
 * @typedef {import("./deskparts.js").Version & import("./deskparts.js").Actor & Place} Hit
 */

/** @type {import("./frame.js").Page} */
export const search = {
  path: "search",
  title: "Search",
  right: "message.read",
  section: "Compliance",
  async show(view) {
    const [what, name] = view.parts;
    if ((name || String(view.query)) && !(await askedOnce(view.main))) {
      return undefined;
    }
    if (name) {
      return (what === "person" ? showPerson : what === "readers" ? showReaders : showConversation)(view);
    }
    const ways = tabs("What to look at", [
      ["Messages", href(["search"]), !what],
      ["A room", href(["search", "room"]), what === "room"],
      ["A person", href(["search", "person"]), what === "person"],
    ]);
    const finds = "Messages, files, topics and room names, in all rooms: also edited, withdrawn or blocked texts.";
    view.main.append(heading("Search", finds), ways);
    return what === "room" ? chooseRoom(view) : what === "person" ? choosePerson(view) : showSearch(view);
  },
  about: {
    users: (user) => linkButton("What they wrote and read", ["search", "person", plain(user.user)]),
    rooms: (room) => linkButton("Read the room", ["search", "room", room.id]),
  },
};

const withoutWords = "Legal holds and exports ignore the words: they take all of these people, rooms and days.";
const withWords = "A legal hold keeps all of these people, rooms and days. An export takes the words as its terms.";

export const termsHelp =
  "Combine words and “phrases” with AND, OR, NOT, NEAR/5 and brackets. A pasted list finds any of its lines.";

/** The server counts up to one more than this. */
const counted = 10_000;

/** @param {number} total @param {string} noun */
const counting = (total, noun) => (total > counted ? "more than " + count(counted, noun) : count(total, noun));

/** @param {number} total */
export const messages = (total) => counting(total, "message");

/** @type {() => import("./fields.js").Field[]} */
const fields = () => [
  {
    name: "filter",
    label: "Words",
    kind: "lines",
    help: termsHelp + " Empty: all messages.",
  },
  {
    name: "match_clause",
    label: "Match",
    kind: "choice",
    choices: [
      ["", "All of them"],
      ["or", "Any of them"],
    ],
  },
  {
    name: "order",
    label: "Order",
    kind: "choice",
    choices: [
      ["newest", "Newest first"],
      ["oldest", "Oldest first"],
    ],
  },
  { name: "user_uri", label: "People", kind: "list", suggest: "members", placeholder: "Anybody" },
  { name: "room", label: "In the rooms", kind: "list", suggest: "rooms", placeholder: "All rooms" },
  ...dayFields("start_date", "end_date"),
  withRooms,
  withConversations,
];

/** @param {View} view */
function showSearch({ main, query, signal }) {
  const results = el("div", { class: "stack" });
  const run = answered(results, async (given) => {
    const asked = { ...given, with_conversations: given.with_conversations || "" };
    const found = await hits(asked, signal);
    remember(["search"], asked);
    return el(
      "div",
      { class: "stack" },
      !purpose() && banner("warn", "This search is recorded without a purpose. Give one above for what follows."),
      found,
    );
  });
  const values = { ...defaultsOf("GET", "/messages/page"), ...valuesOf(fields(), query) };
  const asking = form({ fields: [...fields(), purposeField()], values, submit: "Search", label: "Search", run });
  asking.classList.add("asking", "card");
  main.append(asking, results);
  if (String(query)) {
    asking.requestSubmit();
  } else {
    asking.querySelector("textarea")?.focus();
  }
}

const advice = "Try fewer words or a longer period. What was removed or has expired cannot be found.";

/**
 * hits returns the answer to a search, with a button for further pages.
 * @param {Record<string, any>} values of the form @param {AbortSignal} signal
 * @param {OpenMatter} [matter] limits the search to what a hold covers, and lets an officer mark the hits
 */
export async function hits(values, signal, matter) {
  const { order, filter = "", match_clause, user_uri, room, start_date, end_date } = values;
  const scope = {
    ...spelledOut("GET", "/messages/page", reachOf(values, user_uri)),
    user_uri,
    room,
    start_date: startOf(start_date),
    end_date: endOf(end_date),
    ...(matter && { hold: matter.hold, purpose: matter.purpose }),
  };
  const question = { ...scope, filter, match_clause, oldest_first: order === "oldest" || "" };
  const { rows, total, warnings, headers } = await look("/messages/page", question, signal);
  const hasUnsearched = (headers.get("Parley-Unsearched-Files") ?? "0") !== "0"; // "3+" is at least 3
  const notes = [...leftOut(warnings), hasUnsearched && el("div", { class: "choices" }, unsearchedButton(scope))];
  const status = el("p", { class: "grow", role: "status" });
  const onlyMessages = total === rows.length && !rows.some((h) => h.kind);
  const amount = onlyMessages ? messages(total) : counting(total, "result");
  const first = order === "oldest" ? "oldest" : "newest";
  const said = total === 0 ? "No message matches." : `Found ${amount}, ${first} first.`;
  requestAnimationFrame(() => status.append(said)); // screen readers say what changes in a status
  if (total === 0) {
    status.className = "unseen";
    return el("div", {}, status, ...notes, empty("search", "Nothing was found", advice));
  }
  const marked = match_clause ? filter.toLowerCase() : filter; // in lower case, operators are words
  const list = el(
    "ol",
    { class: "talk found", "aria-label": "Messages that were found" },
    ...rows.map((h) => hit(h, marked, matter)),
  );
  let last = rows.at(-1);
  const more = further("Show more", async () => {
    const page = await look("/messages/page", { ...question, after: last.offset }, signal);
    const items = page.rows.map((h) => hit(h, marked, matter));
    list.append(...items);
    last = page.rows.at(-1) ?? last;
    return { first: items[0], more: page.total > page.rows.length };
  });
  more.hidden = total <= rows.length;
  const steps = matter ? { links: [], note: null } : nextSteps(values, rows, total);
  const next = el("div", { class: "choices" }, status, csvButton("/messages/page", question), ...steps.links);
  return el("div", { class: "stack" }, ...notes, next, steps.note, list, more);
}

/**
 * nextSteps returns the links from a search to a hold and to an export, and a note on what becomes of its words.
 * @param {Record<string, any>} values of the form @param {Hit[]} rows @param {number} total
 */
function nextSteps(values, rows, total) {
  const { user_uri, with_rooms, with_conversations, room, start_date, end_date } = values;
  const inRooms = rows.every((h) => h.room_id && h.kind !== "blocked");
  const everything = total === rows.length && inRooms && !user_uri && !room; // then a case is about these rooms
  const rooms = everything ? [...new Set(rows.map((h) => h.room_name))] : room;
  const filter = values.match_clause ? "" : values.filter;
  const period = { since: start_date, until: end_date };
  const toHold = { user_uri, with_rooms, with_conversations, rooms: room, start_date, end_date, filter };
  const toExport = { user: user_uri, with_rooms, with_conversations, room: rooms, ...period, filter };
  const links = [
    may("hold.change") && linkButton("Put on hold", ["holds", "new"], toHold),
    may("log.read") && linkButton("Export for eDiscovery", ["cases"], toExport),
  ];
  const note = values.filter && links.some(Boolean) && el("small", { class: "dim" }, filter ? withWords : withoutWords);
  return { links, note };
}

/** @param {Hit} h */
function roomOf(h) {
  if (!h.room_id) {
    return h.room_name || "no room";
  }
  return h.room_removed ? el("bdi", {}, h.room_name + " (removed)") : link(h.room_name, ["search", "room", h.room_id]);
}

/** @param {Hit} h @param {string} words @param {OpenMatter} [matter] */
const leadsOf = (h, words, matter) =>
  h.kind
    ? [link("The room at that time", ["search", "room", h.room_id], { at: h.at, words })]
    : [
        link("Show in the conversation", ["search", "room", h.room_id], {
          id: h.message_id,
          words,
          hold: matter?.hold,
        }),
        may("log.read") && link("Who saw this?", ["search", "readers", h.room_id], { id: h.message_id }),
        matter?.controls(h.room_id, [h.first_version ?? h.message_id]),
      ];

/** @param {Hit} h @param {string} words @param {OpenMatter} [matter] */
const hit = (h, words, matter) =>
  el(
    "li",
    {},
    face(h),
    el(
      "div",
      { class: "grow" },
      el(
        "p",
        { class: "about" },
        el("strong", {}, actor(h)),
        el("span", {}, "in ", roomOf(h)),
        stamp(h.at),
        numbered(h),
        Boolean(h.replaces) && badge("Edit of an earlier message"),
        h.earlier_version && badge("Edited or withdrawn later", "warn"),
        ...marks(h),
        threadLink(h.room_id, h, { words, hold: matter?.hold }),
      ),
      content(h.room_id, h, words),
      Boolean(h.room_id) && !h.room_removed && el("p", { class: "leads" }, ...leadsOf(h, words, matter)),
    ),
  );

/** @param {View} view */
function chooseRoom({ main }) {
  const run = async (/** @type {Record<string, any>} */ v) =>
    go(["search", "room", (await get(at`/rooms/${v.room}`, { list_size: 1 })).id], { at: v.at });
  /** @type {import("./fields.js").Field[]} */
  const asked = [
    { name: "room", label: "Room", suggest: "rooms", required: true },
    { name: "at", label: "As it was at", kind: "time", help: "Leave it empty for now." },
  ];
  const view = form({ fields: [...asked, purposeField()], submit: "Read the room", label: "A room", run });
  view.classList.add("asking", "card");
  main.append(view);
}

/** @param {View} view */
function choosePerson({ main }) {
  const run = async (/** @type {Record<string, any>} */ v) => {
    const { rows } = await look("/activity", { about: "reads", user: v.person, result_size: 1 }); // it refuses a name that nobody has
    go(["search", "person", rows[0] ? plain(rows[0].by) : v.person]);
  };
  const view = form({
    fields: [
      {
        name: "person",
        label: "Person",
        suggest: "users",
        required: true,
        help: "A name or an address, also of somebody who has left.",
      },
      purposeField(),
    ],
    submit: "Show what they wrote and read",
    label: "A person",
    run,
  });
  view.classList.add("asking", "card");
  main.append(view);
}

/** @param {View} view */
async function showPerson({ main, parts: [, who], query, signal }) {
  const account = await get(at`/users/${who}`, {}, signal).catch(() => null); // the person may have left
  const reads = query.get("show") === "read";
  const here = ["search", "person", who];
  const results = el("div", { class: "stack" });
  const run = answered(results, (v) => {
    remember(here, { show: reads ? "read" : "", ...v });
    return reads
      ? deeds({ about: "reads", user: who, since: startOf(v.start_date), until: endOf(v.end_date) }, signal, true)
      : hits({ ...v, user_uri: [who], with_rooms: false }, signal);
  });
  const days = dayFields("start_date", "end_date");
  const period = form({
    fields: days,
    values: valuesOf(days, query),
    submit: "Show",
    inline: true,
    label: "Period",
    run,
  });
  main.append(
    heading(account?.display_name || who, account ? plain(account.user) : "This address has no account now."),
    purposeLine(),
    tabs("What the person did", [
      ["Wrote", href(here), !reads],
      ["Read", href(here, { show: "read" }), reads],
    ]),
    period,
    reads ? card("What they read", results) : results,
  );
  period.requestSubmit();
}
