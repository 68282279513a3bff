// The icons: strokes on a grid of 24 by 24, in the colour of the text.

/** @param {number} x @param {number} y @param {number} r */
const ring = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

/** @param {number} x @param {number} y @param {number} w @param {number} h */
const box = (x, y, w, h) => `M${x + 2} ${y}h${w - 4}q2 0 2 2v${h - 4}q0 2-2 2h${4 - w}q-2 0-2-2v${4 - h}q0-2 2-2`;

const disc = ring(12, 12, 9);
const lens = ring(10.5, 10.5, 6.5) + "M15.5 15.5l5 5";
const bell = "M6 9a6 6 0 0 1 12 0c0 6 2.5 7 2.5 7h-17S6 15 6 9M10 20a2.2 2.2 0 0 0 4 0";
const sheet = "M13.5 3H7Q5 3 5 5v14q0 2 2 2h10q2 0 2-2V8.5L13.5 3v5.5H19";
const face = "M9 9.5v1M15 9.5v1M8.5 14.5q3.5 3.5 7 0";

const paths = {
  addin: box(4, 4, 7, 7) + box(4, 14, 7, 7) + box(14, 14, 7, 7) + "M17.5 4v7M14 7.5h7",
  alert: "M12 3.5l9.5 16.5h-19zM12 10v4.5M12 17.2v.1",
  archive: "M3 4.5h18V9H3zM5 9v9q0 2 2 2h10q2 0 2-2V9M10 13h4",
  at: ring(12, 12, 3.5) + "M15.5 8.5v5c0 3 5.5 3 5.5-1.5a9 9 0 1 0-4.5 7.8",
  back: "M15 5l-7 7 7 7",
  bell,
  bookmark: "M6 5q0-2 2-2h8q2 0 2 2v16l-6-4.5L6 21z",
  bot: box(4, 8, 16, 12) + "M12 8V4h2M9 13v2M15 13v2",
  browse: disc + "M15.7 8.3l-2 5.4-5.4 2 2-5.4z",
  chat: "M6 4.5h12q3 0 3 3V14q0 3-3 3h-6l-5 4v-4H6q-3 0-3-3V7.5q0-3 3-3",
  check: "M4.5 12.5l5 5 10-11",
  clip: "m20 11.5-8.3 8.3a5.3 5.3 0 0 1-7.5-7.5l8.6-8.6a3.5 3.5 0 0 1 5 5l-8.6 8.6a1.8 1.8 0 0 1-2.5-2.5l8-8",
  clock: disc + "M12 7v5.5l3.5 2",
  close: "M6 6l12 12M18 6L6 18",
  code: "M8 7l-5 5 5 5M16 7l5 5-5 5M13.5 5l-3 14",
  compose: "M11 4.5H6q-2 0-2 2V18q0 2 2 2h11.5q2 0 2-2v-5M10 14l.7-3.3L18.4 3 21 5.6l-7.7 7.7z",
  copy: box(8, 8, 12, 13) + "M4 16V5q0-2 2-2h9",
  device: box(4, 5, 16, 11) + "M2 19.5h20",
  down: "M6 9.5l6 6 6-6",
  download: "M12 4v11M7.5 11l4.5 4.5 4.5-4.5M5 20h14",
  edit: "M4 20l1-4.5L16.5 4 20 7.5 8.5 19zM14 6.5l3.5 3.5",
  feed: "M5 4.5A14.5 14.5 0 0 1 19.5 19M5 11a8 8 0 0 1 8 8" + ring(6, 18, 1),
  file: sheet,
  files: sheet + "M9 13h6M9 17h4",
  flag: "M5 21V4h14l-3 4.5 3 4.5H5",
  folder: "M3 7q0-2 2-2h4l2.5 2.5H19q2 0 2 2V17q0 2-2 2H5q-2 0-2-2z",
  forward: "M15 5.5l5.5 5.5-5.5 5.5M20 11h-9.5q-7 0-7 8",
  globe: disc + "M3 12h18M12 3c-5 5-5 13 0 18c5-5 5-13 0-18",
  hash: "M10 4L8 20M16 4l-2 16M5 9h15M4 15h15",
  home: "M4 10.5l8-7 8 7V20h-5.5v-6h-5v6H4z",
  image: box(3, 4, 18, 16) + ring(15.5, 9, 1.2) + "M3 16l5.5-5.5L18 20",
  info: disc + "M12 11v5.5M12 7.7v.1",
  inbox: "M3 13l3-8h12l3 8v4q0 2-2 2H5q-2 0-2-2zh5l1.5 3h5l1.5-3h5",
  key: ring(8, 15.5, 4.5) + "M11.3 12.2L20 3.5M16.5 7l3 3",
  leave: "M10 4H6Q4 4 4 6v12q0 2 2 2h4M10 12h10.5M16.5 7.5L21 12l-4.5 4.5",
  letters: "M2 19L7.5 5 13 19M3.8 14.5h7.4M22 11.5V19" + ring(18.6, 15.4, 3.4),
  link: "M9 15l6-6M10.5 6.5L12 5a4.95 4.95 0 0 1 7 7l-1.5 1.5M13.5 17.5L12 19a4.95 4.95 0 0 1-7-7l1.5-1.5",
  lock: box(5, 10.5, 14, 10) + "M8 10.5v-3a4 4 0 0 1 8 0v3",
  megaphone: "M3.5 9.5v5H9l9.5 4.5V5L9 9.5zM6.5 14.5L8 20h2.5l-1-5M21.5 10.5v3",
  menu: "M4 6.5h16M4 12h16M4 17.5h16",
  more: ring(5, 12, 0.9) + ring(12, 12, 0.9) + ring(19, 12, 0.9),
  muted: bell + "M3.5 3l17 18",
  next: "M9 5l7 7-7 7",
  open: "M10 5H6Q4 5 4 7v11q0 2 2 2h11q2 0 2-2v-4M14.5 4H20v5.5M20 4l-8.5 8.5",
  pause: "M8.5 5v14M15.5 5v14",
  pin: "M8 3.5h8M9.5 3.5V10L6 15h12l-3.5-5V3.5M12 15v6",
  play: "M7 4.5v15L19 12z",
  plus: "M12 5v14M5 12h14",
  react: "M21 12a9 9 0 1 1-9-9M19.5 2v5M17 4.5h5" + face,
  refresh: "M20 13a8 8 0 1 1-2.3-6.7L20 8.5M20 3.5v5h-5",
  reply: "M9 5.5L3.5 11 9 16.5M4 11h9.5q7 0 7 8",
  search: lens,
  secret: "M2.5 12c5-9 14-9 19 0c-5 9-14 9-19 0M4.5 20l15-16" + ring(12, 12, 2.7),
  send: "M4 4l17 8-17 8 3-8zM7 12h6",
  settings: "M3 7h9m6 0h3M3 17h3m6 0h9" + ring(15, 7, 3) + ring(9, 17, 3),
  shield: "M12 3l7.5 3v6q0 6-7.5 9-7.5-3-7.5-9V6zM9 12l2.2 2.2L15 10",
  smile: disc + face,
  star: "M12 2.8L14.8 9l6.7.7-5 4.6 1.4 6.6-5.9-3.4-5.9 3.4 1.4-6.6-5-4.6L9.2 9z",
  story: box(4, 3, 16, 18) + "M8 8h8M8 12h8M8 16h5",
  sun:
    ring(12, 12, 4) +
    "M12 2.5v2M12 19.5v2M2.5 12h2M19.5 12h2M5.3 5.3l1.4 1.4M17.3 17.3l1.4 1.4M5.3 18.7l1.4-1.4M17.3 6.7l1.4-1.4",
  trash: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
  unread: "M12 6H5Q3 6 3 8v10q0 2 2 2h13q2 0 2-2v-6M3.5 8l8 6.5 4-3" + ring(19, 6, 2.5),
  up: "M6 14.5l6-6 6 6",
  user: ring(12, 8, 4) + "M4.5 20.5c1-8 14-8 15 0",
  users: ring(9, 8.5, 3.5) + "M2.5 20c.5-7 12.5-7 13 0M16 5.2a3.5 3.5 0 0 1 0 6.6M18.5 15.3q2.8 1.4 3 4.7",
  wall: box(3, 5, 18, 14) + "M3 12h18M9 5v7M15 12v7",
  zoomIn: lens + "M8 10.5h5M10.5 8v5",
  zoomOut: lens + "M8 10.5h5",
};

/** @typedef {keyof typeof paths} Icon */

const pointing = ["back", "next", "reply", "send", "leave", "megaphone"]; // they are mirrored on a page that runs from right to left

/**
 * icon returns a sign that screen readers skip.
 * @param {Icon} name
 */
export function icon(name) {
  const [svg, path] = ["svg", "path"].map((tag) => document.createElementNS("http://www.w3.org/2000/svg", tag));
  path.setAttribute("d", paths[name]);
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("aria-hidden", "true");
  svg.classList.toggle("points", pointing.includes(name));
  svg.append(path);
  return svg;
}
