// What the menu of a room offers beside the user's list: adding colleagues, and archiving the room.

import { ask, roomPath } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { failed } from "../reading/marks.js";
import { dialog, sure } from "../base/parts.js";
import { People } from "../people/people.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat @typedef {import("../server/api.js").Room} Room */

/** @param {Chat} chat @param {Room} room is open */
function addColleagues(chat, room) {
  const people = new People(say("People"), say("Add people"), [], { but: chat.state.me.address });
  const onsubmit = async () => {
    if (!(await people.settle())) {
      return;
    }
    try {
      chat.took(await ask("POST", roomPath(room.id) + "/members", { people: people.addresses }));
      view.close();
    } catch (e) {
      fill(people.said, e instanceof Error ? e.message : "");
    }
  };
  const buttons = [
    button(say("Cancel"), () => view.close()),
    el("button", { type: "submit", class: "main" }, say("Add")),
  ];
  const view = dialog(say("Add people to {0}", room.name), [people.view], buttons, { onsubmit });
}

/** @param {Chat} chat @param {Room} room is archived, or reopened if it is */
async function toggleArchived(chat, room) {
  const detail = say("Nobody can write in it any more. Its messages can still be read and found.");
  if (room.read_only || (await sure(say("Archive {0}?", room.name), say("Archive room"), { detail }))) {
    await ask("PATCH", roomPath(room.id), { read_only: !room.read_only }).then((now) => chat.took(now), failed);
  }
}

/** @param {Chat} chat @param {Room} room @returns {import("../base/parts.js").Item[]} */
export function roomActions(chat, room) {
  const archive = room.read_only ? say("Reopen room") : say("Archive room");
  return [
    room.may_add && { name: say("Add people"), icon: "users", run: () => addColleagues(chat, room) },
    room.manager && { name: archive, icon: "archive", run: () => toggleArchived(chat, room) },
  ];
}
