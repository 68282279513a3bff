// Notices when reminders become due, which the server does not tell. A notification says nothing of the message, so it
// reveals nothing if the message is erased later.

import { isPaused } from "./remindertimes.js";

const checkEvery = 1000; // milliseconds. One long timer would be late after the device has slept

/** @param {import("../shell/chat.js").Chat} chat whose reminders are watched until its sign-in ends */
export function watchReminders(chat) {
  let known = "";
  const timer = setInterval(() => {
    const { dueReminders } = chat.state;
    if (chat.listeners.signal.aborted) {
      clearInterval(timer);
    } else if (JSON.stringify(dueReminders) !== known) {
      known = JSON.stringify(dueReminders);
      chat.draw();
      notify(chat, Date.parse(dueReminders.at(-1)?.at ?? ""));
    }
  }, checkEvery);
}

/**
 * notify tells of each reminder once in this browser, however many tabs it has and however often they load.
 * @param {import("../shell/chat.js").Chat} chat @param {number} latest the time of a due reminder; NaN: none is due
 */
function notify({ state, drafts, notices }, latest) {
  if (!latest) {
    notices.closeReminder();
  } else if (latest > Number(drafts.read("reminded"))) {
    drafts.write("reminded", String(latest));
    if (!isPaused(state.me.preferences ?? {}, new Date())) {
      notices.remind(latest);
    }
  }
}
