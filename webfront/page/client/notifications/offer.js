// The line in the side bar that offers notifications.

import { permission } from "./device.js";
import { button, el } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { iconButton, toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat */

const unasked = () => permission() !== "denied" && !localStorage.getItem("parley offered");

export function offerAnswered() {
  localStorage.setItem("parley offered", "yes");
  document.querySelector("nav .offer")?.remove();
}

/**
 * offerNotifications returns a line for the side bar, until the user has answered it in this browser.
 * @param {Chat} chat
 */
export function offerNotifications(chat) {
  if (chat.notices.on || !unasked()) {
    return "";
  }
  const end = () => {
    offerAnswered();
    /** @type {HTMLElement | null} */ (document.querySelector(".account > button"))?.focus();
  };
  const accept = () => {
    end();
    chat.notices.turn(true).then(toast, (e) => toast(e.message));
  };
  const yes = button(say("Turn on notifications"), accept, { class: "entry" });
  yes.prepend(icon("bell"));
  return el("div", { class: "offer" }, yes, iconButton("close", say("Not now"), end, { class: "plain" }));
}
