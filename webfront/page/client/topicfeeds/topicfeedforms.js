// The forms and the menu with which the user creates, changes and deletes topic feeds.

import { form, prefer } from "../account/forms.js";
import { el, fill } from "../base/dom.js";
import { sure, toast } from "../base/parts.js";
import { say } from "../languages/words.js";
import { myWordsField, wordListField } from "../notifications/wordfield.js";
import { filterBar, isUnknownRoom, parse, written } from "../search/filters.js";
import { refused } from "../search/search.js";
import { listAsQuery } from "../search/wordlist.js";
import { ask, newKey, Refusal } from "../server/api.js";
import { topicFeedAddress, topicFeedName } from "./naming.js";

/** @typedef {import("../shell/chat.js").Chat} Chat @typedef {import("../server/api.js").TopicFeed} TopicFeed */

// The server's limits.
const mostTopicFeeds = 20;
const longestName = 60;

const adviceShownFor = 8000; // milliseconds

const timeZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {Error} error */
const report = (error) => toast(error.message, adviceShownFor);

/** @param {Chat} chat */
const ownFeeds = (chat) => chat.topicFeeds.all.filter((feed) => !feed.built_in);

/** @param {Chat} chat @param {string} method @param {string} id @param {Record<string, unknown>} [change] */
async function store(chat, method, id, change) {
  try {
    chat.state.me = await ask(method, "/me/topic-feeds/" + id, change);
  } catch (e) {
    throw e instanceof Refusal && e.cause === "search_operator" ? new Error(refused(e)) : e;
  }
  chat.draw();
  if (change?.notify && !chat.notices.on) {
    chat.notices.turn(true).then(toast, report);
  }
}

/** @param {string} label @param {HTMLInputElement} input */
const field = (label, input) => el("div", { class: "field" }, el("label", { for: input.id }, label), input);

/** @param {Chat} chat @param {string} query @returns the words and filters of a search, as the search has them */
function queryFields(chat, query) {
  const chosen = parse(query);
  const hint = say(
    "Commas, lines or OR between words find any of them. Without these, a message must contain all words.",
  );
  const asQuery = (/** @type {string} */ text) => listAsQuery(text, chosen.words !== "");
  const explain = (/** @type {string} */ text) =>
    asQuery(text) === text.trim() ? "" : say("Finds: {0}", asQuery(text));
  const words = wordListField({ id: "topic-words", label: say("Words"), hint, text: chosen.words }, explain);
  const bar = el("div");
  const choose = (/** @type {typeof chosen.filters} */ filters) => {
    chosen.filters = filters;
    fill(bar, filterBar(filters, chat.state, choose));
    words.box.focus(); // the button that had the focus is gone
  };
  choose(chosen.filters);
  // A stored query, or that of a search, keeps its meaning.
  const text = () => (words.isChanged() ? asQuery(words.box.value) : chosen.words);
  return { views: [words.view, bar], value: () => written({ ...chosen, words: text() }) };
}

/**
 * @param {Chat} chat @param {string} title @param {TopicFeed} feed
 * @param {(entered: {name: string, query: string, notify: boolean}) => Promise<unknown>} save
 */
function topicFeedForm(chat, title, feed, save) {
  const name = el("input", { id: "topic-name", dir: "auto", autocomplete: "off", required: true, value: feed.name });
  const query = queryFields(chat, feed.query ?? "");
  const notify = el("input", { type: "checkbox", checked: feed.notify });
  const notifyLabel = el("label", { class: "check" }, notify, " ", say("Notify me of new matches"));
  form(title, [field(say("Name"), name), ...query.views, notifyLabel], async () => {
    const entered = { name: name.value.trim(), query: query.value(), notify: notify.checked };
    const others = chat.topicFeeds.all.filter((other) => other.id !== feed.id);
    if (!entered.name || [...entered.name].length > longestName) {
      throw new Error(say("A name has 1 to {0} characters.", longestName));
    }
    if (others.some((other) => topicFeedName(other).toLowerCase() === entered.name.toLowerCase())) {
      throw new Error(say("This name is taken. Choose another one."));
    }
    if (!entered.query) {
      throw new Error(say("Enter words, or choose a filter."));
    }
    await save(entered);
  });
  name.select();
}

/** @param {Chat} chat @param {string} query */
export function createTopicFeed(chat, query) {
  if (ownFeeds(chat).length >= mostTopicFeeds) {
    toast(say("You can have at most {0} topic feeds. Delete one first.", mostTopicFeeds), adviceShownFor);
    return;
  }
  const id = newKey();
  const { words, filters } = parse(query);
  const name = [...(words || filters.map(([, value]) => value).join(", "))].slice(0, longestName).join("");
  topicFeedForm(chat, say("New topic feed"), { id, name, query, notify: false }, async (entered) => {
    await store(chat, "PUT", id, { ...entered, time_zone: timeZone() });
    location.hash = topicFeedAddress(id);
  });
}

/** @param {Chat} chat @param {TopicFeed} feed only what the user changes is sent, so another device's change stays */
function editTopicFeed(chat, feed) {
  topicFeedForm(chat, say("Edit topic feed"), feed, async ({ name, query, notify }) => {
    const isNewQuery = query !== written(parse(feed.query ?? ""));
    if (isNewQuery && parse(query).filters.some((filter) => isUnknownRoom(filter, chat.state))) {
      throw new Error(say("You can no longer read a room of this topic feed. Remove the filter “Unknown room”."));
    }
    await store(chat, "PATCH", feed.id, {
      ...(name !== feed.name && { name }),
      ...(isNewQuery && { query, time_zone: timeZone() }),
      ...(notify !== Boolean(feed.notify) && { notify }),
    });
  });
}

/** @param {Chat} chat */
export function editMyWords({ state }) {
  const words = myWordsField(state.me);
  form(say("Choose my words"), [words.view], () => prefer(state, { words: words.value() }));
}

/** @param {Chat} chat @param {TopicFeed} feed */
async function deleteTopicFeed(chat, feed) {
  const question = say("Delete the topic feed “{0}”?", topicFeedName(feed));
  if (await sure(question, say("Delete"), { detail: say("The messages stay in their rooms."), danger: true })) {
    await store(chat, "DELETE", feed.id).then(() => chat.backToList(), report);
  }
}

/** @param {Chat} chat @param {string} id @returns {import("../base/parts.js").Item[]} */
export function topicFeedItems(chat, id) {
  const feed = chat.topicFeeds.find(id);
  if (!feed) {
    return [];
  }
  const own = ownFeeds(chat);
  const at = own.indexOf(feed);
  const change = (/** @type {Record<string, unknown>} */ what) => () => store(chat, "PATCH", id, what).catch(report);
  const checked = Boolean(feed.notify);
  return [
    id === "words" && { name: say("Choose my words"), icon: "edit", run: () => editMyWords(chat) },
    at >= 0 && { name: say("Edit topic feed"), icon: "edit", run: () => editTopicFeed(chat, feed) },
    { name: say("Notify me of new matches"), icon: "bell", checked, run: change({ notify: !checked }) },
    at > 0 && { name: say("Move up"), icon: "up", run: change({ before: own[at - 1].id }) },
    at >= 0 && own[at + 1] && { name: say("Move down"), icon: "down", run: change({ before: own[at + 2]?.id ?? "" }) },
    "-",
    at >= 0 && { name: say("Delete topic feed"), icon: "trash", danger: true, run: () => deleteTopicFeed(chat, feed) },
  ];
}
