// The fields of forms.

import { el, fill } from "../client/base/dom.js";
import { iconButton } from "../client/base/parts.js";
import { labelOf } from "./described.js";
import { plain } from "./parts.js";
import { suggest } from "./suggest.js";
import { isInputMethodKey } from "../client/base/keyboard.js";

/**
 * @typedef {object} Field
 * @property {string} name in the request
 * @property {string} [label]
 * @property {string} [help]
 * @property {"text" | "lines" | "long" | "password" | "number" | "switch" | "choice" | "time" | "date" | "list" |
 *   "edits" | "file"} [kind]
 * @property {boolean} [required]
 * @property {string[][]} [choices] value and label
 * @property {import("./suggest.js").Source} [suggest]
 * @property {(form: Record<string, any>) => import("./request.js").Query} [room] of a list: only those are suggested
 *   who can be added to the room that these parameters of /eligible describe
 * @property {string} [placeholder]
 * @property {string} [min] of a date: the earliest
 * @property {string} [submit] of a switch: the name of the form's button while it is on
 * @property {(form: Record<string, any>) => boolean} [implied] of a switch: other fields include what it stands for.
 *   It is then shown as on and locked, and its value stays what the user had chosen
 * @property {boolean} [more] it is under "More settings"
 *
 * @typedef {{principal: string, kind: string, name: string, exists: boolean, guest?: boolean, disabled?: boolean}} Who
 * @typedef {() => Record<string, any>} ReadForm returns what all fields of the form have now
 * @typedef {{input: HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement, parts: Element[], value: () => any,
 *   chosen?: () => string[], imply?: (on: boolean) => void}} Widget
 *   chosen: the entries of a list, without what is being typed
 * @typedef {Widget & {field: Field, label: string, view: HTMLElement, say: (text: string) => void}} Control
 */

/** @param {Who} who */
export function nameOfWho(who) {
  const marks = [who.guest && "guest", who.disabled && "disabled"].filter(Boolean).join(", ");
  return who.kind === "everyone" ? "Everyone" : (who.name || plain(who.principal)) + (marks && ` (${marks})`);
}

/**
 * entries splits what was typed or pasted. A comma may be part of a name, so it divides only addresses.
 * @param {string} text
 */
export const entries = (text) =>
  text
    .split(/[;\n]/u)
    .flatMap((part) => (/^[\s,]*([^\s,=]+@[^\s,=]+[\s,]*)+$/u.test(part) ? part.split(/[\s,]+/u) : part.trim()))
    .filter(Boolean);

/** listSize is how many stored entries of a list are shown at a time. */
export const listSize = 200;

/** @param {number} size of the list @param {() => void} draw */
function listFilter(size, draw) {
  const label = `${listSize} of ${size} are shown. Find others…`;
  const filter = el("input", { type: "search", class: "list-filter", placeholder: label, "aria-label": label });
  filter.addEventListener("input", draw);
  filter.addEventListener("keydown", (e) => e.key === "Enter" && e.preventDefault()); // it would save the form
  return filter;
}

/**
 * @param {Field} field @param {(string | Who)[]} start @param {Record<string, any>} attributes
 * @param {ReadForm} readForm @returns {Widget}
 */
function chips(field, start, attributes, readForm) {
  const before = start.map((x) =>
    typeof x === "string"
      ? { value: x, label: plain(x), detail: "" }
      : { value: x.principal, label: nameOfWho(x), detail: x.kind === "user" ? plain(x.principal) : x.kind },
  );
  /** @type {import("./suggest.js").Option[]} */
  let all = before;
  const list = el("ul", { class: "chips" });
  const input = el("input", { placeholder: "Add…", ...attributes, required: false });
  const stored = new Set(before.map((o) => o.value));
  const filter = before.length > listSize ? listFilter(before.length, () => draw()) : null;
  const visible = () => {
    const wanted = filter?.value.trim().toLowerCase() ?? "";
    const found = all.filter((o) => stored.has(o.value) && `${o.label} ${o.detail}`.toLowerCase().includes(wanted));
    return [...found.slice(0, listSize), ...all.filter((o) => !stored.has(o.value))];
  };
  const draw = () => {
    const remove = (/** @type {(typeof all)[0]} */ o) =>
      iconButton("close", "Remove " + o.label, () => {
        all = all.filter((other) => other !== o);
        draw();
        input.focus();
      });
    fill(list, ...visible().map((o) => el("li", { title: o.detail }, el("bdi", {}, o.label), remove(o))));
    list.hidden = list.childElementCount === 0;
  };
  const typed = () =>
    entries(input.value).map((t) => ({
      value: field.suggest === "principals" && /^everyone$/iu.test(t) ? "*" : t,
      label: t,
    }));
  const plus = (/** @type {typeof all} */ more) => {
    if (more.length === 0) {
      return all;
    }
    const listed = new Set(all.map((o) => plain(o.value)));
    return [...all, ...more.filter((o) => !listed.has(plain(o.value)))];
  };
  const add = (/** @type {typeof all} */ more) => {
    all = plus(more);
    input.value = "";
    draw();
  };
  const describeRoom = field.room;
  const room = describeRoom && (() => describeRoom(readForm()));
  const options = field.suggest && suggest(input, field.suggest, (o) => add([{ ...o, value: o.id ?? o.value }]), room);
  input.addEventListener("keydown", (e) => {
    if (e.key === "Enter" && !isInputMethodKey(e) && !e.defaultPrevented && input.value.trim()) {
      e.preventDefault();
      add(typed());
    }
  });
  input.addEventListener("paste", (e) => {
    const text = e.clipboardData?.getData("text") ?? "";
    if (text.trim().includes("\n")) {
      e.preventDefault(); // the field would join the lines
      add(entries(text).map((t) => ({ value: t, label: t })));
    }
  });
  draw();
  const value = () => {
    const now = plus(typed()).map((o) => o.value); // what was typed counts without Enter
    if (field.kind === "list") {
      return now;
    }
    const kept = new Set(now);
    const edits = { add: now.filter((v) => !stored.has(v)), remove: [...stored].filter((v) => !kept.has(v)) };
    return edits.add.length + edits.remove.length > 0 ? edits : undefined;
  };
  const parts = [filter, list, input, options].flatMap((part) => part ?? []);
  return { input, parts, value, chosen: () => all.map((o) => o.value) };
}

/** @param {Record<string, any>} attributes @returns {Widget} whose value is a File */
function filePicker(attributes) {
  const input = el("input", { ...attributes, type: "file", class: "grow" });
  const update = () => {
    remove.hidden = !input.value;
  };
  const remove = iconButton("close", "Remove the file", () => {
    input.value = "";
    update();
    input.focus();
  });
  input.addEventListener("change", update);
  update();
  return { input, parts: [el("div", { class: "choices" }, input, remove)], value: () => input.files?.[0] };
}

/** @param {boolean} start @param {Record<string, any>} attributes @returns {Widget} */
function checkbox(start, attributes) {
  const input = el("input", { ...attributes, type: "checkbox", checked: start });
  let choice = start;
  let implied = false;
  const value = () => (implied ? choice : input.checked);
  const imply = (/** @type {boolean} */ on) => {
    choice = value();
    implied = on;
    input.checked = on || choice;
    input.disabled = on;
  };
  return { input, parts: [input], value, imply };
}

/**
 * linesField looks and acts like a field of one line, but keeps the lines of a pasted list. Shift+Enter adds a line.
 * @param {string} start @param {Record<string, any>} attributes
 */
function linesField(start, attributes) {
  const area = el("textarea", { ...attributes, class: "lines", rows: 1, dir: "auto", spellcheck: "false" }, start);
  const fit = () => {
    area.rows = Math.min(area.value.split("\n").length, 8);
  };
  area.addEventListener("input", fit);
  area.addEventListener("keydown", (e) => {
    if (e.key === "Enter" && !e.shiftKey && !isInputMethodKey(e)) {
      e.preventDefault();
      area.form?.requestSubmit();
    }
  });
  fit();
  return area;
}

/** @param {string} time in RFC 3339 @returns {string} as a field of the type datetime-local has it, in UTC */
function forInput(time) {
  const t = new Date(time);
  return Number.isNaN(t.getTime()) ? "" : t.toISOString().slice(0, 19).replace(/:00$/u, "");
}

/**
 * @param {Field} field @param {any} start @param {ReadForm} readForm @param {Record<string, any>} attributes
 * @returns {Widget}
 */
function widget(field, start, readForm, attributes) {
  const one = (/** @type {Widget["input"]} */ input, /** @type {() => any} */ value) => ({
    input,
    parts: [input],
    value,
  });
  switch (field.kind) {
    case "list":
    case "edits":
      return chips(field, [start ?? []].flat(), attributes, readForm);
    case "file":
      return filePicker(attributes);
    case "switch":
      return checkbox(start === true || start === "true", attributes);
    case "choice": {
      const options = (field.choices ?? []).map(([value, label]) =>
        el("option", { value, selected: value === String(start) }, label),
      );
      const select = el("select", attributes, ...options);
      return one(select, () => select.value);
    }
    case "lines": {
      const area = linesField(start ?? "", attributes);
      return one(area, () => area.value.trim());
    }
    case "long": {
      const area = el("textarea", { ...attributes, rows: 3, dir: "auto" }, start ?? "");
      return one(area, () => area.value);
    }
    case "number": {
      const input = el("input", { ...attributes, type: "number", min: 0, value: start });
      return one(input, () => (input.value === "" ? undefined : input.valueAsNumber));
    }
    case "time": {
      const input = el("input", { ...attributes, type: "datetime-local", step: "any", value: forInput(start ?? "") });
      return one(input, () =>
        input.value === forInput(start ?? "")
          ? (start ?? "")
          : input.value && new Date(input.value + "Z").toISOString(),
      );
    }
    case "date":
    case "password": {
      const input = el("input", {
        ...attributes,
        type: field.kind,
        min: field.min,
        value: start,
        autocomplete: field.kind === "password" ? "new-password" : "off",
      });
      return one(input, () => input.value);
    }
    default: {
      const input = el("input", { ...attributes, value: start, dir: "auto" });
      const take = (/** @type {import("./suggest.js").Option} */ o) => {
        input.value = o.value;
        input.dispatchEvent(new Event("change", { bubbles: true }));
      };
      return {
        input,
        parts: [input, ...(field.suggest ? [suggest(input, field.suggest, take)] : [])],
        value: () => input.value.trim(),
      };
    }
  }
}

let made = 0;

/** @param {Field} field @param {any} start @param {ReadForm} [readForm] @returns {Control} */
export function control(field, start, readForm = () => ({})) {
  const id = "field-" + ++made;
  const label = field.label ?? labelOf(field.name);
  const advice = field.kind === "date" || field.kind === "time" ? ("In UTC. " + (field.help ?? "")).trim() : field.help;
  const help = advice ? el("small", { id: id + "-help" }, advice) : null;
  const said = el("p", { id: id + "-said", class: "said", role: "alert" });
  const w = widget(field, start, readForm, {
    id,
    name: field.name,
    required: field.required,
    autocomplete: "off",
    "aria-describedby": said.id + (help ? " " + help.id : ""),
    ...(field.placeholder && { placeholder: field.placeholder }),
  });
  const name = el("label", { for: id }, label);
  const view =
    field.kind === "switch"
      ? el("div", { class: "check" }, w.input, el("div", {}, name, help, said))
      : el("div", { class: "field" }, name, el("div", { class: "control" }, ...w.parts), said, help);
  const say = (/** @type {string} */ text) => {
    fill(said, text || null);
    w.input.setAttribute("aria-invalid", String(text !== ""));
  };
  return { ...w, field, label, view, say };
}
