// The entries of the side bar that never scroll, so that a sign of everything urgent is always in view.

import { el, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { say } from "../languages/words.js";
import { topicFeedAddress } from "../topicfeeds/naming.js";
import { countBadge } from "./listsection.js";

/**
 * @typedef {{href: string, name: string, sign: import("../base/icons.js").Icon}} Place a view of the main area
 * @typedef {Place & {key: "allUnread" | "mentions" | "important" | "threads" | "saved", short?: string}} Inbox
 *   short: the caption of its tile; without one it is an icon in the header
 */

/** @param {Place} place */
export const iconLink = ({ href, name, sign }) =>
  el("a", { class: "button icon", href, title: name }, icon(sign), el("span", { class: "unseen" }, name));

/** @param {Place} place @param {string} short */
function tile({ href, name, sign }, short) {
  // Somebody who controls the page by voice says the word on the screen.
  const label = name.toLowerCase().includes(short.toLowerCase()) ? name : `${short}: ${name}`;
  const caption = el("span", { class: "caption", "data-text": short }, el("span", { class: "unseen" }, name));
  return el("a", { class: "entry", href, title: name, "aria-label": label }, icon(sign), caption);
}

export class Inboxes {
  /** @type {Inbox[]} */
  places = [
    { key: "allUnread", href: "#/unread", sign: "inbox", name: say("All unread"), short: say("Unread") },
    { key: "mentions", href: "#/mentions", sign: "at", name: say("Mentions"), short: say("Mentions") },
    {
      key: "important",
      href: topicFeedAddress("important"),
      sign: "alert",
      name: say("High importance"),
      short: say("Important"),
    },
    { key: "threads", href: "#/threads", sign: "chat", name: say("Threads"), short: say("Threads") },
    { key: "saved", href: "#/saved", sign: "bookmark", name: say("Saved messages") },
  ];
  #links = this.places.map((place) => (place.short ? tile(place, place.short) : iconLink(place)));
  icons = this.#links.filter((_, i) => !this.places[i].short);
  view = el("div", { class: "inboxes" }, ...this.#links.filter((link) => !this.icons.includes(link)));

  /** @param {ReturnType<typeof import("../reading/summary.js").summarize>} summary */
  show(summary) {
    this.places.forEach(({ key, href }, i) => {
      const [link, counts] = [this.#links[i], summary[key]];
      const words = [counts.unread > 0 && say("{0} unread", counts.unread)];
      if (key === "allUnread" && counts.urgent > 0) {
        words.push(say("{0} urgent", counts.urgent));
      }
      link.ariaCurrent = href === location.hash ? "page" : null;
      link.classList.toggle("unread", counts.unread > 0);
      link.setAttribute("aria-description", words.filter(Boolean).join(", "));
      renew(link, link.children[0], link.children[1], countBadge(counts));
    });
  }
}
