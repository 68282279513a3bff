// Information barriers: the list, one barrier with all that has to be decided, and its proof.

import { el, fill } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { applyButton, crossingsTable } from "./crossings.js";
import { defaultsOf } from "./described.js";
import { linkButton, stamp } from "./deskparts.js";
import { form } from "./form.js";
import { showInsiders } from "./insiders.js";
import { go, href } from "./links.js";
import {
  action,
  badge,
  banner,
  called,
  card,
  count,
  done,
  facts,
  heading,
  link,
  number,
  pagesOf,
  person,
  table,
  tabs,
} from "./parts.js";
import { change } from "./preview.js";
import { proofCard } from "./proofcard.js";
import { at, get, may, self, sentence } from "./request.js";
import { finish } from "./resource.js";
import { above, showNewWall } from "./trial.js";
import { review } from "./wallreview.js";

/**
 * @typedef {import("./frame.js").View} View
 * @typedef {{id: string, name: string}} RoomName
 * @typedef {{principal: string, kind: string, name: string, people: number, rooms: number}} Side
 */

/** @type {import("./frame.js").Page} */
export const walls = {
  path: "walls",
  title: "Information barriers",
  right: "wall.read",
  section: "Compliance",
  icon: "wall",
  async show(view) {
    const { main, parts, signal } = view;
    const [what, name] = parts;
    if (what === "new") {
      return showNewWall(view);
    }
    if (what === "wall") {
      return showWall(view, await get(at`/walls/${name}`, { brief: true }, signal));
    }
    const add = may("wall.change") && el("a", { class: "button main", href: href(["walls", "new"]) }, "New barrier");
    main.append(
      heading("Information barriers", "No room can be read by both sides, at once or one after the other.", add),
      tabs("Barriers and insiders", [
        ["All barriers", href(["walls"]), !what],
        ["Wall crossings", href(["walls", "crossings"]), what === "crossings"],
        ["Insider lists", href(["walls", "insiders"]), what === "insiders"],
      ]),
    );
    if (what === "insiders") {
      return showInsiders(view, ["walls", "insiders"]);
    }
    if (!may("wall.change")) {
      const who = "Administrators and compliance officers put up barriers and approve wall crossings.";
      main.append(banner("", `As ${self.roles.join(" and ")} you can look but not change. ${who}`));
    }
    return main.append(
      what === "crossings"
        ? crossings(await get("/crossings", {}, signal))
        : list(await get("/walls", { list_size: 1 }, signal)),
    );
  },
  about: { rooms: (room) => linkButton("Insider list", ["walls", "insiders"], { room: room.name }) },
};

/** @param {any[]} all */
const crossings = (all) => card("Wall crossings", crossingsTable(all), el("div", { class: "choices" }, applyButton()));

/** @param {Side} s */
const side = (s) =>
  el(
    "div",
    {},
    el("bdi", {}, s.name),
    " ",
    el("small", { class: "dim" }, `${count(s.people, "person")}, ${count(s.rooms, "room")}`),
  );

/** @param {any} w */
function toDo(w) {
  const waiting = w.crossings.filter((/** @type {any} */ c) => c.state === "waiting").length;
  const all = [
    (w.between.people === 0 || w.and.people === 0) && badge("A side has no people", "bad"),
    w.frozen_count > 0 && badge(count(w.frozen_count, "frozen room"), "bad"),
    w.both_count > 0 && badge(count(w.both_count, "person") + " on both sides", "bad"),
    waiting > 0 && badge(count(waiting, "wall crossing") + " to approve", "warn"),
  ].filter(Boolean);
  return el("span", { class: "marks" }, ...(all.length > 0 ? all : [badge("In force", "good")]));
}

/** @param {any[]} all */
function list(all) {
  if (all.length === 0) {
    return empty(
      "wall",
      "There are no information barriers",
      "A barrier keeps two groups of people apart, such as Banking and Research. You can try it on the past first.",
    );
  }
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Barrier", cell: (w) => el("strong", {}, link(w.wall, ["walls", "wall", w.id])) },
    { title: "Between", cell: (w) => side(w.between) },
    { title: "And", cell: (w) => side(w.and) },
    { title: "State", cell: toDo },
    { title: "Exempt rooms", cell: (w) => number(w.exempt.length), number: true },
  ];
  return table("Information barriers", columns, all);
}

/** @param {RoomName} r */
const roomLink = (r) => link(r.name, ["rooms", r.id]);

/** @param {View} view @param {any} w */
function showWall({ main, signal }, w) {
  const remove = async () => {
    const note = `${w.between.name} and ${w.and.name} can then read each other’s rooms in which they have a role, with their history.`;
    const title = `Remove the information barrier ${w.wall}?`;
    if (await change({ method: "DELETE", path: at`/walls/${w.id}`, title, verb: "Remove", note })) {
      done("The information barrier is removed.");
      go(["walls"]);
    }
  };
  const both = `They can use only the exempt rooms. Take each out of ${w.between.name} or ${w.and.name}.`;
  const parts = [
    el("a", { class: "back", href: href(["walls"]) }, "All information barriers"),
    heading(w.wall, toDo(w), may("wall.change") && action("Remove…", remove, { class: "warns" })),
    ...(w.notes ?? []).map((/** @type {string} */ note) => banner("warn", sentence(note))),
    card(
      "Sides",
      facts([
        ["Between", side(w.between)],
        ["And", side(w.and)],
        ["Put up", el("span", {}, stamp(w.set_at), " by ", el("bdi", {}, called(w.set_by)))],
      ]),
      above(w.readers),
    ),
    w.both_count > 0 &&
      card(
        "People on both sides",
        el("p", {}, both),
        pagesOf("People on both sides", [{ title: "Person", cell: named }], w.both),
      ),
    w.frozen_count > 0 && frozen(w),
    crossings(w.crossings),
    exempt(w),
    review(w.id, signal),
    proofCard(
      "Proof that it held",
      "Download the proof",
      at`/walls/${w.id}/proof`,
      defaultsOf("GET", "/walls/{wall}/proof"),
    ),
  ];
  fill(main, ...parts);
}

/** @param {{user: string, name: string}} p */
const named = (p) => person(p.user, p.name);

/** @param {any} w */
function frozen(w) {
  /** @param {RoomName[]} rooms those that the user sees, and none that was frozen since */
  const buttons = (rooms, all = false) =>
    [w.between, w.and].map((/** @type {Side} */ to, /** @type {number} */ i) => {
      const what = all ? count(rooms.length, "room") : rooms[0].name;
      const other = [w.and, w.between][i].name;
      const note = `${to.name} can then read all that ${other} has written there, and ${other} stays out. This cannot be taken back.`;
      const body = { side: to.principal, rooms: rooms.map((r) => r.id) };
      const request = {
        method: "POST",
        path: at`/walls/${w.id}/choose`,
        body,
        title: `Give ${what} to ${to.name}?`,
        verb: "Give",
        note,
      };
      const give = async () => finish(await change(request), `${to.name} has ${what}.`);
      return all
        ? action(`Give all to ${to.name}`, give)
        : action(`Give to ${to.name}`, give, { "aria-label": `Give to ${to.name}: ${what}` });
    });
  /** @param {RoomName} room */
  const exemptButton = (room) => {
    const note = "Both sides can then use the room, and read its whole history. Ending the exemption freezes it again.";
    const body = { exempt: { add: [room.id] } };
    const request = { method: "PATCH", path: at`/walls/${w.id}`, body, title: `Exempt ${room.name}?`, verb: "Exempt" };
    const run = async () => finish(await change({ ...request, note }), `${room.name} is exempt.`);
    return action("Exempt", run, { "aria-label": `Exempt: ${room.name}` });
  };
  /** @param {RoomName} room */
  const choices = (room) => el("span", { class: "marks" }, ...buttons([room]), exemptButton(room));
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Room", cell: roomLink },
    { title: "Who could read it", cell: (r) => link("Insider list", ["walls", "insiders"], { room: r.name }) },
    ...(may("wall.change") ? [{ title: "", cell: choices }] : []),
  ];
  return card(
    "Frozen rooms",
    el(
      "p",
      {},
      "They have had both sides. " +
        "Neither can enter, and nobody can write, until a room is given to one side or is exempt.",
    ),
    pagesOf("Frozen rooms", columns, w.frozen),
    may("wall.change") && w.frozen.length > 1 && el("div", { class: "choices" }, ...buttons(w.frozen, true)),
  );
}

/** @param {any} w */
function exempt(w) {
  if (!may("wall.change")) {
    return card("Exempt rooms", table("Exempt rooms", [{ title: "Room", cell: roomLink }], w.exempt, "None."));
  }
  const run = async (/** @type {Record<string, any>} */ { exempt: edits }) => {
    if (edits) {
      const note = [
        edits.add.length > 0 && "Both sides can read the whole history of an exempt room.",
        edits.remove.length > 0 && "A room that is no longer exempt is frozen.",
      ];
      const request = {
        method: "PATCH",
        path: at`/walls/${w.id}`,
        body: { exempt: edits },
        title: "Change the exempt rooms?",
        verb: "Change",
      };
      finish(await change({ ...request, note: note.filter(Boolean).join(" ") }), "The exempt rooms are saved.");
    }
  };
  const values = {
    exempt: w.exempt.map((/** @type {RoomName} */ r) => ({
      principal: r.id,
      kind: "room",
      name: r.name,
      exists: true,
    })),
  };
  /** @type {import("./fields.js").Field} */
  const field = {
    name: "exempt",
    label: "Rooms",
    kind: "edits",
    suggest: "rooms",
    help: "Both sides may use them, such as announcements to all.",
  };
  return card("Exempt rooms", form({ fields: [field], values, submit: "Save", label: "Exemptions", run }));
}
