// How a room looks in the side bar.

import { el, fill, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { say } from "../languages/words.js";
import { onlyPartner } from "../people/partners.js";
import { avatar } from "../people/presence.js";
import { muted } from "../reading/unread.js";
import { roomIcon } from "./header.js";
import { countBadge, countWords } from "./listsection.js";

/**
 * updateLink changes a link in place. In a busy room, a new element would lose the focus, or a click that has begun.
 * @param {Element} shown @param {Element} fresh
 */
export function updateLink(shown, fresh) {
  shown.getAttributeNames().forEach((name) => fresh.hasAttribute(name) || shown.removeAttribute(name));
  [...fresh.attributes].forEach(({ name, value }) => shown.setAttribute(name, value));
  const replace = fresh.querySelector(".avatar") ? fill : renew; // a new dot adds its status to the description
  replace(shown, ...fresh.children);
}

/**
 * @param {import("../server/api.js").Room} r
 * @param {import("../reading/summary.js").Counts &
 *   Record<"current" | "failed" | "draft" | "invited" | "personal" | "left", boolean>} has
 */
export function roomLink(r, { current, failed, draft, invited, personal, left, ...counts }) {
  const partner = onlyPartner(r);
  const state = r.disabled ? say("Disabled") : (left && say("Has left")) || (invited && personal && say("Invited"));
  const badge = state || (r.with?.some((p) => p.guest) && say("Guest"));
  const words = [
    badge || (invited && say("Invited")),
    muted(r) && say("muted"),
    failed && say("not sent"),
    draft && say("draft"),
    ...countWords(counts),
  ];
  const description = words.filter(Boolean).join(", ");
  return el(
    "a",
    {
      href: "#" + r.id,
      title: r.description,
      class: ["entry", counts.unread > 0 && "unread", muted(r) && "muted"].filter(Boolean).join(" "),
      "aria-current": current && "page",
      "aria-label": r.name,
      "aria-description": description || null,
      "data-description": description, // a dot of presence adds its status
    },
    partner ? avatar(partner, "small") : roomIcon(r),
    el("span", { class: "name cut", dir: "auto" }, r.name),
    badge && el("span", { class: "badge", "data-text": badge }),
    (failed || draft || muted(r)) && icon(failed ? "alert" : draft ? "edit" : "muted"),
    invited && !badge && counts.unread === 0 && el("span", { class: "invited-dot", title: say("Invited") }),
    countBadge(counts),
  );
}
