// The form that a link from an administrator leads to: the user chooses a password, and is signed in.

import { ask, Refusal } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { askName } from "./ownname.js";
import { say } from "../languages/words.js";

/**
 * followLink returns when the password is set, or the link is refused.
 * @param {string} link its secret
 * @returns {Promise<string>} why the link does not work, for the sign-in
 */
export async function followLink(link) {
  const why = (/** @type {unknown} */ e) =>
    e instanceof Refusal && e.status === 404
      ? say("This link has been used or has expired. Ask an administrator for a new one.")
      : e instanceof Error
        ? e.message
        : "";
  try {
    await choose(link, await ask("POST", "/session/link", { link }), why);
    return "";
  } catch (e) {
    return why(e);
  } finally {
    history.replaceState(null, "", location.pathname);
  }
}

/**
 * @param {string} link @param {import("../server/api.js").Person & {nameless?: boolean}} user
 * @param {(e: unknown) => string} why
 */
function choose(link, user, why) {
  const field = (/** @type {string} */ label, /** @type {HTMLInputElement} */ input) =>
    el("div", { class: "field" }, el("label", { for: input.id }, label), input);
  const [first, second] = ["password", "again"].map((id) =>
    el("input", { id, type: "password", autocomplete: "new-password", required: true, minlength: 8 }),
  );
  const said = el("p", { role: "alert", class: "said" });
  const go = el("button", { type: "submit", class: "main" }, say("Save and sign in"));
  return new Promise((done) => {
    const onsubmit = (/** @type {SubmitEvent} */ e) => {
      e.preventDefault();
      if (first.value !== second.value) {
        fill(said, say("The two passwords are different."));
        second.select();
        return;
      }
      go.disabled = true;
      ask("POST", "/session/link", { link, password: first.value }).then(done, (error) => {
        if (error.rule === "I3") {
          done(null); // the password is set, and the sign-in asks for the second factor
          return;
        }
        fill(said, why(error));
        go.disabled = false;
      });
    };
    const address = el("input", {
      id: "address",
      value: user.address,
      readonly: true,
      autocomplete: "username",
      dir: "ltr",
    });
    const name = user.nameless ? askName(user.address) : undefined;
    const form = el(
      "form",
      { onsubmit },
      field(say("Address"), address),
      name?.view,
      field(say("New password"), first),
      field(say("Repeat the password"), second),
      said,
      go,
    );
    const header = el("header", {}, el("span", { class: "logo" }), el("h1", {}, say("Choose your password")));
    fill(document.body, el("main", { class: "signin" }, header, form));
    (name?.input ?? first).focus();
  });
}
