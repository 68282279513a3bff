// Opens the form that creates or changes a room, which is loaded on demand.

import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat */

/**
 * openLinkedRoomForm opens the form that Microsoft's clients lead to: /rooms, for an existing room with its id.
 * @param {Chat} chat
 */
export function openLinkedRoomForm(chat) {
  if (location.pathname === "/rooms") {
    const id = new URLSearchParams(location.search).get("id");
    history.replaceState(history.state, "", "/" + (id ? "#" + id.toLowerCase() : location.hash));
    showRoomForm(chat, id?.toLowerCase() ?? null); // the organisation's own page may lead here too
  }
}

/**
 * editOrCreateRoom lets the user change a room, or create one: on the organisation's own page, if there is one.
 * @param {Chat} chat @param {string | null} id @param {import("../messages/dividers.js").Field} [field] gets the focus
 */
export async function editOrCreateRoom(chat, id, field) {
  const ownPage = chat.state.me.room_management_url ?? "";
  if (id === null && /^https?:\/\//iu.test(ownPage)) {
    window.open(ownPage, "_blank", "noopener,noreferrer");
  } else {
    await showRoomForm(chat, id, field);
  }
}

/** @param {Chat} chat @param {string | null} id @param {import("../messages/dividers.js").Field} [field] */
async function showRoomForm(chat, id, field) {
  try {
    const unreachable = () => Promise.reject(new Error(say("The server cannot be reached.")));
    const { editRoom } = await import("./settings.js").catch(unreachable);
    const room = await editRoom(chat, id, field);
    if (room) {
      chat.took(room, true);
    }
  } catch (e) {
    chat.conversation.tell(e instanceof Error ? e.message : String(e));
  }
}
