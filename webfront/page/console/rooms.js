// Categories and rooms.

import { el } from "../client/base/dom.js";
import { action, badge, banner, bytes, card, count, link, number, paged } from "./parts.js";
import { at, get, may, some } from "./request.js";
import { resource, whoList } from "./resource.js";
import { expired, minimumRetention, promised } from "./retention.js";
import { takeOver, takeOverListed } from "./takeover.js";
import { why } from "./why.js";

/** @param {string} label @param {string} help @returns {Partial<import("./fields.js").Field>} */
const people = (label, help) => ({ label, help, suggest: "principals", placeholder: "Add a person or group…" });

/** mostChosen keeps the address of a request for suggestions within the limits of proxies. */
const mostChosen = 100;

/** @type {typeof people} */
const roomRole = (label, help) => ({
  ...people(label, help),
  room: ({ category, managers, presenters, members }) => ({
    new_room: true,
    category,
    with: [...managers, ...presenters, ...members].slice(0, mostChosen),
  }),
});

/** @param {Record<string, any>} changed @param {any} c the category as it is */
async function expiring({ retention_days, keep_at_least_days }, c) {
  const promise = promised(c, keep_at_least_days ?? c.keep_at_least_days);
  if (!retention_days) {
    return promise;
  }
  const gone = await expired(c, retention_days);
  const held = gone.held > 0 ? ` A legal hold or an earlier minimum retention keeps ${number(gone.held)} more.` : "";
  const now = count(gone.messages + gone.waiting, "message");
  return `Messages older than ${count(retention_days, "day")} are erased for good, within minutes and then at each midnight (UTC): now ${now}.${held} ${promise}`.trim();
}

/** @param {Record<string, any>} changed @param {any} r the room as it is */
async function moving({ category }, r) {
  if (!category || !may("category.read")) {
    return "";
  }
  const [from, to] = await Promise.all(
    [r.category_id, category].map((c) => get(at`/categories/${c}`, { list_size: 1 })),
  );
  return promised(from, to.keep_at_least_days);
}

export const categories = resource(
  { path: "categories", title: "Categories", right: "category.read", section: "Chat", icon: "folder" },
  {
    route: "/categories/{category}",
    noun: "category",
    hint: "Each room is in a category, which says who may be in it at all.",
    lists: true,
    id: (c) => c.id,
    name: (c) => c.category,
    columns: [
      { title: "Allowed", cell: (c) => whoList(c.allowed_members) || badge("Nobody", "warn") },
      { title: "Denied", cell: (c) => whoList(c.denied_members) },
      { title: "Messages are kept", cell: (c) => (c.retention_days ? count(c.retention_days, "day") : "For ever") },
      { title: "Rooms", cell: (c) => number(c.rooms), number: true },
    ],
    fields: {
      name: { help: "", required: true },
      description: { help: "" },
      allowed_members: people("Allowed", "Only they can be in its rooms. “Everyone” allows all users."),
      denied_members: people("Denied", "They are kept out even if they are allowed."),
      creators: people("May create rooms", ""),
      chat_history: { label: "History", help: "People can read earlier messages. The archive gets them in any case." },
      file_upload: { label: "Files", help: "People can share files." },
      invitations: { help: "New members of a room are invited to it." },
      direct_conversations: { help: "The people whom it allows can write to each other without a room." },
      guests: {
        label: "For guests",
        help: "People of other organisations can be invited to its rooms, which are secret.",
      },
      corrections: { help: "Authors can edit and delete their messages for 24 hours.", more: true },
      retention_days: { label: "Erase after this many days", help: "0: messages are kept for ever.", more: true },
      keep_at_least_days: { ...minimumRetention, more: true },
    },
    defaults: { chat_history: true, corrections: true },
    values: (c) => ({ name: c.category }),
    warning: expiring,
    erases: "change",
    labels: { category: null, rooms: null, silenced: null, file_bytes: "Size of its files" },
    notices: (c) => [
      c.silenced && banner("bad", "Nobody can write: " + c.silenced),
      c.allowed_members.length === 0 &&
        banner("warn", "Nobody is allowed yet, so nobody can use the rooms of this category."),
    ],
    cards: (c, signal) => {
      const load = (/** @type {number} */ skip, /** @type {number} */ size) =>
        some("/rooms", { category: c.id, direct: false, list_size: 1, skip, result_size: size }, signal);
      const columns = [
        { title: "Name", cell: (/** @type {any} */ r) => link(r.name, ["rooms", r.id]) },
        { title: "Kind", cell: marks },
      ];
      return [card("Rooms", paged("Rooms of the category", columns, load, "None yet."))];
    },
    removal: () => "The category goes for good.",
  },
);

/** @type {Record<string, string>} as in the web client */
const privacyNames = { closed: "Private", open: "Public", secret: "Secret" };

const privacy = [
  ["closed", "Private: only members can enter"],
  ["open", "Public: everybody whom the category allows"],
  ["secret", "Secret: only members can see it"],
];

/** @param {any} r */
const marks = (r) =>
  el(
    "span",
    { class: "marks" },
    badge(r.direct ? "Direct conversation" : privacyNames[r.privacy]),
    r.type === "auditorium" && badge("Auditorium"),
    r.disabled && badge("Disabled", "bad"),
    r.frozen && badge("Frozen", "bad"),
  );

/** @param {string} yes @param {string} no @returns {Partial<import("./fields.js").Field>} */
const either = (yes, no) => ({
  kind: "choice",
  help: "",
  choices: [
    ["", "Any"],
    ["true", yes],
    ["false", no],
  ],
});

export const rooms = resource(
  { path: "rooms", title: "Rooms", right: "room.read", section: "Chat", icon: "hash" },
  {
    route: "/rooms/{room}",
    noun: "room",
    hint: "All rooms, also the secret ones. Their messages are not shown here.",
    lists: true,
    id: (r) => r.id,
    name: (r) => r.name,
    columns: [
      { title: "Kind", cell: marks },
      { title: "Category", cell: (r) => link(r.category, ["categories", r.category_id]) },
      { title: "Managers", cell: (r) => (r.managed || r.direct ? whoList(r.managers) : badge("No manager", "warn")) },
      { title: "In it now", cell: (r) => number(r.participants), number: true },
      { title: "Messages", cell: (r) => number(r.message_count), number: true },
    ],
    context: (r) => ({ room: () => ({ room: r.id }) }),
    listed: { direct: "false" },
    listActions: () => [may("room.change") && action("Take over rooms…", takeOverListed)],
    filters: {
      filter: { label: "Find", help: "", placeholder: "Name" },
      category: { help: "", suggest: "categories" },
      managed: { label: "Manager", ...either("Has a manager", "Has no manager") },
      member: {
        label: "With the member",
        help: "Named in the list itself, not through a group.",
        suggest: "members",
        more: true,
      },
      manager: { label: "With the manager", help: "", suggest: "members", more: true },
      disabled: { label: "State", ...either("Disabled", "Enabled"), more: true },
      direct: {
        label: "Show",
        help: "",
        kind: "choice",
        choices: [
          ["false", "Rooms"],
          ["true", "Direct conversations"],
        ],
        more: true,
      },
      chat_content_exceeds_mb: null, // it reads all messages, which is too much for each key that is typed
    },
    fields: {
      name: { help: "", required: true },
      category: { help: "", suggest: "categories", required: true },
      description: { help: "" },
      privacy: { help: "", kind: "choice", choices: privacy },
      members: roomRole("Members", ""),
      managers: roomRole("Managers", "They change the room and its members."),
      topic: { help: "", more: true },
      type: {
        help: "",
        kind: "choice",
        choices: [
          ["normal", "Normal: everybody writes"],
          ["auditorium", "Auditorium: only presenters write"],
        ],
        more: true,
      },
      presenters: { ...roomRole("Presenters", "Of an auditorium. They must be members."), more: true },
      invitations: {
        help: "",
        kind: "choice",
        choices: [
          ["inherit", "As the category says"],
          ["false", "None"],
        ],
        more: true,
      },
      add_in: { label: "Add-in", help: "", suggest: "add-ins", more: true },
      disabled: { help: "Nobody can enter. The messages are kept.", more: true },
    },
    labels: {
      for_guests: "In a category for guests",
      room: "URI",
      sip: "SIP address",
      category_id: null,
      managed: null,
      frozen: null,
      direct: null,
      last_message_id: null,
      participants: "In it now",
      message_count: "Messages",
      file_bytes: "Size of its files",
    },
    summary: (r) => el("span", {}, marks(r), " in ", link(r.category, ["categories", r.category_id])),
    notices: (r) => [
      r.frozen &&
        banner(
          "bad",
          "This room has had both sides of an information barrier. Neither can enter, and nobody can write.",
          may("wall.read") && link("Information barriers", ["walls"]),
        ),
      !r.managed &&
        !r.direct &&
        banner(
          "warn",
          r.managers.length > 0
            ? "None of its managers can manage this room: they are disabled or shut out."
            : "This room has no manager.",
          may("room.change") && action("Take over", () => takeOver(r)),
        ),
    ],
    warning: moving,
    erases: "removal",
    cards: (r) => [why({ room: r.id })],
    removal: (r) =>
      `Every node erases its messages (posted so far: ${number(r.message_count)}) ` +
      `and files (${bytes(r.file_bytes)}) for good. ` +
      "Archives and earlier backups keep their copies. To keep the messages, disable the room instead.",
  },
);
