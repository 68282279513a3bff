// The form to create a room, or to change one.

import { ask, Refusal, roomPath } from "../server/api.js";
import { sendForm } from "../server/contentpolicy.js";
import { button, el, fill } from "../base/dom.js";
import { dialog, sure } from "../base/parts.js";
import { askForGuest } from "../people/guestrequest.js";
import { labelled as label } from "../people/guestfields.js";
import { People } from "../people/people.js";
import { compare, say } from "../languages/words.js";
import { confirmDiscard } from "../base/confirmdiscard.js";

/**
 * @typedef {import("../server/api.js").Me} Me
 * @typedef {{principal: string, kind: string, name: string, guest?: boolean, disabled?: boolean}} Who
 * @typedef {{id: string, name: string, description: string, topic: string, category: string, category_id: string, type: string, privacy: string,
 *   invitations: string, disabled: boolean, members: Who[], managers: Who[], presenters: Who[], revision: number,
 *   group_mentions: boolean, add_in: string, for_guests?: boolean}} Details
 * @typedef {{id: string, name: string, guests?: boolean}} Choice a category or an add-in
 */

/** @param {HTMLElement} box @param {string} text @param {string} [hint] */
const check = (box, text, hint) =>
  el("label", { class: "check" }, box, el("span", {}, text, hint && el("small", {}, hint)));

/** @param {boolean | undefined} checked */
const checkbox = (checked) => el("input", { type: "checkbox", checked });

/** @param {string} chosen */
function privacies(chosen) {
  const all = [
    ["open", say("Public"), say("Everybody in the category can find it, read it and join.")],
    ["closed", say("Private"), say("Others can find it, but only members can read it.")],
    ["secret", say("Secret"), say("Only members know that it exists.")],
  ];
  const choices = all.map(([value, name, hint]) =>
    check(el("input", { type: "radio", name: "privacy", value, checked: value === chosen }), name, hint),
  );
  return el("fieldset", {}, el("legend", {}, say("Who can read it")), ...choices);
}

/** @param {Who} who */
function person({ principal, name, guest }) {
  const address = principal.replace(/^sip:/u, "");
  return { address, name: name || (address === "*" ? say("Everybody") : address), guest };
}

/** @param {string} name */
const needsInvitation = (name) => say("{0} has no guest access. An administrator must send an invitation.", name);

/** @param {Choice[]} addIns @param {string} [chosen] the name of the room's add-in */
function addInField(addIns, chosen) {
  const sorted = [...addIns].sort((a, b) => compare(a.name, b.name));
  const options = sorted.map(({ id, name }) => el("option", { value: id, selected: name === chosen }, name));
  const select = el("select", { id: "room-addin" }, el("option", { value: "" }, say("No add-in")), ...options);
  const first = select.value;
  return {
    view: addIns.length > 0 && label(say("Add-in"), select),
    change: () => (select.value === first ? {} : { add_in: select.value }),
  };
}

/**
 * fields returns the body of the form, and a function that reads it. That returns null if a field has said what is missing.
 * @param {Me} me @param {Choice[]} places @param {Choice[]} addIns @param {Details | null} old
 * @param {string} [consolePath]
 */
function fields(me, places, addIns, old, consolePath) {
  const name = el("input", {
    id: "room-name",
    required: true,
    maxlength: 256,
    dir: "auto",
    autocomplete: "off",
    value: old?.name,
  });
  const about = el("textarea", { id: "room-about", rows: 2, maxlength: 256, dir: "auto" }, old?.description);
  const topic = el("input", { id: "room-topic", maxlength: 250, dir: "auto", autocomplete: "off", value: old?.topic });
  const place = el(
    "select",
    { id: "room-category" },
    ...places.map((p) => el("option", { value: p.id, selected: p.id === old?.category_id }, p.name)),
  );
  const privacy = privacies(old?.privacy ?? "closed");
  const forGuests = el("p", { class: "dim" }, say("This category is for rooms with guests, which are always secret."));
  const showPrivacy = () => {
    privacy.hidden = places.some((p) => p.id === place.value && p.guests);
    forGuests.hidden = !privacy.hidden;
  };
  place.addEventListener("change", showPrivacy);
  showPrivacy();
  const auditorium = checkbox(old?.type === "auditorium");
  const invited = checkbox(old?.invitations !== "false");
  const groups = checkbox(old?.group_mentions !== false);
  const disabled = checkbox(old?.disabled);
  const members = new People(say("Members"), say("Add to members"), old?.members.map(person) ?? [me], { groups: true });
  const roles = { groups: true, also: members }; // only members may enter a closed room
  const managers = new People(say("Managers"), say("Add to managers"), old?.managers.map(person) ?? [me], roles);
  const presenters = new People(say("Presenters"), say("Add to presenters"), old?.presenters.map(person) ?? [], roles);
  const shown = () => (presenters.view.hidden = !auditorium.checked);
  auditorium.addEventListener("change", shown);
  shown();
  const category = label(say("Category"), place);
  const addIn = addInField(addIns, old?.add_in);
  const more = [
    label(say("Topic"), topic),
    label(say("Description"), about),
    places.length === 1 && category,
    addIn.view,
    managers.view,
    check(auditorium, say("Only presenters write")),
    presenters.view,
    check(invited, say("New members get an invitation")),
    check(groups, say("Allow @here and mentions of groups")),
    old && check(disabled, say("Disabled: nobody can use the room, its messages are kept")),
  ];
  const rest = el(
    "details",
    { open: Boolean(old) },
    el("summary", {}, say("More options")),
    el("div", { class: "options" }, ...more),
  );
  const read = async () =>
    (await managers.settle()) && (!auditorium.checked || (await presenters.settle())) && (await members.settle())
      ? {
          name: name.value,
          description: about.value.replace(/\s+/gu, " "),
          topic: topic.value,
          category: place.value,
          privacy: privacy.hidden ? "secret" : privacy.querySelector(":checked")?.getAttribute("value"),
          type: auditorium.checked ? "auditorium" : "normal",
          members: { set: members.addresses },
          managers: { set: managers.addresses },
          presenters: { set: auditorium.checked ? presenters.addresses : [] },
          invitations: invited.checked ? "inherit" : "false",
          group_mentions: groups.checked,
          ...addIn.change(),
          ...(old && { disabled: disabled.checked, revision: old.revision }),
        }
      : null;
  const endedGuests = old?.members.filter((who) => who.guest && who.disabled) ?? [];
  const newGuest =
    old?.for_guests &&
    el(
      "div",
      {},
      ...endedGuests.map((who) => el("p", { class: "dim" }, needsInvitation(person(who).name))),
      button(say("Ask for a guest"), () => askForGuest(old, consolePath)),
    );
  const people = [privacy, forGuests, members.view, newGuest];
  const body = [label(say("Name"), name), places.length > 1 && category, ...people, rest];
  return { body, read };
}

/**
 * editRoom shows the form in a dialog. It returns the room, or null if the user has cancelled or can no longer see it.
 * @param {import("../shell/chat.js").Chat} chat
 * @param {string | null} id null: a new room
 * @param {import("../messages/dividers.js").Field} [field] gets the focus
 * @returns {Promise<import("../server/api.js").Room | null>}
 */
export async function editRoom({ state: { me }, offer }, id, field) {
  /** @type {[Choice[], Choice[], Details | null]} */
  const [places, addIns, old] = await Promise.all([
    ask("GET", "/categories"),
    ask("GET", "/add-ins"),
    id ? ask("GET", roomPath(id)) : null,
  ]);
  if (old && !places.some((p) => p.id === old.category_id)) {
    places.unshift({ id: old.category_id, name: old.category, guests: old.for_guests });
  }
  if (places.length === 0) {
    throw new Error(say("You may not create rooms in any category. Ask an administrator."));
  }
  return new Promise((done) => {
    const { body, read } = fields(me, places, addIns, old, offer.console);
    const said = el("p", { role: "alert", class: "said" });
    const onsubmit = async () => {
      try {
        const change = await read();
        if (change) {
          const room = await (old ? saveRoom(old.id, change) : sendForm("POST", "/rooms", change));
          view.close();
          done(room);
        }
      } catch (e) {
        fill(said, refused(e, me));
      }
    };
    const buttons = [
      said,
      button(say("Cancel"), () => view.close()),
      el("button", { type: "submit", class: "main" }, old ? say("Save") : say("Create")),
    ];
    const view = dialog(old ? say("Settings of {0}", old.name) : say("Create a room"), body, buttons, {
      onsubmit,
      class: "roomform",
    });
    view.addEventListener("close", () => done(null));
    confirmDiscard(view);
    if (field) {
      const selector = field === "topic" ? "#room-topic" : `[aria-label="${say("Add to members")}"]`;
      /** @type {HTMLElement | null} */ (view.querySelector(selector))?.focus();
    }
  });
}

/**
 * saveRoom asks the manager before a new guest gets the room's earlier messages.
 * @param {string} id @param {object} change
 */
async function saveRoom(id, change) {
  try {
    return await sendForm("PATCH", roomPath(id), change);
  } catch (e) {
    const detail = say("Guests can read all earlier messages and files of this room.");
    const isWarning = e instanceof Refusal && e.rule === "G7";
    if (isWarning && (await sure(say("Add guests to this room?"), say("Add guests"), { detail, danger: true }))) {
      return sendForm("PATCH", roomPath(id) + "?share_history=true", change);
    }
    throw e;
  }
}

/**
 * refused returns why a room was not saved.
 * @param {unknown} e @param {Me} me
 */
function refused(e, me) {
  if (!(e instanceof Refusal)) {
    return String(e);
  }
  const who = e.principal.replace(/^sip:/u, "").replace("@" + me.domain, "");
  const reasons = {
    A6: say("Only an administrator can make this change."),
    G3: say("A room with guests must be secret, name its members, and have no guest as a manager."),
    G6: say("{0} would be in rooms on both sides of an information barrier.", who),
    G7: say("Guests can read all earlier messages and files of this room."),
    G9: needsInvitation(who),
    R1: say("{0} has no access to this category.", who),
    R5: say("{0} is a presenter and must be a member too.", who),
    R13: say("Somebody else has changed the room. Close this form and open it again."),
    R20: say("This name is taken. Choose another one."),
    R21: say("A room needs a manager. Add another one first."),
    W3: who && !who.includes(":") ? say("An information barrier keeps {0} out of this room.", who) : e.message,
  };
  return (
    reasons[/** @type {"R1"} */ (e.rule)] ??
    (who && !/^[RV]/u.test(e.rule) ? say("Nobody is called {0}.", who) : e.message)
  );
}
