// The forms in which users choose what they are told of.

import { choices, form, prefer } from "../account/forms.js";
import { el } from "../base/dom.js";
import { toast } from "../base/parts.js";
import { offerAnswered } from "./offer.js";
import { myWordsField } from "./wordfield.js";
import { say } from "../languages/words.js";

/** @typedef {import("../shell/chat.js").Chat} Chat */

const levels = () => ({
  all: say("Every message"),
  mentions: say("Mentions, important messages and my words"),
  none: say("Nothing"),
});

/** @param {Chat} chat */
function inBrowser({ notices }) {
  const box = el("input", { type: "checkbox", checked: notices.on });
  const view = el("label", { class: "check" }, box, " ", say("Show notifications in this browser"));
  const save = async () => {
    offerAnswered();
    const said = box.checked !== notices.on && (await notices.turn(box.checked));
    if (said) {
      toast(said);
    }
  };
  return { view, save };
}

/** @param {Chat} chat */
function soundField({ notices }) {
  const onchange = () => box.checked && notices.playSound();
  /** @type {HTMLInputElement} */
  const box = el("input", { type: "checkbox", checked: notices.hasSound, onchange });
  const view = el("label", { class: "check" }, box, " ", say("Play a sound for urgent messages in this browser"));
  return { view, save: () => (notices.hasSound = box.checked) };
}

/** @param {Chat} chat */
export function chooseNotifications(chat) {
  const now = chat.state.me.preferences ?? {};
  const here = inBrowser(chat);
  const sound = soundField(chat);
  const level = choices(say("In my rooms, tell me of"), "level", levels(), now.notify ?? "mentions");
  const words = myWordsField(chat.state.me);
  const note = say(
    "This holds on all your devices. Direct conversations tell of every message, and each room can have its own choice.",
  );
  const { email } = chat.state.me;
  const byMail = el("input", { type: "checkbox", checked: !now.no_mail });
  const mailLabel = say("Send a mail to {0} when I miss a mention or a direct message", email ?? "");
  const mail = chat.offer.missed_mail && email && el("label", { class: "check" }, byMail, " ", mailLabel);
  form(
    say("Notifications"),
    [here.view, sound.view, mail, level.view, words.view, el("p", { class: "dim" }, note)],
    () => {
      sound.save();
      const chosen = { notify: level.value(), words: words.value() };
      return Promise.all([here.save(), prefer(chat.state, { ...chosen, ...(mail && { no_mail: !byMail.checked }) })]);
    },
  );
}

/** @param {Chat} chat @param {import("../server/api.js").Room} room */
export function roomNotifications(chat, room) {
  const usual = /** @type {"all"} */ (room.direct ? "all" : (chat.state.me.preferences?.notify ?? "mentions"));
  const level = choices(
    say("In this room, tell me of"),
    "level",
    { "": say("As usual: {0}", levels()[usual]), ...levels() },
    room.notify ?? "",
  );
  const here = chat.notices.on ? null : inBrowser(chat);
  form(say("Notifications"), [level.view, here?.view], () =>
    Promise.all([here?.save(), chat.marks.set(room.id, { notify: level.value() })]),
  );
}
