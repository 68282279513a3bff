// The dialog that leads to the messages of a day. It follows a link to the first of them, as a search result does.

import { ask, roomPath } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { popup, toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @param {number} daysAgo @returns the beginning of that day, in the user's time zone */
function startOfDay(daysAgo) {
  const now = new Date();
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo);
}

/** @param {Date} time @returns its day in the user's time zone, as a date field has it */
function fieldValue(time) {
  const parts = [time.getFullYear(), time.getMonth() + 1, time.getDate()];
  return parts.map((n) => String(n).padStart(2, "0")).join("-");
}

/**
 * jumpToDate lets the user choose a day, and shows the room from there.
 * @param {string} room @param {Element} anchor of the dialog @param {Date} [shown] the day that the field begins with
 */
export function jumpToDate(room, anchor, shown = new Date()) {
  const problem = el("p", { role: "alert", class: "said" });
  const jump = async (/** @type {Date} */ from, exact = false) => {
    try {
      /** @type {{messages: import("../server/api.js").Message[]}} */
      const { messages } = await ask("GET", `${roomPath(room)}/posts?at=${from.toISOString()}`);
      if (messages.length === 0) {
        fill(problem, say("No messages found."));
      } else if (view.open) {
        view.close();
        follow(`#${room}/${messages[0].id}`);
        if (exact && fieldValue(new Date(messages[0].at)) !== fieldValue(from)) {
          toast(say("That day has no messages."));
        }
      }
    } catch (e) {
      fill(problem, /** @type {Error} */ (e).message);
    }
  };
  const range = { min: "1970-01-02", max: fieldValue(new Date()), value: fieldValue(shown) };
  const day = el("input", { type: "date", required: true, class: "grow", "aria-label": say("Day"), ...range });
  const onsubmit = (/** @type {Event} */ e) => {
    e.preventDefault();
    jump(new Date(day.value + "T00:00"), true);
  };
  /** @param {string} name @param {() => unknown} run */
  const choice = (name, run) => button(name, run, { class: "entry" });
  const view = popup(
    anchor,
    say("Jump to a date"),
    el("p", { class: "jump-title", "aria-hidden": "true" }, say("Jump to a date")),
    choice(say("Today"), () => jump(startOfDay(0), true)),
    choice(say("Yesterday"), () => jump(startOfDay(1), true)),
    choice(say("A week ago"), () => jump(startOfDay(7))),
    choice(say("30 days ago"), () => jump(startOfDay(30))),
    choice(say("The beginning"), () => jump(new Date(0))),
    el("form", { class: "choices jump", onsubmit }, day, el("button", { type: "submit", class: "main" }, say("Jump"))),
    problem,
  );
}

/**
 * jumpToImported shows the copy of a message from another product. Without one that the user may read, it opens the
 * original.
 * @param {string} room @param {string} time of the message @param {string} original its address in that product
 */
export async function jumpToImported(room, time, original) {
  /** @type {{messages: import("../server/api.js").Message[]} | null} */
  const answer = await ask("GET", `${roomPath(room)}/posts?at=${time}`).catch(() => null);
  const nearest = answer?.messages[0];
  if (nearest && Date.parse(nearest.at) === Date.parse(time)) {
    follow(`#${room}/${nearest.id}`);
  } else {
    open(original, "_blank", "noopener,noreferrer");
  }
}

/** @param {string} address in the page. The browser does not tell of a move to the address that it has. */
function follow(address) {
  if (location.hash === address) {
    dispatchEvent(new HashChangeEvent("hashchange"));
  } else {
    location.hash = address;
  }
}
