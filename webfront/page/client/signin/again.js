// Signing in again in a dialog, so that the page keeps what the user has typed.

import { ask, Refusal } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { byTicket } from "./kerberos.js";
import { dialog } from "../base/parts.js";
import { explain, field, helperTab, secondStep } from "./secondstep.js";
import { say } from "../languages/words.js";

/** @type {Promise<boolean> | null} */
let running = null;

/**
 * signInAgain reports whether the user has signed in anew. Requests that are refused together share one dialog.
 * @param {string} why is shown at the top
 * @param {string} [address] of a user whose sign-in has ended
 */
export function signInAgain(why, address) {
  running ??= replaceSignIn(why, address).finally(() => (running = null));
  return running;
}

/**
 * freshly sends a request, and sends it again if it needs a fresh sign-in and the user gives one.
 * @template T
 * @param {() => Promise<T>} request
 */
export async function freshly(request) {
  try {
    return await request();
  } catch (error) {
    const stale = error instanceof Refusal && error.rule === "I8";
    if (stale && (await signInAgain(say("Sign in again to change your second factors.")))) {
      return request();
    }
    throw error;
  }
}

/** @param {string} why @param {string} [address] */
async function replaceSignIn(why, address) {
  await ask("DELETE", "/session/factor"); // of an attempt that was given up
  /** @type {import("./signin.js").Offer} */
  const offer = await ask("GET", "/session");
  if (address) {
    return !offer.me && askForCredentials(offer, { address }, why);
  }
  if (!offer.me || !(await askForCredentials(offer, offer.me, why))) {
    return false;
  }
  await keepPush().catch(() => {}); // the next load subscribes again
  await ask("DELETE", "/me/sign-ins/" + offer.sign_in); // the browser no longer has its cookie
  return true;
}

/** keepPush moves the browser's subscription to its new sign-in. It would otherwise be told that it is signed out. */
async function keepPush() {
  const worker = await navigator.serviceWorker?.getRegistration();
  const subscription = (await worker?.pushManager?.getSubscription())?.toJSON();
  if (subscription) {
    await ask("PUT", "/me/push", { endpoint: subscription.endpoint, keys: subscription.keys });
  }
}

/** @param {import("./signin.js").Offer} offer */
function providerLink({ provider = "", public_url = "" }) {
  const query = new URLSearchParams({ fresh: "true", to: location.pathname + helperTab });
  const href = `${public_url}/chat/v1/provider?${query}`;
  return el("a", { class: "button", href, target: "_blank" }, say("Sign in with {0}", provider));
}

/**
 * @param {import("./signin.js").Offer} offer @param {{address: string, guest?: boolean, single_sign_on?: boolean}} me @param {string} why
 * @returns {Promise<boolean>}
 */
function askForCredentials(offer, me, why) {
  const said = el("p", { role: "alert", class: "said" });
  const password = el("input", { id: "again", type: "password", autocomplete: "current-password" });
  const body = el("div", { class: "steps" });
  let inSecondStep = false;
  let watching = 0;

  // The server knows how far the sign-in has come, also if it takes place in another tab.
  const follow = async () => {
    /** @type {import("./signin.js").Offer} */
    const now = await ask("GET", "/session");
    if (now.me && now.sign_in !== offer.sign_in) {
      view.close(now.me.address === me.address ? "yes" : "");
    } else if (now.challenge && !inSecondStep) {
      const step = secondStep(now.challenge, () => view.close("yes"));
      inSecondStep = true;
      go.hidden = false;
      submit = step.submit;
      fill(body, ...step.parts);
      step.first.focus();
    } else if (now.said) {
      fill(said, now.said);
    }
  };
  /** @param {unknown} error */
  const report = (error) => {
    fill(said, explain(error));
    password.select();
  };
  let submit = async () => {
    const credentials = { address: me.address, password: password.value };
    try {
      await ask("POST", "/session", credentials).catch((error) => error.rule === "I3" || Promise.reject(error));
      await follow();
    } catch (error) {
      report(error);
    }
  };
  const useTicket = async () => {
    const got = await byTicket();
    if (typeof got === "string") {
      report(got || say("This browser cannot sign you in by itself. Use your password."));
    }
    await follow().catch(report);
  };
  const providerOnly = me.single_sign_on || (offer.provider_only && !me.guest);
  const provider = offer.provider && !me.guest ? providerLink(offer) : null;
  provider?.addEventListener("click", () => {
    watching ||= setInterval(() => follow().catch(report), 1000);
  });
  const who = el("input", { id: "who", value: me.address, readonly: true, autocomplete: "username" });
  fill(
    body,
    el("p", {}, why),
    provider,
    offer.kerberos && button(say("Sign in as the user of this computer"), useTicket),
    !providerOnly && field(say("Address"), who),
    !providerOnly && field(say("Password"), password),
    said,
  );
  const cancel = button(say("Cancel"), () => view.close());
  const go = el("button", { type: "submit", class: "main", hidden: providerOnly }, say("Sign in"));
  const view = dialog(say("Sign in again"), [body], [cancel, go], { onsubmit: () => submit() });
  (providerOnly ? provider : password)?.focus();
  return new Promise((done) => {
    view.addEventListener("close", () => {
      clearInterval(watching);
      done(view.returnValue === "yes");
    });
  });
}
