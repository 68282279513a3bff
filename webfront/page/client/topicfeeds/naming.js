// The address and the name of a topic feed.

import { say } from "../languages/words.js";

/** @param {string} id */
export const topicFeedAddress = (id) => "#/topicfeed/" + id;

/** @param {import("../server/api.js").TopicFeed} feed */
export const topicFeedName = (feed) => feed.name || (feed.id === "words" ? say("My words") : say("High importance"));
