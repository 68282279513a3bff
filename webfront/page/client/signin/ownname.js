// The name that a newcomer enters with the first password. It is saved after the sign-in, which may need a second
// factor, so a refused name costs neither the password nor the link.

import { sendForm } from "../server/contentpolicy.js";
import { button, el, fill } from "../base/dom.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Me} Me */

/** @type {{address: string, field: ReturnType<typeof nameField>} | undefined} */
let asked;

export function nameField() {
  const hint = el("small", { id: "ownname-hint" }, say("Optional. Afterwards, only an administrator can change it."));
  const attributes = { dir: "auto", maxlength: 100, autocomplete: "name", "aria-describedby": hint.id };
  const input = el("input", { id: "ownname", ...attributes });
  return { input, view: el("div", { class: "field" }, el("label", { for: input.id }, say("Your name")), input, hint) };
}

/** @param {string} address of an account @returns the field whose text saveAskedName saves */
export function askName(address) {
  asked = { address, field: nameField() };
  return asked.field;
}

/**
 * saveAskedName returns the user with the new name. After a refusal it lets the user correct the name or skip it.
 * @param {Me} me
 * @returns {Promise<Me>}
 */
export async function saveAskedName(me) {
  const field = asked?.address === me.address && asked.field;
  asked = undefined;
  if (!field) {
    return me;
  }
  while (field.input.value.trim()) {
    try {
      return await sendForm("PATCH", "/me/profile", { name: field.input.value });
    } catch (error) {
      await askAgain(field, error instanceof Error ? error.message : String(error));
    }
  }
  return me;
}

/** @param {ReturnType<typeof nameField>} field is empty afterwards if the user skips it @param {string} why */
function askAgain({ input, view }, why) {
  return new Promise((done) => {
    const onsubmit = (/** @type {SubmitEvent} */ e) => {
      e.preventDefault();
      done(null);
    };
    const skip = button(say("Continue without a name"), () => {
      input.value = "";
      done(null);
    });
    const said = el("p", { role: "alert", class: "said" }, why);
    const save = el("button", { type: "submit", class: "main" }, say("Save"));
    const header = el("header", {}, el("span", { class: "logo" }), el("h1", {}, say("Your password is saved")));
    fill(document.body, el("main", { class: "signin" }, header, el("form", { onsubmit }, view, said, save, skip)));
    input.focus();
  });
}
