// Tells the server the language of the web client, for the user's mails.

import { ask } from "../server/api.js";

const storageKey = "parley reported language";

/**
 * reportLanguage reports each language of a browser once. Otherwise two browsers with different languages would
 * write an event at every sign-in.
 * @param {import("../server/api.js").Me} me
 */
export async function reportLanguage({ preferences = {} }) {
  const language = document.documentElement.lang;
  const isNew = !preferences.client_language || localStorage.getItem(storageKey) !== language;
  if (preferences.language || !isNew) {
    return;
  }
  try {
    if (language !== preferences.client_language) {
      await ask("PATCH", "/me/preferences", { client_language: language });
    }
    localStorage.setItem(storageKey, language);
  } catch {
    // The next start tries again.
  }
}
