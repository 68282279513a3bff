// The start of the page: sign in, then chat.

import { wear } from "./account/account.js";
import { Chat } from "./shell/chat.js";
import { Connection } from "./server/connection.js";
import { markTab } from "./shell/frame.js";
import { linkedPlace } from "./shell/navigation.js";
import { offer, signIn } from "./signin/signin.js";
import { reportLanguage } from "./account/maillanguage.js";
import { saveAskedName } from "./signin/ownname.js";
import { restored } from "./shell/streamevents.js";
import { speak } from "./languages/words.js";

document.documentElement.dataset.theme = localStorage.getItem("parley theme") ?? "";
await speak();
addEventListener("hashchange", () => /^#(?:password|enrol)=/u.test(location.hash) && location.reload());

// The secret of an enrolment link leaves the address, and waits in the tab while the user signs in at the provider.
const linkKey = "parley enrolment link";
if (location.hash.startsWith("#enrol=")) {
  sessionStorage.setItem(linkKey, location.hash.slice("#enrol=".length));
  history.replaceState(null, "", location.pathname);
}

// Without a network the page shows the unsent texts of this user, but not once the user is known to be signed out.
const signedInKey = "parley signed in";
const showOffline = async () =>
  (await import("./offline/offline.js")).showOffline(localStorage.getItem(signedInKey) ?? "");

const passwordLink = /^#password=(.+)/u.exec(location.hash)?.[1];
const linkProblem = passwordLink ? await (await import("./signin/firstpassword.js")).followLink(passwordLink) : "";

/** @type {Chat | undefined} */
let chat;
for (let why = linkProblem, last = ""; ; ) {
  const afterRestore = why === restored;
  const how = await offer(showOffline);
  if (!how.me) {
    localStorage.removeItem(signedInKey);
  }
  const mine = !last || how.me?.address === last; // otherwise somebody else has signed in, in another tab
  if (chat && why && !how.me) {
    markTab("•"); // otherwise a tab in the background looks as if all were read
    chat.notices.signedOut();
  }
  // Who has signed out is not signed in again unasked.
  let me = (mine && how.me) || (await signIn(how, afterRestore ? "" : why, !last));
  const link = sessionStorage.getItem(linkKey) ?? "";
  if (me.must_enrol || link) {
    const { enrolFirst } = await import("./signin/enrolment.js");
    await enrolFirst(me, link);
    sessionStorage.removeItem(linkKey);
    why = "";
    last = me.address;
    continue;
  }
  if (me.must_accept_notice) {
    const { acceptNotice } = await import("./signin/monitoringnotice.js");
    await acceptNotice(me);
    why = "";
    last = me.address;
    continue;
  }
  me = await saveAskedName(me);
  if (wear(me)) {
    location.reload();
    break;
  }
  last = me.address;
  localStorage.setItem(signedInKey, me.address);
  // The server prepares the list of rooms while the page is built. Browsers send the request after the current task.
  const connection = new Connection(me.address, linkedPlace()[0]);
  await new Promise((next) => setTimeout(next));
  chat = new Chat(me, how, connection);
  chat.firstView.then(() => reportLanguage(me));
  why = await chat.run(afterRestore);
  localStorage.removeItem(signedInKey);
}
