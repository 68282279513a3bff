// What the page shows when it starts without a network: the messages that wait to be sent, and the drafts. The device
// keeps no other messages. worker.js keeps this module with all that it imports.

import { el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { iconButton, sure } from "../base/parts.js";
import { Drafts, roomOf } from "../writing/drafts.js";
import { say } from "../languages/words.js";

/** @param {string} user who was signed in when the server last answered */
export function showOffline(user) {
  if (document.querySelector("main.offline")) {
    return;
  }
  const drafts = new Drafts(user, String);
  const title = el("h1", { tabindex: "-1" }, say("No connection"));
  const status = el("p", { role: "status", class: "dim" }, say("The server cannot be reached. Trying again…"));
  const kept = el("section");
  const show = () => {
    const names = drafts.rooms();
    const row = (/** @type {string} */ key, /** @type {string} */ text) => {
      const room = el("strong", { dir: "auto" }, names.get(roomOf(key)));
      return el("li", {}, el("div", { class: "grow" }, room, el("p", { dir: "auto" }, text)));
    };
    const unsent = drafts.unsent().map((m) => {
      const words = [m.title, m.text, ...(m.files ?? []).map((file) => file.name)].join(" ").trim();
      const line = row(m.room, m.withdraws ? say("Deleting…") : words);
      line.append(iconButton("trash", say("Do not send"), () => takeBack(m.key)));
      return line;
    });
    const begun = drafts.begun("draft ").map((key) => row(key, drafts.get(key)));
    fill(
      kept,
      ...part(say("Waiting to be sent"), unsent),
      ...part(say("Drafts"), begun),
      el("p", { class: "dim" }, say("The messages are shown when the connection is back.")),
    );
  };
  const takeBack = async (/** @type {string} */ key) => {
    if (await sure(say("Delete this message?"), say("Delete"), { danger: true })) {
      drafts.answered(key);
      show();
      title.focus();
    }
  };
  show();
  fill(document.body, el("main", { class: "signin offline" }, el("header", {}, icon("globe"), title, status), kept));
}

/** @param {string} heading @param {Element[]} rows */
const part = (heading, rows) => (rows.length > 0 ? [el("h2", {}, heading), el("ul", { class: "rows" }, ...rows)] : []);
