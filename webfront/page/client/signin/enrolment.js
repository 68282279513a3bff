// Enrolling a first second factor before the chat starts: the pool requires it, or the user has followed a link.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { manageFactors } from "./factors.js";
import { say } from "../languages/words.js";

/**
 * enrolFirst returns when the user has a factor, has signed out, or has declined a factor that is not required.
 * @param {import("../server/api.js").Me} me
 * @param {string} link the secret of an administrator's link, or empty
 */
export function enrolFirst(me, link) {
  const rule = me.guest ? say("Guests need a second factor here.") : say("Your organisation requires a second factor.");
  const why = me.must_enrol ? rule : "";
  return new Promise((done) => {
    const open = async () => {
      if ((await manageFactors(why, link)) || !me.must_enrol) {
        done(null);
      }
    };
    const title = el("h1", {}, say("Second factor"));
    const header = el("header", {}, el("span", { class: "logo" }), title, el("p", { class: "dim" }, me.address));
    const setUp = button(say("Set up a second factor"), open, { class: "main" });
    const signOut = button(say("Sign out"), () => ask("DELETE", "/session").then(done, done));
    fill(document.body, el("main", { class: "signin" }, header, el("p", {}, why), setUp, signOut));
    open();
  });
}
