// The add-in of a room: a page of another site, in a frame beside the conversation.

import { el, fill } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { empty } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room */

/** @returns {import("../shell/panel.js").Tab} */
export const addInTab = () => ({
  icon: "addin",
  name: say("Add-in"),
  eager: true,
  offered: (room) => room.add_in_url,
  open,
});

/** @param {Room} first */
function open(first) {
  const view = el("div", { class: "addin" });
  let shown = "";
  const update = (/** @type {Room} */ { add_in: name = "", add_in_url: href = "" }) => {
    if (shown !== name + " " + href) {
      shown = name + " " + href; // a frame that is drawn again is loaded again
      fill(view, ...framed(name, href));
    }
  };
  update(first);
  return { view, update };
}

/** @param {string} name @param {string} href */
function framed(name, href) {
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
  if (url.protocol === "http:" && location.protocol === "https:") {
    return [
      source,
      empty(
        "addin",
        say("This add-in cannot be shown here."),
        say("Its address is not encrypted. Open it in a new tab."),
      ),
    ];
  }
  // It keeps its own cookies and storage, unless these are the page's. It can never lead the window elsewhere.
  const sandbox =
    "allow-scripts allow-forms allow-popups allow-downloads" +
    (url.origin === location.origin ? "" : " allow-same-origin");
  return [source, el("iframe", { sandbox, referrerpolicy: "no-referrer", title: name, src: href })];
}

/** @param {string} href */
function parsed(href) {
  try {
    return /^https?:/iu.test(href) ? new URL(href) : null;
  } catch {
    return null;
  }
}
