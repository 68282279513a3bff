// A small plot of the last hour.

import { el } from "../client/base/dom.js";

const [minutes, height] = [60, 40];

/** @param {string} tag @param {Record<string, string | number>} attributes @param {...(Node | string)} children */
function svg(tag, attributes, ...children) {
  const e = document.createElementNS("http://www.w3.org/2000/svg", tag);
  Object.entries(attributes).forEach(([name, value]) => e.setAttribute(name, String(value)));
  e.append(...children);
  return e;
}

/**
 * plot draws a bar for each minute that is known, the present one at the right.
 * @param {string} title @param {string} figure the most important number @param {{at: string, value: number}[]} points
 * @param {(value: number) => string} words says a value with its unit
 */
export function plot(title, figure, points, words) {
  const most = Math.max(0, ...points.map((p) => p.value));
  const bars = points.map(({ at, value }, i) => {
    const tall = Math.max(0.6, (value / (most || 1)) * height);
    const time = new Date(at).toLocaleTimeString("en-GB", { timeStyle: "short", timeZone: "UTC" }) + " UTC";
    return svg(
      "rect",
      { x: minutes - points.length + i + 0.12, y: height - tall, width: 0.76, height: tall },
      svg("title", {}, `${time}: ${words(value)}`),
    );
  });
  const peak = "highest: " + words(most);
  return el(
    "section",
    { class: "card plot" },
    el("h2", {}, title),
    el("p", { class: "figure" }, figure),
    svg(
      "svg",
      {
        viewBox: `0 0 ${minutes} ${height}`,
        preserveAspectRatio: "none",
        role: "img",
        "aria-label": `Each minute of the last hour; ${peak}`,
      },
      ...bars,
    ),
    el(
      "p",
      { class: "axis", "aria-hidden": true },
      el("small", {}, "1 h ago"),
      el("small", {}, peak),
      el("small", {}, "now"),
    ),
  );
}
