// The add-in of a room: a page of another site, in a frame beside the conversation.

import { AddInBridge, framePermissions } from "./addinbridge.js";
import { el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { empty, toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("../shell/state.js").State} State
 * @typedef {(text: string) => boolean} AddToDraft of the room that is shown; false: the text was refused
 */

const darkDevice = () => matchMedia("(prefers-color-scheme: dark)");

/**
 * contextOf returns what a page may know: nothing, unless it is the trusted add-in of the room that is shown.
 * @param {State} state @param {string} id of the page's room @param {string} href of the page
 */
function contextOf({ room, me }, id, href) {
  if (room?.id !== id || room.add_in_url !== href || !room.add_in_trusted) {
    return null;
  }
  const { dataset, lang } = document.documentElement;
  return {
    room: { id, name: room.name, topic: room.topic ?? "" },
    user: { address: me.address, name: me.name },
    theme: dataset.theme || (darkDevice().matches ? "dark" : "light"),
    language: lang,
  };
}

/**
 * showAddIn fills a view with the add-in of a room, and returns the function that updates it.
 * @param {HTMLElement} view @param {State} state @param {Room} first @param {AddToDraft} addToDraft
 * @param {AbortSignal} signal ends with the view
 */
export function showAddIn(view, state, first, addToDraft, signal) {
  let shown = "";
  /** @type {AddInBridge | null} */
  let bridge = null;
  /** @param {string} name @param {string} href @param {boolean} trusted */
  const load = (name, href, trusted) => {
    const draft = (/** @type {string} */ text) => {
      const added = addToDraft(text);
      if (added) {
        toast(say("{0} has added text to your draft.", name));
      }
      return added;
    };
    fill(view, ...framed(name, href, trusted));
    const frame = view.querySelector("iframe");
    bridge = frame && new AddInBridge(frame, new URL(href).origin, () => contextOf(state, first.id, href), draft);
    frame?.addEventListener("load", () => bridge?.greet());
  };
  /** @param {Room} room */
  const update = ({ add_in: name = "", add_in_url: href = "", add_in_trusted: trusted = false }) => {
    const wanted = [name, href, trusted].join(" ");
    if (shown !== wanted) {
      shown = wanted; // a frame that is drawn again is loaded again, and only then gets other permissions
      load(name, href, trusted);
    }
    bridge?.update();
  };
  addEventListener("message", (e) => bridge?.receive(e), { signal });
  darkDevice().addEventListener("change", () => bridge?.update(), { signal });
  const themes = new MutationObserver(() => bridge?.update());
  themes.observe(document.documentElement, { attributeFilter: ["data-theme"] });
  signal.addEventListener("abort", () => themes.disconnect());
  update(first);
  return update;
}

/** @param {string} name @param {string} href @param {boolean} trusted */
function framed(name, href, trusted) {
  const url = parsed(href);
  if (!url) {
    return [empty("addin", name, say("This add-in cannot be shown here."))];
  }
  const apart = { href, target: "_blank", rel: "noopener noreferrer", title: say("Open in a new tab") };
  const source = el(
    "p",
    {},
    el("strong", { class: "cut", dir: "auto" }, name),
    el("a", { ...apart, class: "cut" }, url.host, " ", icon("open")),
  );
  if (url.protocol === "http:" && location.protocol === "https:" && !url.hostname.endsWith(".localhost")) {
    return [
      source,
      empty(
        "addin",
        say("This add-in cannot be shown here."),
        say("Its address is not encrypted. Open it in a new tab."),
      ),
    ];
  }
  // Browsers ignore the Cross-Origin-Opener-Policy of a page that is not secure.
  const permissions = framePermissions(url.origin, location.origin, trusted && isSecureContext);
  return [source, el("iframe", { ...permissions, referrerpolicy: "no-referrer", title: name, src: href })];
}

/** @param {string} href */
function parsed(href) {
  try {
    return /^https?:/iu.test(href) ? new URL(href) : null;
  } catch {
    return null;
  }
}
