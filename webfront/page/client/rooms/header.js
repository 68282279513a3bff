// The head of a room: its name and topic, who can read it, and what the user can do with it.

import { el, fill, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { onlyPartner, partnerStatus } from "../people/partners.js";
import { iconButton, initials, menuButton } from "../base/parts.js";
import { withLinks } from "../markup/spans.js";
import { statusView } from "../people/userstatus.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room @typedef {import("../base/parts.js").Item} Item */

/** @param {Room} room has no privacy if only a draft remembers it */
export const roomSign = (room) =>
  room.direct || !room.privacy
    ? "chat"
    : room.auditorium
      ? "megaphone"
      : room.privacy === "secret"
        ? "secret"
        : room.privacy === "closed"
          ? "lock"
          : "hash";

/** @param {Room} room @returns its icon, or for a group conversation the number of its people */
export function roomIcon(room) {
  const others = room.with?.length ?? 0;
  const attributes = { class: "groupsize", "data-count": others + 1, "aria-hidden": true };
  return others > 1 ? el("span", attributes) : icon(room.read_only ? "archive" : roomSign(room));
}

/** @param {Room} room */
export function roomKind(room) {
  const privacy = { open: say("Public"), closed: say("Private"), secret: say("Secret") }[room.privacy];
  const kinds = [!room.direct && privacy, room.auditorium && say("Auditorium"), room.read_only && say("Archived")];
  return kinds.filter(Boolean).join(" · ");
}

/** @param {Event} e */
const isOnLink = (e) => e.target instanceof HTMLAnchorElement;

export class Header {
  /** @type {((room: Room) => Element | false)[]} more buttons */
  buttons = [];
  /** @type {((room: Room) => Item[])[]} the parts of the menu More */
  items = [];
  /** @type {Room | null} */
  #room = null;

  /** @param {Record<"back" | "settings", () => void>} on @param {import("../shell/panel.js").Panel} panel */
  constructor(on, panel) {
    this.panel = panel;
    this.title = el("h1", { class: "cut" });
    this.kind = el("span", { class: "badge" });
    this.initials = el("span", { class: "partner" }); // of the other person of a direct conversation
    this.status = el("span", { class: "partnerstatus" });
    this.about = el("p", { class: "about cut", dir: "auto" });
    this.tools = el("div", { class: "tools" });
    this.settings = iconButton("settings", say("Settings"), on.settings);
    this.more = menuButton("more", say("More"), () => this.#menu());
    const titles = el(
      "div",
      { class: "titles", onclick: (/** @type {Event} */ e) => this.#room && !isOnLink(e) && panel.toggle("about") },
      el("div", {}, this.title, this.kind, this.status),
      this.about,
    );
    const back = iconButton("back", say("Back to the rooms"), on.back, { class: "back" });
    this.view = el("header", {}, back, this.initials, titles, this.tools, this.settings, this.more);
  }

  /** @param {Room} room */
  show(room) {
    if (room.id !== this.#room?.id) {
      fill(this.tools); // equal buttons would stay, and act on the room before
    }
    this.#room = room;
    const partner = onlyPartner(room);
    renew(this.title, ...(partner ? [] : [roomIcon(room)]), el("bdi", {}, room.name));
    renew(this.initials, ...(partner ? [initials(partner)] : []));
    renew(this.status, ...(partner ? [partnerStatus(room, partner)] : []));
    this.kind.textContent = roomKind(room);
    this.kind.hidden = !this.kind.textContent;
    this.about.title = partner?.address ?? room.topic ?? room.description ?? "";
    const about = { text: this.about.title, spans: partner ? undefined : room.topic_spans };
    const status = statusView(room.partner); // it hides the address while it lasts
    renew(this.about, ...(status ? [status] : []), ...(about.text ? withLinks(about) : []));
    this.settings.hidden = !room.manager;
    const focused = [...this.tools.children].findIndex((b) => b === document.activeElement);
    renew(
      this.tools,
      ...this.buttons.flatMap((make) => make(room) || []),
      ...this.panel.of(room).map((key) => this.#tab(key, room)),
    );
    /** @type {HTMLElement | undefined} */ (this.tools.children[focused])?.focus(); // a button that has changed is another element
    for (const b of this.tools.querySelectorAll("[data-tab]")) {
      b.setAttribute("aria-pressed", String(b.getAttribute("data-tab") === this.panel.key));
    }
  }

  /** @type {Map<string, HTMLButtonElement>} the buttons of the panel's tabs */
  #tabs = new Map();

  /** @param {string} key @param {Room} room */
  #tab(key, room) {
    const tab = this.panel.tabs[key];
    const view =
      this.#tabs.get(key) ?? iconButton(tab.icon, tab.name, () => this.panel.toggle(key), { "data-tab": key });
    this.#tabs.set(key, view);
    view.dataset.count = String(tab.count?.(room) || "");
    return view;
  }

  #menu() {
    const { panel } = this;
    const room = this.#room;
    if (!room) {
      return [];
    }
    const items = room.gone ? [] : this.items.flatMap((part) => part(room)).filter(Boolean);
    // A phone has no space for the buttons of the tabs. For a room that the user has lost, they are all that is left.
    const keys = panel.of(room).filter((key) => items.length === 0 || !this.#tabs.get(key)?.offsetWidth);
    const tabs = keys.map((key) => ({
      name: panel.tabs[key].name,
      icon: panel.tabs[key].icon,
      run: () => panel.toggle(key),
    }));
    return /** @type {Item[]} */ ([...tabs, "-", ...items]);
  }

  /** @param {string} text in the place of a room */
  showInstead(text) {
    this.#room = null;
    fill(this.title, el("span", {}, text));
    fill(this.about);
    fill(this.status);
  }
}
