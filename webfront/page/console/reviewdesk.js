// The reviewer's workplace: the queue, the displayed item, and the keys that decide it.

import { button, el, fill, renew } from "../client/base/dom.js";
import { letterOf } from "../client/base/keyboard.js";
import { empty } from "../client/base/parts.js";
import { reload } from "./links.js";
import { count, refusal } from "./parts.js";
import { get } from "./request.js";
import { offers, takeAction } from "./reviewactions.js";
import { DisplayGuard } from "./reviewguard.js";
import { bulkDisplay, itemBadges, itemDisplay, placeOf } from "./reviewitem.js";
import { isReport, ReviewQueue } from "./reviewqueue.js";
import { recordVerdict, verdictBadge, verdicts } from "./verdicts.js";

/**
 * @typedef {import("./reviewqueue.js").Item} Item
 * @typedef {import("./reviewqueue.js").Verdict} Verdict
 * @typedef {import("./reviewitem.js").Details} Details
 * @typedef {(after: string) => Promise<{rows: Item[], after: string}>} ListItems after is a cursor, empty at both ends
 */

const day = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeZone: "UTC" });
const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "short", timeZone: "UTC" });

/** @param {Element} area scrolls, and no other element does @param {string} selector of what comes to its middle */
function centre(area, selector) {
  const target = area.querySelector(selector)?.getBoundingClientRect();
  if (target) {
    const margin = Math.max(0, area.clientHeight - target.height) / 2;
    area.scrollTop += target.top - area.getBoundingClientRect().top - margin;
  }
}

/** @param {string} label @param {string} key @param {() => unknown} onclick */
const keyButton = (label, key, onclick) =>
  el("button", { type: "button", "aria-keyshortcuts": key, onclick }, label, el("kbd", { "aria-hidden": true }, key));

export class ReviewDesk {
  #queue = new ReviewQueue();
  #cursor = "";
  /** @type {Item | undefined} */
  #current;
  /** @type {import("./reviewitem.js").Display | undefined} */
  #display;
  #guard = new DisplayGuard((ready) => this.#enableVerdicts(ready));

  #verdictButtons = /** @type {Verdict[]} */ (Object.keys(verdicts)).map((verdict) => {
    const { label, key } = verdicts[verdict];
    const decide = () => this.#applies(verdict) && this.#guard.admits() && this.#work(() => this.#decide(verdict));
    return { verdict, view: keyButton(label, key, decide) };
  });
  #actionButtons = /** @type {(keyof typeof offers)[]} */ (Object.keys(offers)).map((kind) => ({
    kind,
    view: button(offers[kind].label + "…", () => this.#work(() => this.#act(kind)), { hidden: true, class: "acts" }),
  }));
  #bulkButton = keyButton("Bulk", "B", () => this.#work(() => this.#toggleBulk()));
  #moreButton = button("Show more", () => this.#work(() => this.#loadMore()));
  #list = el("div");
  #listArea = el("nav", { class: "queue", "aria-label": "Queue" }, this.#list, this.#moreButton);
  #shown = el("div", { class: "displayed", tabindex: -1 });
  #problem = el("div", { class: "refused" });
  #status = el("p", { class: "dim grow", role: "status" });
  #keys = el(
    "div",
    { class: "keys" },
    el("div", { class: "verdicts" }, ...this.#verdictButtons.map(({ view }) => view)),
    el(
      "div",
      { class: "choices" },
      ...this.#actionButtons.map(({ view }) => view),
      this.#status,
      keyButton("Previous", "K", () => this.#work(() => this.#step(-1))),
      keyButton("Next", "J", () => this.#work(() => this.#step(1))),
      this.#bulkButton,
    ),
  );
  #pane = el("section", { class: "pane", "aria-label": "Item" }, this.#shown, this.#problem, this.#keys);
  view = el("div", { class: "reviewdesk" }, this.#pane, this.#listArea);

  /** @param {ListItems} listItems @param {() => unknown} onVerdict @param {AbortSignal} signal */
  constructor(listItems, onVerdict, signal) {
    this.listItems = listItems;
    this.onVerdict = onVerdict;
    this.signal = signal;
  }

  /**
   * start displays the first item. The view must be in the page. The keys work while the focus is in its main part.
   * @param {boolean} chosen the reviewer has asked for this very item
   */
  start(chosen) {
    this.view.closest("main")?.addEventListener("keydown", (event) => this.#key(event), { signal: this.signal });
    return this.#work(async () => {
      await this.#loadMore();
      await (chosen ? this.#open(this.#queue.items[0]) : this.#advance());
    });
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const buttons = [...this.#pane.querySelectorAll("button")];
    const pressed = buttons.find((b) => b.getAttribute("aria-keyshortcuts") === letterOf(event).toUpperCase());
    if (pressed && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault(); // or the letter is typed into the note
      if (!event.repeat) {
        pressed.click();
      }
    }
  }

  /**
   * work runs one task at a time, and drops those that come meanwhile. So every item that is fetched is displayed.
   * @param {() => Promise<void>} task
   */
  async #work(task) {
    if (this.view.hasAttribute("aria-busy")) {
      return;
    }
    this.view.setAttribute("aria-busy", "true");
    this.#guard.lock();
    fill(this.#problem);
    await task().catch((error) => fill(this.#problem, refusal(error)));
    this.#drawQueue();
    (this.#display?.body ?? this.#shown).focus({ preventScroll: true });
    this.#pane.scrollIntoView({ block: "nearest" });
    await new Promise(requestAnimationFrame); // a hidden tab waits here
    this.view.removeAttribute("aria-busy");
    this.#guard.displayed();
  }

  /** @param {Verdict} verdict one that needs a note is for a single item */
  #applies(verdict) {
    return this.#display !== undefined && !(this.#display.bulk && verdicts[verdict].note);
  }

  /** @param {boolean} ready */
  #enableVerdicts(ready) {
    for (const { verdict, view } of this.#verdictButtons) {
      view.setAttribute("aria-disabled", String(!ready || !this.#applies(verdict)));
    }
  }

  /** @param {Verdict} verdict */
  async #decide(verdict) {
    const items = this.#display?.chosen() ?? [];
    if (items.length === 0) {
      throw new Error("No item is ticked.");
    }
    if (!(await recordVerdict(items, verdict))) {
      return;
    }
    this.#display = undefined;
    items.forEach(({ item }) => this.#queue.update(item, verdict));
    const what = items.length > 1 ? count(items.length, "item") : "Item " + items[0].item;
    fill(this.#status, `${what}: ${verdicts[verdict].name}`);
    this.onVerdict();
    await this.#advance();
  }

  /** @param {keyof typeof offers} kind */
  async #act(kind) {
    const [item] = this.#display?.chosen() ?? [];
    if (item && (await takeAction(item, kind))) {
      this.#present(itemDisplay(item));
    }
  }

  async #loadMore() {
    const { rows, after } = await this.listItems(this.#cursor);
    this.#queue.add(rows);
    this.#cursor = after;
  }

  /** @param {() => Item | undefined} find is repeated with more of the queue until it finds an item */
  async #search(find) {
    while (!find() && this.#cursor) {
      await this.#loadMore();
    }
    return find();
  }

  async #advance() {
    const next = await this.#search(() => this.#queue.nextWaiting(this.#current));
    if (next) {
      await this.#arriveAt(next);
      return;
    }
    this.#current = undefined;
    const title = this.#queue.groups.size > 0 ? "You have reached the end" : "There are no such items for you";
    const advice = "Matches and reports arrive at once, and a sample when its period ends.";
    fill(this.#shown, empty("check", title, advice, button("Look again", reload)));
  }

  /** @param {1 | -1} step */
  async #step(step) {
    const find = () => this.#queue.neighbour(this.#current, step);
    const item = step > 0 ? await this.#search(find) : find();
    if (item) {
      await this.#arriveAt(item);
    }
  }

  /**
   * arriveAt opens an item that the reviewer has not picked, unless it is a report. Its read is recorded, and the
   * officer cannot take back knowing the reporter.
   * @param {Item} item
   */
  async #arriveAt(item) {
    if (!isReport(item)) {
      await this.#open(item);
      return;
    }
    this.#current = item;
    this.#display = undefined;
    const open = keyButton("Open the report", "O", () => this.#work(() => this.#open(item)));
    const advice = "Opening it shows who reported the message, and is recorded in the audit log.";
    fill(this.#shown, empty("flag", `Item ${item.item} is a reported message`, advice, open));
  }

  /** @param {Item} item */
  #open(item) {
    this.#current = item;
    return this.#show({ item: item.item }, ([details]) => itemDisplay(details));
  }

  async #toggleBulk() {
    if (this.#current && this.#display?.bulk) {
      await this.#arriveAt(this.#current);
    } else if (this.#current) {
      await this.#show({ item: this.#queue.bulkWith(this.#current).map(({ item }) => item), around: 0 }, bulkDisplay);
    }
  }

  /**
   * show fetches items and displays them. The audit log records them as shown, so nothing may be fetched in advance.
   * @param {import("./request.js").Query} query @param {(items: Details[]) => import("./reviewitem.js").Display} draw
   */
  async #show(query, draw) {
    this.#display = undefined;
    /** @type {Details[]} */
    const items = await get("/review/context", query, this.signal).finally(() => fill(this.#shown));
    items.forEach(({ item, verdict }) => verdict && this.#queue.update(item, verdict));
    this.#present(draw(items));
  }

  /** @param {import("./reviewitem.js").Display} display */
  #present(display) {
    this.#display = display;
    const { head, body } = display;
    fill(this.#shown, head, body);
    centre(head, "mark");
    centre(body, "[aria-current]");
  }

  #drawQueue() {
    const lines = [...this.#queue.groups.values()].flatMap((items) => [
      el("h2", {}, el("bdi", {}, placeOf(items[0])), " ", el("small", {}, day.format(new Date(items[0].at)))),
      ...items.map((item) => this.#queueEntry(item)),
    ]);
    renew(this.#list, ...lines);
    this.#listArea.hidden = lines.length === 0;
    this.#keys.hidden = lines.length === 0;
    this.#moreButton.hidden = !this.#cursor;
    centre(this.#listArea, "[aria-current]");
    const bulk = Boolean(this.#display?.bulk);
    const single = bulk ? undefined : this.#display?.chosen()[0];
    for (const { kind, view } of this.#actionButtons) {
      view.hidden = !single?.[`may_${kind}`];
    }
    this.#bulkButton.setAttribute("aria-pressed", String(bulk));
    this.#bulkButton.disabled = !bulk && (!this.#current || this.#queue.bulkWith(this.#current).length < 2);
  }

  /** @param {Item} item */
  #queueEntry(item) {
    const onclick = () => this.#work(() => this.#open(item));
    return el(
      "button",
      { type: "button", class: "entry", title: "Item " + item.item, "aria-current": item === this.#current, onclick },
      el("small", {}, clock.format(new Date(item.at))),
      el("bdi", { class: "cut" }, item.author_name),
      el("span", { class: "marks" }, ...(item.verdict ? [verdictBadge(item.verdict)] : itemBadges(item))),
    );
  }
}
