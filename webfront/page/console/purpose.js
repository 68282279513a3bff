// Why the user reads what others wrote. It is asked for once, kept while the tab is open, and recorded with each look.

import { el, fill } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { control } from "./fields.js";
import { formDialog } from "./form.js";
import { reload } from "./links.js";
import { action, banner, heading } from "./parts.js";
import { self } from "./request.js";

const key = () => "parley.purpose " + self.admin;

export const purpose = () => sessionStorage.getItem(key()) ?? "";

/** @param {string} text */
const keep = (text) => sessionStorage.setItem(key(), text.replace(/[\s\p{Cc}]+/gu, " ").trim());

/** @type {import("./fields.js").Field} */
const field = {
  name: "purpose",
  label: "Purpose",
  placeholder: "Such as: inquiry 2026-14, complaint of a client",
  help: "Why you are looking. The audit log records it with everything that you open.",
};

/** purposeField is the field for a form. It keeps what is typed. */
export function purposeField() {
  const { view, input } = control(field, purpose());
  input.setAttribute("maxlength", "250");
  input.addEventListener("input", () => keep(input.value));
  view.classList.add("wide");
  return view;
}

/** @param {string} submit @returns {Promise<boolean | undefined>} */
const ask = (submit) =>
  formDialog("Why are you looking?", {
    fields: [field],
    values: { purpose: purpose() },
    submit,
    run(v) {
      keep((v.purpose ?? "").slice(0, 250));
      return true;
    },
  });

/**
 * askedOnce asks for the purpose before the first look of a tab, and reports whether the user goes on. If not, it says so on the page.
 * @param {Element} main
 */
export async function askedOnce(main) {
  if (sessionStorage.getItem(key()) !== null) {
    return true;
  }
  main.append(heading("Search"), banner("", "Nothing was opened, and no read is recorded.", action("Open it", reload)));
  main.removeAttribute("aria-busy");
  if (!(await ask("Open"))) {
    return false;
  }
  fill(main);
  main.setAttribute("aria-busy", "true");
  return true;
}

/** purposeLine says under which purpose a page is recorded, and lets the user give another for what follows. */
export function purposeLine() {
  const view = el("div");
  const text = el("p", { class: "grow" });
  const change = action("", async () => {
    await ask("Save");
    draw();
  });
  const draw = () => {
    view.className = purpose() ? "purpose" : "purpose banner note";
    fill(
      text,
      purpose() ? "Your reads are recorded with the purpose " : "Your reads are recorded, so far without a purpose.",
      purpose() && el("q", {}, purpose()),
    );
    fill(change, purpose() ? "Change the purpose" : "Give a purpose");
  };
  draw();
  view.append(icon("shield"), text, change);
  return view;
}
