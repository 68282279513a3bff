// The form for signing in.

import { forgotPassword } from "./forgot.js";
import { ask, Refusal } from "../server/api.js";
import { el, fill } from "../base/dom.js";
import { byTicket } from "./kerberos.js";
import { initials } from "../base/parts.js";
import { otherPools } from "./pools.js";
import { helperTab, secondStep } from "./secondstep.js";
import { say } from "../languages/words.js";

/** @typedef {{domain: string, organisation?: string, me?: import("../server/api.js").Me,
 *   users?: import("../server/api.js").Person[],
 *   kerberos?: boolean, provider?: string, said?: string, public_url?: string, sign_in?: string,
 *   sign_in_ends?: string, warn_from?: string, needs_factor?: boolean, provider_only?: boolean, guests?: boolean,
 *   mail?: boolean, missed_mail?: boolean, console?: string, client?: string, sign_out_stops?: string[],
 *   no_sip?: boolean,
 *   other_pools?: import("./pools.js").Pool[], challenge?: import("./secondstep.js").Challenge}} Offer */

const chatHelp = "/help/use/web-client#sign-in";

/**
 * offer asks who has signed in here, and how one can sign in. It tries until the server answers.
 * @param {() => Promise<unknown>} [unreachable] shows something else than a notice, unless it fails
 * @returns {Promise<Offer>}
 */
export async function offer(unreachable = () => Promise.reject()) {
  if (location.hash === helperTab) {
    const text = say("Close this tab, and go on in the other one.");
    fill(document.body, el("main", { class: "signin" }, el("p", { role: "status" }, text)));
    await new Promise(() => {});
  }
  /** @param {string} notice */
  const show = (notice) => fill(document.body, el("p", { role: "status", class: "notice" }, notice));
  for (let pause = 500; ; pause = Math.min(2 * pause, 10_000)) {
    try {
      return await ask("GET", "/session", undefined, { onBusy: show });
    } catch {
      await unreachable().catch(() => show(say("The server cannot be reached. Trying again…")));
      await new Promise((r) => setTimeout(r, pause));
    }
  }
}

/**
 * signIn shows the form and returns when a user has signed in.
 * @param {Offer} offer
 * @param {string} [why] shown above the form
 * @param {boolean} [unasked] a Kerberos ticket is tried first, and the form is shown only if that fails or takes long
 * @param {string} [what] is said below the name of the organisation
 * @param {string} [help] the address of the page of the manual
 * @returns {Promise<import("../server/api.js").Me>}
 */
export function signIn(offer, why = "", unasked = false, what = say("Sign in to the chat"), help = chatHelp) {
  return new Promise((done) => {
    const said = el("p", { role: "alert", class: "said" }, offer.said || why);
    const address = el("input", {
      id: "address",
      name: "address",
      "aria-describedby": "address-hint",
      dir: "ltr",
      autocomplete: "username",
      autocapitalize: "none",
      spellcheck: "false",
      required: true,
      placeholder: offer.domain ? "name@" + offer.domain : "",
    });
    const password = el("input", {
      id: "password",
      name: "password",
      type: "password",
      autocomplete: "current-password",
    });
    const button = el("button", { type: "submit", class: "main" }, say("Sign in"));
    const onBusy = (/** @type {string} */ notice) => fill(said, notice);
    /** @param {string} user @param {string} secret */
    const attempt = async (user, secret) => {
      button.disabled = true;
      try {
        done(await ask("POST", "/session", { address: user, password: secret }, { onBusy }));
      } catch (e) {
        const challenged = e instanceof Refusal && e.rule === "I3" && (await resume());
        fill(said, !challenged && (e instanceof Refusal ? e.message : String(e)));
        button.disabled = false;
        password.select(); // what the user types takes the place of a wrong one
      }
    };
    const form = el(
      "form",
      {
        onsubmit: (/** @type {SubmitEvent} */ e) => {
          e.preventDefault();
          attempt(address.value, password.value);
        },
      },
      el(
        "div",
        { class: "field" },
        el("label", { for: "address" }, say("Address")),
        address,
        el("small", { id: "address-hint" }, say("Your account or mail address, or just your user name.")),
      ),
      el("div", { class: "field" }, el("label", { for: "password" }, say("Password")), password),
      button,
    );
    const elsewhere =
      offer.provider &&
      el(
        "a",
        {
          class: offer.provider_only ? "button main" : "button",
          href:
            (offer.public_url ?? "") +
            "/chat/v1/provider?to=" +
            encodeURIComponent(location.pathname + location.search + location.hash),
        },
        say("Sign in with {0}", offer.provider),
      );
    const others = (offer.users ?? []).map((u) =>
      el("button", { type: "button", onclick: () => attempt(u.address, "") }, initials(u, "small"), u.name),
    );
    /** @param {string} none what is said if the browser has no ticket */
    const ticket = async (none) => {
      const got = await byTicket(onBusy);
      if (typeof got === "string") {
        if (got && (await resume())) {
          return true;
        }
        fill(said, got || none);
      } else {
        done(got);
      }
      return typeof got !== "string";
    };
    const computer =
      offer.kerberos &&
      el(
        "button",
        { type: "button", onclick: () => ticket(say("This browser cannot sign you in by itself. Use your password.")) },
        say("Sign in as the user of this computer"),
      );
    const name = offer.organisation || offer.domain || "parley";
    const logo = el("span", { class: "logo" });
    const header = el("header", {}, logo, el("h1", { dir: "auto" }, name), el("p", { class: "dim" }, what));
    /** @param {import("./secondstep.js").Challenge} challenge */
    const showSecondStep = (challenge) => {
      const step = secondStep(challenge, done);
      const onsubmit = (/** @type {SubmitEvent} */ e) => {
        e.preventDefault();
        step.submit();
      };
      const cancel = () => {
        password.value = "";
        ask("DELETE", "/session/factor").then(show, show);
      };
      const go = el("button", { type: "submit", class: "main" }, say("Sign in"));
      const back = el("button", { type: "button", onclick: cancel }, say("Cancel"));
      document.title = name;
      fill(document.body, el("main", { class: "signin" }, header, el("form", { onsubmit }, ...step.parts, go, back)));
      step.first.focus();
    };
    /** resume shows the second step, and reports whether the server asks for one. */
    const resume = async () => {
      const { challenge } = await ask("GET", "/session").catch(() => ({}));
      if (challenge) {
        showSecondStep(challenge);
      }
      return Boolean(challenge);
    };
    const askForLink = () => forgotPassword(Boolean(offer.mail), address.value);
    const forgot = el("button", { type: "button", class: "plain link", onclick: askForLink }, say("Forgot password"));
    const show = () => {
      document.title = (why ? "(!) " : "") + name; // a tab in the background shows that it gets no messages
      fill(
        document.body,
        el(
          "main",
          { class: "signin" },
          header,
          said,
          computer,
          elsewhere,
          !offer.provider_only && form,
          offer.guests && el("details", {}, el("summary", {}, say("Sign in as a guest")), form),
          otherPools(offer.other_pools),
          others.length > 0 &&
            el(
              "section",
              { "aria-label": say("Try it out") },
              el("p", { class: "dim" }, say("This is a sandbox. Sign in without a password as:")),
              el("div", { class: "choices" }, ...others),
            ),
          !offer.provider_only && forgot,
          el("a", { href: help, target: "_blank" }, say("Help with signing in")),
        ),
      );
      (offer.provider_only && elsewhere ? elsewhere : address).focus();
    };
    if (offer.challenge) {
      showSecondStep(offer.challenge);
    } else if (offer.kerberos && unasked) {
      // Away from the office a browser can look for a controller for a long time.
      Promise.race([ticket(offer.said ?? ""), new Promise((late) => setTimeout(late, 3000))]).then(
        (signedIn) => signedIn || show(),
      );
    } else {
      show();
    }
  });
}
