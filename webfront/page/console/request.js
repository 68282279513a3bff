// Requests to the admin API. The console has no other way to the pool.

import { signInAgain } from "../client/signin/again.js";
import { addFactorIfNeeded, manageFactors } from "../client/signin/factors.js";
import { withoutCommands } from "./terminal.js";

/** @typedef {Record<string, string | number | boolean | string[] | null | undefined> | URLSearchParams} Query */

/**
 * @typedef {{
 *   status?: number, code?: string, detail?: string, rule?: string, principal?: string,
 *   cause?: string, subject?: string, field?: string, rows?: {line: number, error: string}[], effects?: string[],
 * }} Refusal
 */

/** @param {string} detail a text of the server @returns a sentence, without what is for the command line */
export function sentence(detail) {
  const text = withoutCommands(detail).replace(/\bsip:(?=[^\s@]+@)(?!NAME@)/gu, "");
  const capitalised = /^\S*(?:[@_]|\.\w)/u.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
  return /[.!?]$/u.test(text) ? capitalised : capitalised + ".";
}

/** Problem is an answer that says why something was not done. */
export class Problem extends Error {
  /** @param {Refusal} p */
  constructor(p) {
    const { status = 0, code = "", detail = "", rule = "", principal = "", rows = [] } = p;
    super(sentence(detail));
    this.status = status;
    this.code = code;
    this.rule = rule;
    this.principal = principal;
    this.rows = rows;
    const { cause = "", subject = "" } = p;
    /** What narrows the code, such as "unknown_parameter". */
    this.cause = cause;
    /** It depends on the cause, such as the name of the parameter. */
    this.subject = subject;
    /** The name of the field that is wrong, if the server or the caller knows it. */
    this.field = p.field ?? "";
    /** What would be lost, if the code is "needs_force". */
    this.effects = p.effects ?? [];
  }
}

/** self is who has signed in. */
export const self = {
  admin: "",
  roles: /** @type {string[]} */ ([]),
  may: /** @type {string[]} */ ([]),
};

/** @param {string} right as in package roles, such as "room.change" */
export const may = (right) => self.may.includes(right);

/**
 * at puts names into a path.
 * @param {TemplateStringsArray} parts @param {...(string | number)} names
 */
export const at = (parts, ...names) => parts.reduce((path, part, i) => path + encodeURIComponent(names[i - 1]) + part);

/** @param {Query} [query] @returns {string} with its question mark, or empty */
export function queryText(query = {}) {
  const pairs = query instanceof URLSearchParams ? [...query] : Object.entries(query);
  const all = pairs.flatMap(([name, value]) =>
    [value ?? ""].flat().flatMap((v) => (v === "" ? [] : [[name, String(v)]])),
  );
  return all.length > 0 ? "?" + new URLSearchParams(all) : "";
}

/**
 * address returns the URL of a request. Names that a proxy may refuse or rewrite move from the path into the query,
 * by the rule of internal/front/answer/inpath.go.
 * @param {string} path with escaped names
 * @param {Query} [query]
 */
export function address(path, query) {
  const parameters = new URLSearchParams(queryText(query));
  const segments = path.split("/").map((segment) => {
    const name = decodeURIComponent(segment);
    if (!/^(?:\.\.?|-)$|[/\\%;?#]/u.test(name)) {
      return segment;
    }
    parameters.append("in_path", name);
    return "-";
  });
  return "/api/v1" + segments.join("/") + queryText(parameters);
}

const unreachable = () => new Problem({ code: "unreachable", detail: "the server cannot be reached" });

/** @param {Response} r a refusal; that of a proxy is not JSON */
const problemOf = (r) => r.json().then((p) => new Problem(p), unreachable);

/** @type {Promise<boolean> | null} */
let enrolling = null;

/**
 * Dialogs that mend a sign-in, by the rule that it breaks. Each reports whether the request can be sent again.
 * @type {Record<string, () => Promise<boolean>>}
 */
const remedies = {
  I6: () => (enrolling ??= manageFactors().finally(() => (enrolling = null))),
  I7: () => signInAgain("Your console session has ended after 12 hours."),
  I8: async () =>
    (await signInAgain("This needs a sign-in of the last 5 minutes. What you have typed is kept.")) &&
    (enrolling ??= addFactorIfNeeded().finally(() => (enrolling = null))),
};

/** resumeDialog lets a user whose sign-in has ended sign in again, if a dialog would lose what they have typed. */
const resumeDialog = async () =>
  document.querySelector("dialog[open] :is(input, textarea)") !== null &&
  signInAgain("You have been signed out. What you have typed is kept.", self.admin.replace(/^sip:/u, ""));

/**
 * ask returns a good answer, or throws. If the user is no longer signed in, the window gets the event "signedout"; if a role
 * is lacking, "forbidden".
 * @param {string} method
 * @param {string} path
 * @param {{query?: Query, body?: object, signal?: AbortSignal}} options
 */
async function ask(method, path, options) {
  const { query, body, signal } = options;
  const headers = {
    "Parley-User": encodeURIComponent(self.admin.replace(/^sip:/u, "")),
    ...(body && { "Content-Type": "application/json" }),
    ...(method !== "GET" && { "Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-") }),
  };
  const request = () =>
    fetch(address(path, query), { method, headers, signal, body: body && JSON.stringify(body) }).catch((e) => {
      throw signal?.aborted ? e : unreachable();
    });
  for (let tries = method === "GET" ? 1 : 3; ; tries--) {
    const r = await request();
    if (r.ok) {
      return r;
    }
    if (r.status === 503 && tries > 1) {
      await new Promise((again) => setTimeout(again, 1000)); // the leader may be changing; the key makes it take effect once
      continue;
    }
    const problem = await problemOf(r);
    const remedy = remedies[problem.rule] ?? (r.status === 401 ? resumeDialog : undefined);
    if (await remedy?.()) {
      continue;
    }
    if (r.status === 401 || problem.rule === "I6") {
      dispatchEvent(new Event("signedout"));
    }
    if (r.status === 403 && path !== "/self") {
      dispatchEvent(new Event("forbidden"));
    }
    throw problem;
  }
}

/**
 * warningsIn returns the warnings of an answer one by one. The browser has joined them with commas.
 * @param {Headers} headers
 */
export function warningsIn(headers) {
  let rest = headers.get("Parley-Warning") ?? "";
  const lengths = headers.get("Parley-Warning-Lengths")?.split(",").map(Number) ?? (rest ? [rest.length] : []);
  return lengths.map((length) => {
    const warning = rest.slice(0, length);
    rest = rest.slice(length).replace(/^, ?/u, "");
    return warning.replace(/\\u([\da-f]{4})|\\U(00(?:0[\da-f]|10)[\da-f]{4})/gu, (_, short, long) =>
      String.fromCodePoint(parseInt(short ?? long, 16)),
    );
  });
}

/** @param {string} path @param {Query} [query] @param {AbortSignal} [signal] @returns {Promise<any>} */
export const get = async (path, query, signal) => (await ask("GET", path, { query, signal })).json();

/**
 * some returns a part of a list, and the length of the whole.
 * @param {string} path @param {Query} [query] @param {AbortSignal} [signal]
 * @returns {Promise<{rows: any[], total: number, warnings: string[], after: string, headers: Headers}>}
 *   after: a cursor for more
 */
export async function some(path, query, signal) {
  const r = await ask("GET", path, { query, signal });
  const rows = await r.json();
  return {
    rows,
    total: Number(r.headers.get("Parley-Total") ?? rows.length),
    warnings: warningsIn(r.headers),
    headers: r.headers,
    after: new URLSearchParams(r.headers.get("Parley-More") ?? "").get("after") ?? "",
  };
}

/** Waits ends what the user was doing, without a word: they know that the change waits for a second administrator. */
export class Waits extends Error {
  name = "AbortError";
}

/** second has the dialogs for a change that needs a second administrator (approvals.js). */
export const second = {
  /** @type {(problem: Problem) => Promise<string | undefined>} */
  reason: (problem) => Promise.reject(problem),
  /** @type {(problem: Problem) => Promise<unknown>} */
  waits: (problem) => Promise.reject(problem),
};

/** dialogs are those that any change may need (preview.js). */
export const dialogs = {
  /** @type {(effects: string[]) => Promise<boolean>} */
  confirmLoss: async () => false,
  /** @type {(warnings: string[]) => void} */
  showWarnings: () => {},
};

/**
 * @typedef {{lowers_coverage?: string[]}} Preview an answer to what_if
 * @param {string[]} effects @param {Preview} preview @returns {boolean} whether the preview has each of the effects
 */
function hasShown(effects, preview) {
  const shown = (preview.lowers_coverage ?? []).map(sentence);
  return effects.length > 0 && effects.every((effect) => shown.includes(sentence(effect)));
}

/** @type {WeakMap<object, string[]>} */
const warnings = new WeakMap();

/** @param {object} answer of send @returns the warnings that came with it */
export const warningsOf = (answer) => warnings.get(answer) ?? [];

/**
 * havingSeen takes the place of a preview, for warnings that a dialog has shown without one.
 * @param {string[]} shown @returns {Preview}
 */
export function havingSeen(shown) {
  const preview = {};
  warnings.set(preview, shown);
  return preview;
}

/**
 * unseenWarnings returns those warnings of a change that the user has not read before agreeing to it.
 * @param {object} answer @param {Preview} confirmed
 */
function unseenWarnings(answer, confirmed) {
  const seen = [...warningsOf(confirmed), ...(confirmed.lowers_coverage ?? [])];
  return warningsOf(answer).filter((text) => !seen.some((part) => text.endsWith(part)));
}

/**
 * send returns the answer to a change. It throws Waits if the change has only been asked for.
 * It shows the warnings of a change; those of a preview are left to the caller.
 * A change with a loss is forced only after the server has listed the loss, and the user has agreed to that list.
 * @param {string} method @param {string} path @param {object} [body] @param {Query} [query]
 * @param {Preview} [confirmed] the preview that the user has read and agreed to
 * @returns {Promise<any>}
 */
export async function send(method, path, body, query = {}, confirmed = {}) {
  try {
    const response = await ask(method, path, { body, query });
    const answer = await response.json();
    warnings.set(answer, warningsIn(response.headers));
    const unseen = unseenWarnings(answer, confirmed);
    if (unseen.length > 0 && !("what_if" in query && query.what_if)) {
      dialogs.showWarnings(unseen);
    }
    return answer;
  } catch (e) {
    if (e instanceof Problem && e.code === "waits_for_approval") {
      await second.waits(e);
      throw new Waits();
    }
    if (e instanceof Problem && e.code === "needs_force" && !("force" in query)) {
      if (!hasShown(e.effects, confirmed) && !(await dialogs.confirmLoss(e.effects))) {
        throw new DOMException("The user has cancelled.", "AbortError");
      }
      const accepted = { lowers_coverage: e.effects };
      warnings.set(accepted, warningsOf(confirmed));
      return send(method, path, body, { ...query, force: true }, accepted);
    }
    // The form of a hold has its reason.
    const reason =
      e instanceof Problem &&
      e.rule === "A2" &&
      e.code === "invalid" &&
      !path.startsWith("/holds/") &&
      (await second.reason(e));
    return reason ? send(method, path, body, { ...query, reason }, confirmed) : Promise.reject(e);
  }
}

/**
 * lines returns an answer that has an object on each line.
 * @param {string} path @param {Query} [query]
 * @param {{signal?: AbortSignal, each?: (line: any) => unknown, method?: string, body?: object}} [options] each is called as they come
 * @returns {Promise<any[]>}
 */
export async function lines(path, query, options = {}) {
  const { signal, each, method = "GET", body } = options;
  const r = await ask(method, path, { query, body, signal });
  const reader = /** @type {ReadableStream} */ (r.body).pipeThrough(new TextDecoderStream()).getReader();
  const all = [];
  for (let rest = "", done = false; !done;) {
    const piece = await reader.read().catch((e) => {
      throw signal?.aborted ? e : unreachable();
    });
    done = piece.done;
    const whole = (rest + (piece.value ?? "\n")).split("\n");
    rest = whole.pop() ?? "";
    for (const line of whole.filter(Boolean).map((text) => JSON.parse(text))) {
      if (line.problem) {
        throw new Problem(line.problem);
      }
      all.push(line);
      each?.(line);
    }
  }
  return all;
}
