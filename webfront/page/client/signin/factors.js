// The dialog in which users enrol and remove their second factors. The console uses it too.

import { freshly } from "./again.js";
import { ask } from "../server/api.js";
import { askForLink } from "../server/reasons.js";
import { button, el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { dialog, sure } from "../base/parts.js";
import { codeInput, credentialJSON, decode, explain, field } from "./secondstep.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {{id: string, type: string, name: string, last_used: string}} Factor
 * @typedef {{recovery_codes: string[]}} Stored the codes are there only if they are new
 */

/** @param {HTMLDialogElement} view */
const closed = (view) => new Promise((done) => view.addEventListener("close", done));

/** @param {string} type */
const typeName = (type) => (type === "passkey" ? say("Passkey") : say("Authenticator app"));

/** @param {string[]} rows with 1 for a dark module */
function qrCode(rows) {
  const [scale, margin] = [4, 4];
  const size = scale * (rows.length + 2 * margin);
  const canvas = el("canvas", { class: "qr", width: size, height: size, role: "img", "aria-label": say("QR code") });
  const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  pen.fillStyle = "white";
  pen.fillRect(0, 0, size, size);
  pen.fillStyle = "black";
  for (const [y, row] of rows.entries()) {
    for (const { index: x = 0 } of row.matchAll(/1/gu)) {
      pen.fillRect(scale * (x + margin), scale * (y + margin), scale, scale);
    }
  }
  return canvas;
}

/** @param {Stored} stored */
async function showRecoveryCodes({ recovery_codes: codes }) {
  if (codes.length === 0) {
    return;
  }
  const body = [
    el("p", {}, say("If you lose your device, each of these codes signs you in once. They are shown only now.")),
    el("pre", { class: "codes", dir: "ltr" }, codes.join("\n")),
  ];
  const kept = el("button", { type: "submit", class: "main" }, say("I have saved them"));
  const view = dialog(say("Recovery codes"), body, [kept], { onsubmit: () => view.close() });
  await closed(view);
}

/**
 * enrol asks for a name, and stores the factor that answer shows.
 * @param {string} type @param {string} token @param {Element[]} body @param {() => Promise<object>} answer
 */
async function enrol(type, token, body, answer) {
  const name = el("input", { id: "factor-name", maxlength: 50, dir: "auto" });
  const said = el("p", { role: "alert", class: "said" });
  const add = el("button", { type: "submit", class: "main" }, say("Add"));
  /** @type {Stored} */
  let stored = { recovery_codes: [] };
  /** @type {Promise<unknown> | undefined} */
  let storing;
  const store = async () => {
    add.disabled = true;
    try {
      stored = await ask("POST", "/me/factors", { token, name: name.value, ...(await answer()) });
      view.close();
    } catch (error) {
      fill(said, explain(error));
      add.disabled = false;
    }
  };
  const parts = [...body, field(say("Name of the device (optional)"), name), said];
  const cancel = button(say("Cancel"), () => view.close());
  const view = dialog(typeName(type), parts, [cancel, add], { onsubmit: () => (storing = store()) });
  await closed(view);
  await storing; // the codes must be shown even if the dialog was closed early
  await showRecoveryCodes(stored);
}

/** @param {string} type @param {string} link */
const begin = (type, link) => freshly(() => ask("POST", "/me/factors/begin", link ? { type, link } : { type }));

/** @param {string} link */
async function addApp(link) {
  const { token, app } = await begin("totp", link);
  const code = codeInput();
  const body = [
    el("p", {}, say("Scan this with your authenticator app, or type the key into it.")),
    qrCode(app.qr),
    el("pre", { class: "codes", dir: "ltr" }, app.key.replace(/.{4}(?!$)/gu, "$& ")),
    field(say("Code from your app"), code),
  ];
  await enrol("totp", token, body, async () => ({ code: code.value }));
}

/** @param {string} link */
async function addPasskey(link) {
  const { token, passkey } = await begin("passkey", link);
  if (!window.PublicKeyCredential) {
    throw new Error(say("This browser has no passkeys for this page. They need HTTPS."));
  }
  /** @param {{id: string}} entity */
  const withBytes = (entity) => ({ ...entity, id: decode(entity.id) });
  const publicKey = {
    ...passkey,
    challenge: decode(passkey.challenge),
    user: withBytes(passkey.user),
    excludeCredentials: passkey.excludeCredentials?.map(withBytes),
  };
  const create = async () => ({ passkey: credentialJSON(await navigator.credentials.create({ publicKey })) });
  await enrol("passkey", token, [el("p", {}, say("Your passkeys work only at {0}.", location.hostname))], create);
}

async function renewRecoveryCodes() {
  if (await sure(say("Replace your recovery codes?"), say("New recovery codes"))) {
    await showRecoveryCodes(await freshly(() => ask("POST", "/me/factors/recovery-codes")));
  }
}

/** @param {Factor} factor @param {string} name */
async function remove(factor, name) {
  if (await sure(say("Remove {0}?", name), say("Remove"), { danger: true })) {
    await freshly(() => ask("DELETE", "/me/factors/" + factor.id));
  }
}

/**
 * addFactorIfNeeded follows a new sign-in that must be a fresh one. If the single sign-on provider cannot confirm that,
 * a second factor does, so the user is asked to enrol one.
 * @returns {Promise<boolean>} whether the sign-in is fresh
 */
export async function addFactorIfNeeded() {
  /** @type {import("./signin.js").Offer} */
  const offer = await ask("GET", "/session");
  const provider = offer.provider ?? "";
  const why = say("{0} cannot confirm that you have just signed in. Add a second factor instead.", provider);
  return !offer.needs_factor || manageFactors(why);
}

/**
 * manageFactors returns when the user has closed the dialog.
 * @param {string} [why] the user needs a factor
 * @param {string} [link] the secret of an administrator's link, for the first factor
 * @returns {Promise<boolean>} whether the user has a second factor
 */
export async function manageFactors(why = "", link = "") {
  const content = el("div", { class: "steps" });
  const said = el("p", { role: "alert", class: "said" });
  let enrolled = false;
  /** @param {() => Promise<unknown>} [change] */
  const refresh = async (change) => {
    fill(said);
    try {
      await change?.();
      draw(await ask("GET", "/me/factors"));
      close.focus();
    } catch (error) {
      fill(said, explain(error));
    }
  };
  /** @param {Factor} factor */
  const row = (factor) => {
    const name = factor.name || typeName(factor.type);
    const used = new Date(factor.last_used).toLocaleString(locales, { dateStyle: "medium", timeStyle: "short" });
    const about = [el("strong", {}, el("bdi", {}, name)), el("small", {}, say("Last used {0}", used))];
    const label = { "aria-label": say("Remove") + ": " + name };
    const removal = button(say("Remove"), () => refresh(() => remove(factor, name)), label);
    const sign = icon(factor.type === "passkey" ? "key" : "device");
    return el("li", {}, sign, el("span", { class: "grow" }, ...about), removal);
  };
  /** @param {{factors: Factor[], recovery_codes: number, required: boolean, needs_link?: boolean}} own */
  const draw = ({ factors, recovery_codes: left, required, needs_link: needsLink }) => {
    enrolled = factors.length > 0;
    const unusedLink = enrolled ? "" : link;
    const lacksLink = needsLink && !link;
    const choices = [
      button(say("Add a passkey"), () => refresh(() => addPasskey(unusedLink))),
      button(say("Add an authenticator app"), () => refresh(() => addApp(unusedLink))),
      enrolled && button(say("New recovery codes"), () => refresh(renewRecoveryCodes)),
    ];
    fill(
      content,
      (why || required) &&
        !enrolled &&
        el("p", { class: "banner note" }, why || say("Your role needs a second factor.")),
      el("p", { class: "dim" }, say("With a second factor, your password alone no longer signs a browser in.")),
      enrolled && el("ul", { class: "rows" }, ...factors.map(row)),
      enrolled && el("p", {}, say("Unused recovery codes: {0}", String(left))),
      lacksLink ? el("p", {}, askForLink()) : el("div", { class: "choices" }, ...choices),
    );
  };
  const close = button(say("Close"), () => view.close(), { class: "main" });
  const view = dialog(say("Second factor"), [content, said], [close], { class: "lasting" });
  refresh();
  await closed(view);
  return enrolled;
}
