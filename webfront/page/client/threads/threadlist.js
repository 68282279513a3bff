// A view of the main area: the threads that the user follows, and the user's drafts in threads.

import { ask } from "../server/api.js";
import { button, el, fill, renew } from "../base/dom.js";
import { empty, iconButton, initials } from "../base/parts.js";
import { firstWords, newReplies, replyCount, shortTime } from "../messages/replies.js";
import { accountBadge } from "../people/partners.js";
import { reloadWhenConnected } from "../server/retry.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("../server/api.js").Message} Message
 * @typedef {{room: string, name: string, root: number, replies: number, recent: number[], first?: Message,
 *   last?: Message, followed?: import("../server/api.js").FollowedThread}} Listed recent: the ids of its newest replies
 */

const reloadEvery = 2000; // milliseconds at least between two loads: each is a recorded search

/**
 * @param {import("../server/api.js").Told} t
 * @returns the rooms in which it may mean that a message was edited or removed
 */
function revisedRooms(t) {
  if (t.type === "removed" || t.message?.replaces) {
    return [t.room];
  }
  return t.type === "room" ? (t.rooms ?? []).map((room) => room.id) : Object.keys(t.aside ?? {});
}

/** @param {import("../shell/chat.js").Chat} chat @returns {import("../shell/ondemand.js").Content} */
export function threadsView(chat) {
  const view = el("div");
  /** @type {Listed[]} */
  let threads = [];
  let turn = 0;
  let loaded = false;
  let waiting = false; // for an answer, which may contain a text that has changed since
  /** @type {((thread: Listed) => boolean)[]} find the threads that are outdated in that answer */
  let outdatedInAnswer = [];
  let timer = 0;
  let drawn = "";
  const list = el("ul", { class: "threads", tabindex: "-1" });
  const show = () => {
    if (!loaded) {
      return;
    }
    const rows = [...draftRows(chat), ...threads.map((thread) => threadRow(chat, thread))];
    const shows = JSON.stringify(rows.map((row) => row.textContent));
    if (shows === drawn) {
      return;
    }
    drawn = shows;
    const focused = list.querySelector("li:focus-within > a")?.getAttribute("href");
    const none = empty(
      "chat",
      say("No threads yet"),
      say("Threads that you write in, are mentioned in or follow are listed here."),
    );
    renew(list, ...rows);
    renew(view, rows.length > 0 ? list : none);
    if (focused) {
      ([...list.querySelectorAll("a")].find((a) => a.getAttribute("href") === focused) ?? list).focus();
    }
  };
  const load = async () => {
    const mine = ++turn;
    waiting = true;
    outdatedInAnswer = [];
    const answer = await ask("GET", "/threads").catch((e) => e);
    if (mine !== turn) {
      return;
    }
    waiting = false;
    loaded = !(answer instanceof Error);
    if (!loaded) {
      drawn = "";
      fill(view, el("p", { role: "alert", class: "said" }, answer.message));
      reloadWhenConnected(answer, view, load);
      return;
    }
    threads = answer.threads.filter((/** @type {Listed} */ thread) => !outdatedInAnswer.some((is) => is(thread)));
    threads.forEach(({ followed }) => followed && chat.state.threads.take(followed));
    show();
  };
  const loadSoon = () => {
    timer ||= setTimeout(() => {
      timer = 0;
      load();
    }, reloadEvery);
  };
  /** @param {(thread: Listed) => boolean} isOutdated such threads go at once, even if the server does not answer */
  const drop = (isOutdated) => {
    if (threads.some(isOutdated)) {
      threads = threads.filter((thread) => !isOutdated(thread));
      show();
      load();
    } else if (waiting) {
      outdatedInAnswer.push(isOutdated);
      loadSoon();
    }
  };
  const changed = (/** @type {string} */ room, /** @type {number[]} */ ids) => {
    const isChanged = (/** @type {Message | undefined} */ m) => ids.some((id) => id === m?.id || id === m?.version);
    drop((thread) => thread.room === room && (isChanged(thread.first) || isChanged(thread.last)));
  };
  const told = (/** @type {import("../server/api.js").Told} */ t) => {
    const revised = revisedRooms(t);
    const mayBeOutdated = (waiting && revised.length > 0) || threads.some((thread) => revised.includes(thread.room));
    if (t.type === "gone" || t.type === "expelled" || t.type === "cleared") {
      drop((thread) => (t.gone ?? [t.room]).includes(thread.room));
    } else if (t.type === "state" || t.followed || mayBeOutdated) {
      loadSoon();
    }
  };
  load();
  const close = () => clearTimeout(timer);
  return { view, changed, told, close, listChanged: show };
}

/** @param {string} room @param {number | string} root @param {...import("../base/dom.js").Child} content */
function link(room, root, ...content) {
  return el("a", { href: `#${room}/${root}`, "data-room": room, "data-thread": root }, ...content);
}

/** @param {Message} m */
function line(m) {
  const author = el("strong", { dir: "auto" }, m.by.name);
  const words = el("bdi", { class: "cut" }, firstWords(m));
  return el("p", {}, initials(m.by, "small"), author, accountBadge(m.by), " ", words);
}

/** @param {import("../shell/chat.js").Chat} chat @param {Listed} thread */
function threadRow({ state, marks, threadMarks }, { room, name, root, replies, recent, first, last }) {
  const unread = state.threads.unread(room, root);
  const facts = [replyCount(replies), last && shortTime(last.at)].filter(Boolean).join(" · ");
  const badge = unread > 0 && el("span", { class: "badge main" }, newReplies(unread));
  const head = el("div", {}, el("bdi", {}, name), " ", el("small", {}, facts), " ", badge);
  const gone = el("p", { class: "erased" }, say("A message that is not available"));
  const read = () => {
    const awaited = state.awaitedIn(room).filter((id) => recent.includes(id));
    state.known(awaited.length > 0 ? [room] : []).forEach((known) => marks.sawInThread(known, awaited));
    threadMarks.markAsRead(room, root, Math.max(root, ...recent));
  };
  const markAsRead = unread > 0 && iconButton("check", say("Mark as read"), read);
  const opener = link(room, root, head, first ? line(first) : gone, last && line(last));
  opener.hash = `${room}/${(first ?? last)?.id ?? root}`;
  return el("li", {}, opener, markAsRead);
}

/** @param {import("../shell/chat.js").Chat} chat */
function draftRows({ drafts, attachments, list }) {
  return [...drafts.rooms()].flatMap(([room, name]) =>
    drafts.threads(room).map((key) => {
      const discard = () => {
        attachments.discardDraft(key);
        list.show();
      };
      const head = el("div", {}, el("bdi", {}, name), " ", el("span", { class: "badge" }, say("Draft")));
      const text = el("p", { dir: "auto" }, drafts.get(key) || drafts.edits.get(key)?.text);
      return el("li", {}, link(room, key.slice(room.length + 1), head, text), button(say("Delete"), discard));
    }),
  );
}
