// Legal holds.

import { el } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { dayFields, endOf, periodOf, spoken, startOf } from "./days.js";
import { defaultsOf, spelledOut } from "./described.js";
import { leftOut, linkButton, look, reachOf, stamp, valuesOf, withConversations, withRooms } from "./deskparts.js";
import { form, formDialog } from "./form.js";
import { go, href, reload } from "./links.js";
import { matterView, officer } from "./matter.js";
import { action, badge, banner, card, count, done, facts, heading, later, link, plain, table } from "./parts.js";
import { approvalNote, coverageNotes } from "./preview.js";
import { reason } from "./removal.js";
import { at, get, may, Problem, send, sentence } from "./request.js";
import { messages } from "./search.js";

/**
 * @typedef {import("./frame.js").View} View
 * @typedef {Record<string, any>} Values
 * @typedef {object} Scope as in the API
 * @property {string} [hold]
 * @property {string[]} [user_uri]
 * @property {boolean} [with_conversations]
 * @property {boolean} [with_rooms]
 * @property {boolean} [unresolved]
 * @property {{group: string, name: string, exists: boolean}[]} [groups]
 * @property {string[]} [members]
 * @property {string[]} [rooms]
 * @property {string[]} [categories]
 * @property {string} [start_date]
 * @property {string} [end_date]
 */

/** @type {import("./frame.js").Page} */
export const holds = {
  path: "holds",
  title: "Legal holds",
  right: "hold.read",
  section: "Compliance",
  async show(view) {
    const { main, parts, signal } = view;
    const [what, name] = parts;
    if (name) {
      const hold = await get(at`/holds/${name}`, {}, signal);
      return what === "change" ? showForm(view, hold) : showHold(view, hold);
    }
    if (what === "new") {
      return showForm(view);
    }
    const add = may("hold.change") && el("a", { class: "button main", href: href(["holds", "new"]) }, "New hold");
    main.append(heading("Legal holds", "Messages that nobody can remove, and that do not expire.", add));
    if (!may("hold.change")) {
      main.append(banner("", "You can look but not change. An administrator or compliance officer sets legal holds."));
    }
    return main.append(await list(signal));
  },
  about: {
    users: (user) => may("hold.change") && linkButton("Put on hold", ["holds", "new"], { user_uri: plain(user.user) }),
  },
};

/**
 * named returns the rooms or categories of a hold with their names.
 * @param {"rooms" | "categories"} kind @param {string[]} ids
 * @returns {Promise<import("./fields.js").Who[]>}
 */
const named = (kind, ids) =>
  Promise.all(
    ids.map(async (id) => {
      const o = await get(at`/${kind}/${id}`, { list_size: 1 }).catch(() => null);
      return { principal: id, kind, name: (kind === "rooms" ? o?.name : o?.category) ?? id, exists: o !== null };
    }),
  );

/** @param {string[]} all @param {number} total */
const listed = (all, total = all.length) =>
  all.join(", ") + (total > all.length ? ` and ${total - all.length} more` : "");

/** @param {Scope} h @param {number} most names that are looked up */
async function where({ rooms = [], categories = [] }, most) {
  const [r, c] = await Promise.all([
    named("rooms", rooms.slice(0, most)),
    named("categories", categories.slice(0, most)),
  ]);
  const names = (/** @type {typeof r} */ some, /** @type {string[]} */ all) =>
    listed(
      some.map((x) => x.name),
      all.length,
    );
  return (
    [r.length > 0 && names(r, rooms), c.length > 0 && "all rooms of " + names(c, categories)]
      .filter(Boolean)
      .join("; ") || "All rooms"
  );
}

/** @param {Scope} h */
const period = ({ start_date: from, end_date: to }) =>
  from || to
    ? [from ? "From " + spoken(from) : "From the beginning", to ? "to " + spoken(to) : "with no end"].join(" ")
    : "All times, also the future";

/** @param {any} h */
function state(h) {
  const inForce = h.notes ? badge("In force, with a gap", "warn") : badge("In force", "good");
  return h.released ? badge("Released") : inForce;
}

/** @param {string} custodian */
const isGroup = (custodian) => /^group:/iu.test(custodian);

/** @param {Scope} h @param {string} custodian an entry of its user_uri */
function nameOf(h, custodian) {
  const group = h.groups?.find((g) => g.group === custodian);
  return group ? `${group.name || "A removed group"} (group)` : plain(custodian);
}

/**
 * peopleOf returns the custodians for a search. There a plain group means only its present members, so a group that the
 * stored hold names is qualified with the hold, which also knows the former ones.
 * @param {Scope} h
 */
const peopleOf = ({ hold, user_uri = [], groups = [] }) =>
  user_uri.map((u) => (groups.some((g) => g.group === u) ? `hold:${hold}/${u}` : plain(u)));

/** @param {Scope} h */
function custodians(h) {
  const names = (h.user_uri ?? []).map((u) => nameOf(h, u));
  return listed(names.slice(0, 3), names.length) || "Everybody";
}

/** @param {Scope} h @param {string[]} all */
const people = (h, all) =>
  el(
    "ul",
    { class: "names" },
    ...all.slice(0, 100).map((u) => el("li", {}, isGroup(u) ? el("bdi", {}, nameOf(h, u)) : officer(u))),
    all.length > 100 && el("li", {}, `and ${all.length - 100} more`),
  );

/** @param {Scope} h */
function received(h) {
  if (!h.user_uri?.length) {
    return false;
  }
  if (h.with_rooms) {
    return "Kept, in rooms and direct conversations";
  }
  return h.with_conversations ? "Kept only in direct conversations" : "Not kept";
}

/** @param {AbortSignal} signal */
async function list(signal) {
  /** @type {any[]} */
  const all = await get("/holds", { released: true }, signal);
  if (all.length === 0) {
    return empty(
      "lock",
      "There are no legal holds",
      "A hold keeps the messages of people, rooms or a period: nobody can remove them, and they do not expire.",
    );
  }
  const places = (/** @type {any} */ h) =>
    [
      h.rooms.length > 0 && count(h.rooms.length, "room"),
      h.categories.length > 0 && count(h.categories.length, "category"),
    ]
      .filter(Boolean)
      .join(", ");
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    {
      title: "Hold",
      cell: (h) =>
        el(
          "div",
          {},
          el("strong", {}, link(h.hold, ["holds", "hold", h.hold])),
          el("small", {}, el("bdi", {}, h.reason)),
        ),
    },
    { title: "Custodians", cell: custodians },
    { title: "Where", cell: (h) => places(h) || "All rooms" },
    { title: "Set", cell: (h) => el("div", {}, stamp(h.set_at), el("small", {}, "by ", officer(h.set_by))) },
    { title: "State", cell: state },
  ];
  return table("Holds", columns, [...all.filter((h) => !h.released), ...all.filter((h) => h.released)]);
}

/** @param {Scope} h @param {string} purpose @returns {Promise<string>} how many messages it covers */
const covers = async (h, purpose) => (await counted(h, purpose)).amount;

/** @param {Scope} h @param {string} purpose @returns {Promise<{amount: string, warnings: string[]}>} */
async function counted(h, purpose) {
  const { rooms: room = [], categories: category = [], start_date, end_date } = h;
  const user_uri = peopleOf(h);
  const scope = { user_uri, ...reachOf(h, user_uri), room, category, start_date, end_date };
  const question = { ...scope, all_texts: false, file_contents: false, result_size: 0, purpose };
  try {
    const { total, warnings } = await look("/messages/page", question);
    return { amount: messages(total), warnings };
  } catch (e) {
    // A hold can name what a search cannot: an empty group, or a room or category that has been removed.
    if (e instanceof Problem && ((e.code === "not_found" && !e.principal) || e.cause === "empty_group")) {
      return { amount: "an unknown number of messages", warnings: [] };
    }
    throw e;
  }
}

const unresolved = "parley is looking up what the custodians received. Until then, it keeps everybody's messages.";

/** @param {View} view @param {any} h */
async function showHold(view, h) {
  const release = async () => {
    const purpose = "Preview of the release of the hold " + h.hold;
    const now = await covers(h, purpose);
    const foreseen = await send("DELETE", at`/holds/${h.hold}`, undefined, { what_if: true, reason: purpose });
    const run = async (/** @type {Values} */ v) => {
      await send("DELETE", at`/holds/${h.hold}`, undefined, v, foreseen);
      done("The hold is released.");
      reload();
    };
    const text = `It keeps ${now} now. ${unheld}`;
    const submit = foreseen.needs_approval ? "Ask for approval" : "Release";
    const notes = [el("p", {}, text), ...coverageNotes(foreseen), foreseen.needs_approval && approvalNote()];
    await formDialog(`Release the hold ${h.hold}?`, { fields: [reason], submit, danger: true, run }, ...notes);
  };
  const rooms = (await named("rooms", h.rooms)).map((r) => r.name);
  const [since, until] = periodOf(h.start_date, h.end_date);
  const asCase = {
    user: h.groups ? ["hold:" + h.hold] : peopleOf(h),
    with_conversations: h.with_conversations || "",
    with_rooms: h.user_uri.length > 0 ? String(h.with_rooms) : "",
    room: h.categories.length > 0 ? [] : rooms,
    since,
    until,
  };
  const changes = may("hold.change") && !h.released;
  view.main.append(
    el("a", { class: "back", href: href(["holds"]) }, "All holds"),
    heading(
      h.hold,
      state(h),
      may("log.read") && h.released && linkButton("Export for eDiscovery", ["cases"], asCase),
      changes && linkButton("Change", ["holds", "change", h.hold]),
      changes && action("Release…", release, { class: "warns" }),
    ),
    ...(h.notes ?? []).map((/** @type {string} */ note) => banner("warn", sentence(note))),
    ...(h.unresolved ? [banner("", unresolved)] : []),
    card(
      "What it keeps",
      facts([
        ["Reason", el("bdi", { class: "written" }, h.reason)],
        ["Custodians", h.user_uri.length > 0 ? people(h, h.user_uri) : "Everybody"],
        ["Held through groups", h.members && people(h, h.members)],
        ["What they received", received(h)],
        ["Where", await where(h, 50)],
        ["Written", period(h)],
        ["Set", el("span", {}, stamp(h.set_at), " by ", officer(h.set_by))],
        ["Released", h.released && el("span", {}, stamp(h.released_at), " by ", officer(h.released_by))],
        ["Why released", h.release_reason && el("bdi", {}, h.release_reason)],
      ]),
    ),
    later(matterView(view, h)),
  );
}

/** @type {(ends?: string[]) => import("./fields.js").Field[]} */
const fields = (ends) => [
  { name: "hold", label: "Name", required: true, help: "Such as the number of the matter." },
  reason,
  {
    name: "user_uri",
    label: "Custodians",
    kind: "list",
    suggest: "members",
    placeholder: "Everybody",
    help: "People or groups whose messages it keeps. Whoever is or becomes a member of a group stays held.",
  },
  withRooms,
  { ...withConversations, more: true },
  { name: "rooms", label: "Rooms", kind: "list", suggest: "rooms", placeholder: "All rooms" },
  ...dayFields("start_date", "end_date", ends),
  { name: "categories", label: "All rooms of these categories", kind: "list", suggest: "categories", more: true },
];

/** @type {import("./fields.js").Field} */
const remark = { name: "remark", label: "Why it changes", help: "Needed if the hold is to keep less." };

/**
 * narrowed returns what a hold no longer keeps after a change, in words. It is empty if it keeps all that it did.
 * @param {Scope} old @param {Scope} next @param {(lost: Scope) => Promise<string>} placesOf
 */
export async function narrowed(old, next, placesOf) {
  const same = (/** @type {string} */ a, /** @type {string} */ b) =>
    (plain(a) + "@").toLowerCase().startsWith((plain(b) + "@").toLowerCase());
  const [leaving, rooms, categories] = /** @type {const} */ (["user_uri", "rooms", "categories"]).map((list) =>
    (old[list] ?? []).filter((x) => !next[list]?.some((y) => same(x, y))),
  );
  const placed = (/** @type {Scope} */ h) => Boolean(h.rooms?.length || h.categories?.length);
  const [start, end] = [
    (/** @type {Scope} */ h) => Date.parse(h.start_date ?? "") || -Infinity,
    (/** @type {Scope} */ h) => Date.parse(h.end_date ?? "") || Infinity,
  ];
  const keepsDirect = (/** @type {Scope} */ h) => h.with_conversations || h.with_rooms;
  const leavers = leaving.map((u) => nameOf(old, u)).join(", ");
  return [
    next.user_uri?.length && (old.user_uri?.length ? leavers : "all other people"),
    next.user_uri?.length && old.with_rooms && !next.with_rooms && "what they received in rooms",
    next.user_uri?.length && keepsDirect(old) && !keepsDirect(next) && "what others wrote to them",
    placed(next) &&
      (placed(old) ? placed({ rooms, categories }) && (await placesOf({ rooms, categories })) : "all other rooms"),
    start(next) > start(old) && "what is before its new start",
    end(next) < end(old) && "what is after its new end",
  ]
    .filter(Boolean)
    .join("; ");
}

const unheld =
  "Unless another hold keeps them, they can be removed again, " +
  "and those past their retention are erased within minutes.";

/** @param {string} group as in user_uri: by its id or its name */
async function groupOf(group) {
  const found = await get(at`/groups/${group.replace(/^group:/iu, "")}`, { list_size: 1 }).catch(() => null);
  return { group, name: found?.name ?? "", exists: found !== null };
}

/**
 * withTypedGroups replaces the names that the server has taken for groups by the ids of these groups.
 * @param {Scope} h @param {{events: {authors?: string[]}[]}} foreseen the answer to what_if
 * @returns {Promise<Scope>}
 */
async function withTypedGroups(h, { events }) {
  const ids = events.flatMap((e) => e.authors ?? []).filter(isGroup);
  const groups = await Promise.all(ids.map(groupOf));
  const meant = (/** @type {string} */ u) => groups.find((g) => g.name.toLowerCase() === u.toLowerCase())?.group ?? u;
  return { ...h, user_uri: h.user_uri?.map(meant) };
}

/**
 * preview shows what a hold would keep, and reports whether the user agrees. Each person has a count, so that a wrong address shows.
 * @param {string} name @param {Scope} h @param {any} old the hold before the change, if any @param {string} lost see narrowed
 * @param {Element[]} notes see coverageNotes
 */
async function preview(name, h, old, lost, notes) {
  const purpose = "Preview of the hold " + name;
  const all = h.user_uri ?? [];
  const groups = await Promise.all(all.filter(isGroup).map(groupOf));
  const countOf = async (/** @type {string} */ u) => {
    const amount = await covers({ ...h, user_uri: [u] }, purpose);
    return el("li", {}, el("bdi", {}, nameOf({ groups }, u)), ": " + amount);
  };
  const each = await Promise.all(all.slice(0, 10).map(countOf));
  const others = all.length > 10 && el("li", {}, `and ${all.length - 10} more`);
  const { amount, warnings } = await counted(h, purpose);
  const shown = facts([
    ["Will keep", el("strong", {}, amount)],
    ["Kept so far", old && (await covers(old, purpose))],
    ["Custodians", all.length > 0 ? el("ul", {}, ...each, others) : "Everybody"],
    ["What they received", received(h)],
    ["Where", await where(h, 10)],
    ["Written", period(h)],
  ]);
  const effect = el(
    "p",
    { class: "dim" },
    "Nobody can remove these messages or their files, and they do not expire. ",
    "The hold also keeps their other versions and the messages that they forward, which are not counted here. ",
    "The people are not told.",
  );
  return formDialog(
    `${old ? "Change" : "Set"} the hold ${name}?`,
    { fields: [], submit: old ? "Change the hold" : "Set the hold", run: () => true, danger: Boolean(lost) },
    lost !== "" && banner("bad", `It lets go of messages: ${lost}. ${unheld}`),
    ...leftOut(warnings),
    ...notes,
    shown,
    effect,
  );
}

/** @param {View} view @param {any} [old] the hold that is changed */
async function showForm({ main, query, signal }, old) {
  const run = async (/** @type {Values} */ v, /** @type {Values} */ changed) => {
    const { hold: name = old?.hold, with_rooms: rooms, with_conversations: direct, ...given } = old ? changed : v;
    const reach = reachOf(v, v.user_uri);
    /** @type {Values} */
    const body = { ...given, ...(old ? { revision: old.revision } : { create: true }) };
    for (const [field, moment] of Object.entries({ start_date: startOf, end_date: endOf })) {
      body[field] &&= moment(body[field]);
    }
    if (!old?.user_uri.length) {
      Object.assign(body, spelledOut("PUT", "/holds/{hold}", reach));
    } else if (rooms !== undefined || direct !== undefined) {
      Object.assign(body, reach);
    }
    const foreseen = await send("PUT", at`/holds/${name}`, body, { what_if: true });
    const next = await withTypedGroups({ ...old, ...body, ...reach }, foreseen);
    const lost = old ? await narrowed(old, next, (h) => where(h, 10)) : "";
    if (lost && !changed.remark) {
      const detail = `this change lets go of messages (${lost}): add why`;
      throw Object.assign(new Problem({ detail }), { field: "remark" });
    }
    if (await preview(name, next, old, lost, coverageNotes(foreseen))) {
      await send("PUT", at`/holds/${name}`, body, {}, foreseen);
      done(old ? "The hold is changed." : "The hold is set.");
      go(["holds", "hold", name], { filter: query.get("filter") });
    }
  };
  const ends = periodOf(old?.start_date, old?.end_date);
  const defaults = defaultsOf("PUT", "/holds/{hold}");
  const values = old
    ? {
        ...old,
        ...(old.user_uri.length === 0 && defaults), // for its first people
        user_uri: old.user_uri.map((/** @type {string} */ u) =>
          isGroup(u) ? { principal: u, kind: "group", name: nameOf(old, u), exists: true } : u,
        ),
        rooms: await named("rooms", old.rooms),
        categories: await named("categories", old.categories),
        start_date: ends[0],
        end_date: ends[1],
      }
    : { ...defaults, ...valuesOf(fields(), query) };
  const view = form({
    fields: old ? [...fields(ends).slice(1), remark] : fields(),
    values,
    submit: "Show what it keeps",
    label: "Hold",
    run,
    draft: { of: location.hash, signal },
  });
  view.classList.add("asking", "card");
  main.append(
    el("a", { class: "back", href: href(["holds"]) }, "All holds"),
    heading(
      old ? "Change " + old.hold : "New hold",
      "It keeps the messages that match all that you fill in, also future ones. You see the count before it is set.",
    ),
    view,
  );
  if (!old) {
    view.querySelector("input")?.focus();
  }
}
