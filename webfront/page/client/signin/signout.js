// Signing out, at the user's request.

import { ask, Refusal } from "../server/api.js";
import { confirmSignOut } from "./confirmsignout.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat */

/** @param {Chat} chat */
export async function signOut(chat) {
  if (!(await confirmSignOut(chat.drafts.any()))) {
    return;
  }
  await chat.tellWhatWasRead();
  try {
    await ask("DELETE", "/session");
  } catch (e) {
    if (!(e instanceof Refusal) || e.status !== 401) {
      chat.conversation.tell(say("You are still signed in. Try again when the connection is back."));
      return;
    }
  }
  chat.drafts.clear();
  chat.notices.device.unsubscribe().catch(() => {}); // the pool sends nothing more anyway
  chat.end("");
}
