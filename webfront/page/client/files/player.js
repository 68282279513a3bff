// A dialog with the browser's own player for audio or video.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { dialog } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @param {import("../server/api.js").Shared} file @param {string} href that downloads it */
export function showPlayer({ name, type }, href) {
  const said = el("p", { role: "alert", class: "said" });
  const onerror = async () => {
    player.hidden = true;
    const refusal = await ask("GET", href + "?check", undefined, { prefix: "" }).catch((e) => e);
    fill(said, refusal?.message ?? say("This browser cannot play the file. Download it instead."));
  };
  const attributes = { controls: true, autoplay: true, autofocus: true, playsinline: true, "aria-label": name };
  const player = el(type?.startsWith("audio/") ? "audio" : "video", { ...attributes, onerror });
  player.src = href + "?show=viewer";
  const download = el("a", { class: "button", href, download: name }, say("Download"));
  const view = dialog(name, [player, said], [download, button(say("Close"), () => view.close())], { class: "player" });
  view.addEventListener("close", () => {
    player.removeAttribute("src");
    player.load(); // ends the download
  });
}
