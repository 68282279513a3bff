// Links to the organisation's other pools. Each has its own accounts and rooms.

import { el } from "../base/dom.js";
import { say } from "../languages/words.js";

/** @typedef {{name: string, url: string}} Pool */

/** @param {Pool[]} [pools] */
export function otherPools(pools = []) {
  return (
    pools.length > 0 &&
    el(
      "section",
      { class: "choices pools", "aria-label": say("Other pools") },
      el("small", {}, say("Other pools")),
      ...pools.map((p) => el("a", { href: p.url, dir: "auto" }, p.name)),
    )
  );
}
