// The ways to a direct conversation: the form New message, and the card behind a person's name.

import { ask, Refusal } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { personSummary } from "./partners.js";
import { dialog, popup } from "../base/parts.js";
import { People } from "./people.js";
import { presenceDot } from "./presence.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

/** @param {string[]} addresses of the others @returns {Promise<Room>} their conversation with the user, which may be new */
export async function conversationWith(addresses) {
  try {
    return await ask("POST", "/direct", { with: addresses });
  } catch (e) {
    const who = e instanceof Refusal && ["R15", "R20"].includes(e.rule) && e.principal.replace(/^sip:/u, "");
    throw who && addresses.includes(who) ? new Error(say("You cannot write to {0} directly.", who)) : e;
  }
}

/** @param {import("../server/api.js").Me} me @param {(r: Room) => void} open */
export function newMessage(me, open) {
  const people = new People(say("To"), say("Add people"), [], { but: me.address });
  const onsubmit = async () => {
    if (!(await people.settle())) {
      return;
    }
    const others = people.addresses.filter((address) => address !== me.address);
    try {
      if (others.length === 0 || others.length > 8) {
        throw new Error(say("Choose 1 to 8 other people. For more, create a room."));
      }
      const room = await conversationWith(others);
      view.close();
      open(room);
    } catch (e) {
      fill(people.said, e instanceof Error ? e.message : "");
    }
  };
  const note = el(
    "p",
    { class: "dim" },
    say("Only these people take part."),
    " ",
    me.archived && say("Conversations are archived."),
  );
  const buttons = [
    button(say("Cancel"), () => view.close()),
    el("button", { type: "submit", class: "main" }, say("Open conversation")),
  ];
  const view = dialog(say("New message"), [people.view, note], buttons, { onsubmit });
}

/**
 * personCard shows who is behind a name.
 * @param {HTMLElement} name has the address as data-person
 * @param {import("../server/api.js").Me} me
 * @param {(addresses: string[]) => void} write
 */
export function personCard(name, me, write) {
  const p = { address: name.dataset.person ?? "", name: (name.textContent ?? "").replace(/^@/u, "") };
  const send = () => {
    view.close();
    write([p.address]);
  };
  const status = p.address.includes("@") && presenceDot(p.address, "labelled");
  const action =
    me.direct &&
    p.address !== me.address &&
    p.address.includes("@") &&
    button(say("Send a message"), send, { class: "main" });
  const view = popup(name, p.name, personSummary(p, status, action));
}
