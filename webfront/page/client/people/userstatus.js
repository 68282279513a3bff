// The status that people write into their profile, such as a holiday. No event tells of its end.

import { el } from "../base/dom.js";
import { locales, say } from "../languages/words.js";

/** @typedef {{status?: string, status_until?: string}} WithStatus */

const checkEvery = 1000; // milliseconds; one long timer would be late after the device has slept
let timer = 0;

/** @param {string | null | undefined} until */
const hasPassed = (until) => Date.parse(until ?? "") <= Date.now();

/** @param {WithStatus} person @returns the status, or "" if it has ended */
export const currentStatus = ({ status = "", status_until }) => (hasPassed(status_until) ? "" : status);

function removeEnded() {
  const timed = document.querySelectorAll(".userstatus[data-until]");
  timed.forEach((view) => hasPassed(view.getAttribute("data-until")) && view.remove());
  timer = timed.length > 0 ? setTimeout(removeEnded, checkEvery) : 0;
}

/** @param {WithStatus} [person] @returns an element that leaves the page when the status ends, or null */
export function statusView(person = {}) {
  const [status, until] = [currentStatus(person), person.status_until];
  if (!status) {
    return null;
  }
  const end = until && new Date(until).toLocaleString(locales, { dateStyle: "medium", timeStyle: "short" });
  const title = end ? status + " · " + say("Until {0}", end) : status;
  if (timer === 0) {
    timer = setTimeout(removeEnded, checkEvery);
  }
  return el("span", { class: "userstatus", title, "data-until": until }, el("bdi", {}, status));
}
