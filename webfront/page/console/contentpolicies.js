// Content policies: their list, and the form of one policy.

import { el, fill } from "../client/base/dom.js";
import { empty } from "../client/base/parts.js";
import { defaultsOf, spelledOut } from "./described.js";
import { fileReadingCard } from "./filereading.js";
import { form } from "./form.js";
import { go, href } from "./links.js";
import { action, badge, banner, count, done, facts, heading, link, number, plain, table } from "./parts.js";
import { askForTrial, trialResult } from "./policytrial.js";
import { change } from "./preview.js";
import { at, get, may, Problem, send, sentence } from "./request.js";

/**
 * @typedef {object} Policy as in the API
 * @property {string} name
 * @property {"flag" | "warn" | "block"} action
 * @property {number} term_count
 * @property {string[]} [terms]
 * @property {boolean} operators
 * @property {boolean} exact_case
 * @property {boolean} files
 * @property {"allow" | "flag-documents" | "flag" | "block"} unreadable
 * @property {string[]} users
 * @property {string[]} categories
 * @property {string} notice
 * @property {number} revision
 * @property {string[]} [notes]
 */

const path = "content-policies";

/** @type {import("./frame.js").Page} */
export const contentPolicies = {
  path,
  title: "Content policies",
  right: "supervision.read",
  section: "Compliance",
  icon: "letters",
  async show(view) {
    const [what, name] = view.parts;
    if (what === "new") {
      showPolicy(view);
    } else if (what === "policy") {
      showPolicy(view, await get(at`/content-policies/${name}`, {}, view.signal));
    } else {
      await showList(view);
    }
  },
};

/** @type {Record<Policy["action"], Parameters<typeof badge>>} */
const actionBadges = { flag: ["Flag", ""], warn: ["Warn", "warn"], block: ["Block", "bad"] };

/** @type {import("./parts.js").Column[]} */
const columns = [
  { title: "Policy", cell: (policy) => link(policy.name, [path, "policy", policy.name]) },
  { title: "Action", cell: (/** @type {Policy} */ policy) => badge(...actionBadges[policy.action]) },
  { title: "Files", cell: (policy) => (policy.files ? "Checked" : "Not checked") },
  { title: "People", cell: (policy) => policy.users.map(plain).join(", ") || "Everyone" },
  { title: "Categories", cell: (policy) => policy.categories.join(", ") || "All" },
  { title: "Terms", cell: (policy) => number(policy.term_count), number: true },
];

/** @param {import("./frame.js").View} view */
async function showList({ main, signal }) {
  const add = may("supervision.change") && el("a", { class: "button main", href: href([path, "new"]) }, "New policy");
  main.append(heading("Content policies", "Words, phrases and patterns that flag, warn of or block a text.", add));
  const [policies, reading] = await Promise.all(["/content-policies", "/file-reading"].map((p) => get(p, {}, signal)));
  const advice = "A policy checks what people write, in every client. You can try it on the past first.";
  main.append(
    policies.length > 0
      ? table("Content policies", columns, policies)
      : empty("letters", "There are no content policies", advice),
    fileReadingCard(reading),
  );
}

/** syntax explains the lines of a list of terms. */
function syntax() {
  const examples = [
    ["A word", "guarantee"],
    ["The start of a word", "guarant*"],
    ["A phrase", "off the record"],
    ["A pattern (RE2)", String.raw`/ACC-\d{6}/`],
    ["An exception", "!no guarantee"],
    ["With operators", "(bribe OR kickback) NOT training"],
    ["At most 5 words between", "guarant* NEAR/5 return*"],
  ];
  return el(
    "div",
    { class: "stack syntax" },
    facts(examples.map(([kind, example]) => [kind, el("code", {}, example)])),
    el("p", { class: "dim" }, "An exception cancels only the matches that it overlaps."),
    el("p", { class: "dim" }, "Choose Flag for a confidential watch list. A warning or a block reveals its terms."),
  );
}

/** @type {import("./fields.js").Field} */
const nameField = { name: "name", required: true, help: "Users do not see it." };

/** @returns {import("./form.js").Options["fields"]} */
const fields = () => [
  {
    name: "action",
    kind: "choice",
    choices: [
      ["flag", "Flag: tell only the reviewers"],
      ["warn", "Warn: let the author decide"],
      ["block", "Block: do not send it"],
    ],
    help: "Flags, overridden warnings and blocks enter the review queue.",
  },
  { name: "notice", help: "The author reads it after a warning or a block." },
  { name: "terms", kind: "long", help: "One on each line." },
  syntax(),
  { name: "operators", kind: "switch", help: "A line can combine words and phrases with AND, OR, NOT and NEAR/5." },
  { name: "exact_case", label: "Exact case", kind: "switch", help: "For tickers: NOW does not match “now”." },
  {
    name: "terms_file",
    label: "Or a file with the terms",
    kind: "file",
    help: "Text or CSV, as Notepad and Excel save it. It replaces the terms above.",
  },
  {
    name: "encoding",
    label: "Code page of the file",
    placeholder: "Such as: windows-1252",
    help: "Only for a file that is neither UTF-8 nor UTF-16.",
  },
  { name: "files", label: "Check files", kind: "switch", help: "Also look for the terms in uploaded files." },
  {
    name: "unreadable",
    label: "Unreadable files",
    kind: "choice",
    choices: [
      ["allow", "Allow"],
      ["flag-documents", "Flag, except pictures, sound and video"],
      ["flag", "Flag: tell only the reviewers"],
      ["block", "Block: refuse the upload"],
    ],
    help: "Only with “Check files”: scans, archives, files with a password, partly read files, and pictures.",
  },
  { name: "user", label: "People", kind: "list", suggest: "members", help: "Users or groups. Empty: everyone." },
  { name: "category", label: "Categories", kind: "list", suggest: "categories", help: "Empty: everywhere." },
];

/** @param {string} field @param {string} detail */
const problemIn = (field, detail) => Object.assign(new Problem({ detail }), { field });

/** @param {File} file @returns {Promise<string>} its bytes in base64, because the server detects the encoding */
function readFile(file) {
  return new Promise((read, failed) => {
    const reader = new FileReader();
    reader.onload = () => read(String(reader.result).split(",")[1]);
    reader.onerror = () => failed(problemIn("terms_file", "the file has changed or cannot be read. Choose it again"));
    reader.readAsDataURL(file);
  });
}

/** @param {Record<string, any>} values of the form @returns the part of a request that has the terms */
async function termsOf({ terms = "", terms_file: file, encoding }) {
  if (file?.size === 0) {
    throw problemIn("terms_file", "the file is empty");
  }
  if (file) {
    return { terms_file: await readFile(file), encoding };
  }
  if (!terms.trim()) {
    throw problemIn("terms", "type a term, or choose a file");
  }
  return { terms: terms.split("\n") }; // with the empty lines, so that a refusal has the right line numbers
}

/**
 * valuesOf returns what the form shows at first. A policy that begins to check files gets the default for unreadable
 * ones.
 * @param {Policy} [policy] none: a new one
 */
function valuesOf(policy) {
  const defaults = defaultsOf("PUT", "/content-policies/{policy}");
  if (!policy) {
    return defaults;
  }
  const unreadable = policy.files ? policy.unreadable : defaults.unreadable;
  return { ...policy, terms: policy.terms?.join("\n"), user: policy.users, category: policy.categories, unreadable };
}

/** @param {HTMLTextAreaElement} area @param {number} line from 1 */
function selectLine(area, line) {
  const lines = area.value.split("\n");
  const start = lines.slice(0, line - 1).reduce((length, text) => length + text.length + 1, 0);
  area.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
  area.scrollTop = (area.scrollHeight * (line - 1)) / lines.length - area.clientHeight / 2;
}

/** @param {Policy} policy */
async function remove({ name }) {
  const note = "Texts are no longer checked for its terms. Its items stay in the review queue.";
  const title = `Remove the content policy ${name}?`;
  if (await change({ method: "DELETE", path: at`/content-policies/${name}`, title, verb: "Remove", note })) {
    go([path]);
    done(`${name} is removed.`);
  }
}

/** @typedef {(name: string, body: object) => Promise<void>} Request */

/** @type {Request} */
async function save(name, body) {
  const title = `Save the content policy ${name}?`;
  const request = { method: "PUT", path: at`/content-policies/${name}`, body };
  const saved = await change({ ...request, title, verb: "Save anyway" });
  if (!saved) {
    return;
  }
  go([path]);
  done(`${name} is in force, with ${count(saved.term_count, "term")}.`);
}

/** @param {import("./frame.js").View} view @param {Policy} [policy] none: a new one */
function showPolicy({ main, signal }, policy) {
  const result = el("div");
  const readonly = !may("supervision.change");

  /** @type {Request} */
  const trial = async (name, body) => {
    const query = await askForTrial();
    if (query) {
      fill(result);
      fill(result, trialResult(await send("PUT", at`/content-policies/${name}`, body, query)));
      requestAnimationFrame(() => result.scrollIntoView({ block: "start" })); // when its table has rows
    }
  };
  /** @type {(request: Request) => import("./form.js").Options["run"]} */
  const submitWith = (request) => async (values, changed) => {
    const { notice, user, category } = changed;
    const { operators, exact_case, files } = policy ? changed : spelledOut("PUT", "/content-policies/{policy}", values);
    const base = policy ? { revision: policy.revision } : { create: true };
    const options = { operators, exact_case, files, unreadable: values.files ? changed.unreadable : undefined };
    const body = { ...base, action: values.action, notice, user, category, ...options, ...(await termsOf(values)) };
    try {
      await request(policy?.name ?? values.name, body);
    } catch (error) {
      if (error instanceof Problem && error.rows.length > 0) {
        error.field = values.terms_file ? "terms_file" : "terms";
        const lines = error.rows.map((row) => `Line ${row.line}: ${row.error}`);
        error.message = [...lines, "Nothing was changed."].join("\n");
        if (!values.terms_file) {
          selectLine(/** @type {HTMLTextAreaElement} */ (editor.querySelector("textarea")), error.rows[0].line);
        }
      }
      if (error instanceof Problem && error.rule === "R13") {
        error.message = "Somebody else has changed this policy meanwhile. Open it again: the form keeps your changes.";
      }
      throw error;
    }
  };
  const editor = form({
    fields: policy ? fields() : [nameField, ...fields()],
    values: valuesOf(policy),
    label: "Content policy",
    submit: policy ? "Save" : "Create",
    run: submitWith(save),
    other: { label: "Try it on the past…", run: submitWith(trial) },
    readonly,
    draft: { of: location.hash, signal },
  });
  editor.classList.add("asking", "card", "named", "policy");
  const removal = policy && !readonly && action("Remove…", () => remove(policy), { class: "warns" });
  main.append(
    el("a", { class: "back", href: href([path]) }, "All content policies"),
    heading(policy?.name ?? "New content policy", "It applies to what people write after you save it.", removal),
    ...(policy?.notes ?? []).map((note) => banner("warn", sentence(note))),
    editor,
    result,
  );
}
