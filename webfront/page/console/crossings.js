// Wall crossings: one person, one room, a reason, an end, and a second administrator's approval.

import { el } from "../client/base/dom.js";
import { endOf, spoken } from "./days.js";
import { stamp } from "./deskparts.js";
import { action, badge, card, link, person, plain, table } from "./parts.js";
import { change } from "./preview.js";
import { at, get, may, self, send } from "./request.js";
import { ask, finish } from "./resource.js";

/** @type {import("./fields.js").Field[]} */
const fields = [
  { name: "user", label: "Person", suggest: "users", required: true },
  { name: "room", label: "Room", suggest: "rooms", required: true },
  { name: "reason", label: "Reason", required: true, help: "The insider list of the room shows it." },
  { name: "until", label: "Until", kind: "date", required: true, help: "This day included, within a year." },
];

export function applyButton() {
  const run = (/** @type {Record<string, string>} */ { room, ...body }) =>
    send("POST", at`/rooms/${room}/crossings`, { ...body, until: endOf(body.until) });
  const intro = "It has no effect until another administrator approves it.";
  const [title, waits] = ["Apply for a wall crossing", "The wall crossing waits for its approval."];
  const apply = () => ask(title, { fields, submit: "Apply", run }, waits, el("p", {}, intro));
  return may("wall.change") && action(title + "…", apply);
}

/** @param {string} who */
const admin = (who) => el("bdi", {}, plain(who).replace(/^admin:/u, ""));

/** @param {any} c */
function decisions(c) {
  const what = `the wall crossing of ${c.name} into ${c.room_name}`;
  /** @param {string} verb @param {string} end of the path @param {object} body @param {string} note @param {string} said */
  const offer = (verb, end, body, note, said) => {
    const request = {
      method: "POST",
      path: at`/rooms/${c.room_id}/crossings/${end}`,
      body: { user: c.user, ...body },
      title: `${verb} ${what}?`,
      verb,
      note,
    };
    return action(verb + "…", async () => finish(await change(request), said), { "aria-label": `${verb} ${what}` });
  };
  if (c.state !== "waiting") {
    return [offer("End", "end", {}, "The barrier keeps them out again at once.", "The wall crossing has ended.")];
  }
  const own = c.asked_by === self.admin;
  const effect = `${c.name} can then read the whole history of the room, and write in it, until ${spoken(c.until)}. The reason: ${c.reason}`;
  const mayApprove = !own && c.user !== self.admin;
  return [
    mayApprove && offer("Approve", "approve", { revision: c.revision }, effect, "The wall crossing is approved."),
    offer(own ? "Withdraw" : "Decline", "end", {}, "The audit log keeps the application.", "The application is gone."),
  ];
}

/** @param {any[]} all */
export function crossingsTable(all) {
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    { title: "Person", cell: (c) => el("strong", {}, person(c.user, c.name)) },
    { title: "Room", cell: (c) => link(c.room_name, ["rooms", c.room_id]) },
    {
      title: "Reason",
      cell: (c) => el("div", {}, el("bdi", {}, c.reason), el("small", {}, "Applied for by ", admin(c.asked_by))),
    },
    { title: "Until", cell: (c) => stamp(c.until) },
    {
      title: "State",
      cell: (c) =>
        c.state === "waiting"
          ? el("div", {}, badge("Waits", "warn"), el("small", {}, "for a second administrator"))
          : el("div", {}, badge("Approved", "good"), el("small", {}, "by ", admin(c.approved_by))),
    },
    ...(may("wall.change")
      ? [{ title: "", cell: (/** @type {any} */ c) => el("span", { class: "marks" }, ...decisions(c)) }]
      : []),
  ];
  return table("Wall crossings", columns, all, "Nobody crosses an information barrier, and no application waits.");
}

/** @param {AbortSignal} signal */
export async function crossingsThatWait(signal) {
  /** @type {{state: string}[]} */
  const all = may("wall.read") ? await get("/crossings", {}, signal) : [];
  return all.filter((crossing) => crossing.state === "waiting");
}

/**
 * waitingCrossings returns a card with the wall crossings that wait for approval, or false if none does.
 * @param {AbortSignal} signal
 */
export async function waitingCrossings(signal) {
  const waiting = await crossingsThatWait(signal);
  return waiting.length > 0 && card("Wall crossings that wait", crossingsTable(waiting));
}
