// The start of the console: sign in as on the chat page, then show what the user's roles allow.

import { ask } from "../client/server/api.js";
import { el, fill, texts } from "../client/base/dom.js";
import { confirmSignOut } from "../client/signin/confirmsignout.js";
import { offer, signIn } from "../client/signin/signin.js";
import { learn } from "./described.js";
import { run } from "./frame.js";
import { pages } from "./pages.js";
import { action, heading, literal, refusal } from "./parts.js";
import { get, Problem, self } from "./request.js";

texts.shown = literal;

const signInHelp = "/help/administer/console#sign-in";

for (let why = "", last = ""; ;) {
  const how = await offer();
  const mine = !last || how.me?.address === last; // otherwise somebody else has signed in, in another tab
  const me = (mine && how.me) || (await signIn(how, why, !last, "Sign in to the console", signInHelp));
  last = me.address;
  document.documentElement.dataset.theme = me.preferences?.theme ?? "";
  Object.assign(self, { admin: "sip:" + me.address, roles: [], may: [] });
  try {
    const [caller] = await Promise.all([get("/self"), learn()]);
    Object.assign(self, caller);
  } catch (e) {
    if (!(e instanceof Problem && e.rule === "A1")) {
      await new Promise((again) => {
        fill(
          document.body,
          el(
            "main",
            { class: "signin" },
            heading("Console"),
            refusal(e),
            action("Try again", () => again(null)),
            action("Sign out", async () => (await confirmSignOut()) && ask("DELETE", "/session").then(again, again)),
          ),
        );
      });
      continue;
    }
  }
  why = await run(pages, me, how.organisation || how.domain);
  fill(document.body); // the next sign-in may be asked for in a dialog
  sessionStorage.clear(); // the next user gives a purpose of their own
}
