// Opens the forms in which users choose what they are told of. Their code is loaded on demand.

import { onDemand } from "../shell/ondemand.js";

/** @typedef {import("../shell/chat.js").Chat} Chat */

/** @param {Chat} chat */
export const chooseNotifications = (chat) =>
  onDemand(import("./notificationforms.js"), (forms) => forms.chooseNotifications(chat));

/** @param {Chat} chat @param {import("../server/api.js").Room} room */
export const roomNotifications = (chat, room) =>
  onDemand(import("./notificationforms.js"), (forms) => forms.roomNotifications(chat, room));
