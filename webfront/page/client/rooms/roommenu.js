// What the header of a room offers for the user's list: join, favourite, mute, leave.

import { button } from "../base/dom.js";
import { iconButton, toast } from "../base/parts.js";
import { muted } from "../reading/unread.js";
import { onDemand } from "../shell/ondemand.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room @typedef {import("../reading/marks.js").Marks} Marks */

/** @param {Marks} marks @param {Room} room */
export function listButton(marks, room) {
  if (room.visitor) {
    return (
      (room.may_enter || Boolean(room.manager)) &&
      button(say("Join"), () => marks.set(room.id, { joined: true }), { class: "main" })
    );
  }
  const toggle = () => marks.set(room.id, { favourite: !room.followed });
  return iconButton("star", say("Favourite"), toggle, { class: "favourite", "aria-pressed": String(room.followed) });
}

const noticeShownFor = 10_000; // milliseconds

/**
 * leaveRoom takes a room out of the user's list. That changes no role, which the user may expect.
 * @param {Marks} marks @param {Room} room
 */
export async function leaveRoom(marks, room) {
  const left = await marks.leave(room.id);
  if (left?.member && !left.direct && !left.everybody) {
    toast(
      say("{0} is no longer in your list, but you stay a member. A manager can remove you.", left.name),
      noticeShownFor,
    );
  }
  return left;
}

/** @param {Marks} marks @param {Room} room @returns {import("../base/parts.js").Item[]} */
export function listItems(marks, room) {
  if (room.visitor) {
    return [];
  }
  return [
    {
      name: say("Favourite"),
      icon: "star",
      checked: room.followed,
      run: () => marks.set(room.id, { favourite: !room.followed }),
    },
    {
      name: say("Mute"),
      icon: "muted",
      checked: muted(room),
      run: () => marks.set(room.id, { notify: muted(room) ? "" : "none" }),
    },
    { name: say("Mark as read"), icon: "check", run: () => marks.readAll([room]) },
    {
      name: room.direct ? say("Close conversation") : say("Leave room"),
      icon: "leave",
      run: () => leaveRoom(marks, room),
    },
  ];
}

/** @param {string} room @param {Element} anchor of the dialog @param {Date} [shown] the day that it begins with */
export function chooseDate(room, anchor, shown) {
  onDemand(import("../messages/jump.js"), ({ jumpToDate }) => jumpToDate(room, anchor, shown));
}

/** @param {Room} room @param {Element} anchor of the dialog @returns {import("../base/parts.js").Item} */
export function jumpItem(room, anchor) {
  const run = () => chooseDate(room.id, anchor);
  return room.history && room.may_enter && { name: say("Jump to a date"), icon: "clock", run };
}
