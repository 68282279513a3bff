// A view of the main area: the threads in which the user wrote, and the user's drafts in threads.

import { ask } from "./api.js";
import { button, el, fill, renew } from "./dom.js";
import { empty, initials } from "./parts.js";
import { firstWords, replyCount, shortTime } from "./replies.js";
import { reloadWhenConnected } from "./retry.js";
import { say } from "./words.js";

/**
 * @typedef {import("./api.js").Message} Message
 * @typedef {{room: string, name: string, root: number, replies: number, recent: number[], first?: Message,
 *   last?: Message}} Listed recent: the ids of its newest replies
 */

/** @param {import("./chat.js").Chat} chat @returns {import("./frame.js").View} */
export function threadsView(chat) {
  const view = el("div");
  /** @type {Listed[]} */
  let threads = [];
  let turn = 0;
  let loaded = false;
  const list = el("ul", { class: "threads" });
  const show = () => {
    if (!loaded) {
      return;
    }
    const rows = [...draftRows(chat), ...threads.map((thread) => threadRow(chat.state, thread))];
    const none = empty("chat", say("No threads yet"), say("When you reply or get a reply, you find the thread here."));
    renew(list, ...rows);
    renew(view, rows.length > 0 ? list : none);
  };
  const load = async () => {
    const mine = ++turn;
    const answer = await ask("GET", "/threads").catch((e) => e);
    if (mine !== turn) {
      return;
    }
    loaded = !(answer instanceof Error);
    if (!loaded) {
      fill(view, el("p", { role: "alert", class: "said" }, answer.message));
      reloadWhenConnected(answer, view, load);
      return;
    }
    ({ threads } = answer);
    show();
  };
  const changed = (/** @type {string} */ room, /** @type {number[]} */ ids) => {
    const isChanged = (/** @type {Message | undefined} */ m) => ids.some((id) => id === m?.id || id === m?.version);
    const left = threads.filter((t) => t.room !== room || !(isChanged(t.first) || isChanged(t.last)));
    if (left.length < threads.length) {
      threads = left; // at once, even if the server does not answer
      show();
      load();
    }
  };
  load();
  return { title: say("Threads"), icon: "chat", view, changed, listChanged: show, mentioned: load };
}

/** @param {string} room @param {number | string} root @param {...import("./dom.js").Child} content */
function link(room, root, ...content) {
  return el("a", { href: `#${room}/${root}`, "data-room": room, "data-thread": root }, ...content);
}

/** @param {Message} m */
function line(m) {
  const author = el("strong", { dir: "auto" }, m.by.name);
  return el("p", {}, initials(m.by, "small"), author, " ", el("bdi", { class: "cut" }, firstWords(m)));
}

/** @param {import("./state.js").State} state @param {Listed} thread */
function threadRow(state, { room, name, root, replies, recent, first, last }) {
  const unseen = state.mentionsIn(room).filter((id) => recent.includes(id)).length;
  const facts = [replyCount(replies), last && shortTime(last.at)].filter(Boolean).join(" · ");
  const badge = unseen > 0 && el("span", { class: "badge note" }, say("{0} new", unseen));
  const head = el("div", {}, el("bdi", {}, name), " ", el("small", {}, facts), " ", badge);
  const gone = el("p", { class: "erased" }, say("A message that is not available"));
  return el("li", {}, link(room, root, head, first ? line(first) : gone, last && line(last)));
}

/** @param {import("./chat.js").Chat} chat */
function draftRows({ drafts, attachments, list }) {
  return [...drafts.rooms()].flatMap(([room, name]) =>
    drafts.threads(room).map((key) => {
      const discard = () => {
        drafts.set(key, "");
        drafts.setExtra(key, {});
        drafts.setEdit(key, null);
        attachments.of(key).forEach((file) => attachments.remove(file.key));
        list.show();
      };
      const head = el("div", {}, el("bdi", {}, name), " ", el("span", { class: "badge" }, say("Draft")));
      const text = el("p", { dir: "auto" }, drafts.get(key) || drafts.edits.get(key)?.text);
      return el("li", {}, link(room, key.slice(room.length + 1), head, text), button(say("Delete"), discard));
    }),
  );
}
