// The form for do not disturb and quiet hours.

import { choices, form, prefer } from "../account/forms.js";
import { el } from "../base/dom.js";
import { locales, say } from "../languages/words.js";

const forGood = "2200-01-01T00:00:00Z"; // the server takes a time
const morningHour = 8;
const usualHours = { from: "22:00", to: "07:00" };

/**
 * endOfPause returns the value of do_not_disturb_until for a choice in the form.
 * @param {string} choice off, morning, always, or minutes, as in "30 minutes" @param {Date} now
 */
export function endOfPause(choice, now) {
  if (choice === "off" || choice === "always") {
    return choice === "off" ? "" : forGood;
  }
  const end = new Date(now);
  if (choice === "morning") {
    end.setDate(end.getDate() + (end.getHours() < morningHour ? 0 : 1));
    end.setHours(morningHour, 0, 0, 0);
  } else {
    end.setTime(end.getTime() + parseInt(choice, 10) * 60_000);
  }
  return end.toISOString();
}

/** @param {string} time */
function untilText(time) {
  const when = new Date(time).toLocaleString(locales, { weekday: "short", hour: "numeric", minute: "2-digit" });
  return say("Until {0}", when);
}

/** @param {string} until the end of the present pause, which may have passed */
function pauseField(until) {
  const now = new Date();
  const paused = Date.parse(until) > now.getTime();
  const timed = paused && Date.parse(until) < Date.parse(forGood);
  const labels = {
    off: say("Off"),
    ...(timed && { unchanged: untilText(until) }),
    "30 minutes": say("For 30 minutes"),
    "120 minutes": say("For 2 hours"),
    morning: untilText(endOfPause("morning", now)),
    always: say("Until I turn it off"),
  };
  const chosen = timed ? "unchanged" : paused ? "always" : "off";
  const { view, value } = choices(say("Pause notifications"), "pause", labels, chosen);
  const change = () => (value() === chosen ? {} : { do_not_disturb_until: endOfPause(value(), new Date()) });
  return { view, change };
}

/** @param {import("../server/api.js").QuietHours} [stored] They keep their time zone until the user changes them. */
function quietHoursField(stored) {
  const deviceZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const on = el("input", { type: "checkbox", checked: Boolean(stored) });
  const from = el("input", { id: "quietfrom", type: "time", required: true, value: (stored ?? usualHours).from });
  const to = el("input", { id: "quietto", type: "time", required: true, value: (stored ?? usualHours).to });
  const zone = el("small", { class: "dim" });
  /** @type {import("../server/api.js").Preferences} */
  let change = {};
  const show = (/** @type {string} */ timeZone) => {
    from.disabled = !on.checked;
    to.disabled = !on.checked;
    zone.textContent = say("Time zone: {0}", timeZone);
  };
  const oninput = () => {
    const none = { from: "", to: "", zone: "" };
    change = { quiet_hours: on.checked ? { from: from.value, to: to.value, zone: deviceZone } : none };
    show(deviceZone);
  };
  show(stored?.zone ?? deviceZone);
  const field = (/** @type {string} */ label, /** @type {HTMLElement} */ input) =>
    el("div", { class: "field" }, el("label", { for: input.id }, label), input);
  const view = el(
    "fieldset",
    { oninput },
    el("legend", {}, say("Quiet hours")),
    el("label", { class: "check" }, on, " ", say("Pause notifications every day")),
    el("div", { class: "quiethours" }, field(say("Start time"), from), field(say("End time"), to)),
    zone,
  );
  return { view, change: () => change };
}

/** @param {import("../shell/state.js").State} state */
export function chooseDoNotDisturb(state) {
  const pause = pauseField(state.me.preferences?.do_not_disturb_until ?? "");
  const hours = quietHoursField(state.me.preferences?.quiet_hours);
  const note = say("None of your devices shows a notification meanwhile, and others see that. Messages still arrive.");
  form(say("Do not disturb"), [pause.view, hours.view, el("p", { class: "dim" }, note)], async () => {
    const change = { ...pause.change(), ...hours.change() };
    if (Object.keys(change).length > 0) {
      await prefer(state, change);
    }
  });
}
