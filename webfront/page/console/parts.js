// The parts that the pages of the console are made of.

import { button, el, fill } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { dialog, toast } from "../client/base/parts.js";
import { href } from "./links.js";
import { forOperators, prose } from "./prose.js";
import { may, Problem, sentence } from "./request.js";

/**
 * @typedef {import("../client/base/dom.js").Child} Child
 * @typedef {{title: string, cell: (row: any) => Child, number?: boolean}} Column
 */

/**
 * literal writes controls, and what would change the order of other characters, as their numbers.
 * @param {string} text
 */
export const literal = (text) =>
  text.replace(
    /(?![\t\n\r])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu,
    (c) => `[U+${c.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}]`,
  );

/** @param {string} title @param {Child} [hint] @param {...Child} actions */
export function heading(title, hint, ...actions) {
  document.title = title + " – parley console";
  return el(
    "header",
    { class: "heading" },
    el("div", { class: "grow" }, el("h1", {}, el("bdi", {}, title)), hint ? el("p", { class: "dim" }, hint) : null),
    el("div", { class: "choices" }, ...actions),
  );
}

/** @param {string} title @param {...Child} children */
export const card = (title, ...children) =>
  el("section", { class: "card", "aria-label": title }, el("h2", {}, title), ...children);

/** @param {string} label @param {Column[]} columns @param {any[]} rows @param {string} [none] is said if there are no rows */
export function table(label, columns, rows, none = "There is nothing here.") {
  if (rows.length === 0) {
    return el("p", { class: "none" }, none);
  }
  const head = columns.map((c) =>
    el("th", { scope: "col", class: c.number && "number" }, c.title || el("span", { class: "unseen" }, "Actions")),
  );
  const cell = (/** @type {Column} */ c, /** @type {any} */ row) =>
    el("td", { class: (c.number || !c.title) && "number", "data-title": c.title }, c.cell(row));
  const body = rows.map((row) => el("tr", {}, ...columns.map((c) => cell(c, row))));
  return el(
    "div",
    { class: "scrolls", role: "group", "aria-label": label, tabindex: 0 },
    el(
      "table",
      { "aria-label": label, class: columns.length > 2 && "stacks" },
      el("thead", {}, el("tr", {}, ...head)),
      el("tbody", {}, ...body),
    ),
  );
}

const pageSize = 50;

/**
 * paged is a table whose rows the server gives page by page.
 * @param {string} label @param {Column[]} columns @param {(skip: number, size: number) => Promise<{rows: any[], total: number}>} load
 * @param {string} [none]
 */
export function paged(label, columns, load, none) {
  let skip = 0;
  const rows = el("div", {}, waiting());
  const place = el("p", { class: "dim grow", role: "status" });
  const previous = button("Previous", () => turn(skip - pageSize), { hidden: true });
  const next = button("Next", () => turn(skip + pageSize), { hidden: true });
  const view = el("div", { class: "paged" }, rows, el("div", { class: "choices" }, place, previous, next));
  async function turn(/** @type {number} */ to) {
    view.setAttribute("aria-busy", "true");
    try {
      const page = await load(to, pageSize);
      const pressed = document.activeElement;
      skip = to;
      fill(rows, table(label, columns, page.rows, none));
      fill(
        place,
        page.total > pageSize && `${number(skip + 1)} to ${number(skip + page.rows.length)} of ${number(page.total)}`,
      );
      previous.hidden = next.hidden = page.total <= pageSize && skip === 0;
      previous.disabled = skip === 0;
      next.disabled = skip + pageSize >= page.total;
      if (pressed === previous || pressed === next) {
        (pressed.matches(":disabled")
          ? pressed === next
            ? previous
            : next
          : /** @type {HTMLElement} */ (pressed)
        ).focus({ preventScroll: true });
        view.scrollIntoView({ block: "start" });
      }
    } catch (e) {
      fill(rows, refusal(e));
    }
    view.removeAttribute("aria-busy");
  }
  turn(0);
  return view;
}

/**
 * pagesOf is paged for rows that are all there.
 * @param {string} label @param {Column[]} columns @param {any[]} rows @param {string} [none]
 */
export const pagesOf = (label, columns, rows, none) =>
  paged(label, columns, async (skip, size) => ({ rows: rows.slice(skip, skip + size), total: rows.length }), none);

/** @param {[string, Child][]} pairs those without a value are left out */
export const facts = (pairs) =>
  el(
    "dl",
    { class: "facts" },
    ...pairs.flatMap(([label, value]) => (value || value === 0 ? [el("dt", {}, label), el("dd", {}, value)] : [])),
  );

const tones = { good: "good", warn: "note", bad: "warn", "": "" };

/** @param {string} text @param {keyof typeof tones} [tone] */
export const badge = (text, tone = "") => el("span", { class: "badge " + tones[tone] }, text);

/** @param {keyof typeof tones} tone @param {Child} text @param {...Child} actions */
export const banner = (tone, text, ...actions) =>
  el(
    "div",
    { class: "banner " + tones[tone] },
    icon(tone === "good" ? "check" : tone ? "alert" : "info"),
    el("p", { class: "grow" }, ...(typeof text === "string" ? prose(text) : [text])),
    ...actions,
  );

/** @param {keyof typeof tones} tone @param {string} fault as the server says it */
export const faultBanner = (tone, fault) => el("div", {}, banner(tone, sentence(fault)), forOperators(fault));

/** @param {string} [time] in RFC 3339 */
export const when = (time) =>
  time
    ? el(
        "time",
        { datetime: new Date(time).toISOString(), title: time },
        new Date(time).toLocaleString("en-GB", {
          day: "numeric",
          month: "short",
          year: "numeric",
          hour: "2-digit",
          minute: "2-digit",
          timeZone: "UTC",
          timeZoneName: "short",
        }),
      )
    : "";

/** @param {number} n */
export const number = (n) => n.toLocaleString("en");

/** @param {number} n @param {string} noun @param {string} [plural] */
export const count = (n, noun, plural = noun === "person" ? "people" : noun.replace(/(?<![aeou])y$/u, "ie") + "s") =>
  number(n) + " " + (n === 1 ? noun : plural);

/** @param {number} n */
export function bytes(n) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(n, 1)) / 3));
  return power === 0
    ? count(n, "byte")
    : number(Number((n / 1000 ** power).toPrecision(3))) + " " + " kMGT"[power] + "B";
}

/** @param {string[]} names @returns what stands between them in a list, which is no comma beside "Brown, Bob" */
export const separatorOf = (names) => (names.some((name) => name.includes(",")) ? "; " : ", ");

/** @param {string} principal */
export const plain = (principal) => principal.replace(/^sip:/u, "");

/** @param {string} principal @returns its address, or the name of an administrator in the configuration */
export const called = (principal) => plain(principal).replace(/^admin:/u, "");

/** @param {Child} label @param {string[]} parts @param {import("./request.js").Query} [query] */
export const link = (label, parts, query) => el("a", { href: href(parts, query), dir: "auto" }, label);

/** @param {string} principal @param {string} [name] */
export const person = (principal, name) =>
  may("user.read") && principal.startsWith("sip:")
    ? el(
        "a",
        { href: href(["users", plain(principal)]), title: name && plain(principal), dir: "auto" },
        name || plain(principal),
      )
    : el("bdi", {}, name || called(principal));

/** @param {string} label @param {[string, string, boolean][]} all title, address, and whether it is shown */
export const tabs = (label, all) =>
  el(
    "nav",
    { class: "tabs", "aria-label": label },
    ...all.map(([title, to, shown]) => el("a", { href: to, "aria-current": shown && "page" }, title)),
  );

/** @param {unknown} error */
export function refusal(error) {
  if (error instanceof Error && error.name === "AbortError") {
    return el("span"); // the user has gone on
  }
  const rows = error instanceof Problem ? error.rows : [];
  return el(
    "div",
    { class: "banner warn", role: "alert" },
    icon("alert"),
    el(
      "div",
      { class: "grow" },
      ...prose(error instanceof Error ? error.message : String(error)),
      ...rows.map((row) => el("p", {}, sentence(row.error))),
    ),
  );
}

/** done says that something has succeeded. */
export const done = toast;

/** @param {string} title @param {...Child} children */
export function inform(title, ...children) {
  const view = dialog(title, children, [el("button", { type: "submit", class: "main" }, "Close")], {
    onsubmit: () => view.close(),
  });
  return new Promise((closed) => view.addEventListener("close", closed));
}

/**
 * action is a button that cannot be pressed again while it works, and that says why it has failed.
 * @param {Child} label @param {() => unknown} run @param {Record<string, any>} [attributes]
 */
export function action(label, run, attributes) {
  const view = button(
    label,
    async () => {
      if (view.hasAttribute("aria-busy")) {
        return;
      }
      view.setAttribute("aria-busy", "true");
      try {
        await run();
      } catch (e) {
        if (!(e instanceof Error && e.name === "AbortError")) {
          inform("That was not done", refusal(e));
        }
      }
      view.removeAttribute("aria-busy");
    },
    attributes,
  );
  return view;
}

const waiting = () => el("p", { class: "none waiting" }, "Loading…");

/** @param {Promise<Child>} promise */
export function later(promise) {
  const view = el("div", { class: "later", "aria-busy": true }, waiting());
  promise.catch(refusal).then((child) => {
    fill(view, child);
    view.removeAttribute("aria-busy");
  });
  return view;
}

/**
 * secret shows something that the pool cannot show again.
 * @param {string} title @param {string} label @param {string} value @param {Child} hint @param {Child[]} more
 */
export function secret(title, label, value, hint, ...more) {
  const box = el(
    "textarea",
    { id: "secret", readonly: true, rows: 3, spellcheck: "false", onfocus: () => box.select() },
    value,
  );
  const copy = action("Copy", async () => {
    await navigator.clipboard.writeText(value);
    fill(copy, "Copied");
  });
  return inform(
    title,
    el("p", {}, hint),
    el("div", { class: "field" }, el("label", { for: "secret" }, label), box),
    el("div", {}, copy),
    ...more,
  );
}
