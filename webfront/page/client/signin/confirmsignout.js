// The question before a sign-out that stops SIP devices or loses drafts.

import { ask } from "../server/api.js";
import { el } from "../base/dom.js";
import { sure } from "../base/parts.js";
import { say } from "../languages/words.js";

/**
 * confirmSignOut reports whether this browser should sign out. It asks only if something would be lost.
 * @param {boolean} [hasDrafts]
 */
export async function confirmSignOut(hasDrafts = false) {
  /** @type {import("./signin.js").Offer | null} */
  const offer = await ask("GET", "/session", undefined, { patience: 5000 }).catch(() => null);
  const devices = offer?.sign_out_stops ?? []; // a failure must not keep the user from signing out
  if (!hasDrafts && devices.length === 0) {
    return true;
  }
  const question = hasDrafts ? say("Some messages are not sent yet and will be lost. Sign out?") : say("Sign out?");
  return sure(question, say("Sign out"), { detail: stopped(devices), danger: true });
}

/**
 * confirmStopping reports whether another sign-in should end, although that stops some devices.
 * @param {string[]} devices their names
 */
export async function confirmStopping(devices) {
  return devices.length === 0 || sure(say("End this sign-in?"), say("End"), { detail: stopped(devices), danger: true });
}

/** @param {string[]} devices their names */
function stopped(devices) {
  const lines = devices.flatMap((name) => [el("br"), el("bdi", {}, name)]);
  const warning = say("These devices will stop working until you sign in again with single sign-on:");
  return devices.length > 0 ? el("span", {}, warning, ...lines) : null;
}
