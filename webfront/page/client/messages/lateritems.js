// The entries Save for later, Remind me and Forward in the menu of a message.

import { onDemand } from "../shell/ondemand.js";
import { changeSaved, entryOf } from "./saved.js";
import { say } from "../languages/words.js";

/**
 * laterItems offers them only in a room with history, because the message must be read again later.
 * @param {import("../shell/chat.js").Chat} chat @param {import("../server/api.js").Room} room
 * @param {import("../server/api.js").Message} m @returns {import("../base/parts.js").Item[]}
 */
export function laterItems(chat, room, m) {
  const { state } = chat;
  const saved = { room: room.id, message: m.id };
  const kept = room.history && !m.erased && !m.withdrawn;
  const forward = () => onDemand(import("./forward.js"), ({ showForwardForm }) => showForwardForm(chat, saved));
  const remind = () =>
    onDemand(import("../reminders/reminderform.js"), ({ showReminderForm }) => showReminderForm(state, saved));
  return [
    entryOf(state.me.preferences?.saved, saved)
      ? { name: say("Remove from saved"), icon: "bookmark", run: () => changeSaved("unsave", saved) }
      : kept && { name: say("Save for later"), icon: "bookmark", run: () => changeSaved("save", saved) },
    kept && { name: say("Remind me"), icon: "clock", run: remind },
    kept && { name: say("Forward"), icon: "forward", run: forward },
  ];
}
