// What the browser does for notifications: it shows them through the service worker, and has a subscription to Web Push.

import { ask } from "../server/api.js";
import { say } from "../languages/words.js";

/**
 * @typedef {{room: string, message: number, thread?: number, urgent?: boolean, by?: string, reminder?: number,
 *   several?: boolean}} Place reminder is the time of a reminder that is due. several: more messages than this one wait
 */

/** @param {Place} place A notification replaces the one with its tag. worker.js has the same rule. */
const tagOf = ({ room, message, urgent, reminder }) => (reminder ? "reminder" : urgent ? `${room}/${message}` : room);

const script = () =>
  "/worker.js?" +
  new URLSearchParams({
    text: say("New message"),
    out: say("You have been signed out."),
    guest: say("Guest"),
    reminder: say("Reminder: a saved message is waiting for you."),
    language: document.documentElement.lang,
  });

// The page's policy lets only this rule name the worker.
const rule = /** @type {any} */ (globalThis).trustedTypes?.createPolicy("worker", { createScriptURL: script });

export const permission = () => globalThis.Notification?.permission ?? "denied";

/** Device is this browser. */
export class Device {
  /** @type {Promise<ServiceWorkerRegistration | undefined> | undefined} */
  #worker;
  /** @type {Map<string, Notification>} by tag, those that the worker did not show */
  #own = new Map();

  /** @param {(place: Place) => void} clicked @param {AbortSignal} signal */
  constructor(clicked, signal) {
    this.clicked = clicked;
    navigator.serviceWorker?.addEventListener("message", (e) => clicked(e.data), { signal });
    navigator.serviceWorker?.startMessages();
  }

  /** worker returns nothing where there can be none, as with a certificate that the browser does not trust. */
  worker() {
    const workers = navigator.serviceWorker;
    this.#worker ??= workers?.register(rule?.createScriptURL("") ?? script()).then(
      () => workers.ready,
      () => undefined,
    );
    return this.#worker;
  }

  /**
   * show shows a notification in the place of the room's last one that is not urgent. Phones leave that to the worker.
   * @param {string} title @param {string} body @param {Place} data @param {boolean} renotify with a sound, also if it replaces one
   */
  async show(title, body, data, renotify) {
    const tag = tagOf(data);
    const options = { body, tag, data, renotify, icon: new URL("../icon-192.png", import.meta.url).href };
    const worker = await this.worker();
    const shown = await worker?.showNotification(title, options).then(
      () => true,
      () => false,
    );
    const sameTag = (await worker?.getNotifications({ tag })) ?? [];
    sameTag.slice(0, -1).forEach((earlier) => earlier.close()); // Safari does not replace them
    if (!shown) {
      const notice = new Notification(title, options);
      notice.addEventListener("click", () => {
        focus();
        notice.close();
        this.clicked(data);
      });
      notice.addEventListener("close", () => this.#own.get(tag) === notice && this.#own.delete(tag));
      this.#own.set(tag, Object.defineProperty(notice, "data", { value: data })); // Safari keeps no data
    }
  }

  /**
   * announce shows a notification that belongs to no room, and outlasts the sign-in.
   * @param {string} title
   * @param {string} body
   */
  async announce(title, body) {
    const options = { body, tag: "account" };
    const worker = await this.worker();
    return worker ? worker.showNotification(title, options) : new Notification(title, options);
  }

  /** shown returns the notifications that are still there, also those of other tabs and of pushes. */
  async shown() {
    const all = [...((await (await this.#worker)?.getNotifications()) ?? []), ...this.#own.values()];
    return all.filter((n) => n.data);
  }

  /** @param {Notification} notice */
  close(notice) {
    notice.close();
    this.#own.delete(tagOf(notice.data));
  }

  /** subscribe gives the sign-in a subscription, and reports whether the pool has Web Push. */
  async subscribe() {
    const push = (await this.worker())?.pushManager;
    const { key } = await ask("GET", "/me/push");
    if (!push || !key) {
      return false;
    }
    const bytes = Uint8Array.from(atob(key.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
    const old = await push.getSubscription();
    if (old && String(new Uint8Array(old.options.applicationServerKey ?? [])) !== String(bytes)) {
      await old.unsubscribe(); // the pool has another key
    }
    await ask(
      "PUT",
      "/me/push",
      pick((await push.subscribe({ userVisibleOnly: true, applicationServerKey: bytes })).toJSON()),
    );
    return true;
  }

  async unsubscribe() {
    await (await (await this.#worker)?.pushManager?.getSubscription())?.unsubscribe();
  }
}

/** @param {PushSubscriptionJSON} subscription */
const pick = ({ endpoint, keys }) => ({ endpoint, keys });
