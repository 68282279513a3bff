// A view of the main area: the colleagues whom the user may know of.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { accountBadge } from "./partners.js";
import { avatar } from "./presence.js";
import { reloadWhenConnected } from "../server/retry.js";
import { statusView } from "./userstatus.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat @typedef {import("../server/api.js").Profile} Profile */

const pause = 200; // milliseconds after the last letter

/** @param {Chat} chat @returns {import("../shell/frame.js").View} */
export function directoryView(chat) {
  const label = say("Name or address");
  const box = el("input", { class: "grow", "aria-label": label, placeholder: label, autocomplete: "off", dir: "auto" });
  const status = el("p", { role: "status", class: "dim" });
  const rows = el("ul", { class: "rows" });
  const more = button(say("More"), () => load(rows.children.length), { hidden: true });
  let newestRequest = 0;
  let timer = 0;
  const load = async (/** @type {number} */ skip) => {
    const request = ++newestRequest;
    const query = new URLSearchParams({ find: box.value.replace(/^\s*@/u, ""), skip: String(skip) });
    const found = await ask("GET", "/directory?" + query).catch((e) => e);
    if (request !== newestRequest) {
      return;
    }
    if (found instanceof Error) {
      fill(status, found.message);
      reloadWhenConnected(found, status, () => request === newestRequest && load(skip));
      return;
    }
    const added = found.people.map((/** @type {Profile} */ person) => personRow(chat, person));
    fill(rows, ...[...rows.children].slice(0, skip), ...added);
    fill(status, rows.children.length === 0 && say("Nobody has this name."));
    more.hidden = !found.more;
    if (skip > 0) {
      added[0]?.querySelector("button").focus();
    }
  };
  box.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => load(0), pause);
  });
  load(0);
  const view = el("div", { class: "browse directory" }, el("div", { class: "choices" }, box), status, rows, more);
  return { title: say("Directory"), icon: "users", view, close: () => clearTimeout(timer) };
}

/** @param {Chat} chat @param {Profile} person */
function personRow(chat, person) {
  const { me } = chat.state;
  const name = el(
    "button",
    { type: "button", class: "plain cut", dir: "auto", "data-person": person.address },
    person.name,
  );
  const about = el(
    "div",
    { class: "grow" },
    name,
    el("small", { class: "cut" }, person.title && el("bdi", {}, person.title), person.title && " · ", person.address),
    person.status && el("span", { class: "cut" }, statusView(person)),
  );
  const attributes = { "aria-label": say("Message to {0}", person.name) };
  const write =
    me.direct && person.address !== me.address && button(say("Message"), () => chat.writeTo(person), attributes);
  return el("li", {}, avatar(person), about, accountBadge(person), write);
}
