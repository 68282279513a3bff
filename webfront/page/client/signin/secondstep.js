// The second step of a sign-in: a passkey, a one-time code or a recovery code.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { say } from "../languages/words.js";

/**
 * @typedef {{id: string, host: string, transports?: AuthenticatorTransport[]}} Passkey
 * @typedef {{address: string, app: boolean, nonce: string, passkeys: Passkey[]}} Challenge
 */

/** The end of the address of a tab that has only served for single sign-on. */
export const helperTab = "#signed-in-again";

/** @param {string} text in base64url */
export function decode(text) {
  const binary = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(binary, (c) => c.charCodeAt(0));
}

/** @param {ArrayBuffer} bytes @returns {string} in base64url */
function encode(bytes) {
  const padded = btoa(String.fromCharCode(...new Uint8Array(bytes)));
  return padded.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/**
 * credentialJSON does what PublicKeyCredential.toJSON does, which older browsers lack.
 * @param {any} credential from navigator.credentials
 */
export function credentialJSON({ id, type, response }) {
  const parts = ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"];
  const encoded = parts.filter((part) => response[part]).map((part) => [part, encode(response[part])]);
  const transports = response.getTransports?.();
  return { id, rawId: id, type, response: { ...Object.fromEntries(encoded), transports } };
}

/**
 * explain returns the text for a refusal of the server or of the browser.
 * @param {unknown} error
 */
export function explain(error) {
  if (error instanceof DOMException && error.name === "InvalidStateError") {
    return say("This device has a passkey for your account already.");
  }
  if (error instanceof DOMException) {
    return say("No passkey was used.") + " " + error.message;
  }
  return error instanceof Error ? error.message : String(error);
}

/** @param {string} label @param {HTMLInputElement} input */
export function field(label, input) {
  return el("div", { class: "field" }, el("label", { for: input.id }, label), input);
}

/** codeInput returns the field for a code. */
export function codeInput() {
  const typing = { autocomplete: "one-time-code", autocapitalize: "none", spellcheck: "false", dir: "ltr" };
  return el("input", { id: "code", required: true, ...typing });
}

/** @param {string} nonce @param {Passkey[]} passkeys */
async function signWithPasskey(nonce, passkeys) {
  /** @type {PublicKeyCredentialDescriptor[]} */
  const allowCredentials = passkeys.map(({ id, transports }) => ({ type: "public-key", id: decode(id), transports }));
  /** @type {PublicKeyCredentialRequestOptions} */
  const publicKey = { challenge: decode(nonce), allowCredentials, userVerification: "discouraged" };
  return credentialJSON(await navigator.credentials.get({ publicKey }));
}

/**
 * secondStep returns the content of a form, and what to do when that is submitted.
 * @param {Challenge} challenge
 * @param {(me: import("../server/api.js").Me) => unknown} signedIn
 */
export function secondStep(challenge, signedIn) {
  const said = el("p", { role: "alert", class: "said" });
  const code = codeInput();
  let busy = false;
  /** @param {() => Promise<object>} answer */
  const send = async (answer) => {
    if (busy) {
      return; // the second request would use the code again
    }
    busy = true;
    fill(said);
    try {
      signedIn(await ask("POST", "/session/factor", await answer()));
    } catch (error) {
      fill(said, explain(error));
      code.select();
    }
    busy = false;
  };
  const usable = challenge.passkeys.filter((key) => key.host === location.hostname);
  const hosts = [...new Set(challenge.passkeys.map((key) => key.host))].join(", ");
  const usePasskey = () => send(async () => ({ passkey: await signWithPasskey(challenge.nonce, usable) }));
  const passkey = usable.length > 0 && button(say("Use a passkey"), usePasskey, { class: "main" });
  const parts = [
    el("p", {}, say("Confirm with your second factor that you are {0}.", challenge.address)),
    passkey || (hosts ? el("p", { class: "dim" }, say("Your passkeys work only at {0}.", hosts)) : null),
    field(challenge.app ? say("Code from your app, or a recovery code") : say("Recovery code"), code),
    said,
  ];
  return { parts, first: passkey || code, submit: () => send(async () => ({ code: code.value })) };
}
