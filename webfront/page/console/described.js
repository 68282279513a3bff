// What the admin API says of itself. Forms and lists of facts are made from it, so a new property appears by itself.

import { get, may } from "./request.js";

/**
 * @typedef {import("./fields.js").Field} Field
 * @typedef {Record<string, Partial<Field> | null>} Hints by name, in the order in which they are shown; null hides a field
 */

/** @type {any} */
let api = { paths: {}, components: { schemas: {} } };

/** @param {object} [description] in OpenAPI; default: that of the server */
export async function learn(description) {
  api = description ?? (await get("/openapi.json"));
}

/** @param {string} method @param {string} path as in the description */
const operation = (method, path) => api.paths[path]?.[method.toLowerCase()];

/**
 * allowed reports whether the API has a route, and the user may use it.
 * @param {string} method @param {string} path
 */
export const allowed = (method, path) => may(operation(method, path)?.["x-right"]);

/** @param {any} schema */
const nameOf = (schema) => (schema?.$ref ?? schema?.allOf?.[0].$ref ?? "").split("/").pop();

/** @param {any} content @returns {Record<string, any>} */
const properties = (content) => api.components.schemas[nameOf(content?.["application/json"]?.schema)]?.properties ?? {};

/** @param {string} text */
const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {string} name in the API */
export const labelOf = (name) =>
  capital(name.replaceAll("_", " ").replace(/\b(id|url|uri|sip|kb|oidc|dn|ca)\b/gu, (word) => word.toUpperCase()));

/** @param {string} name @param {any} schema @param {string} [doc] @returns {Field} */
function fieldOf(name, schema, doc = schema.description ?? "") {
  /** @type {Record<string, Field["kind"]>} */
  const kinds = {
    boolean: "switch",
    integer: "number",
    number: "number",
    array: "list",
    "date-time": "time",
    ListChange: "edits",
  };
  const help = doc.replace(/; required( in a new .*)?$/u, "");
  return {
    name,
    label: labelOf(name),
    help: help && capital(help) + (help.endsWith(".") ? "" : "."),
    kind: schema.enum ? "choice" : (kinds[nameOf(schema) || schema.format] ?? kinds[schema.type] ?? "text"),
    choices: schema.enum && [["", "Any"], ...schema.enum.map((/** @type {string} */ v) => [v, labelOf(v)])],
  };
}

const technical = ["revision", "what_if", "as_object", "list_size", "pool", "result_size", "skip"];

/**
 * fieldsOf returns the fields of the body of a route, or the parameters of a GET.
 * @param {string} method @param {string} path @param {Hints} [hints]
 * @returns {Field[]}
 */
export function fieldsOf(method, path, hints = {}) {
  const op = operation(method, path);
  /** @type {Field[]} */
  const all =
    method === "GET"
      ? (op.parameters ?? []).flatMap((/** @type {any} */ p) =>
          p.in === "query" ? fieldOf(p.name, p.schema, p.description) : [],
        )
      : Object.entries(properties(op.requestBody?.content)).map(([name, schema]) => fieldOf(name, schema));
  const named = Object.entries(hints).flatMap(([name, hint]) =>
    hint ? { ...all.find((f) => f.name === name), name, ...hint } : [],
  );
  const others = all.filter((f) => !(f.name in hints) && !technical.includes(f.name));
  return [...named, ...others.map((f) => ({ ...f, more: true }))];
}

/**
 * defaultsOf returns what the server assumes without a parameter of a route, or gives a new object. The console has no
 * defaults of its own, so that it cannot differ from the commands and the API.
 * @param {string} method @param {string} path
 * @returns {Record<string, any>}
 */
export function defaultsOf(method, path) {
  const op = operation(method, path);
  const parameters = (op?.parameters ?? []).map((/** @type {any} */ p) => [p.name, p.schema]);
  const schemas = [...parameters, ...Object.entries(properties(op?.requestBody?.content))];
  const defaults = schemas.map(([name, schema]) => [name, schema?.["x-default"]]);
  return Object.fromEntries(defaults.filter(([, value]) => value !== undefined));
}

/**
 * spelledOut returns what a request says of the values of a form: all but the switches that are off by default too.
 * During an upgrade it can reach a node with narrower defaults, which must then do what the form shows, or refuse.
 * @param {string} method @param {string} path @param {Record<string, any>} values
 * @returns {Record<string, any>}
 */
export function spelledOut(method, path, values) {
  const defaults = defaultsOf(method, path);
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== false || defaults[name]));
}
