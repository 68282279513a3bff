// How one message looks: one that the server has, and one that is on its way. What its buttons do is up to the caller.

import { accountBadge, accountKind } from "../people/partners.js";
import { Attachment } from "../files/attachments.js";
import { button, el, fill } from "../base/dom.js";
import { shared } from "../files/files.js";
import { markSearched, whyGone } from "../search/hits.js";
import { markWords } from "../search/matches.js";
import { icon } from "../base/icons.js";
import { attached, slow, uploads } from "../writing/outbox.js";
import { iconButton, initials, menuButton, toast } from "../base/parts.js";
import { markQuickReactions } from "./quickreactions.js";
import { pinItem, quoteView, replyButtons } from "./replies.js";
import { reportItem } from "./report.js";
import { names, textView } from "../markup/spans.js";
import { locales, say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {import("../server/api.js").Person} Person
 * @typedef {import("../server/api.js").Room} Room
 * @typedef {import("./timeline.js").Draft} Draft
 * @typedef {Record<"reply" | "edit" | "withdraw" | "unread", (m: Message) => unknown> & {tell: (why: string) => void} &
 *   import("./replies.js").Decorates & {laterItems: (m: Message, room: Room) => import("../base/parts.js").Item[]}}
 *   MessageActions
 * @typedef {Record<"retry" | "sendAnyway" | "sendAnew" | "rewrite" | "discard", (d: Draft) => void>} UnsentActions
 */

const correctable = 24 * 3600_000; // so long the server accepts corrections

// Formats are made once: that takes longer than to draw the message.
const clock = new Intl.DateTimeFormat(locales, { hour: "numeric", minute: "2-digit" });
const moment = new Intl.DateTimeFormat(locales, { dateStyle: "medium", timeStyle: "medium" });

/** @param {Message} m */
const settled = (m) => m.withdrawn || Date.now() - new Date(m.at).getTime() >= correctable;

/**
 * mayCorrect reports whether a user can edit or delete a message.
 * @param {Message} m @param {Room} room @param {Person} me
 */
export const mayCorrect = (m, room, me) =>
  room.corrections === true && m.by.address === me.address && !m.importer && !m.erased && !m.by_admin && !settled(m);

/**
 * @param {Message} m @param {Room} room @param {Person & Pick<import("../server/api.js").Me, "preferences">} me
 * @param {MessageActions} on
 * @param {{follows: boolean, target: boolean, edits: boolean}} look it stands in a group; a link leads to it; the user edits it
 * @param {boolean} [withActions] false: the bar of actions stays empty until the caller calls addActions
 */
export function messageView(m, room, me, on, look, withActions = true) {
  const at = new Date(m.at);
  const own = m.by.address === me.address;
  const classes = Object.entries({
    ...look,
    own,
    alert: m.alert,
    me: !own && names(m, me.address, !room.no_group_mentions),
  }).flatMap(([name, is]) => (is ? name : []));
  const imported = m.importer && say("imported by {0}", m.importer.name);
  const time = el("time", { datetime: m.at, title: moment.format(at) }, clock.format(at));
  const header = el(
    "header",
    {},
    look.follows ? el("strong", {}, m.by.name) : author(m.by),
    !look.follows && accountBadge(m.by),
    el("a", { href: "#" + room.id + "/" + m.id, title: say("Link to this message") }, time),
    imported && el("small", { title: imported }, icon("archive")),
    m.alert && el("span", { class: "badge warn" }, icon("alert"), say("Important")),
  );
  const label = [m.by.name, accountKind(m.by), m.alert && say("Important"), imported].filter(Boolean).join(", ");
  const view = el(
    "article",
    { id: "m" + m.id, tabindex: "-1", class: classes.join(" "), "aria-label": label },
    initials(m.by),
    header,
    m.title && el("h3", { dir: "auto" }, m.title),
    body(m, room, me),
    changeNote(m),
    shared(m.files, on.tell),
    el("div", { class: "actions" }),
  );
  if (!own) {
    markWords(view, me.preferences?.words ?? []);
  }
  if (withActions) {
    addActions(view, m, room, me, on);
  }
  if (look.target) {
    markSearched(view, room.id, m.id);
  }
  return view;
}

/** @param {Person} by */
const author = (by) =>
  el(
    "button",
    { type: "button", class: "author cut", dir: "auto", title: by.address, "data-person": by.address },
    by.name,
  );

/**
 * addActions puts the buttons into the bar of a message's view.
 * @param {HTMLElement} view @param {Message} m @param {Room} room @param {Person} me @param {MessageActions} on
 */
export function addActions(view, m, room, me, on) {
  const mine = mayCorrect(m, room, me);
  fill(
    /** @type {Element} */ (view.querySelector(":scope > .actions")),
    ...replyButtons(m, room, on),
    mine && !m.title && iconButton("edit", say("Edit"), () => on.edit(m)),
    mine && iconButton("trash", say("Delete"), () => on.withdraw(m)),
    menuButton("more", say("More actions"), () => more(m, room, me, on)),
  );
  markQuickReactions(view);
}

/**
 * @param {Message} m @param {Room} room @param {Person} me @param {MessageActions} on
 * @returns {import("../base/parts.js").Item[]}
 */
function more(m, room, me, on) {
  const copy = async (/** @type {string} */ text) => {
    try {
      await navigator.clipboard.writeText(text);
      toast(say("Copied"));
    } catch {
      on.tell(say("The browser does not let this page copy."));
    }
  };
  const canBeUnread = !m.in_thread || m.by.address !== me.address;
  return [
    pinItem(m, room, on),
    ...on.laterItems(m, room),
    { name: say("Copy link"), icon: "link", run: () => copy(new URL("/#" + room.id + "/" + m.id, location.href).href) },
    m.text !== "" && { name: say("Copy text"), icon: "copy", run: () => copy(m.text) },
    room.history &&
      !m.importer &&
      canBeUnread && { name: say("Mark as unread"), icon: "unread", run: () => on.unread(m) },
    "-",
    reportItem(m, room, me),
  ];
}

/** @param {Message} m @param {Room} room @param {Person} me */
function body(m, room, me) {
  if (m.erased || m.withdrawn) {
    return el("p", { class: "erased" }, whyGone(m));
  }
  const text = m.text ? textView(m, { me: me.address, groups: !room.no_group_mentions }) : null;
  if (m.by_admin) {
    text?.classList.add("erased");
  }
  return text;
}

/** @param {Message} m */
function changeNote(m) {
  if (m.by_admin || !m.edited || m.withdrawn || m.erased) {
    return m.by_admin && el("small", { class: "replaced" }, say("An administrator has replaced this message."));
  }
  const edited = new Date(m.edited);
  const when = new Date(m.at).toDateString() === edited.toDateString() ? clock : moment; // the date only if it is another one
  return el("small", { class: "edited", title: moment.format(edited) }, say("edited {0}", when.format(edited)));
}

/** @param {Draft} d @param {import("./timeline.js").Timeline} line @param {Person} me @param {UnsentActions} on */
export function unsentView(d, line, me, on) {
  const failed = d.state === "failed";
  const m = line.corrected(d);
  const tooLate = m && !d.withdraws && settled(m);
  const lost = attached(d).some((f) => f.lost);
  const again = !d.changed ? say("Try again") : d.withdraws ? say("Delete") : say("Save");
  const choices = [
    failed &&
      (tooLate
        ? button(say("Send as a new message"), () => on.sendAnew(d))
        : !lost && !d.stopped && button(again, () => on.retry(d))),
    !tooLate && !d.withdraws && (!d.replaces || line.room.corrections) && button(say("Edit"), () => on.rewrite(d)),
    !tooLate && d.stopped?.by === "warning" && button(say("Send anyway"), () => on.sendAnyway(d)),
    button(d.replaces ? say("Cancel") : say("Delete"), () => on.discard(d)),
  ];
  return el(
    "article",
    { id: "m" + d.key, class: "own unsent" + (failed ? " failed" : ""), "aria-label": me.name, "aria-busy": !failed },
    d.reply_to ? quoteView(line, d.reply_to) : null,
    initials(me),
    el("header", {}, el("strong", { class: "cut", dir: "auto" }, me.name), el("small", {}, progress(d))),
    d.title && el("h3", { dir: "auto" }, d.title),
    d.text && el("p", { dir: "auto" }, d.withdraws ? el("del", {}, d.text) : d.text),
    ...d.files.map((f) => el("p", { dir: "auto" }, f.name, f instanceof Attachment && f.progress)),
    d.stopped && policyNotice(d.stopped),
    (failed || slow(d)) && el("p", { class: "choices" }, ...choices),
  );
}

/** @param {NonNullable<Draft["stopped"]>} stopped */
function policyNotice({ by, notice }) {
  const tone = by === "block" ? "warn" : "note";
  return el("div", { class: "banner " + tone, role: "alert" }, icon("alert"), el("bdi", {}, notice));
}

/** @param {Draft} d */
function progress(d) {
  if (d.stopped) {
    return d.stopped.by === "block" ? say("Blocked by your organisation.") : say("Not sent.");
  }
  if (d.state === "failed") {
    return (d.withdraws ? say("Not deleted.") : say("Not sent.")) + " " + d.why;
  }
  const waits = d.why || attached(d).find((f) => f.waits)?.waits;
  return (
    waits ||
    (d.withdraws ? say("Deleting…") : uploads(d) ? say("Uploading. The message is sent after that.") : say("Sending…"))
  );
}
