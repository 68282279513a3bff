// Notices when reminders become due, which the server does not tell. A notification says nothing of the message, so it
// reveals nothing if the message is erased later.

import { isPaused } from "./remindertimes.js";
import { say } from "../languages/words.js";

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
      notify(chat, Date.parse(dueReminders.at(-1)?.at ?? "")).catch(() => {}); // the side bar shows it anyway
    }
  }, checkEvery);
}

/**
 * notify tells of each reminder once in this browser, however many tabs it has and however often they load.
 * @param {import("../shell/chat.js").Chat} chat @param {number} latest the time of a due reminder; NaN: none is due
 */
async function notify({ state, drafts, notices }, latest) {
  const { device } = notices;
  if (!latest) {
    (await shownReminders(device)).forEach((notice) => device.close(notice));
    return;
  }
  if (latest <= Number(drafts.read("reminded"))) {
    return;
  }
  drafts.write("reminded", String(latest));
  if (isPaused(state.me.preferences ?? {}, new Date())) {
    return;
  }
  if (notices.hasSound) {
    notices.playSound();
  }
  const wasPushed = (await shownReminders(device)).some(({ data }) => data.reminder >= latest);
  if (notices.on && !wasPushed) {
    const body = say("Reminder: a saved message is waiting for you.");
    await device.show(location.hostname, body, { room: "", message: 0, reminder: latest }, true);
  }
}

/** @param {import("../notifications/device.js").Device} device */
async function shownReminders(device) {
  await device.worker(); // it has the notifications of pushes
  return (await device.shown()).filter(({ data }) => data.reminder);
}
