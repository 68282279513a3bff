// The organisation's notice of monitoring, which the user accepts before the chat starts.

import { actFor, ask } from "../server/api.js";
import { confirmSignOut } from "./confirmsignout.js";
import { button, el, fill } from "../base/dom.js";
import { Drafts } from "../writing/drafts.js";
import { say } from "../languages/words.js";

/**
 * acceptNotice returns when the user has accepted the notice or has signed out, or when the notice has changed.
 * @param {import("../server/api.js").Me} me
 */
export async function acceptNotice(me) {
  const notice = await fetchNotice();
  if (!notice.text || notice.accepted) {
    return;
  }
  actFor(me.address); // if somebody else signs in in another tab, this tab cannot accept for them
  await new Promise((done) => {
    const said = el("p", { role: "alert", class: "said" });
    /** @param {import("../server/api.js").Refusal} e 401: the sign-in has ended; 409: the notice has changed */
    const refused = (e) => ([401, 409].includes(e.status) ? done(null) : fill(said, e.message));
    const sendAcceptance = () => ask("PUT", "/me/notice", { version: notice.version }).then(done, refused);
    const accept = button(say("Accept"), sendAcceptance, { class: "main" });
    const signOut = button(say("Sign out"), () => decline(me).then((signedOut) => signedOut && done(null), refused));
    const title = el("h1", { tabindex: -1 }, say("Notice of monitoring"));
    const header = el("header", {}, el("span", { class: "logo" }), title, el("p", { class: "dim" }, me.address));
    const text = el("div", { class: "notice-text" }, notice.text);
    const why = [say("To chat, accept the notice of monitoring."), say("Your acceptance is recorded.")];
    const hint = el("p", { class: "dim" }, why.join(" "));
    document.title = "(!) " + say("Notice of monitoring"); // a tab in the background shows that it gets no messages
    fill(document.body, el("main", { class: "signin monitoring" }, header, text, hint, said, accept, signOut));
    title.focus(); // not the button: the user may be typing a message, and Enter would accept
  });
  actFor("");
}

/**
 * decline signs out, unless the user cancels. As in the chat, that deletes the drafts from the device.
 * @param {import("../server/api.js").Me} me
 */
async function decline(me) {
  const drafts = new Drafts(me.address, () => "");
  if (!(await confirmSignOut(drafts.any()))) {
    return false;
  }
  await ask("DELETE", "/session");
  drafts.clear();
  return true;
}

/** @returns {Promise<{text?: string, version?: number, accepted?: boolean}>} after a pause, nothing if that fails */
async function fetchNotice() {
  try {
    return await ask("GET", "/me/notice");
  } catch {
    return new Promise((done) => setTimeout(done, 1000, {}));
  }
}
