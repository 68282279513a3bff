// The public keys with which recipients check exports and reports.

import { el } from "../client/base/dom.js";
import { spoken } from "./days.js";
import { banner, card } from "./parts.js";
import { get } from "./request.js";

/**
 * @typedef {object} Key
 * @property {string} key
 * @property {string} state
 * @property {string} [fingerprint]
 * @property {string} [replaced_at]
 * @property {string} [reason]
 * @property {boolean} [signed_next]
 */

/**
 * usedKeys returns the keys that have ever signed, the newest first, and says which exports each of them checks.
 * @param {Key[]} all in the order of their use
 */
export function usedKeys(all) {
  const used = all.filter((k) => k.state !== "ready");
  const describe = (/** @type {Key} */ key, /** @type {number} */ i) => {
    const since = used[i - 1]?.replaced_at;
    // An export leads from an earlier key to its own only through keys that have signed their successors.
    const until = used.slice(i).find((k) => !k.signed_next || k.state === "revoked")?.replaced_at;
    const period = [since && `since ${spoken(since)}`, until && `before ${spoken(until)}`].filter(Boolean);
    return { ...key, checks: period.length > 0 ? `exports made ${period.join(" and ")}` : "all exports" };
  };
  return used.map(describe).reverse();
}

/** @param {ReturnType<typeof usedKeys>[0]} key @param {boolean} several */
function keyView({ key, state, fingerprint, reason, checks }, several) {
  const current = state === "signs";
  const hash = key.split("+")[1];
  const file = {
    class: "button",
    href: "data:application/octet-stream," + encodeURIComponent(key + "\n"),
    download: current ? "pool.vkey" : `pool-${hash}.vkey`,
  };
  return [
    several && el("h3", {}, current ? "The current key" : "An earlier key"),
    several && el("p", {}, `It checks ${checks}.`, reason && ` Why it was ${state}: ${reason}.`),
    state === "revoked" &&
      banner("warn", "This key is revoked, so others may be able to sign with it. Make its exports again if you can."),
    el("p", { class: "dim" }, el("code", {}, key)),
    fingerprint && el("p", { class: "dim" }, "Fingerprint: ", el("code", {}, fingerprint)),
    el("div", { class: "choices" }, el("a", file, current ? "Download the key" : `Download the key ${hash}`)),
  ];
}

/** @param {AbortSignal} signal */
export async function signingKeys(signal) {
  const keys = usedKeys(await get("/keys", {}, signal));
  const several = keys.length > 1;
  const about = keys.some((k) => k.state === "signs")
    ? el(
        "p",
        {},
        "Whoever gets an export checks it with parley-verify and a public key. " +
          "Hand the key over by another way than the export, and best before it: " +
          "whoever can forge an export can also forge a key that comes with it.",
      )
    : banner("warn", "This pool has no key to sign with, so it cannot make eDiscovery exports.");
  return card(
    several ? "The keys for the check" : "The key for the check",
    el("div", { class: "stack" }, about, ...keys.flatMap((key) => keyView(key, several))),
  );
}
