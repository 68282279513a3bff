// Views and dialogs whose code is fetched when they are first opened, so that the first load stays small.

import { button, el, fill } from "../base/dom.js";
import { empty, toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {Omit<import("./frame.js").View, "title" | "icon">} Content */

/**
 * @template T
 * @param {Promise<T>} loading a module @param {(module: T) => unknown} use
 */
export const onDemand = (loading, use) => loading.then(use, () => toast(say("The server cannot be reached.")));

/**
 * @param {string} title @param {import("../base/icons.js").Icon} icon
 * @param {Promise<() => Content>} loading gives the function that makes the content
 * @returns {import("./frame.js").View}
 */
export function viewOnDemand(title, icon, loading) {
  const view = el("div", { class: "on-demand" });
  /** @type {Content | undefined} */
  let content;
  let isClosed = false;
  const reload = button(say("Reload"), () => location.reload());
  loading.then(
    (make) => {
      content = isClosed ? undefined : make();
      fill(view, content?.view);
    },
    () => fill(view, empty(icon, say("The server cannot be reached."), "", reload)),
  );
  return {
    title,
    icon,
    view,
    get resume() {
      return content?.resume?.bind(content);
    },
    listChanged: () => content?.listChanged?.(),
    changed: (...change) => content?.changed?.(...change),
    told: (t) => content?.told?.(t),
    close: () => {
      isClosed = true;
      content?.close?.();
    },
  };
}
