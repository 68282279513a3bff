// A room's conversation with all that became of each message, now or at a moment of the past.

import { el, fill } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { spoken } from "./days.js";
import { actor, content, face, further, linkButton, look, marks, numbered, stamp } from "./deskparts.js";
import { form } from "./form.js";
import { go, href, reload } from "./links.js";
import { OpenMatter } from "./marking.js";
import { action, badge, banner, card, count, facts, heading, later, link, number, plain, tabs } from "./parts.js";
import { purpose, purposeLine } from "./purpose.js";
import { removeOne } from "./removal.js";
import { at, get, may } from "./request.js";
import { inThreads, replyList, threadLink } from "./threads.js";

/**
 * @typedef {import("./deskparts.js").Version} Version
 * @typedef {import("./deskparts.js").Actor} Actor
 * @typedef {Version & Actor & {earlier?: Version[], removal?: Removal, pinned?: boolean, reactions?: {emoji: string, by: string[]}[]}} Said
 * @typedef {Actor & {at: string, how: string, days?: number, reason?: string}} Removal
 * @typedef {{id: string, name: string}} Room
 */

const [roomPage, threadPage] = [25, 500]; // messages

/** @param {Said} m */
const versionsOf = (m) => [...(m.earlier ?? []), m];

/** @param {Said} m may also be a change of the room's name, topic or description */
const isMessage = (m) => !m.kind;

/** @param {Said} m @param {number} id */
export const has = (m, id) => versionsOf(m).some((v) => v.message_id === id);

/**
 * roomHead begins the pages about a room, and returns it.
 * @param {import("./frame.js").View} view
 * @returns {Promise<Room>}
 */
export async function roomHead({ main, parts: [what, id], signal }) {
  const room = await get(at`/rooms/${id}`, { list_size: 1 }, signal);
  main.append(
    heading(
      room.name,
      (room.direct ? "A direct conversation" : "A room") + " in the category " + room.category,
      linkButton("Search in it", ["search"], { room: room.name }),
      may("hold.change") && linkButton("Put on hold", ["holds", "new"], { rooms: room.name }),
      may("log.read") && linkButton("Export for eDiscovery", ["cases"], { room: room.name }),
    ),
    purposeLine(),
    tabs("The room", [
      ["Conversation", href(["search", "room", room.id]), what === "room"],
      ["Who saw it", href(["search", "readers", room.id]), what === "readers"],
    ]),
  );
  return room;
}

/** @param {Removal} r */
const removal = (r) =>
  el(
    "p",
    { class: "fate" },
    r.how === "hidden" ? "Hidden" : badge({ expired: "Expired", replaced: "Replaced" }[r.how] ?? "Removed", "bad"),
    r.how === "expired" ? el("span", {}, `after ${count(r.days ?? 0, "day")}`) : el("span", {}, "by ", actor(r)),
    stamp(r.at),
    r.reason && el("span", {}, "Reason: ", el("q", {}, r.reason)),
  );

/** @param {{emoji: string, by: string[]}} r */
const reaction = ({ emoji, by }) =>
  el(
    "li",
    {},
    el("bdi", {}, emoji),
    el("small", {}, by.slice(0, 5).map(plain).join(", "), by.length > 5 && ` and ${number(by.length - 5)} more`),
  );

/**
 * said is drawMessage for people who may read the whole room.
 * @param {string} room its id
 * @param {Said} m
 * @param {string} words are marked
 * @param {...import("../client/base/dom.js").Child} leads
 */
export const said = (room, m, words, ...leads) =>
  drawMessage(m, { person: actor, content: (v) => content(room, v, words) }, ...leads);

/**
 * drawMessage draws a message with its versions.
 * @param {Said} m
 * @param {{person: (author: Actor) => Element, content: (v: Version) => Element}} draw
 * @param {...import("../client/base/dom.js").Child} leads
 */
export function drawMessage(m, draw, ...leads) {
  const all = versionsOf(m);
  const version = (/** @type {Version} */ v, /** @type {number} */ i) =>
    el(
      "li",
      {},
      el(
        "p",
        { class: "about" },
        v.withdrawn ? badge("Withdrawn by its author", "warn") : badge("Version " + (i + 1)),
        stamp(v.at),
        numbered(v),
      ),
      draw.content(v),
    );
  return el(
    "li",
    {},
    face(m),
    el(
      "div",
      { class: "grow" },
      el(
        "p",
        { class: "about" },
        el("strong", {}, draw.person(m)),
        stamp(all[0].at),
        all.length === 1 && numbered(m),
        ...marks(m),
        m.pinned && badge("Pinned"),
        m.reply_to && m.thread && m.reply_to !== m.thread
          ? el("small", { class: "dim" }, "Answers message " + m.reply_to)
          : null,
      ),
      all.length > 1 ? el("ol", { class: "versions", "aria-label": "Versions" }, ...all.map(version)) : draw.content(m),
      m.reactions && el("ul", { class: "chips", "aria-label": "Reactions" }, ...m.reactions.map(reaction)),
      m.removal && removal(m.removal),
      leads.some(Boolean) && el("p", { class: "leads" }, ...leads),
    ),
  );
}

/** @param {import("./frame.js").View} view */
export async function showConversation(view) {
  const { main, query, signal } = view;
  const room = await roomHead(view);
  const [id, moment, words] = [Number(query.get("id")), query.get("at") ?? "", query.get("words") ?? ""];
  const [file, thread] = [query.get("file"), query.get("thread") ?? ""];
  const hold = query.get("hold") ?? "";
  const matter = hold ? await new OpenMatter(hold, signal).read() : null;
  const size = thread ? threadPage : roomPage;
  const here = ["search", "room", room.id];
  const part = async (/** @type {object} */ where) => {
    const asked = { ...where, thread, at: moment, result_size: size };
    return /** @type {Said[]} */ ((await look(at`/rooms/${room.id}/conversation`, asked, signal)).rows);
  };
  const item = (/** @type {Said} */ m) => {
    if (m.kind) {
      return said(room.id, m, words);
    }
    const first = versionsOf(m)[0];
    const remove = async () =>
      (await removeOne(room, m.message_id, el("ol", { class: "talk" }, said(room.id, m, "")))) && reload();
    const drawn = said(
      room.id,
      m,
      words,
      may("log.read") && link("Who saw this?", ["search", "readers", room.id], { id: m.message_id }),
      link("The room at that time", here, { at: first.at, id: first.message_id }),
      may("message.remove") && (!m.removal || m.text || m.hidden) && action("Remove…", remove, { class: "plain" }),
    );
    drawn.querySelector(".about")?.append((!thread && threadLink(room.id, m, { words, at: moment, hold })) || "");
    const ids = versionsOf(m).map((v) => v.message_id);
    drawn.querySelector(".about")?.append(matter?.controls(room.id, ids) ?? "");
    return drawn;
  };
  main.append(
    form({
      fields: [{ name: "at", label: "As it was at", kind: "time" }],
      values: { at: moment },
      submit: "Show",
      inline: true,
      label: "Moment",
      run: (v) => go(here, { ...v, thread, hold }),
    }),
  );
  if (hold) {
    const back = linkButton("Back to the hold", ["holds", "hold", hold], { filter: words });
    main.append(banner("", `The marks here are those of the legal hold ${hold}.`, back));
  }
  if (moment) {
    const text = `This is the room as it was on ${spoken(moment)}. Texts that were removed since cannot be shown.`;
    main.append(banner("warn", text, linkButton("Back to today", here, { id: id || "", thread, hold })));
  }
  if (thread) {
    main.append(
      banner(
        "",
        "This is one thread of the room.",
        linkButton("Show in the conversation", here, { id: thread, at: moment, words, hold }),
      ),
    );
  }
  const past = moment && may("log.read") && card("The room then", later(settings(room, moment, signal)));
  const entries = await part(thread ? {} : { id: id || "", file });
  const all = entries.filter(isMessage);
  const items = new Map(entries.map((m) => [m, item(m)]));
  const itemOf = (/** @type {Said} */ m) => /** @type {HTMLElement} */ (items.get(m));
  const list = el("ol", { class: "talk whole", "aria-label": thread ? "Thread" : "Conversation" });
  const draw = () =>
    fill(
      list,
      ...inThreads(entries).map((e) => (Array.isArray(e) ? replyList(e[0].thread, e.map(itemOf)) : itemOf(e))),
    );
  draw();
  const turn = (/** @type {string} */ label, /** @type {boolean} */ back) =>
    further(label, async () => {
      const page = await part(back ? { before: all[0].message_id } : { after: all[all.length - 1].message_id });
      const more = page.filter(isMessage);
      page.forEach((m) => items.set(m, item(m)));
      back ? all.unshift(...more) : all.push(...more);
      back ? entries.unshift(...page) : entries.push(...page);
      draw();
      return {
        first: itemOf(page.at(back ? -1 : 0) ?? entries[back ? 0 : entries.length - 1]),
        more: more.length === size,
      };
    });
  const [earlier, newer] = [turn("Earlier messages", true), turn("Later messages", false)];
  const chosen = all.findIndex((m) => has(m, id) || versionsOf(m).some((v) => v.files?.some((f) => f.id === file)));
  earlier.hidden = thread !== "" || (chosen < 0 ? all.length : chosen) < size;
  newer.hidden = thread ? all.length < size : chosen < 0 || all.length - chosen < size;
  const talk =
    entries.length > 0
      ? el("div", { class: "stack card" }, earlier, list, newer)
      : empty("chat", moment ? "Nothing had been written yet" : "Nothing was written here");
  main.append(el("div", { class: past ? "beside" : "" }, talk, past));
  if (chosen >= 0) {
    const target = itemOf(all[chosen]);
    target.setAttribute("aria-current", "true");
    target.tabIndex = -1;
    target.focus({ preventScroll: true });
    target.scrollIntoView({ block: "center" });
  }
}

/** @param {Element[]} all are listed, the first hundred */
const names = (all) =>
  all.length > 0 &&
  el(
    "ul",
    { class: "names" },
    ...all.slice(0, 100).map((n) => el("li", {}, n)),
    all.length > 100 && el("li", {}, `and ${number(all.length - 100)} more`),
  );

/** @param {Room} room @param {string} moment @param {AbortSignal} signal */
async function settings(room, moment, signal) {
  const then = await get(at`/rooms/${room.id}/past`, { at: moment, purpose: purpose() }, signal);
  if (!then.existed) {
    return el("p", { class: "dim" }, "The room did not exist in this pool yet.");
  }
  const entry = (/** @type {any} */ l) =>
    l.kind === "user"
      ? actor({ by: l.principal, name: l.name })
      : el("bdi", {}, l.kind === "everyone" ? "Everyone" : `${l.name} (${l.kind})`);
  const having = (/** @type {string} */ role) =>
    names(then.lists.filter((/** @type {any} */ l) => l.roles.includes(role)).map(entry));
  const privacy = { open: "Open to all in its category", closed: "Members only", secret: "Members only, and secret" }[
    String(then.privacy)
  ];
  return facts([
    ["Name", el("bdi", {}, then.name)],
    ["Topic", then.topic && el("bdi", {}, then.topic)],
    ["Description", then.description && el("bdi", {}, then.description)],
    ["Category", then.category],
    [
      "Access",
      privacy + (then.type === "auditorium" ? "; only presenters post" : "") + (then.disabled ? "; disabled" : ""),
    ],
    [
      "History",
      !then.chat_history
        ? "Off"
        : then.retention_days
          ? "Kept for " + count(then.retention_days, "day")
          : "Kept for ever",
    ],
    ["Managers", having("manager") || "None"],
    ["Members", having("member") || "None"],
    ["Presenters", having("presenter")],
    ["In the room", names(then.present.map(actor)) || "Nobody"],
  ]);
}
