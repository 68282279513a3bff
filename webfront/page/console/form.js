// Forms. A refusal stands beside its field, and what was typed stays.

import { button, el, fill } from "../client/base/dom.js";
import { dialog } from "../client/base/parts.js";
import { blame } from "./blame.js";
import { control } from "./fields.js";
import { reload } from "./links.js";
import { banner, done as tell, refusal } from "./parts.js";
import { Problem, self, Waits } from "./request.js";

/**
 * @typedef {import("../client/base/dom.js").Child} Child
 * @typedef {Record<string, any>} Values
 * @typedef {object} Options
 * @property {(import("./fields.js").Field | Element)[]} fields elements are shown as they are
 * @property {Values} [values] at the start
 * @property {string} submit the name of the button
 * @property {(values: Values, changed: Values) => unknown} run gets the values that are not empty, and those that were changed
 * @property {{label: string, run: Options["run"]}} [other] a second button of a stacked form, which saves nothing
 * @property {boolean} [inline] the fields stand in a row
 * @property {boolean} [live] it runs as the user types, and has no button
 * @property {boolean} [readonly]
 * @property {boolean} [danger]
 * @property {string} [label]
 * @property {{of: string, signal: AbortSignal, saved?: () => boolean}} [draft] what is not saved when the page goes is
 *   in the next form of the same thing. saved is for a form whose values are saved by something else than its button
 */

/** @param {any} value */
const isEmpty = (value) => value === undefined || value === "" || value.length === 0;

/** @typedef {import("./fields.js").Control} Control */

/** @type {Map<string, Control[]>} the fields that were changed and not saved */
const drafts = new Map();

/** @type {WeakMap<Control, string | undefined>} what was stored when the user began to change a field */
const began = new WeakMap();

/**
 * keep puts the changed fields of a form aside when its page goes, and returns the notice for those that it has got back.
 * @param {string} key @param {AbortSignal} signal @param {() => Control[]} unsaved
 */
function keep(key, signal, unsaved) {
  let wanted = true;
  const here = location.hash;
  const named = () =>
    unsaved()
      .map((c) => c.label)
      .join(", ");
  addEventListener("beforeunload", (e) => named() && e.preventDefault(), { signal });
  signal.addEventListener("abort", () => {
    drafts.set(key, wanted ? unsaved() : []);
    if (wanted && named() && location.hash !== here) {
      tell(`Not saved: ${named()}. The form keeps it until you come back.`);
    }
  });
  const discard = () => {
    wanted = false;
    reload();
  };
  return named()
    ? [banner("warn", `You have changed this, and not saved it: ${named()}.`, button("Discard", discard))]
    : [];
}

/**
 * showImplied keeps each switch on while other fields include what it stands for.
 * @param {Control[]} controls
 */
function showImplied(controls) {
  const switches = controls.filter((c) => c.field.implied);
  if (switches.length === 0) {
    return;
  }
  const update = () => {
    const values = Object.fromEntries(controls.map((c) => [c.field.name, c.value()]));
    switches.forEach((c) => c.imply?.(Boolean(c.field.implied?.(values))));
  };
  const lists = new MutationObserver(update); // removing an entry is no input
  for (const { view } of controls) {
    view.addEventListener("input", update);
    lists.observe(view, { childList: true, subtree: true });
  }
  update();
}

/** @param {Options} options */
function prepare({ fields, values = {}, submit, run, other, inline, danger, draft }) {
  const key = draft ? self.admin + " " + draft.of : "";
  /** @type {() => Values} */
  const chosen = () => Object.fromEntries(controls.map((c) => [c.field.name, (c.chosen ?? c.value)()]));
  const fresh = fields.map((f) => (f instanceof Element ? f : control(f, values[f.name], chosen)));
  const start = fresh.flatMap((c) => (c instanceof Element ? [] : [JSON.stringify(c.value())]));
  const items = fresh.map((c) =>
    c instanceof Element ? c : (drafts.get(key)?.find((old) => old.field.name === c.field.name) ?? c),
  );
  const controls = items.flatMap((c) => (c instanceof Element ? [] : c));
  showImplied(controls);
  const rare = controls.filter((c) => c.field.more);
  const more = el(
    "details",
    {},
    el("summary", {}, inline ? "More filters" : "More settings"),
    el("div", { class: "fields" }, ...rare.map((c) => c.view)),
  );
  more.open = Boolean(inline) && rare.some((c) => !isEmpty(values[c.field.name] ?? ""));
  const said = el("div", { class: "refused" });
  const go = el("button", { type: "submit", class: danger ? "danger" : "main" }, submit);
  for (const c of controls.filter((one) => one.field.submit)) {
    c.input.addEventListener("change", () => fill(go, c.value() ? c.field.submit : submit));
  }
  const point = (/** @type {import("./fields.js").Control} */ c, /** @type {string} */ text) => {
    more.open ||= rare.includes(c);
    c.say(text);
    c.input.focus();
    c.view.scrollIntoView({ block: "nearest" });
    return false;
  };
  /**
   * @param {HTMLElement} pressed the button @param {Options["run"]} work
   * @returns {Promise<unknown>} false if it was not done
   */
  const attempt = async (pressed, work) => {
    if (pressed.hasAttribute("aria-busy")) {
      return false;
    }
    const entered = controls.map((c, i) => ({
      name: c.field.name,
      value: c.value(),
      changed: JSON.stringify(c.value()) !== start[i],
    }));
    const of = (/** @type {typeof entered} */ list) => Object.fromEntries(list.map((e) => [e.name, e.value]));
    fill(said);
    controls.forEach((c) => c.say(""));
    for (const c of controls) {
      if (c.field.required && isEmpty(c.value())) {
        return point(c, "This is needed.");
      }
      if (!c.input.validity.valid && !c.input.validity.valueMissing) {
        return point(c, c.input.validationMessage);
      }
    }
    pressed.setAttribute("aria-busy", "true");
    try {
      return await work(of(entered.filter((e) => !isEmpty(e.value))), of(entered.filter((e) => e.changed)));
    } catch (e) {
      if (e instanceof Waits) {
        return undefined;
      }
      const name = e instanceof Problem ? blame(e, entered) : "";
      const wrong = controls.find((c) => c.field.name === name);
      if (wrong && e instanceof Problem) {
        return point(wrong, e.message);
      }
      fill(said, refusal(e));
      said.scrollIntoView({ block: "nearest" });
      return false;
    } finally {
      pressed.removeAttribute("aria-busy");
    }
  };
  const secondButton = (/** @type {NonNullable<Options["other"]>} */ { label, run: work }) => {
    const view = el("button", { type: "button" }, label);
    view.addEventListener("click", () => attempt(view, work));
    return view;
  };
  const common = items.flatMap((c) => (c instanceof Element ? c : c.field.more ? [] : c.view));
  if (draft) {
    // A form that is at work ends its page by being saved.
    const saved = () => go.hasAttribute("aria-busy") || draft.saved?.();
    const unsaved = () => (saved() ? [] : controls.filter((c, i) => JSON.stringify(c.value()) !== start[i]));
    common.unshift(...keep(key, draft.signal, unsaved));
    controls.forEach((c, i) => {
      began.set(c, began.has(c) ? began.get(c) : start[i]);
      c.say(
        began.get(c) === start[i]
          ? ""
          : `This was changed meanwhile, to ${start[i] ?? "nothing"}. Saving replaces that.`,
      );
    });
  }
  return {
    common,
    more: rare.length > 0 && more,
    said,
    go,
    second: other && secondButton(other),
    attempt: () => attempt(go, run),
  };
}

/** @param {Options} options */
export function form(options) {
  const { common, more, said, go, second, attempt } = prepare(options);
  const { inline, live, readonly } = options;
  const onsubmit = (/** @type {Event} */ e) => {
    e.preventDefault();
    attempt();
  };
  go.hidden = Boolean(live || readonly);
  const fields = el("fieldset", { class: "fields" }, ...common, inline && go, more);
  const view = el(
    "form",
    { class: inline ? "inline" : "stacked", "aria-label": options.label, novalidate: true, onsubmit },
    fields,
    said,
  );
  if (readonly) {
    // A disabled fieldset would also disable the filters of long lists.
    fields.classList.add("read-only");
    for (const input of fields.querySelectorAll("input:not(.list-filter), select, textarea, button")) {
      input.setAttribute("disabled", "");
    }
    view.prepend(el("p", { class: "dim" }, "Your role can see these settings, and cannot change them."));
  }
  if (!inline) {
    view.append(el("div", { class: "choices" }, go, second));
  }
  if (live) {
    const chosen = "select, [role=combobox]"; // what is half typed there means nothing yet
    let timer = 0;
    view.addEventListener("input", (e) => {
      clearTimeout(timer);
      if (!(/** @type {Element} */ (e.target).matches(chosen))) {
        timer = setTimeout(() => view.isConnected && attempt(), 200);
      }
    });
    view.addEventListener("change", (e) => /** @type {Element} */ (e.target).matches(chosen) && attempt());
  }
  return view;
}

/**
 * formDialog returns what run has returned, or undefined if the user has cancelled. The dialog stays while run returns false.
 * @param {string} title @param {Options} options @param {...Child} intro
 * @returns {Promise<any>}
 */
export function formDialog(title, options, ...intro) {
  const { common, more, said, go, attempt } = prepare(options);
  return new Promise((done) => {
    /** @type {unknown} */
    let result;
    const onsubmit = async () => {
      const got = await attempt();
      if (got !== false) {
        result = got;
        view.close();
      }
    };
    const view = dialog(title, [...intro, ...common, more, said], [button("Cancel", () => view.close()), go], {
      onsubmit,
    });
    view.querySelector("form")?.setAttribute("novalidate", "");
    view.addEventListener("close", () => done(result));
  });
}
