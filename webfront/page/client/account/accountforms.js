// The forms of the user's own account: password, theme, language and sign-ins. They are loaded on demand.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { dialog, toast } from "../base/parts.js";
import { choices, form, prefer, why } from "./forms.js";
import { confirmStopping } from "../signin/confirmsignout.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../shell/chat.js").Chat} Chat
 * @typedef {{id: string, door: string, since: string, address?: string, client?: string, room?: string,
 *   current?: boolean, stops?: string[]}} SignIn
 */

/** @param {Chat} chat @param {(me: import("../server/api.js").Me) => unknown} wear shows the theme */
export function appearance({ state }, wear) {
  const { theme = "", language = "" } = state.me.preferences ?? {};
  const usual = say("As this device");
  const themes = choices(say("Theme"), "theme", { "": usual, light: say("Light"), dark: say("Dark") }, theme);
  const languages = choices(
    say("Language"),
    "language",
    { "": usual, en: "English", de: "Deutsch", ar: "العربية" },
    language,
  );
  languages.view.querySelectorAll("input").forEach((i) => i.value && i.parentElement?.setAttribute("lang", i.value));
  form(say("Theme and language"), [themes.view, languages.view], async () => {
    await prefer(state, { theme: themes.value(), language: languages.value() });
    wear(state.me);
    if (languages.value() !== language) {
      location.reload();
    }
  });
}

/** @param {Chat} chat */
export function changePassword(chat) {
  const { me } = chat.state;
  const elsewhere =
    me.directory &&
    say("You sign in with the password of the directory {0}. Change it on your computer.", me.directory);
  if (!me.password) {
    const text =
      elsewhere || say("Your account has no password here. An administrator can send you a link to choose one.");
    const view = dialog(say("Change password"), [el("p", {}, text)], [button(say("Close"), () => view.close())]);
    return;
  }
  const labels = [say("Current password"), say("New password"), say("Repeat the password")];
  const inputs = labels.map((_, i) =>
    el("input", {
      id: "password" + i,
      type: "password",
      required: true,
      minlength: i && 8,
      autocomplete: i ? "new-password" : "current-password",
    }),
  );
  const body = [
    elsewhere &&
      el("p", { class: "banner" }, elsewhere, " ", say("This form changes the separate password that you have here.")),
    el("input", { hidden: true, autocomplete: "username", value: me.address }), // for password managers
    ...inputs.map((input, i) => el("div", { class: "field" }, el("label", { for: input.id }, labels[i]), input)),
    el(
      "p",
      { class: "dim" },
      say("Your other devices are signed out. Your device passwords and the tokens of your bots end."),
    ),
  ];
  form(say("Change password"), body, async () => {
    const [old, first, second] = inputs;
    if (first.value !== second.value) {
      second.select();
      throw new Error(say("The two passwords are different."));
    }
    const changed = ask("PUT", "/me/password", { old: old.value, new: first.value });
    chat.renewing = changed.catch(() => old.select());
    await changed.catch((e) => e.rule === "I3" || Promise.reject(e)); // the new sign-in asks for the second factor
    toast(say("Your password is changed."));
    chat.notices.start().catch(() => {});
  });
}

/**
 * client names a browser and its system, or else returns what the program calls itself.
 * @param {string} agent
 */
function client(agent) {
  const first = (/** @type {string} */ all) => all.split(" ").find((pair) => agent.includes(pair.split("=")[0]));
  const names = [
    "Edg=Edge OPR=Opera Firefox FxiOS=Firefox CriOS=Chrome Chrome Safari",
    "Android iPhone iPad Windows Mac=macOS CrOS=ChromeOS Linux",
  ];
  const known = agent.startsWith("Mozilla/") ? names.flatMap((all) => first(all)?.split("=").at(-1) ?? []) : [];
  return known.join(", ") || agent;
}

export function signIns() {
  const list = el("ul", { class: "rows" });
  const said = el("p", { role: "alert", class: "said" });
  /** @type {SignIn[]} */
  let all = [];
  const end = async (/** @type {SignIn[]} */ which) => {
    try {
      for (const { id } of which) {
        await ask("DELETE", "/me/sign-ins/" + id);
      }
      all = (await ask("GET", "/me/sign-ins")).sign_ins;
      fill(list, ...all.map(row));
      fill(said);
      others.hidden = all.length < 2;
      close.focus();
    } catch (e) {
      fill(said, why(e));
    }
  };
  const row = (/** @type {SignIn} */ s) => {
    const bot = s.room ? say("Bot in {0}", s.room) : say("Bot");
    const special = { bot, device: say("Device password: {0}", s.client ?? "") }[s.door];
    const name = special ?? (client(s.client ?? "") || say("Unknown program"));
    const since = new Date(s.since).toLocaleString(locales, { dateStyle: "medium", timeStyle: "short" });
    const more = el(
      "small",
      { id: "since" + s.id },
      el("bdi", {}, since),
      s.address && " · ",
      el("bdi", {}, s.address),
    );
    const endIfConfirmed = async () => (await confirmStopping(s.stops ?? [])) && end([s]);
    const action = s.current
      ? el("span", { class: "badge main" }, say("This browser"))
      : button(say("End"), endIfConfirmed, { "aria-label": say("End") + ": " + name, "aria-describedby": more.id });
    return el(
      "li",
      {},
      icon(s.door === "bot" ? "bot" : "device"),
      el("span", { class: "grow" }, el("strong", {}, el("bdi", {}, name)), more),
      action,
    );
  };
  const others = button(say("End all others"), () => end(all.filter((s) => !s.current)), { hidden: true });
  const close = button(say("Close"), () => view.close(), { class: "main" });
  const note = el("p", { class: "dim" }, say("If you do not know one of them, change your password."));
  const view = dialog(say("Sign-ins"), [note, list, said], [others, close], { class: "signins" });
  end([]);
}
