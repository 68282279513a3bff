// A picture of the conversation in a window of its own, where the user can zoom.

import { el } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { iconButton, modal } from "../base/parts.js";
import { locales, say } from "../languages/words.js";

const step = 1.5;
const largest = 8; // times its own size
const percent = new Intl.NumberFormat(locales, { style: "percent" });

/**
 * showPicture shows a picture until the user closes it. At first all of it is in view.
 * @param {string} name
 * @param {string} href of the file, on the server or on this device
 * @param {() => void} failed says why the picture cannot be loaded
 */
export function showPicture(name, href, failed) {
  const src = href.startsWith("blob:") ? href : href + "?show=whole";
  const img = el("img", { src, alt: name, draggable: "false" });
  const stage = el("div", { class: "stage", tabindex: "0", autofocus: true, role: "group", "aria-label": name }, img);
  const size = el("output");
  const fitting = () => Math.min(1, stage.offsetWidth / img.naturalWidth, stage.offsetHeight / img.naturalHeight);
  let scale = 1;

  /** @param {number} to @param {{x: number, y: number}} [at] the point of the window that stays in its place */
  const zoom = (to, at = { x: innerWidth / 2, y: innerHeight / 2 }) => {
    const before = img.getBoundingClientRect();
    scale = Math.max(fitting(), Math.min(largest, to));
    img.style.width = Math.max(1, Math.floor(img.naturalWidth * scale)) + "px";
    stage.classList.toggle("zoomed", scale > fitting());
    size.value = percent.format(scale);
    const now = img.getBoundingClientRect();
    stage.scrollBy(
      now.x + ((at.x - before.x) * now.width) / before.width - at.x,
      now.y + ((at.y - before.y) * now.height) / before.height - at.y,
    );
  };

  const onkeydown = (/** @type {KeyboardEvent} */ e) => {
    const to = { "+": scale * step, "=": scale * step, "-": scale / step, 0: 0 }[e.key];
    if (to !== undefined && !e.ctrlKey && !e.metaKey) {
      zoom(to);
    }
  };
  const header = el(
    "header",
    {},
    el("h1", { class: "grow cut" }, el("bdi", {}, name)),
    iconButton("zoomOut", say("Zoom out"), () => zoom(scale / step)),
    size,
    iconButton("zoomIn", say("Zoom in"), () => zoom(scale * step)),
    el(
      "a",
      { class: "button icon", href, download: name, "aria-label": say("Download"), title: say("Download") },
      icon("download"),
    ),
    iconButton("close", say("Close"), () => dialog.close()),
  );
  const dialog = modal({ class: "picture side", "aria-label": name, onkeydown }, header, stage);
  img.addEventListener("load", () => zoom(0));
  img.addEventListener("error", () => {
    dialog.close();
    failed();
  });
  pan(stage, (e) => (e.target === img ? zoom(scale > fitting() ? 0 : Math.max(1, 2 * scale), e) : dialog.close()));
}

/**
 * pan lets the mouse drag what is in a scrolling element.
 * @param {HTMLElement} stage @param {(e: MouseEvent) => void} clicked without dragging
 */
function pan(stage, clicked) {
  let dragged = 0; // pixels
  stage.addEventListener("pointerdown", () => (dragged = 0));
  stage.addEventListener("pointermove", (e) => {
    if (e.pointerType === "mouse" && e.buttons === 1) {
      dragged += Math.abs(e.movementX) + Math.abs(e.movementY);
      stage.scrollBy(-e.movementX, -e.movementY);
    }
  });
  stage.addEventListener("click", (e) => dragged < 5 && clicked(e));
}
