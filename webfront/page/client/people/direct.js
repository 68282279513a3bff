// The ways to a direct conversation: the form New message, and the card behind a person's name.

import { ask, Refusal } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { accountBadge, personSummary } from "./partners.js";
import { isAccount } from "./person.js";
import { dialog, popup, renewPictures } from "../base/parts.js";
import { People } from "./people.js";
import { presenceDot } from "./presence.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

/**
 * @param {string[]} addresses of the others; none: the user's notes
 * @returns {Promise<Room>} their conversation with the user, which may be new
 */
export async function conversationWith(addresses) {
  try {
    return await ask("POST", "/direct", addresses.length > 0 ? { with: addresses } : { notes: true });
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
    if (others.length === 0 || others.length > 8) {
      fill(people.said, say("Choose 1 to 8 other people. For more, create a room."));
    } else {
      await openWith(others);
    }
  };
  const openWith = async (/** @type {string[]} */ others) => {
    try {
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
    me.archived && el("span", { class: "archived" }, say("Conversations are archived.")),
  );
  const buttons = [
    me.notes && button(say("Notes to myself"), () => openWith([])),
    button(say("Cancel"), () => view.close()),
    el("button", { type: "submit", class: "main" }, say("Open conversation")),
  ];
  const view = dialog(say("New message"), [people.view, note], buttons, { onsubmit });
}

/**
 * personCard shows who is behind a name.
 * @param {HTMLElement} name has the address as data-person
 * @param {import("../server/api.js").Me} me
 * @param {(person: import("../server/api.js").Person) => void} write
 */
export function personCard(name, me, write) {
  const named = { address: name.dataset.person ?? "", name: (name.textContent ?? "").replace(/^@/u, "") };
  const send = () => {
    view.close();
    write(named);
  };
  const isMe = named.address === me.address;
  const mayWrite = isMe ? me.notes : me.direct && isAccount(named);
  const action = mayWrite && button(isMe ? say("Notes to myself") : say("Send a message"), send, { class: "main" });
  const dot = isAccount(named) && presenceDot(named.address, "labelled");
  const summary = personSummary(named, dot, action);
  const view = popup(name, named.name, summary);
  const showProfile = (/** @type {import("../server/api.js").Profile} */ person) => {
    renewPictures(person);
    summary.children[1].replaceWith(personSummary(person, accountBadge(person) ?? dot).children[1]);
    keepInWindow(view);
  };
  if (isAccount(named)) {
    ask("GET", "/people/" + encodeURIComponent(named.address)).then(showProfile, () => {}); // the name is enough
  }
}

/** @param {HTMLElement} card has grown */
function keepInWindow(card) {
  const { top, left, width, height } = card.getBoundingClientRect();
  card.style.top = Math.max(8, Math.min(top, innerHeight - height - 8)) + "px";
  card.style.left = Math.max(8, Math.min(left, innerWidth - width - 8)) + "px";
}
