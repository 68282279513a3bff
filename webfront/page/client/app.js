// The start of the page: sign in, then chat.

import { wear } from "./account.js";
import { Chat, restored } from "./chat.js";
import { followLink } from "./firstpassword.js";
import { offer, signIn } from "./signin.js";
import { speak } from "./words.js";

document.documentElement.dataset.theme = localStorage.getItem("parley theme") ?? "";
await speak();
addEventListener("hashchange", () => location.hash.startsWith("#password=") && location.reload());

for (let why = await followLink(), last = ""; ; ) {
  const afterRestore = why === restored;
  const how = await offer();
  const mine = !last || how.me?.address === last; // otherwise somebody else has signed in, in another tab
  const me = mine && how.me || await signIn(how, afterRestore ? "" : why, !last); // who has signed out is not signed in again unasked
  if (wear(me)) {
    location.reload();
    break;
  }
  last = me.address;
  why = await new Chat(me, how).run(afterRestore);
}
