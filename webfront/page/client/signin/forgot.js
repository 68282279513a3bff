// "Forgot password": asks the server to send a link by mail.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { dialog } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @param {boolean} byMail the pool can send links @param {string} typed into the form for signing in */
export function forgotPassword(byMail, typed) {
  const title = say("Forgot password");
  const close = button(say("Close"), () => view.close());
  const address = el("input", { id: "forgotten", value: typed, dir: "ltr", autocomplete: "username", required: true });
  const label = el("label", { for: "forgotten" }, say("Account or mail address"));
  const field = el("div", { class: "field", hidden: !byMail }, label, address);
  const said = el("p", { role: "status" }, !byMail && say("Ask an administrator for a link to choose a new password."));
  const send = el("button", { type: "submit", class: "main", hidden: !byMail }, say("Send a link"));
  const onsubmit = async () => {
    try {
      await ask("POST", "/session/forgot", { address: address.value });
      fill(said, say("If this account exists and has a mail address, a mail is on its way."));
      field.hidden = true;
      send.hidden = true;
      close.focus();
    } catch (e) {
      fill(said, e instanceof Error ? e.message : "");
    }
  };
  const view = dialog(title, [field, said], [close, send], { onsubmit });
}
