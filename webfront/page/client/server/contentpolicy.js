// Texts that a content policy warns of or blocks. Only the user's own choice overrides a warning.

import { ask, Refusal } from "./api.js";
import { button, el } from "../base/dom.js";
import { dialog } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {"warning" | "block"} PolicyStop */

/**
 * policyStop returns how a content policy has stopped a request, if that is why the request has failed.
 * @param {unknown} error
 * @returns {PolicyStop | undefined}
 */
export function policyStop(error) {
  const cause = error instanceof Refusal && error.cause;
  if (cause === "content_warning") {
    return "warning";
  }
  return cause === "content_blocked" ? "block" : undefined;
}

/** @param {string} path @returns the path of the same request, with which it overrides a warning */
export const overriding = (path) => path + (path.includes("?") ? "&" : "?") + "send_anyway=true";

/**
 * confirmWarning reports whether the user sends a text anyway. Edit has the focus, so a second Enter does not send.
 * @param {string} notice
 * @returns {Promise<boolean>}
 */
export function confirmWarning(notice) {
  const buttons = [
    button(say("Send anyway"), () => view.close("send")),
    button(say("Edit"), () => view.close(), { class: "main", autofocus: true }),
  ];
  const view = dialog(say("Check your text"), [el("p", { dir: "auto" }, notice)], buttons);
  return new Promise((done) => view.addEventListener("close", () => done(view.returnValue === "send")));
}

/**
 * sendForm sends what the user has written in a form, and lets the user choose after a warning. If the user wants to
 * edit the text, it throws the warning, so that the form stays open and shows it.
 * @param {string} method @param {string} path @param {object} body
 */
export async function sendForm(method, path, body) {
  try {
    return await ask(method, path, body);
  } catch (error) {
    if (error instanceof Refusal && policyStop(error) === "warning" && (await confirmWarning(error.message))) {
      return ask(method, overriding(path), body);
    }
    throw error;
  }
}
