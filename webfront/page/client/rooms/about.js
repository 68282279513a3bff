// The tab of the panel that tells what a room is about, who belongs to it, and who is there.

import { ask, roomPath } from "../server/api.js";
import { setupButtons } from "../messages/dividers.js";
import { el, renew } from "../base/dom.js";
import { roomKind } from "./header.js";
import { accountBadge, hasLeft, leftBadge, onlyPartner, partnerStatus, personSummary } from "../people/partners.js";
import { initials } from "../base/parts.js";
import { avatar } from "../people/presence.js";
import { drawn } from "../markup/spans.js";
import { compare, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("./membercounts.js").MemberCounts} MemberCounts
 * @typedef {(field: import("../messages/dividers.js").Field) => void} SetUp opens the room's settings at a field
 * @typedef {import("../server/api.js").Person & {manager?: boolean, presenter?: boolean}} Member
 * @typedef {{room: Room, members: Member[], total: number, everybody?: boolean} & Partial<Record<"topic" |
 *   "description", import("../server/api.js").Span[]>>} About
 */

/** @param {string} id of a room @param {string} [find] a part of a name @returns {Promise<About | null>} */
export const aboutRoom = (id, find = "") =>
  ask("GET", roomPath(id) + "/members?" + new URLSearchParams({ find })).catch(() => null);

/** @param {Member} p @param {Room} room */
function row(p, room) {
  const role = p.manager ? say("Manager") : p.presenter && say("Presenter");
  const name = el(
    "button",
    { type: "button", class: "plain cut", dir: "auto", title: p.address, "data-person": p.address },
    p.name,
  );
  if (hasLeft(room, p)) {
    return el("li", {}, initials(p, "small"), name, leftBadge());
  }
  return el("li", {}, avatar(p, "small"), name, accountBadge(p), role && el("span", { class: "badge" }, role));
}

/** @param {Room} room a direct conversation @param {Member} me @returns its other person, or else all its people */
function participants(room, me) {
  const partner = onlyPartner(room);
  if (partner) {
    return personSummary(room.partner ?? partner, partnerStatus(room, partner));
  }
  return el("ul", { class: "rows" }, ...[...(room.with ?? []), me].map((p) => row(p, room)));
}

/** @param {string} title @param {string | undefined} text @param {import("../server/api.js").Span[]} [spans] */
const passage = (title, text, spans) =>
  text
    ? [
        el("h3", {}, title),
        el("p", { dir: "auto" }, ...drawn(/** @type {import("../server/api.js").Message} */ ({ text, spans }))),
      ]
    : [];

/**
 * @param {import("../shell/state.js").State} state @param {Room} room @param {SetUp} setUp @param {MemberCounts} counts
 * @returns {import("../shell/panel.js").Content}
 */
function open(state, room, setUp, counts) {
  const [texts, people] = [el("div"), el("div")];
  const box = el("input", {
    "aria-label": say("Find a member"),
    placeholder: say("Find a member"),
    autocomplete: "off",
    dir: "auto",
    hidden: true,
  });
  /** @type {About | null} */
  let about = null;
  let asked = "";
  let timer = 0;
  const draw = () => {
    const spans = (/** @type {"topic" | "description"} */ of) =>
      about && about.room[of] === room[of] ? about[of] : undefined;
    const kind = room.direct
      ? say("Only these people take part.")
      : [roomKind(room), room.category].filter(Boolean).join(" · ");
    const said = [
      ...passage(say("Topic"), room.topic, spans("topic")),
      ...passage(say("Description"), room.description, spans("description")),
    ];
    const members = about?.members ?? [];
    const total = room.everybody && !box.value ? say("Everybody") : (about?.total ?? 0);
    const heading = room.may_enter || room.manager ? say("Members: {0}", total) : say("Managers");
    const title = about && !room.direct && el("h3", {}, heading);
    const notice = say("What is said here is archived. Deleting a message does not change that.");
    const kept = room.archived ? [el("p", { class: "dim archived" }, notice)] : [];
    const setup = [setupButtons(room, setUp) ?? []].flat();
    renew(texts, el("p", { class: "dim" }, kind), ...kept, ...said, ...setup, ...(title ? [title] : []));
    if (room.direct) {
      renew(people, participants(room, state.me));
      return;
    }
    const here = state.people.get(room.id) ?? new Map();
    const others = box.value ? [] : [...here.values()].filter((p) => !members.some((m) => m.address === p.address));
    const parts = [
      el("ul", { class: "rows" }, ...members.map((p) => row(p, room))),
      about &&
        about.total > members.length &&
        el("p", { class: "dim" }, say("Not shown: {0}", about.total - members.length)),
      about?.everybody && el("p", { class: "dim" }, say("Everybody in the organisation is a member too.")),
      others.length > 0 && el("h3", {}, say("Also here")),
      el("ul", { class: "rows" }, ...others.sort((a, b) => compare(a.name, b.name)).map((p) => row(p, room))),
    ];
    renew(people, ...parts.flatMap((part) => part || []));
  };
  const update = async () => {
    draw();
    const question = [room.topic, room.description, room.revision, room.visitor, box.value].join("\n");
    if (question !== asked) {
      asked = question;
      const answer = await aboutRoom(room.id, box.value);
      about = asked === question ? answer : about;
      if (about && !box.value && about.room.may_enter) {
        counts.set(about.room, about.total);
      }
      box.hidden &&= (about?.total ?? 0) <= 10;
      draw();
    }
  };
  box.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(update, 200);
  });
  update();
  return { view: el("div", { class: "members" }, texts, box, people), update, close: () => clearTimeout(timer) };
}

/**
 * @param {import("../shell/state.js").State} state @param {SetUp} setUp @param {MemberCounts} counts
 * @returns {import("../shell/panel.js").Tab}
 */
export const aboutTab = (state, setUp, counts) => ({
  icon: "users",
  name: say("People"),
  count: (room) => (room.everybody ? say("Everybody") : onlyPartner(room) ? 0 : counts.of(room)),
  open: (room) => open(state, room, setUp, counts),
});
