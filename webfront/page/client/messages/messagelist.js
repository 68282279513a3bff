// The list of a room's messages, with their days and groups.

import { beginning, dayHeading, dayName } from "./dividers.js";
import { el, fill, renew } from "../base/dom.js";
import { icon } from "../base/icons.js";
import { addActions, mayCorrect, messageView, unsentView } from "./message.js";
import { MessageKeys } from "./messagekeys.js";
import { uploads } from "../writing/outbox.js";
import { afterPaint } from "../base/paint.js";
import { annotate } from "./replies.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {object} Scene what the list shows
 * @property {import("./timeline.js").Timeline} line
 * @property {import("../server/api.js").Me} me
 * @property {number} newAfter the line "New" stands after the message with this id
 * @property {number | null} target the message that a link leads to
 * @property {number} [editing] the message that the user edits
 */

const together = 5 * 60_000; // messages of one author within this time stand together, below one name and time
const inOneGroup = 10; // so many at most: the name and the time stay in view
const manyMessages = 20; // a room that opens with more shows them before their bars of actions are made

export class MessageList {
  /** @type {Map<string, HTMLElement>} the headings of the days, by their date and text */
  #days = new Map();
  /** @type {WeakMap<Message, {shows: unknown[], view: HTMLElement, nth: number, since: number}>} nth: in its group, since: when that begins */
  #views = new WeakMap();
  #opensWithMany = false;

  /**
   * @param {import("../reading/readinglist.js").ReadingList} list scrolls the messages
   * @param {import("./message.js").MessageActions & import("./message.js").UnsentActions &
   *   {setUp: (field: import("./dividers.js").Field) => void, leave: (forward: boolean) => void}} on
   *   leave: the focus is to go to what is after the list, or before it
   */
  constructor(list, on) {
    this.on = on;
    this.view = list.view;
    this.newLine = list.newLine;
    this.keys = new MessageKeys(list.viewport, on.leave);
  }

  clear() {
    this.#days.clear();
    this.keys.reset();
    this.#views = new WeakMap();
    fill(this.view);
  }

  /** @param {Scene} scene */
  show(scene) {
    this.#opensWithMany = scene.line.messages.length > manyMessages && !this.view.querySelector("article");
    const focused = document.activeElement;
    renew(this.view, ...(scene.line.wanted === null ? this.#elements(scene) : []));
    if (focused?.localName === "article" && !focused.isConnected) {
      document.getElementById(focused.id)?.focus({ preventScroll: true }); // the message was drawn anew
    }
  }

  /** @param {Scene} scene */
  #elements(scene) {
    const { line, me, newAfter } = scene;
    /** @type {Element[]} */
    const all = line.begun && line.whole ? [beginning(line.room, this.on.setUp)] : [];
    /** @type {Message | null} */
    let before = null;
    let date = "";
    let importer = "";
    const unmarked = newAfter === 0 && (line.room.visitor || !line.room.history);
    const furtherUp = (line.cut && line.above(newAfter + 1)) || line.countMissing(newAfter) > 0;
    let marked = unmarked || furtherUp;
    const waiting = new Map(line.unsent.map((d) => [d.replaces, d]));
    for (const m of line.visible) {
      const at = new Date(m.at);
      if (date !== at.toDateString()) {
        date = at.toDateString();
        all.push(this.#day(line.room, at));
        before = null;
      }
      if (m.importer && m.importer.address !== importer) {
        importer = m.importer.address;
        all.push(
          el(
            "p",
            { class: "imported" },
            icon("archive"),
            say("Messages with this sign were imported by {0}.", m.importer.name),
          ),
        );
        before = null;
      }
      if (!marked && m.id > newAfter && !m.importer && m.by.address !== me.address) {
        marked = true;
        const count = line.countBetween(newAfter, Infinity, me.address);
        all.push(...(count > 0 ? [this.newLine.show(count, at)] : []));
        before = null;
      }
      const d = waiting.get(m.id);
      waiting.delete(m.id);
      all.push(
        ...(!d || d.changed ? [this.#article(scene, m, before)] : []),
        ...(d ? [unsentView(d, line, me, this.on)] : []),
      );
      before = m;
    }
    const isForRoom = (/** @type {import("./timeline.js").Draft} */ d) => !d.foldedUnder || d.state === "failed";
    const rest = line.unsent.filter((d) => isForRoom(d) && (!d.replaces || waiting.has(d.replaces)));
    rest.sort((a, b) => Number(uploads(a)) - Number(uploads(b))); // as they will be sent
    return [...all, ...rest.map((d) => unsentView(d, line, me, this.on))];
  }

  /** @param {import("../server/api.js").Room} room @param {Date} at */
  #day(room, at) {
    const key = at.toDateString() + dayName(at);
    const heading = this.#days.get(key) ?? dayHeading(room, at);
    this.#days.set(key, heading);
    return heading;
  }

  /**
   * article returns the view of a message. It stays the same element until something in it changes, because each new message draws the list.
   * @param {Scene} scene @param {Message} m @param {Message | null} before
   */
  #article({ line, me, target, editing }, m, before) {
    const known = this.#views.get(m);
    const group =
      before &&
      before.by.address === m.by.address &&
      before.by.bot === m.by.bot &&
      before.importer?.address === m.importer?.address &&
      this.#views.get(before);
    const at = new Date(m.at).getTime();
    const begins = m.title || m.alert || m.reply_to || m.id === target || known?.nth === 0; // a group that has begun stays, when older messages come
    const joined = group && !begins && at - group.since < together && group.nth + 1 < inOneGroup ? group : null;
    const look = { follows: joined !== null, target: m.id === target, edits: m.id === editing };
    const shows = [
      ...Object.values(look),
      m.version,
      m.text,
      m.spans,
      line.room.no_group_mentions,
      line.room.may_post,
      line.room.may_react,
      line.room.folds,
      m.files,
      m.withdrawn,
      m.erased,
      m.by_admin,
      me.preferences?.words?.join(),
      mayCorrect(m, line.room, me),
    ];
    if (known && shows.every((v, i) => v === known.shows[i])) {
      if (annotate(known.view, m, line, this.on)) {
        this.keys.drawn(known.view);
      }
      return known.view;
    }
    const view = messageView(m, line.room, me, this.on, look, !this.#opensWithMany);
    if (this.#opensWithMany) {
      afterPaint(() => {
        addActions(view, m, line.room, me, this.on);
        this.keys.drawn(view);
      });
    }
    annotate(view, m, line, this.on);
    this.keys.drawn(view);
    this.#views.set(m, { shows, view, nth: joined ? joined.nth + 1 : 0, since: joined?.since ?? at });
    return view;
  }
}
