// The pages of one type of object: a list that the server searches and pages, and a page for each object. The forms come from the
// description of the API; a Resource says only what is important, and how to call it.

import { el, fill } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { allowed, fieldsOf, labelOf } from "./described.js";
import { listSize, nameOfWho } from "./fields.js";
import { form, formDialog } from "./form.js";
import { offered } from "./frame.js";
import { go, href, reload, remember } from "./links.js";
import {
  action,
  bytes,
  card,
  done,
  facts,
  heading,
  link,
  number,
  paged,
  person,
  plain,
  separatorOf,
  when,
} from "./parts.js";
import { change } from "./preview.js";
import { get, may, Problem, some } from "./request.js";

/**
 * @typedef {import("../client/base/dom.js").Child} Child
 * @typedef {import("./described.js").Hints} Hints
 * @typedef {object} Resource
 * @property {string} route of one object in the description, such as "/rooms/{room}"
 * @property {string} noun
 * @property {string} hint what these objects are for
 * @property {(o: any) => string} id
 * @property {(o: any) => string} name
 * @property {import("./parts.js").Column[]} columns after the name
 * @property {Hints} fields of the form
 * @property {Hints} [fresh] fields of the form for a new one, if they differ
 * @property {Record<string, any>} [defaults] of a new one
 * @property {(o: any) => Record<string, any>} [values] of fields that the object has under another name
 * @property {(o: any) => boolean} [complete] all fields are sent, and not only the changed ones
 * @property {(o: any) => Partial<import("./fields.js").Field>} [context] is added to each field of the settings
 * @property {Hints} [filters]
 * @property {Record<string, string>} [listed] filters of the list, until the user chooses others
 * @property {"removal" | "change"} [erases] messages go with a removal, or with a change that has a warning: it needs a reason
 * @property {Record<string, string | null>} [labels] of the other properties; null hides one
 * @property {(o: any) => boolean} [readonly] the user may not change or remove this one, although others
 * @property {(o: any) => Child} [summary] below the name
 * @property {(o: any, signal: AbortSignal) => Child[]} [notices] above the form
 * @property {(o: any, signal: AbortSignal) => Child[]} [cards] the first three stand beside the form, the others below it
 * @property {(o: any) => Child[]} [actions]
 * @property {() => Child[]} [listActions] above the list
 * @property {(o: any) => Child} removal what is lost with one
 * @property {(changed: Record<string, any>, o: any) => Child | Promise<Child>} [warning] what a change does that what_if cannot tell
 * @property {Record<string, any>} [force] parameters of a removal
 * @property {(all: any[], signal: AbortSignal) => Promise<void>} [enrich] adds what other routes know of objects
 * @property {boolean} [lists] its objects have lists of principals
 */

/** wholeLists is the list_size that cuts no list off. */
const wholeLists = 0;

/** @param {import("./fields.js").Who} who */
export function whoLink(who) {
  const page = { group: "groups", unit: "units" }[who.kind];
  if (page && who.exists && may("user.read")) {
    return link(nameOfWho(who), [page, who.principal.replace(/^\w+:/u, "")]);
  }
  return who.kind === "user" && who.exists ? person(who.principal, nameOfWho(who)) : el("bdi", {}, nameOfWho(who));
}

/**
 * whoList names the first entries of a list.
 * @param {import("./fields.js").Who[]} all @param {number} [most]
 */
export function whoList(all, most = 3) {
  const separator = separatorOf(all.map((who) => who.name));
  const links = all.slice(0, most).flatMap((who, i) => [i > 0 && separator, whoLink(who)]);
  return all.length > 0 && el("span", {}, ...links, all.length > most && separator + "…");
}

/** @param {string} name @param {any} value @returns {Child} */
function shown(name, value) {
  if (Array.isArray(value)) {
    return value[0]?.principal ? whoList(value, listSize) : value.map((v) => plain(String(v))).join(", ");
  }
  switch (typeof value) {
    case "boolean":
      return value ? "Yes" : "No";
    case "number":
      return name.endsWith("_bytes") ? bytes(value) : number(value);
    case "string":
      return (
        value && (name.endsWith("_at") ? when(value) : name.endsWith("_by") ? person(value) : el("bdi", {}, value))
      );
    default:
      return value && JSON.stringify(value);
  }
}

/**
 * resource returns the page of a type of object.
 * @param {Omit<import("./frame.js").Page, "show">} page @param {Resource} r
 * @returns {import("./frame.js").Page}
 */
export function resource(page, r) {
  const all = r.route.slice(0, r.route.lastIndexOf("/"));
  const pathOf = (/** @type {string} */ id) => all + "/" + encodeURIComponent(id);
  const detail = (/** @type {number} */ size) => (r.lists ? { as_object: true, list_size: size } : {});
  const valuesOf = (/** @type {any} */ o) => ({ ...o, ...r.values?.(o) });

  async function create() {
    const run = (/** @type {object} */ body) =>
      change({ method: "POST", path: all, body, title: `Create this ${r.noun}?`, verb: "Create" });
    const fields = fieldsOf("POST", all, r.fresh ?? r.fields);
    const made = await formDialog("New " + r.noun, { fields, values: r.defaults, submit: "Create", run });
    if (made) {
      go([page.path, r.id(made)]);
      done(`${r.name(made)} is created.`);
    }
  }

  /** @param {import("./frame.js").View} view */
  function list({ main, query, signal }) {
    const results = el("div");
    const columns = [
      { title: "Name", cell: (/** @type {any} */ o) => link(r.name(o), [page.path, r.id(o)]) },
      ...r.columns,
    ];
    const find = (/** @type {Record<string, any>} */ filters) => {
      const load = async (/** @type {number} */ skip, /** @type {number} */ size) => {
        const found = await some(all, { ...r.listed, ...filters, ...detail(4), skip, result_size: size }, signal);
        await r.enrich?.(found.rows, signal);
        return found;
      };
      fill(
        results,
        paged(page.title, columns, load, Object.keys(filters).length > 0 ? "Nothing matches." : "There is none yet."),
      );
    };
    const run = (/** @type {Record<string, any>} */ values) => {
      const filters = Object.fromEntries(
        Object.entries(values).filter(([name, v]) => v !== false && v !== r.listed?.[name]),
      );
      remember([page.path], filters);
      find(filters);
    };
    const values = Object.fromEntries(query);
    const add = allowed("POST", all) && action("New " + r.noun, create, { class: "main" });
    const fields = r.filters ? fieldsOf("GET", all, r.filters) : [];
    fill(
      main,
      heading(page.title, r.hint, ...(r.listActions?.() ?? []), add),
      r.filters && form({ fields, values, submit: "Find", run, inline: true, live: true, label: "Filters" }),
      results,
    );
    find(values);
  }

  /**
   * collided says what somebody else has changed, and returns the object as it is now.
   * @param {any} old @param {import("./fields.js").Field[]} fields
   */
  async function collided(old, fields) {
    const now = await get(pathOf(r.id(old)), detail(wholeLists));
    const [a, b] = [valuesOf(old), valuesOf(now)];
    const text = (/** @type {string} */ name) => el("span", {}, shown(name, b[name]) || "empty").textContent;
    const what = fields
      .filter((f) => JSON.stringify(a[f.name]) !== JSON.stringify(b[f.name]))
      .map((f) => `${f.label} is now “${text(f.name)}”. `);
    const problem = new Problem({ rule: "R13" });
    problem.message = `Somebody else has changed this ${r.noun} meanwhile. ${what.join("")}Nothing was saved. Save again to add your changes to theirs.`;
    return { now, problem };
  }

  /** @param {any} o @param {AbortSignal} signal */
  function settings(o, signal) {
    const fields = fieldsOf("PATCH", r.route, r.fields).map((f) => ({ ...f, ...r.context?.(o) }));
    let seen = o;
    const run = async (/** @type {Record<string, any>} */ values, /** @type {Record<string, any>} */ changed) => {
      if (Object.keys(changed).length === 0) {
        return done("Nothing was changed.");
      }
      const [body, note] = [
        { ...(r.complete?.(seen) && values), ...changed, revision: seen.revision },
        await r.warning?.({ ...changed, id: r.id(o) }, seen),
      ];
      try {
        const saved = await change({
          method: "PATCH",
          path: pathOf(r.id(o)),
          body,
          note,
          reason: Boolean(note) && r.erases === "change",
          title: `Change ${r.name(o)}?`,
          verb: "Save anyway",
        });
        if (saved) {
          remember([page.path, r.id(saved)]);
          reload();
          done("Saved.");
        }
      } catch (e) {
        if (!(e instanceof Problem && ["R13", "D8"].includes(e.rule))) {
          throw e;
        }
        const { now, problem } = await collided(seen, fields);
        seen = now;
        throw problem;
      }
    };
    const rest = Object.keys(o).filter(
      (name) => !fields.some((f) => f.name === name) && name !== "revision" && r.labels?.[name] !== null,
    );
    const draft = { of: pathOf(r.id(o)), signal };
    const readonly = !allowed("PATCH", r.route) || r.readonly?.(o);
    return {
      edit: card("Settings", form({ fields, values: valuesOf(o), submit: "Save", run, readonly, draft })),
      details: facts(rest.map((name) => [r.labels?.[name] ?? labelOf(name), shown(name, o[name])])),
    };
  }

  /** @param {any} o */
  async function remove(o) {
    const title = `Remove the ${r.noun} ${r.name(o)}?`;
    const answer = await change({
      method: "DELETE",
      path: pathOf(r.id(o)),
      query: r.force,
      title,
      verb: "Remove",
      note: r.removal(o),
      reason: r.erases === "removal",
    });
    if (answer) {
      go([page.path]);
      done(answer.deferred ? answer.note : `${r.name(o)} is removed.`);
    }
  }

  /** @param {import("./frame.js").View} view */
  async function one({ main, parts, signal }) {
    const o = await get(pathOf(parts[0]), detail(wholeLists), signal);
    await r.enrich?.([o], signal);
    const { edit, details } = settings(o, signal);
    const cards = [...(r.cards?.(o, signal) ?? []), details.childElementCount > 0 && card("Details", details)].filter(
      Boolean,
    );
    const removable = allowed("DELETE", r.route) && !r.readonly?.(o);
    const removal = removable && action("Remove", () => remove(o), { class: "warns" });
    fill(
      main,
      el("a", { class: "back", href: href([page.path]) }, icon("back"), "All " + page.title.toLowerCase()),
      heading(r.name(o), r.summary?.(o), ...offered(page.path, o), ...(r.actions?.(o) ?? []), removal),
      ...(r.notices?.(o, signal) ?? []),
      el(
        "div",
        { class: "columns" },
        el("div", { class: "stack" }, edit, ...cards.slice(3)),
        el("div", { class: "stack" }, ...cards.slice(0, 3)),
      ),
    );
  }

  return { ...page, show: (view) => (view.parts.length > 0 ? one(view) : list(view)) };
}

/**
 * ask opens a form that makes one change, and draws the page again after it.
 * @param {string} title @param {import("./form.js").Options} options @param {string} said after the change @param {...Child} intro
 */
export async function ask(title, options, said, ...intro) {
  finish(await formDialog(title, options, ...intro), said);
}

/**
 * finish draws the page again if a change was made.
 * @param {unknown} answer @param {string} said
 */
export function finish(answer, said) {
  if (answer) {
    reload();
    done(said);
  }
}
