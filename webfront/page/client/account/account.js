// The items of the menu Account, and the look of the page that the user has chosen.

import { toast } from "../base/parts.js";
import { prefer, why } from "./forms.js";
import { onDemand } from "../shell/ondemand.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat */

/**
 * wear gives the page the user's theme and density. The browser keeps theme and language for the next sign-in.
 * @param {import("../server/api.js").Me} me
 * @returns whether the page must be loaded again, for another language
 */
export function wear({ preferences: { theme = "", language = "", compact = false } = {} }) {
  const before = localStorage.getItem("parley language") ?? "";
  document.documentElement.dataset.theme = theme;
  document.documentElement.classList.toggle("compact", compact);
  try {
    localStorage.setItem("parley theme", theme);
    localStorage.setItem("parley language", language);
  } catch {
    return false; // the storage is full
  }
  return before !== language;
}

/** @param {Chat} chat @returns {import("../base/parts.js").Item} */
export function compactItem({ state, list }) {
  const checked = Boolean(state.me.preferences?.compact);
  const run = async () => {
    await prefer(state, { compact: !checked }).catch((e) => toast(why(e)));
    wear(state.me);
    list.show();
  };
  return { name: say("Compact"), icon: "menu", checked, run };
}

/** @param {(module: typeof import("./accountforms.js")) => unknown} use */
const withForms = (use) => onDemand(import("./accountforms.js"), use);

function openFactors() {
  onDemand(import("../signin/factors.js"), ({ manageFactors }) => manageFactors());
}

/** @param {Chat} chat */
function openDevicePasswords(chat) {
  onDemand(import("./devicepasswords.js"), ({ makeDevicePassword }) => makeDevicePassword(chat));
}

/** @param {Chat} chat */
function openDoNotDisturb({ state }) {
  onDemand(import("../notifications/donotdisturb.js"), ({ chooseDoNotDisturb }) => chooseDoNotDisturb(state));
}

/** @param {Chat} chat @returns {import("../base/parts.js").Item[]} */
const passwordItems = (chat) =>
  chat.state.me.single_sign_on || (chat.offer.provider_only && !chat.state.me.guest)
    ? []
    : [{ name: say("Change password"), icon: "key", run: () => withForms((forms) => forms.changePassword(chat)) }];

/** @param {Chat} chat @returns {import("../base/parts.js").Item[]} */
const devicePasswordItems = (chat) =>
  chat.offer.no_sip || chat.state.me.guest
    ? []
    : [{ name: say("Device passwords"), icon: "key", run: () => openDevicePasswords(chat) }];

/** @param {Chat} chat @returns {import("../base/parts.js").Item[]} */
export const accountItems = (chat) => [
  { name: say("Do not disturb"), icon: "muted", run: () => openDoNotDisturb(chat) },
  { name: say("Theme and language"), icon: "sun", run: () => withForms((forms) => forms.appearance(chat, wear)) },
  compactItem(chat),
  ...passwordItems(chat),
  { name: say("Second factor"), icon: "shield", run: openFactors },
  ...devicePasswordItems(chat),
  { name: say("Sign-ins"), icon: "device", run: () => withForms((forms) => forms.signIns()) },
];
