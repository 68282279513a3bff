// Enters a room on the server and fetches its messages, or says why the user may not.

import { aboutRoom } from "../rooms/about.js";
import { ask, Refusal, roomPath } from "../server/api.js";
import { say } from "../languages/words.js";

/** @typedef {import("./chat.js").Chat} Chat */

const retryAfter = 2000; // milliseconds, if the server was busy

/**
 * notePresent notes who is in the room that is shown. The server tells it of no other.
 * @param {Chat} chat @param {string} id @param {import("../server/api.js").Person[]} people
 */
export function notePresent(chat, id, people) {
  if (id === chat.state.current) {
    chat.state.people.clear();
    chat.state.people.set(id, new Map(people.map((p) => [p.address, p])));
  }
}

/**
 * subscribe enters a room, and makes the stream tell who is in it. If the user has opened another room meanwhile, the
 * requests may have overtaken each other, so that one is asked for again.
 * @param {Chat} chat @param {string} id
 * @returns {Promise<{room: import("../server/api.js").Room, people: import("../server/api.js").Person[], members?:
 *   number}>}
 */
async function subscribe(chat, id) {
  const inside = await ask("POST", `${roomPath(id)}/enter?tab=${chat.connection.tab}`);
  const shown = chat.state.current;
  if (shown && shown !== id) {
    subscribe(chat, shown).catch(() => {}); // its own request reports a refusal
  }
  return inside;
}

/** @param {Chat} chat @param {string} id @param {number | null} [message] */
export async function enterRoom(chat, id, message = null) {
  const fetched = () => (message ? chat.state.timeline(id).around(message) : chat.state.timeline(id).fill());
  // The messages of a known room are fetched meanwhile.
  const early = chat.state.rooms.has(id) ? fetched().then(() => chat.showRoom(id)) : null;
  early?.catch(() => {}); // it is awaited below
  try {
    const inside = await subscribe(chat, id);
    chat.state.setRoom(inside.room);
    chat.memberCounts.set(inside.room, inside.members);
    if (!chat.state.people.has(id)) {
      notePresent(chat, id, inside.people); // until the stream tells it
    }
    await (early ?? fetched());
    await chat.state.timeline(id).fill(); // what was posted before this browser heard the room
  } catch (e) {
    if (e instanceof Refusal && !e.again && id === chat.state.current) {
      await explainRefusal(chat, id, e);
      chat.noteFirstView();
      return;
    }
    // Without a connection the next one enters the room again.
    setTimeout(
      () =>
        chat.connection.connected && id === chat.state.current && enterRoom(chat, id, chat.conversation.reader.sought),
      retryAfter,
    );
  }
  chat.list.show();
  chat.showRoom(id);
  chat.noteFirstView();
}

/**
 * explainRefusal says why the user cannot enter a room, and whom to ask.
 * @param {Chat} chat @param {string} id @param {Refusal} why
 */
async function explainRefusal(chat, id, why) {
  const about = why.status === 404 ? null : await aboutRoom(id);
  if (id !== chat.state.current) {
    return;
  }
  if (about) {
    chat.state.setRoom(about.room);
    chat.list.show();
    chat.conversation.show();
  }
  const managers = (about?.members ?? []).flatMap((m) => (m.manager ? m.name : [])).slice(0, 5);
  const whom =
    managers.length > 0
      ? say("Only members may enter this room. Ask {0}.", managers.join(", "))
      : say("You may not enter this room. Ask an administrator.");
  const advice = chat.state.room?.manager
    ? say("Only members may enter this room. You manage it: add yourself to its members in the settings.")
    : whom;
  chat.lose(id, why.status === 403 ? advice : why.message);
  chat.changes.add(id);
  chat.draw();
}

/** @param {Chat} chat @param {string} id */
export async function refillRoom(chat, id) {
  try {
    await chat.state.timeline(id).fill();
  } catch {
    setTimeout(() => chat.connection.connected && chat.state.timelines.has(id) && chat.refill(id), retryAfter);
  }
  chat.showRoom(id);
}
