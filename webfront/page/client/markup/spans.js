// The text of a message with its markup, links and mentions. The server has found them (internal/text/spans).

import { button, el, fill } from "../base/dom.js";
import { iconButton, toast } from "../base/parts.js";
import { Table } from "./tables.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Span} Span
 * @typedef {{text: string, spans?: Span[], my_groups?: string[]}} Written
 * @typedef {{me?: string, groups?: boolean}} Reader me: the user's address; groups: they can be mentioned in the room
 */

const mostLines = 20; // a longer text is folded
const lineLength = 100; // characters, about

/** @type {Record<string, "em" | "strong" | "s" | "code">} */
const inline = { emphasis: "em", strong: "strong", struck: "s", code: "code" };

/** @type {Record<string, "blockquote" | "ul" | "ol" | "li">} */
const containers = { quote: "blockquote", bullets: "ul", numbers: "ol", item: "li" };

/** @type {Set<string>} the messages that the user has unfolded: they stay so when they are drawn again */
const unfolded = new Set();

/** @param {Written} m */
const spansOf = (m) => m.spans ?? [{ type: "text", text: m.text }];

/** @param {Span[]} all @param {number} i @returns whether this is the address that follows a label */
const afterLabel = (all, i) =>
  all[i].type === "link" && all[i - 1]?.type === "close" && (all[i - 1].text === "](" || all[i].text === "");

/** @param {Span[]} all @param {number} i of a cell @returns whether it is the first one of its row */
function beginsRow(all, i) {
  const before = all[i - 1].type === "markup" ? all[i - 2] : all[i - 1];
  return before.type === "row" || before.style === "table";
}

/**
 * link returns a link that opens in a new tab; those to rooms and messages open in this page.
 * @param {string | undefined} url @param {Record<string, string>} attributes @param {string} [text]
 */
function link(url, attributes, text) {
  const a = el("a", { href: url, rel: "noopener noreferrer", ...attributes }, text);
  if (a.protocol.startsWith("http") && (!a.hash || a.href.split("#")[0] !== location.href.split("#")[0])) {
    a.target = "_blank";
  }
  return a;
}

/**
 * linkOf returns the link of a span. If its message was imported, the link leads to the copy in this pool.
 * @param {Span} s @param {Record<string, string>} attributes @param {string} [text]
 */
function linkOf(s, attributes, text) {
  const { address, name = "", url = "" } = s;
  if (!address) {
    return link(s.url, attributes, text);
  }
  const onclick = (/** @type {Event} */ e) => {
    e.preventDefault();
    import("../messages/jump.js")
      .then(({ jumpToImported }) => jumpToImported(address, name, url))
      .catch((error) => toast(error.message));
  };
  return el("a", { href: "#" + address, onclick, ...attributes }, text);
}

/** @param {string} url @returns where a link with a label leads: the host as the browser reads it, or else the whole address */
const destination = (url) =>
  el("bdi", { class: "leads", dir: "ltr" }, " (" + (el("a", { href: url }).host || url) + ")");

/** @param {Span} s @param {Written} m @returns whether it mentions everybody, or a group of the user */
const isMyGroup = (s, m) => s.address === "here" || Boolean(m.my_groups?.includes(s.address ?? ""));

/** @param {Span} s @param {Written} m @param {Reader} reader */
function chip(s, m, { me, groups = true }) {
  if (s.type === "group") {
    return groups ? el("bdi", { class: isMyGroup(s, m) ? "mention me" : "mention" }, s.text) : s.text;
  }
  const name = s.name && s.name !== s.address ? "@" + s.name : s.text;
  const same = name !== s.text && name.toLowerCase() === s.text.toLowerCase(); // then what is copied is what was typed
  const classes = ["mention", s.address === me && "me", same && "typed"].filter(Boolean).join(" ");
  return el("bdi", { class: classes, title: s.address, "data-person": s.address }, same ? s.text : name);
}

/**
 * leaf returns what a span shows. Links and mentions have a direction of their own, and do not decide that of their line.
 * @param {Written} m @param {number} i @param {Reader} reader
 */
function leaf(m, i, reader) {
  const all = spansOf(m);
  const s = all[i];
  switch (s.type) {
    case "link":
      if (afterLabel(all, i)) {
        return s.address ? "" : destination(s.url ?? "");
      }
      return linkOf(s, { dir: "ltr" }, s.text);
    case "mention":
    case "group":
      return chip(s, m, reader);
    case "room":
      return el("a", { href: "#" + s.address, class: "mention", dir: "auto" }, "#" + s.name);
    case "text":
      return s.name ?? s.text;
    default:
      return s.text;
  }
}

/** @param {Span} open @param {HTMLElement} code */
function codeBlock(open, code) {
  const copy = () =>
    Promise.resolve()
      .then(() => navigator.clipboard.writeText(code.textContent?.replace(/\n$/u, "") ?? ""))
      .then(
        () => toast(say("Copied")),
        () => toast(say("The browser does not let this page copy.")),
      );
  const language = open.text.replaceAll("`", "").trim();
  if (language) {
    code.dataset.language = language;
    import("./colours.js").then(
      ({ colourWhenVisible }) => colourWhenVisible(code),
      () => {}, // without a connection the code stays plain
    );
  }
  const parts = [
    language !== "" && el("small", {}, language),
    iconButton("copy", say("Copy"), copy),
    el("pre", { tabindex: "0" }, code),
  ];
  return el("div", { class: "code", dir: "ltr" }, ...parts);
}

/**
 * container returns a quotation, a list or an item. An item keeps its number, and its sign where that may mean something.
 * @param {Span} open @param {boolean} signs bullets are drawn as they were typed
 * @param {boolean} outermost it takes its direction from its first words, which it does only if nothing around them has its own
 */
function container({ style = "", text }, signs, outermost) {
  if (style !== "item") {
    return el(containers[style], { dir: outermost && "auto" });
  }
  return el("li", { "data-mark": (signs || /^\d/u.test(text)) && text });
}

/**
 * hasSigns reports whether the bullets of a text may be signs: one is a + as in a diff, or stands before a figure.
 * @param {Span[]} all
 */
export function hasSigns(all) {
  return all.some((s, i) => {
    if (s.style !== "item" || /^\d/u.test(s.text)) {
      return false;
    }
    const beginning = all.slice(i + 1, i + 5).map((next) => next.text.slice(0, 20));
    return s.text === "+" || /^[^\p{L}\n]*(?:[A-Z]{0,3}\p{Sc}|[A-Z]{3})? ?\p{Nd}/u.test(beginning.join(""));
  });
}

/**
 * blocks returns the paragraphs, quotations, lists, tables and blocks of code of a text. Lines end with their line
 * feeds, as they were typed.
 * @param {Written} m @param {Reader} reader
 */
function blocks(m, reader) {
  const all = spansOf(m);
  const signs = hasSigns(all);
  const root = el("div");
  /** @type {HTMLElement[]} */
  const open = [root];
  /** @type {Table | undefined} the last one that has begun */
  let table;
  const line = () => {
    const top = open[open.length - 1];
    if (!top.matches("div, blockquote, ul, ol, li")) {
      return top;
    }
    return top.lastElementChild?.matches("p")
      ? top.lastElementChild
      : top.appendChild(el("p", { dir: top === root && "auto" }));
  };
  all.forEach((s, i) => {
    const style = s.style ?? "";
    if (s.type === "markup") {
      return;
    }
    if (s.type === "close") {
      open.pop();
    } else if (table && s.type === "cell") {
      open[open.length - 1] = table.addCell();
    } else if (table && s.type === "row") {
      table.endRow(s.text);
    } else if (style === "table") {
      table = new Table(open.length === 1);
      open.push(open[open.length - 1].appendChild(table.view));
    } else if (s.type !== "open") {
      line().append(leaf(m, i, reader));
    } else if (style === "block") {
      const code = el("code");
      open[open.length - 1].append(codeBlock(s, code));
      open.push(code);
    } else if (style in containers) {
      open.push(open[open.length - 1].appendChild(container(s, signs, open.length === 1)));
    } else {
      const label = style === "label" && linkOf(s, { dir: "auto", title: s.url ?? "" });
      open.push(line().appendChild(label || el(inline[style] ?? "span", { dir: style === "code" && "ltr" })));
    }
  });
  return [...root.children];
}

/**
 * drawn returns the parts of a short text, such as a topic, for an element of the caller.
 * @param {Written} m
 */
export function drawn(m) {
  const all = blocks(m, {});
  return all.length === 1 && all[0].matches("p") ? [...all[0].childNodes] : all;
}

/** @param {Written} m @returns the text as it was typed, in parts, with links that can be clicked */
export const withLinks = (m) =>
  spansOf(m).map((s) => (s.type === "link" ? linkOf(s, { dir: "ltr" }, s.text) : el("span", {}, s.text)));

/**
 * textView returns the text of a message: a paragraph, or a div with more. A long one is folded.
 * @param {Written & {id?: number, at?: string}} m @param {Reader} [reader]
 */
export function textView(m, reader = {}) {
  const all = blocks(m, reader);
  const shown = all.map((e) => e.textContent).join("");
  const lines = shown.split("\n").reduce((n, line) => n + Math.max(1, Math.ceil(line.length / lineLength)), 0);
  const rows = spansOf(m).filter((s) => s.type === "row").length;
  if (lines + rows <= mostLines) {
    return all.length === 1 && all[0].matches("p") ? all[0] : el("div", { class: "text" }, ...all);
  }
  const key = m.id + " " + m.at;
  const text = el("div", { class: "text" }, ...all);
  const fold = (/** @type {boolean} */ folded) => {
    unfolded[folded ? "delete" : "add"](key);
    text.classList.toggle("folded", folded);
    fill(toggle, folded ? say("Show more") : say("Show less"));
  };
  const turn = () => {
    fold(unfolded.has(key));
    if (!unfolded.has(key)) {
      toggle.scrollIntoView({ block: "nearest" });
    }
  };
  const toggle = button("", turn, { class: "plain" });
  text.addEventListener("focusin", ({ target }) => {
    if (target instanceof Element && target.getBoundingClientRect().top > text.getBoundingClientRect().bottom - 40) {
      fold(false); // the keyboard has gone to a link that is folded away
    }
  });
  fold(!unfolded.has(key));
  return el("div", { class: "long" }, text, toggle);
}

/**
 * plain returns what each span of a text reads as, without markup. What is struck or quoted keeps its marks: they change what it means.
 * @param {Written} m
 */
export const plain = (m) =>
  spansOf(m).map((s, i, all) => {
    if (s.type === "row") {
      return "\n";
    }
    if (s.type === "cell") {
      return beginsRow(all, i) ? "" : " | ";
    }
    if (["open", "close", "markup"].includes(s.type) || afterLabel(all, i)) {
      return s.style === "item" ? s.text + " " : s.style === "quote" ? "> " : s.text === "~~" ? s.text : "";
    }
    if (s.type === "text") {
      return s.name ?? s.text;
    }
    return s.type === "mention" && s.name && s.name !== s.address ? "@" + s.name : s.text;
  });

/**
 * excerpt returns the beginning of a text in one line, without its markup.
 * @param {Written} m
 */
export const excerpt = (m) => [...plain(m).join("").replace(/\s+/gu, " ").trim().slice(0, 600)].slice(0, 300).join("");

/**
 * names reports whether a message mentions a user, by name, by a group or with `@here`.
 * @param {Written} m @param {string} address @param {boolean} [groups] they can be mentioned in the room
 */
export const names = (m, address, groups = true) =>
  (m.spans ?? []).some((s) => s.address === address || (groups && isMyGroup(s, m)));
