// Why the server refuses something, for people who chat. Its own texts are for administrators and programs too: many have ids and limits
// in bytes.

import { say } from "../languages/words.js";

/** @typedef {{code?: string, rule?: string, detail?: string, cause?: string, subject?: string}} Problem */

export const askForLink = () =>
  say("Your sign-in cannot be confirmed. Ask an administrator for a link to set up a second factor.");

/**
 * known returns the reasons by rule (docs/reference/rules.md), by code (chat.Code), and by the text of the server.
 * @returns {Record<string, string>}
 */
const known = () => {
  const left = say("You are no longer in this room.");
  const places = say("You may not create rooms in this category.");
  const change = say("Your password has expired. Change it on your computer first.");
  return {
    G4: say("Guests can talk only to people who share a room with them."),
    G5: say("Your access as a guest has ended."),
    I4: say("This code or passkey answer was used before. Each works once."),
    I6: say("Your organisation requires a second factor."),
    I8: say("Sign in again to change your second factors."),
    I9: say("To chat, accept the notice of monitoring."),
    R1: left,
    R2: places,
    R4: say("Only managers of the room can change it."),
    R5: left,
    R6: say("You may not write in this room."),
    R7: say("This room is disabled."),
    R10: places,
    R12: say("This name is taken. Choose another one."),
    R15: say("You may not use this chat. Ask an administrator."),
    R16: say("This message can no longer be edited or deleted."),
    R20: say("Your organisation does not allow this direct conversation."),
    R18: say("You cannot react to this message. It is gone, or has too many reactions."),
    R19: say("The pin cannot be changed. The message is gone, or the room has too many pins."),
    R23: say("This room is archived") + ".",
    V2: say("This text is too long."),
    V3: say("There is no such room."),
    V5: left,
    V6: say("Files cannot be shared in this room."),
    W1: left,
    W2: say("Frozen by an information barrier until compliance decides") + ".",
    W3: say("An information barrier keeps these people apart."),
    corrupt: say("The server has a fault. Ask an administrator."),
    internal: say("The server has a fault. Ask an administrator."),
    not_archived: say("Nobody can write in this room at the moment. Try again later."),
    not_joined: left,
    too_fast: say("That was too much at once. Wait a moment."),
    "you cannot choose this name yourself; if it is yours, ask an administrator to enter it":
      say("You cannot choose this name yourself. If it is yours, ask an administrator to enter it."),
    "a name needs letters, and can also have digits, spaces, full stops, commas, hyphens and apostrophes":
      say("Write your name in letters, without symbols or brackets."),
    "only an administrator can change your name": say("Only an administrator can change your name."),
    "too many names were tried: try again in an hour": say("Too many names were tried. Try again in an hour."),
    "nobody has this name": say("Nobody has this name."),
    "sign in first": say("You have been signed out."),
    "the address or the password is wrong": say("The address or the password is wrong."),
    "an account from the directory needs the directory's password":
      say("An account from the directory needs the directory's password."),
    "an account that has used single sign-on must sign in that way":
      say("If you have used single sign-on before, sign in that way."),
    "the directory says that the account is locked": say("Your account is locked. Try again later, or ask an administrator."),
    "the directory says that the password has expired": change,
    "the directory says that the password must be changed first": change,
    "the password cannot be checked, because the directory does not answer: try again later":
      say("Your password cannot be checked, because the directory does not answer. Try again later."),
    "the code is wrong": say("The code is wrong. If that happens again, check the clock of your device."),
    "this sign-in has expired: sign in again": say("This sign-in has expired. Cancel, and sign in again."),
    "this link is for another account": say("This link is for another account."),
    "your account uses single sign-on: sign in that way to set up your first second factor":
      say("Sign in with single sign-on to set up your first second factor."),
    "this password is too common: choose another one":
      say("This password is too common. Choose another one, such as several unrelated words."),
    "this password is the user's name or address: choose another one":
      say("Your name or address is too easy to guess. Choose another password."),
    "this link has been used or has expired":
      say("This link has been used or has expired. Ask an administrator for a new one."),
    "your sign-in cannot be confirmed: ask an administrator for a link to set up a second factor": askForLink(),
    "the current password is wrong": say("The current password is wrong."),
    "there is no such file": say("This file no longer exists."),
    "there is no such room": say("There is no such room."),
  };
};

/**
 * withoutRules leaves out rule numbers such as "(rule R23)", which the API for administrators has in its texts.
 * @param {string} text
 */
export const withoutRules = (text) => text.replace(/ \(rule [A-Z]\d+\)/gu, "");

/**
 * reason returns why a request was refused. What it does not know, it says in the words of the server.
 * @param {Problem} problem
 */
export function reason({ code = "", rule = "", detail = "", cause = "", subject = "" }) {
  // The subject is the notice of the content policy.
  if (cause === "content_warning") {
    return subject || say("This text may break a rule of your organisation.");
  }
  if (cause === "content_blocked" && detail.includes("this file, because")) {
    return subject || say("Your organisation allows only files whose contents it can check.");
  }
  if (cause === "content_blocked" && detail.endsWith("this file")) {
    return subject || say("Your organisation does not allow the contents of this file.");
  }
  if (cause === "content_blocked") {
    return subject || say("Your organisation does not allow this text.");
  }
  if (rule === "I5") {
    return say("Too many wrong codes. Try again in {0} seconds.", /\d+/u.exec(detail)?.[0] ?? "");
  }
  const all = known();
  const text = withoutRules(detail);
  const clauses = text.split("; ").map((clause) => all[clause]);
  const translated = all[text] ?? (clauses.every(Boolean) ? clauses.join(" ") : (all[rule] ?? all[code]));
  return translated ?? text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/u.test(text) ? "" : ".");
}
