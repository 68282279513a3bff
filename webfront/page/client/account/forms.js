// The parts of dialogs with settings, and the request that stores the user's preferences.

import { ask } from "../server/api.js";
import { button, el, fill } from "../base/dom.js";
import { dialog } from "../base/parts.js";
import { confirmDiscard } from "../base/confirmdiscard.js";
import { say } from "../languages/words.js";

/** @param {unknown} e */
export const why = (e) => (e instanceof Error ? e.message : String(e));

/**
 * form opens a dialog that closes when save has succeeded, and otherwise says why.
 * @param {string} title @param {import("../base/dom.js").Child[]} body @param {() => Promise<unknown>} save
 * @param {string} [submit] the name of the button
 */
export function form(title, body, save, submit = say("Save")) {
  const said = el("p", { role: "alert", class: "said" });
  let busy = false;
  const onsubmit = async () => {
    if (!busy) {
      busy = true;
      fill(said);
      await save().then(
        () => view.close(),
        (e) => fill(said, why(e)),
      );
      busy = false;
      said.scrollIntoView({ block: "nearest" });
    }
  };
  const buttons = [button(say("Cancel"), () => view.close()), el("button", { type: "submit", class: "main" }, submit)];
  const view = dialog(title, [...body, said], buttons, { onsubmit });
  confirmDiscard(view);
}

/**
 * @param {string} legend @param {string} name @param {Record<string, string>} labels by value
 * @param {string} chosen
 */
export function choices(legend, name, labels, chosen) {
  const lines = Object.entries(labels).map(([value, label]) =>
    el("label", { class: "check" }, el("input", { type: "radio", name, value, checked: value === chosen }), " ", label),
  );
  const view = el("fieldset", {}, el("legend", {}, legend), ...lines);
  return { view, value: () => [...view.querySelectorAll("input")].find((i) => i.checked)?.value ?? chosen };
}

/**
 * @param {import("../shell/state.js").State} state
 * @param {import("../server/api.js").Preferences & {collapse?: string, expand?: string,
 *   remind?: import("../server/api.js").Reminder}} change
 */
export async function prefer(state, change) {
  state.me = await ask("PATCH", "/me/preferences", change);
}
