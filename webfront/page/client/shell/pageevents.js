// What the browser's events do in the chat page: keys, clicks, Back, and changes in other tabs.

import { personCard } from "../people/direct.js";
import { keepBoxReady } from "./focus.js";
import { isInputMethodKey, shortcutLetter } from "../base/keyboard.js";
import { pollLinkedMessages } from "../messages/previews.js";
import { onDemand } from "./ondemand.js";
import { reportAway } from "../people/away.js";
import { copyWithMarkup } from "../clipboard/copy.js";

/** @typedef {import("./chat.js").Chat} Chat */

export const openShortcuts = () => onDemand(import("./shortcuts.js"), ({ showShortcuts }) => showShortcuts());

/** @param {Chat} chat */
export function listenToPage(chat) {
  const { signal } = chat.listeners;
  addEventListener("hashchange", (e) => addressChanged(chat, e), { signal });
  // Two entries of the history may have the same address.
  addEventListener("popstate", (e) => e.state && addressChanged(chat, e), { signal });
  addEventListener("pagehide", () => chat.rememberPlace(), { signal });
  document.addEventListener("visibilitychange", () => document.hidden && chat.tellWhatWasRead(), { signal });
  reportAway(signal);
  addEventListener("keydown", (e) => keyPressed(chat, e), { signal });
  addEventListener("keydown", (e) => chat.list.step(e), { signal, capture: true });
  document.addEventListener("copy", copyWithMarkup, { signal });
  keepBoxReady(signal);
  pollLinkedMessages(chat.state, signal);
  addEventListener("beforeunload", (e) => chat.outbox.files.some((f) => f.uploading) && e.preventDefault(), {
    signal,
  });
  addEventListener("storage", (e) => storageChanged(chat, e), { signal });
  addEventListener("focus", () => chat.outbox.restore(), { signal });
  chat.frame.view.addEventListener("click", (e) => clicked(chat, e));
}

/** @param {Chat} chat @param {Event} e */
function addressChanged(chat, e) {
  if (chat.navigation.moved || !e.isTrusted) {
    chat.followAddress();
  } else if (chat.navigation.leftPanel() && chat.conversation.panel.covering) {
    chat.conversation.panel.close();
  }
}

/** @param {Chat} chat @param {KeyboardEvent} e */
function keyPressed(chat, e) {
  if (shortcutLetter(e) === "k") {
    e.preventDefault();
    chat.list.find();
  } else if (["/", "slash"].includes(shortcutLetter(e))) {
    e.preventDefault();
    openShortcuts();
  } else if (e.key === "Escape" && e.shiftKey && !document.querySelector("dialog[open]")) {
    const inThread = chat.thread.view.contains(document.activeElement);
    (inThread ? chat.thread.list : chat.conversation.readingList).markAsRead();
  } else if (e.key === "Escape" && !isInputMethodKey(e) && e.target === chat.list.box && chat.state.current) {
    chat.view?.classList.add("inroom");
    chat.conversation.focus();
  }
}

/** @param {Chat} chat @param {MouseEvent} e */
function clicked(chat, e) {
  const name = e.target instanceof Element ? e.target.closest("[data-person]") : null;
  if (name instanceof HTMLElement) {
    personCard(name, chat.state.me, (person) => chat.writeTo(person));
  }
  const link = e.target instanceof Element ? e.target.closest("a") : null;
  if (link?.hash && link.href === location.href && !e.ctrlKey && !e.metaKey && !e.shiftKey) {
    e.preventDefault(); // the browser would drop the entry's state, and tell nothing
    chat.followAddress();
  }
}

/** @param {Chat} chat @param {StorageEvent} e tells what the user has written, sent or taken back in another tab */
function storageChanged(chat, e) {
  const what = chat.drafts.heard(e);
  if (!what) {
    return;
  }
  if (what.kind === "unsent" && what.gone) {
    chat.outbox.forget(what.id);
  } else if (what.kind === "files") {
    chat.attachments.renew(what.id);
  }
  if (what.id === chat.state.current) {
    chat.conversation.loadDraft();
  }
  if (what.kind !== "draft") {
    chat.conversation.show();
  }
  chat.list.show();
}
