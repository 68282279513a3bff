// The tab of the panel that tells what a room is about, and who is there.

import { el, renew } from "./dom.js";
import { initials } from "./parts.js";
import { compare, say } from "./words.js";

/** @param {import("./state.js").State} state @returns {import("./panel.js").Tab} */
export function aboutTab(state) {
  const here = (/** @type {import("./api.js").Room} */ room) => [...(state.people.get(room.id)?.values() ?? [])];
  const open = (/** @type {import("./api.js").Room} */ first) => {
    const view = el("div");
    const update = (/** @type {import("./api.js").Room} */ room) => {
      const texts = [room.topic, room.description].flatMap((text) => (text ? el("p", { dir: "auto" }, text) : []));
      const people = here(room).sort((a, b) => compare(a.name, b.name));
      const rows = people.map((p) => el("li", { title: p.address }, initials(p, "small"), el("bdi", { class: "cut" }, p.name)));
      renew(view, ...texts, el("h3", {}, say("{0} here", people.length)), el("ul", { class: "rows" }, ...rows));
    };
    update(first);
    return { view, update };
  };
  return { icon: "users", name: say("People"), count: (room) => state.people.get(room.id)?.size || room.people, open };
}
