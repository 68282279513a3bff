// Plugs the features into the chat page: their views, tabs of the panel, and items of menus.

import { aboutTab } from "../rooms/about.js";
import { accountItems } from "../account/account.js";
import { browseView, mentionsView } from "../rooms/browse.js";
import { chooseNotifications, roomNotifications } from "../notifications/notifications.js";
import { offerNotifications } from "../notifications/offer.js";
import { pinsTab } from "../messages/replies.js";
import { jumpItem, listButton, listItems } from "../rooms/roommenu.js";
import { Search } from "../search/search.js";
import { openShortcuts } from "./pageevents.js";
import { viewOnDemand } from "./ondemand.js";
import { roomActions } from "../rooms/roomactions.js";
import { readQuestionsFrom, redrawQuestions } from "../search/questions.js";
import { directoryView } from "../people/directory.js";
import { editProfile } from "../account/profile.js";
import { say } from "../languages/words.js";

/** @typedef {import("./chat.js").Chat} Chat */

/** @param {Chat} chat */
export function addFeatures(chat) {
  addViews(chat);
  addPanelTabs(chat);
  addAccountItems(chat);
  addRoomItems(chat);
  chat.state.linked.redraw = () => {
    chat.conversation.show();
    chat.frame.shown?.listChanged?.();
    redrawQuestions();
  };
  readQuestionsFrom(chat.state.linked);
}

/** @param {Chat} chat */
function addViews(chat) {
  chat.frame.views.search = (text) => new Search(chat.state, text, (query) => chat.topicFeeds.create(query));
  chat.frame.views.topicfeed = (id) => chat.topicFeeds.open(id);
  chat.frame.views.threads = () => {
    const loading = import("../threads/threadlist.js").then((module) => () => module.threadsView(chat));
    return viewOnDemand(say("Threads"), "chat", loading);
  };
  chat.frame.views.saved = () => {
    const loading = import("../messages/savedlist.js").then((module) => () => module.savedList(chat.state));
    return viewOnDemand(say("Saved messages"), "bookmark", loading);
  };
  chat.frame.views.directory = () => directoryView(chat);
  chat.frame.views.browse = () => browseView(chat);
  chat.frame.views.unread = () => {
    const loading = import("../reading/unreadview.js").then((module) => () => new module.UnreadView(chat));
    return viewOnDemand(say("All unread"), "inbox", loading);
  };
  chat.frame.views.mentions = () => mentionsView(chat.state);
}

/** @param {Chat} chat */
function addPanelTabs(chat) {
  chat.conversation.panel.toggled = (covering) => chat.navigation.setPanel(covering);
  chat.conversation.panel.tabs.pins = pinsTab(chat.state, chat.conversation);
  chat.conversation.panel.tabs.about = aboutTab(chat.state, chat.conversation.on.setUp, chat.memberCounts);
  chat.conversation.panel.tabs.thread = chat.thread;
}

/** @param {Chat} chat */
function addAccountItems(chat) {
  const { offer } = chat;
  chat.frame.account.push(() => [
    { name: say("Profile"), icon: "user", run: () => editProfile(chat.state) },
    chat.state.me.notes && { name: say("Notes to myself"), icon: "edit", run: () => chat.writeTo(chat.state.me) },
    { name: say("Notifications"), icon: "bell", run: () => chooseNotifications(chat) },
    ...accountItems(chat),
  ]);
  const openTab = (/** @type {string | undefined} */ path) => () => open(path, "_blank", "noopener");
  chat.frame.account.push(() => [
    "-",
    { name: say("Keyboard shortcuts"), icon: "info", run: openShortcuts },
    { name: say("Help"), icon: "story", run: openTab("/help/use/web-client") },
    Boolean(chat.state.me.has_role && offer.console) && {
      name: say("Console"),
      icon: "settings",
      run: openTab(offer.console),
    },
  ]);
  chat.frame.foot.prepend(offerNotifications(chat));
}

/** @param {Chat} chat */
function addRoomItems(chat) {
  chat.conversation.header.items.push((room) => [
    !room.visitor && { name: say("Notifications"), icon: "bell", run: () => roomNotifications(chat, room) },
  ]);
  chat.conversation.header.buttons.push((room) => listButton(chat.marks, room));
  chat.conversation.header.items.push((room) => [chat.list.moveItem(room, chat.conversation.header.more)]);
  chat.conversation.header.items.push((room) => listItems(chat.marks, room));
  chat.conversation.header.items.push((room) => [jumpItem(room, chat.conversation.header.more)]);
  chat.conversation.header.items.push((room) => roomActions(chat, room));
}
