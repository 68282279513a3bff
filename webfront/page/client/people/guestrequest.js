// "Ask for a guest": a manager composes a request, whose link opens an administrator's dialog "Invite people".

import { button, el, fill } from "../base/dom.js";
import { labelled, lastDayInput } from "./guestfields.js";
import { dialog } from "../base/parts.js";
import { say } from "../languages/words.js";

/**
 * requestText returns the request. Its link has the details after the #, so that no server log gets them.
 * @param {{id: string, name: string}} room @param {string} person @param {string} until a date
 * @param {string} [consolePath] undefined: the console has an address that the web client does not know
 */
function requestText(room, person, until, consolePath) {
  const text = say("Please invite {0} as a guest to {1}, until {2}.", person, room.name, until);
  const query = new URLSearchParams({ invite: person, room: room.id, until });
  return consolePath ? `${text}\n${new URL(consolePath, location.href)}#/users?${query}` : text;
}

/** @param {{id: string, name: string}} room @param {string} [consolePath] */
export function askForGuest(room, consolePath) {
  const example = "Gina Lee <gina@example.com>";
  const person = el("input", { id: "guest", required: true, pattern: ".+@.+", dir: "ltr", placeholder: example });
  const until = lastDayInput();
  const request = el("textarea", { id: "guest-request", rows: 5, readonly: true, dir: "auto" });
  const requestField = labelled(say("Send this request to an administrator"), request);
  const said = el("p", { role: "status" });
  const compose = () => {
    requestField.hidden = !person.validity.valid || !until.validity.valid;
    request.value = requestText(room, person.value.trim(), until.value, consolePath);
    fill(said);
  };
  const onsubmit = async () => {
    request.select(); // for a browser that refuses the clipboard
    await navigator.clipboard?.writeText(request.value).then(
      () => fill(said, say("Copied")),
      () => {},
    );
  };
  const warning = el("p", { class: "dim" }, say("Guests can read all earlier messages and files of this room."));
  const body = [labelled(say("Mail address"), person), labelled(say("Last day of access"), until), warning];
  const copy = el("button", { type: "submit", class: "main" }, say("Copy"));
  const buttons = [said, button(say("Close"), () => view.close()), copy];
  const view = dialog(say("Ask for a guest"), [...body, requestField], buttons, { onsubmit });
  view.addEventListener("input", compose);
  compose();
}
