// Giving a new manager to rooms that nobody can manage.

import { el } from "../client/base/dom.js";
import { formDialog } from "./form.js";
import { parse, reload } from "./links.js";
import { count, done, inform, number, plain, table } from "./parts.js";
import { change } from "./preview.js";
import { at, get, Problem, self, send, some } from "./request.js";
import { finish } from "./resource.js";

/** @typedef {{id: string, name: string, managed: boolean}} Room */

/** @type {import("./fields.js").Field[]} */
const managerFields = [
  { name: "manager", label: "New manager", suggest: "users", required: true },
  {
    name: "member",
    label: "Also a member",
    kind: "switch",
    help: "A manager who is no member cannot read a private or secret room.",
  },
];

/** mostRooms is how many rooms one dialog offers. */
const mostRooms = 200;

/** @param {string} manager as it was typed */
async function checkManager(manager) {
  const account = await get(at`/users/${manager}`);
  if (!account.may_chat) {
    const detail = `${plain(account.user)} is disabled or kept out by a policy, and so cannot manage a room`;
    throw new Problem({ detail, field: "manager" });
  }
}

/**
 * @param {Room} room @param {Record<string, any>} values of the manager's fields
 * @returns {Promise<Room | false>} false if the user has cancelled
 */
function addManager(room, { manager, member }) {
  const body = { managers: { add: [manager] }, ...(member && { members: { add: [manager] } }) };
  const title = `Take over ${room.name}?`;
  return change({ method: "PATCH", path: at`/rooms/${room.id}`, body, title, verb: "Take over" });
}

/** @param {Room} room */
export async function takeOver(room) {
  const run = async (/** @type {Record<string, any>} */ values) => {
    await checkManager(values.manager);
    return addManager(room, values);
  };
  const trial = send("PATCH", at`/rooms/${room.id}`, { managers: { add: [self.admin] } }, { what_if: true });
  const values = { manager: (await trial.catch(() => false)) ? plain(self.admin) : "" };
  const after = await formDialog("Take over " + room.name, { fields: managerFields, values, submit: "Take over", run });
  finish(after, after?.managed ? "The room has a manager again." : "Saved, but still nobody can manage the room.");
}

/**
 * addManagerToAll goes on after a room that refuses the manager.
 * @param {Room[]} rooms @param {Record<string, any>} values of the form
 */
async function addManagerToAll(rooms, values) {
  const chosen = rooms.filter((room) => values[room.id]);
  if (chosen.length === 0) {
    throw new Problem({ detail: "choose at least one room" });
  }
  await checkManager(values.manager);
  const failures = [];
  for (const room of chosen) {
    const cause = await addManager(room, values).then(
      (after) => (after ? !after.managed && "Saved, but still nobody can manage it." : "You have cancelled."),
      (error) => error.message || "It waits for an approval.",
    );
    if (cause) {
      failures.push({ room, cause });
    }
  }
  return { taken: chosen.length - failures.length, failures };
}

/** takeOverListed offers the rooms without a manager among those that the filters of the list find. */
export async function takeOverListed() {
  const filters = Object.fromEntries(parse(location.hash).query);
  const query = { ...filters, managed: false, direct: false, list_size: 1, result_size: mostRooms };
  const { rows: rooms, total } = await some("/rooms", query);
  if (rooms.length === 0) {
    await inform("Nothing to take over", el("p", {}, "Each room of this list has a manager."));
    return;
  }
  /** @type {import("./fields.js").Field[]} */
  const switches = rooms.map((room) => ({ name: room.id, label: room.name, kind: "switch" }));
  const rest = total > rooms.length ? ` The first ${number(rooms.length)} are shown.` : "";
  const outcome = await formDialog(
    "Take over rooms",
    {
      fields: [...managerFields, el("h2", {}, "Rooms"), ...switches],
      values: Object.fromEntries(rooms.map((room) => [room.id, true])),
      submit: "Take over",
      run: (values) => addManagerToAll(rooms, values),
    },
    el("p", {}, `Nobody can manage ${count(total, "room")} of this list.${rest}`),
  );
  if (!outcome) {
    return;
  }
  reload();
  const success = `Taken over: ${count(outcome.taken, "room")}.`;
  if (outcome.failures.length === 0) {
    done(success);
    return;
  }
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Room", cell: (failure) => el("bdi", {}, failure.room.name) },
    { title: "Why not", cell: (failure) => failure.cause },
  ];
  const title = "Some rooms still have no manager";
  await inform(title, el("p", {}, success), table("Rooms that were not taken over", columns, outcome.failures));
}
