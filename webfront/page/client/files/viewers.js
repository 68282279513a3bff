// Which files the browser shows itself, and the dialogs for pictures, audio and video.

import { onDemand } from "../shell/ondemand.js";

// Types as the server has detected them. webfront/browser/viewers.go has the same ones, and decides.
const played = /^(?:audio\/(?:aac|flac|mp4|mpeg|ogg|wav|x-m4a)|video\/(?:mp4|ogg|quicktime|webm|x-m4v))$/u;
const shownInTab = /^(?:application\/(?:pdf|json|x-ndjson)|text\/(?:plain|csv|tab-separated-values))$/u;

/** @param {string} [type] @returns {"player" | "tab" | ""} where a file opens; empty: it is only downloaded */
export const viewerOf = (type = "") => (played.test(type) ? "player" : shownInTab.test(type) ? "tab" : "");

/** @param {string} name @param {string} href @param {() => void} failed */
export const enlarge = (name, href, failed) =>
  onDemand(import("./picture.js"), ({ showPicture }) => showPicture(name, href, failed));

/** @param {import("../server/api.js").Shared} file @param {string} href */
export const play = (file, href) => onDemand(import("./player.js"), ({ showPlayer }) => showPlayer(file, href));

/** closeRemoved closes a picture or a player if no message has its file any more. */
export function closeRemoved() {
  for (const dialog of document.querySelectorAll("dialog")) {
    const link = dialog.matches(".picture, .player") && dialog.querySelector("a");
    if (link && ![...document.links].some((a) => a !== link && a.href === link.href)) {
      dialog.close();
    }
  }
}
