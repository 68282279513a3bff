// What the events of the server's stream change in the chat page.

import { markedName } from "../people/partners.js";
import { wear } from "../account/account.js";
import { fill } from "../base/dom.js";
import { enterRoom, notePresent } from "./entering.js";
import { openLinkedRoomForm } from "../rooms/roomform.js";
import { linkedPlace } from "./navigation.js";
import { forgetPictures, renewPictures, toast } from "../base/parts.js";
import { isRead, noteFolded } from "../reading/unread.js";
import { say } from "../languages/words.js";

/**
 * @typedef {import("./chat.js").Chat} Chat
 * @typedef {import("../server/api.js").Told} Told
 */

const taskShownFor = 15000; // milliseconds

/** restored is why a Chat ends when the pool was restored or recovered. The next one loads everything again. */
export const restored = "restored";

/**
 * applyEvent changes the page for any event of the stream.
 * @param {Chat} chat @param {Told} t
 */
export function applyEvent(chat, t) {
  const line = chat.state.timelines.get(t.room);
  Object.entries(t.threads ?? {}).forEach(([id, replies]) => line?.related.replied(Number(id), replies));
  chat.thread.told(t);
  chat.topicFeeds.told(t);
  chat.frame.told(t);
  chat.marks.heard(t);
  switch (t.type) {
    case "presence":
      return; // it changes only dots
    case "picture":
      t.people.forEach(renewPictures);
      return;
    case "state":
      forgetPictures();
      applyState(chat, t);
      return;
    case "message":
      applyMessage(chat, t);
      break;
    case "mention":
      chat.marks.mentionedLive(t.room, t.messages);
      chat.frame.shown?.mentioned?.();
      break;
    case "followed":
      for (const thread of t.followed ?? []) {
        chat.state.threads.take(thread);
        chat.changes.add(thread.room);
      }
      break;
    case "topic_counts":
      chat.changes.add(chat.state.current ?? ""); // a match may be in view there
      break;
    case "notify":
      chat.notices.notify(t);
      break;
    case "approval":
      toast(say("A request waits for approval in the console."), taskShownFor);
      break;
    case "reports":
      tellOfReports(chat);
      break;
    case "last":
      chat.state.known(Object.keys(t.last)).forEach((r) => (r.last_new = r.last = Math.max(r.last, t.last[r.id])));
      for (const [id, folded] of Object.entries(t.folded ?? {})) {
        chat.state.known([id]).forEach((r) =>
          noteFolded(
            r,
            folded.map((reply) => [reply, reply]),
          ),
        );
      }
      break;
    case "aside":
      chat.state.known(Object.keys(t.aside)).forEach((r) => (r.aside = [...(r.aside ?? []), ...t.aside[r.id]]));
      break;
    case "unmentioned":
      chat.notices.changed(t.room, t.messages);
      chat.state.dropMentions(t.room, (id) => t.messages.includes(id));
      break;
    case "people":
      notePresent(chat, t.room, t.people ?? []);
      break;
    case "reactions":
      Object.entries(t.reactions).forEach(([id, all]) => line?.related.reacted(Number(id), all));
      break;
    case "removed":
      line?.removed(t.messages, t.text, t.spans);
      chat.changed(t.room, t.messages, t.text);
      break;
    case "cleared":
      chat.frame.forget();
      if (line) {
        line.forget();
        chat.refill(t.room);
      }
      chat.notices.changed(t.room);
      break;
    case "expired":
      applyExpiry(chat, t);
      break;
    case "room":
    case "invited":
      t.rooms?.forEach((r) => {
        chat.state.dropMentions(r.id, (id) => isRead(r, id) && !r.skipped?.includes(id)); // seen on another device
        chat.marks.keepSkipped(r);
        chat.update(r);
      });
      break;
    case "mentions":
      chat.marks.mentioned(t.mentions);
      break;
    case "me":
      chat.state.me = t.me;
      wear(t.me);
      chat.frame.ownName.textContent = t.me.name;
      chat.frame.namePrompt.hidden = !t.me.nameless;
      renewPictures(t.me);
      chat.changes.add(chat.state.current ?? ""); // its saved messages
      break;
    case "access":
      chat.frame.forget();
      break;
    case "gone":
      chat.frame.forget();
      chat.state.known(t.gone ?? []).forEach((r) => (r.gone = true));
      t.gone?.forEach((id) => chat.changes.add(id));
      chat.tidy();
      break;
    case "expelled":
      chat.lose(t.room, say("You are no longer in this room."));
      break;
  }
  chat.changes.add(t.room);
  chat.removed ||= t.type === "removed" || Boolean(t.message?.replaces);
  chat.draw();
}

/**
 * applyState takes the rooms with which each stream begins, and shows the first room.
 * @param {Chat} chat @param {Told} t
 */
function applyState(chat, t) {
  chat.idFloor ??= t.id_floor ?? 0;
  if (chat.idFloor !== (t.id_floor ?? 0)) {
    chat.end(restored); // the pool may lack any message, room, read marker or search result that this page shows
    return;
  }
  if (t.reports_wait && !chat.toldOfReports) {
    tellOfReports(chat);
  }
  chat.toldOfReports = Boolean(t.reports_wait);
  chat.state.me = t.me;
  wear(t.me);
  chat.compose.hidden = !t.me.direct;
  chat.state.rooms.forEach((r) => (r.gone = true));
  for (const r of t.rooms ?? []) {
    if (chat.state.rooms.has(r.id) && (r.rewinds ?? 0) > (chat.state.rooms.get(r.id)?.rewinds ?? 0)) {
      chat.marks.rewound(r.id);
    }
    chat.state.setRoom(r);
  }
  chat.list.order.begin(t.rooms ?? [], t.last_at);
  chat.state.people.clear();
  chat.state.mentions.clear();
  chat.marks.mentioned(t.mentions);
  chat.state.threads.begin(t.followed ?? []);
  chat.firstView.then(() => chat.upkeep.check());
  for (const [id, name] of chat.drafts.rooms()) {
    if (!chat.state.rooms.has(id)) {
      // It is removed, or the user had found it by a search: to enter it or to send there tells.
      const empty = {
        category: "",
        privacy: "",
        people: 0,
        last: 0,
        last_new: 0,
        read: 0,
        followed: false,
        history: false,
      };
      chat.state.rooms.set(id, { id, name, ...empty, may_post: true, may_enter: true, gone: true });
    }
  }
  chat.tidy();
  if (!chat.state.current || !chat.state.rooms.has(chat.state.current)) {
    const wide = matchMedia("(min-width: 45em)").matches; // a phone begins with the list
    const [room, message] = linkedPlace();
    const first = room ?? (wide && !chat.frame.routed ? (chat.drafts.lastRoom() ?? chat.list.first()?.id) : null);
    chat.state.current = null;
    if (first && !room) {
      chat.navigation.replace("#" + first);
    }
    if (first) {
      chat.show(first, message);
    } else {
      chat.frame.show(chat.navigation.key);
      chat.conversation.show();
      chat.noteFirstView();
    }
    openLinkedRoomForm(chat);
  } else {
    enterRoom(chat, chat.state.current, chat.conversation.reader.sought);
  }
  chat.list.show();
  chat.list.offer();
  chat.outbox.restore();
}

/**
 * applyExpiry reads the messages again that may have expired. Other rooms do that when they are opened.
 * @param {Chat} chat @param {Told} t
 */
async function applyExpiry(chat, t) {
  const isOutdated = chat.state.timelines.get(t.room)?.expired(t.until);
  if (isOutdated && t.room === chat.state.current) {
    await chat.reread(t.room);
  }
  if (t.room === chat.state.current) {
    chat.conversation.panel.content?.expired?.(t.until);
  }
}

/**
 * applyMessage takes a new message, or a correction.
 * @param {Chat} chat @param {Told} t
 */
function applyMessage(chat, t) {
  const room = chat.state.rooms.get(t.room);
  if (!room) {
    return;
  }
  const line = chat.state.timeline(t.room);
  if (!line.heard(t.message) && !line.filling) {
    chat.refill(t.room); // it goes on to the newest message, and then draws the room once
  }
  renewPictures(t.message.by);
  if (t.message.replaces) {
    chat.changed(t.room, [t.message.replaces], t.message.withdrawn ? undefined : t.message.text);
  }
  if (t.room !== chat.state.current) {
    line.narrow(Infinity);
  }
  if (t.message.by.address === chat.state.me.address) {
    if (room.id === chat.marks.held) {
      chat.marks.held = "";
    }
    if (room.visitor) {
      chat.marks.set(room.id, { joined: true }); // who writes in a room wants the answers
    } else if (line.firstUnread === t.message.id) {
      room.read = t.message.id; // what the user wrote is not new, also if it was on another device
      chat.marks.tell(t.room);
    } else if (t.message.id > room.read) {
      room.seen = [...(room.seen ?? []), t.message.id];
    }
    return;
  }
  const { by, text, files, replaces, withdrawn } = t.message;
  chat.notices.heard(t);
  if (t.room === chat.state.current && (!t.message.in_thread || chat.thread.includes(t.message))) {
    const change = withdrawn
      ? say("{0} deleted a message.", by.name)
      : say("{0} edited a message:", by.name) + " " + text;
    fill(chat.spoken, replaces ? change : [markedName(by) + ":", text, ...(files ?? []).map((f) => f.name)].join(" "));
  }
}

/** @param {Chat} chat */
function tellOfReports(chat) {
  chat.toldOfReports = true;
  toast(say("Reported messages wait for your review in the console."), taskShownFor);
}
