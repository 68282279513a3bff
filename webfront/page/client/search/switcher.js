// The search box above the rooms. What is typed there finds rooms, people, topic feeds and views by name, and Enter
// takes the line that is chosen. Before anything is typed, it offers the rooms that the user has opened last.

import { markedName } from "../people/partners.js";
import { personMatcher } from "../people/person.js";
import { ask } from "../server/api.js";
import { isInputMethodKey } from "../base/keyboard.js";
import { conversationWith } from "../people/direct.js";
import { el, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { KeyboardLayout, matcher, Rank } from "./match.js";
import { avatar } from "../people/presence.js";
import { searchEntry } from "./search.js";
import { say } from "../languages/words.js";

/** @typedef {import("../server/api.js").Room} Room @typedef {import("../server/api.js").Person} Person */

/** @typedef {{room?: Room, person?: Person}} Match has neither for a topic feed or a view */

const pause = 200; // milliseconds after the last letter
const most = 30; // lines
const mostRecent = 10; // rooms that this device remembers

/** @param {import("../rooms/inboxes.js").Place} place */
const placeLine = ({ href, name, sign }) =>
  el("li", {}, el("a", { class: "entry", href }, icon(sign), el("bdi", { class: "name cut" }, name)));

export class Switcher {
  /** @type {{rooms: Room[], people: Person[], text: string}} what the server has found, and for which text */
  #found = { rooms: [], people: [], text: "" };
  #chosen = 0;
  #exact = false; // the first line has the whole name
  /** @type {Match | undefined} what the first line opens; undefined: the search for messages */
  #best;
  #timer = 0;
  #offersRecent = false;
  #layout = new KeyboardLayout();
  #heading = el("h2", { hidden: true }, say("Recent rooms"));

  /** @param {import("../shell/chat.js").Chat} chat @param {(r: Room) => HTMLElement} item returns the line of a room */
  constructor(chat, item) {
    this.chat = chat;
    this.item = item;
    this.results = el("ul", { class: "rooms", id: "switcher", onclick: () => setTimeout(() => this.#clear()) });
    this.view = el("div", {}, this.#heading, this.results);
    this.view.addEventListener("mousedown", (e) => e.preventDefault()); // without the focus, recent rooms would go
    const name = say("Search");
    this.box = el("input", {
      type: "search",
      "aria-label": name,
      "aria-controls": "switcher",
      placeholder: name,
      autocomplete: "off",
      dir: "auto",
    });
    this.box.addEventListener("input", () => this.#typed());
    this.box.addEventListener("keydown", (e) => isInputMethodKey(e) || this.#key(e));
    this.box.addEventListener("blur", () => this.#offersRecent && !this.text && this.#clear());
  }

  get text() {
    return this.box.value.trim();
  }

  get active() {
    return this.text !== "" || this.#offersRecent;
  }

  /** @returns {string[]} the ids of the rooms that were opened on this device, the last one first */
  get #recent() {
    return this.chat.drafts.read("recent")?.split(" ") ?? [];
  }

  /** @param {string} id of a room that the user has opened */
  remember(id) {
    this.chat.drafts.write("recent", [...new Set([id, ...this.#recent])].slice(0, mostRecent).join(" "));
  }

  /** recentRooms has those that the user can go back to. */
  get #recentRooms() {
    const { state } = this.chat;
    return state.known(this.#recent).filter((r) => r.id !== state.current && state.lists(r));
  }

  /** offerRecent shows the recent rooms in the place of the list, until the box loses the focus. */
  offerRecent() {
    this.#offersRecent = this.#recentRooms.length > 0;
    this.#typed();
  }

  /** @param {Room[]} mine come before other rooms that match as well */
  show(mine) {
    for (const old of this.results.querySelectorAll(".chosen")) {
      old.classList.remove("chosen");
      old.removeAttribute("id");
    }
    const recent = this.#offersRecent && !this.text;
    this.#heading.hidden = !recent;
    if (recent) {
      renew(this.results, ...this.#recentRooms.map((r) => this.item(r)));
    } else {
      renew(this.results, ...(this.text ? [...this.#lines(mine), el("li", {}, searchEntry(this.text))] : []));
    }
    this.#chosen = Math.max(0, Math.min(this.#chosen, this.results.children.length - 1));
    const chosen = this.results.children[this.#chosen]?.firstElementChild;
    chosen?.classList.add("chosen");
    chosen?.setAttribute("id", "chosen");
    this.box.setAttribute("aria-activedescendant", chosen ? "chosen" : "");
  }

  /** @param {Room[]} mine */
  #lines(mine) {
    const fit = this.#matcher();
    const recent = this.#recent;
    const age = (/** @type {Room} */ r) => (recent.includes(r.id) ? recent.indexOf(r.id) : mostRecent);
    const known = new Set(mine.flatMap((r) => [r.id, r.with?.length === 1 && r.with[0].address]));
    const rooms = [...mine, ...this.#found.rooms.filter((r) => !known.has(r.id))];
    rooms.sort((a, b) => age(a) - age(b));
    const people = this.#found.people.filter((p) => !known.has(p.address) && p.address !== this.chat.state.me.address);
    const byAddress = personMatcher(this.text.replace(/^@(?=.)/u, ""));
    const personFit = (/** @type {Person} */ p) => Math.min(fit(p.name), byAddress(p));
    const isGroup = (/** @type {Room} */ r) => (r.with?.length ?? 0) > 1;
    const roomFit = (/** @type {Room} */ r) => {
      const byPerson = Math.min(...(r.with ?? []).map(byAddress));
      // One of its people is never the whole name of a group.
      return Math.min(fit(r.name), isGroup(r) ? Math.max(byPerson, Rank.wordBeginnings) : byPerson);
    };
    const roomMatch = (/** @type {Room} */ room) => ({ room, fit: roomFit(room), line: () => this.item(room) });
    // The name of a group begins with that of a person, who comes first.
    /** @type {(Match & {fit: number, line: () => HTMLElement})[]} */
    const all = [
      ...rooms.filter((r) => !isGroup(r)).map(roomMatch),
      ...people.map((person) => ({ person, fit: personFit(person), line: () => this.#person(person) })),
      ...rooms.filter(isGroup).map(roomMatch),
      ...this.chat.list.places.map((place) => ({ fit: fit(place.name), line: () => placeLine(place) })),
    ];
    const best = all.filter((m) => m.fit < Rank.none).sort((a, b) => a.fit - b.fit);
    this.#best = best[0];
    this.#exact = best[0]?.fit === Rank.whole;
    return best.slice(0, most).map((m) => m.line());
  }

  /** matcher ranks names by what was typed, and after that by what the same keys give on a Latin layout. */
  #matcher() {
    const text = this.text.replace(/^[#@](?=.)/u, "");
    const latin = this.#layout.toLatin(text);
    const [asTyped, asLatin] = [matcher(text), matcher(latin)];
    const withLayout = (/** @type {string} */ name) => Math.min(asTyped(name), Math.max(asLatin(name), Rank.inside));
    return latin === text ? asTyped : withLayout;
  }

  /** @param {Person} p */
  #person(p) {
    const attributes = {
      type: "button",
      class: "entry",
      title: p.address,
      onclick: () => this.chat.writeTo(p),
    };
    return el("li", {}, el("button", attributes, avatar(p, "small"), el("bdi", { class: "name cut" }, markedName(p))));
  }

  #typed() {
    clearTimeout(this.#timer);
    this.#chosen = 0;
    if (this.text) {
      this.#timer = setTimeout(() => this.#look(), pause);
    } else {
      this.#found = { rooms: [], people: [], text: "" };
    }
    this.chat.list.show();
  }

  /** look asks the server for rooms and people, and reports whether it has answered. */
  async #look() {
    clearTimeout(this.#timer);
    const { text } = this;
    const find = (/** @type {string} */ path) =>
      ask("GET", path + encodeURIComponent(text.replace(/^[#@]/u, ""))).catch(() => null);
    const [rooms, people] = await Promise.all([
      find("/rooms?find="),
      this.chat.state.me.direct ? find("/people?find=") : null,
    ]);
    if (text === this.text) {
      const moved = this.#chosen > 0 && this.results.children[this.#chosen];
      this.#found = { rooms: rooms?.rooms ?? [], people: people ?? [], text };
      this.chat.list.show();
      if (moved) {
        this.#choose([...this.results.children].findIndex((line) => line.textContent === moved.textContent)); // it stays the user's choice
      }
    }
    return rooms !== null && (people !== null || !this.chat.state.me.direct);
  }

  /** @param {number} line */
  #choose(line) {
    const n = this.results.children.length;
    this.#chosen = (line + n) % n;
    this.chat.list.show();
    this.results.children[this.#chosen].scrollIntoView({ block: "nearest" });
  }

  #clear() {
    this.box.value = "";
    this.#offersRecent = false;
    this.#typed();
  }

  /** @param {KeyboardEvent} e */
  #key(e) {
    const by = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    const { text } = this;
    this.#layout.learn(e);
    if (e.key === "Escape") {
      this.#clear();
    } else if (by && this.results.children.length > 0) {
      e.preventDefault();
      this.#choose(this.#chosen + by);
    } else if (e.key === "Enter" && this.active) {
      e.preventDefault(); // the focus may be in the message box before the key takes effect
      if (text && this.#chosen === 0 && !this.#exact && this.#found.text !== text) {
        this.#openAfterLookup(); // another room may have just this name
      } else {
        this.#clickChosen();
      }
    }
  }

  #clickChosen() {
    /** @type {HTMLElement | null} */ (this.results.querySelector(".chosen"))?.click();
  }

  async #openAfterLookup() {
    const idOf = (/** @type {Match | undefined} */ match) => match?.room?.id ?? match?.person?.address;
    const shown = this.#best;
    const name = (shown?.room ?? shown?.person)?.name ?? this.text;
    const outcome = await this.chat.openWhenFound(name, async (cancelled) => {
      const answered = await this.#look();
      const best = this.#best;
      if (cancelled.aborted) {
        return null;
      }
      const room = best?.person ? await conversationWith([best.person.address]) : best?.room;
      return room ? { room: { ...room }, confirmed: answered && idOf(best) === idOf(shown) } : null;
    });
    if (outcome === "opened") {
      this.#clear();
    } else if (outcome === "not found") {
      this.#clickChosen();
    }
  }
}
