// Requests to the server. Their paths and objects are those of the package webfront/browser.

import { reason } from "./reasons.js";
import { say } from "../languages/words.js";

/**
 * Objects of webfront/browser/view, written by make update.
 * @typedef {{address: string, name: string, picture?: number, bot?: boolean, guest?: boolean}} Person
 * @typedef {{words?: string[], theme?: string, language?: string, notify?: string, do_not_disturb_until?: string, quiet_hours?: QuietHours,
 *   saved?: SavedMessage[], no_mail?: boolean, client_language?: string, compact?: boolean, sections?: Section[], collapsed?: string[],
 *   reminders?: Reminder[]}} Preferences
 * @typedef {Person & {domain: string, message_bytes: number, file_bytes: number, direct?: boolean, preferences?: Preferences, story_bytes: number,
 *   password?: boolean, directory?: string, archived?: boolean, title?: string, status?: string, fixed_title?: boolean, email?: string,
 *   has_role?: boolean, may_invite?: boolean, single_sign_on?: boolean, fixed_picture?: boolean, status_until?: string,
 *   room_management_url?: string, must_enrol?: boolean, must_accept_notice?: boolean, nameless?: boolean, notes?: boolean,
 *   topic_feeds?: TopicFeed[]}} Me
 * @typedef {{id: string, name: string, size: number, type?: string, width?: number, height?: number}} Shared
 * @typedef {{id: string, name: string, description?: string, topic?: string, category: string, privacy: string, auditorium?: boolean,
 *   people: number, last: number, last_new: number, read: number, skipped?: number[], aside?: number[], imports?: number[][], by_time?: boolean,
 *   invited?: boolean, followed: boolean, history: boolean, may_post: boolean, may_enter: boolean, files?: boolean, corrections?: boolean,
 *   manager?: boolean, add_in?: string, add_in_url?: string, add_in_trusted?: boolean, everybody?: boolean, partner?: Profile, pins?: number[],
 *   may_pin?: boolean, may_react?: boolean, visitor?: boolean, removed?: number[][], rewinds?: number, notify?: string, disabled?: boolean,
 *   direct?: boolean, with?: Person[], revision?: number, offset?: number, no_group_mentions?: boolean, archived?: boolean, frozen?: boolean,
 *   invited_by_name?: boolean, left?: Person[], seen?: number[], folds?: boolean, folded?: number[][], read_only?: boolean, may_add?: boolean,
 *   topic_spans?: Span[], guests?: string[], member?: boolean, notes?: boolean}} Listed
 * @typedef {{type: string, text: string, url?: string, address?: string, name?: string, style?: string}} Span
 * @typedef {{id: number, at: string, by: Person, title?: string, text: string, alert?: boolean, erased?: boolean, files?: Shared[],
 *   reply_to?: number, thread_only?: boolean, spans?: Span[], importer?: Person, by_admin?: boolean, replaces?: number, withdrawn?: boolean,
 *   edited?: string, version?: number, hidden?: boolean, reactions?: Reactions, pinned?: boolean, replies?: Replies, thread?: number,
 *   in_thread?: boolean, my_groups?: string[]}} Message
 * @typedef {{emoji: string, count: number, people?: Person[]}} Reaction
 * @typedef {{offset: number, list: Reaction[], mine?: string[]}} Reactions
 * @typedef {{offset: number, count: number, last_at?: string, people?: Person[]}} Replies
 * @typedef {{room: string, root: number, following: boolean, from?: number, unread?: number, offset: number, last?: number}} FollowedThread
 * @typedef {Person & {title?: string, status?: string, status_until?: string}} Profile
 * @typedef {{id: string, built_in?: boolean, name?: string, query?: string, notify: boolean}} TopicFeed
 * @typedef {{id: string, name: string, rooms: string[]}} Section
 * @typedef {{from: string, to: string, zone: string}} QuietHours
 * @typedef {{room: string, message: number}} SavedMessage
 * @typedef {{room: string, message: number, at: string}} Reminder
 */
/**
 * @typedef {Listed & {gone?: boolean}} Room gone: it is no longer in the user's list on the server
 * @typedef {{type: string, room: string, me: Me, rooms: Room[], message: Message, people: Person[], messages: number[], text?: string, spans?: Span[],
 *   last: Record<string, number>, mentions?: Record<string, number[]>, gone?: string[], aside: Record<string, number[]>,
 *   reactions: Record<string, Reactions>, threads?: Record<string, Replies>, followed?: FollowedThread[],
 *   folded?: Record<string, number[]>, personal?: Record<string, number[]>,
 *   reason?: string, last_at?: Record<string, string>, id_floor?: number, reports_wait?: boolean,
 *   new?: Record<string, import("../reading/newmatches.js").ToldFeed>, counting?: boolean, urgent?: boolean,
 *   topic_feed?: string, versions?: Record<string, number>,
 *   matches?: (import("../topicfeeds/matchlist.js").Match & {topic_feeds: string[]})[],
 *   presence?: Record<string, string>, until: string}} Told
 */

const chatPrefix = "/chat/v1";

/** Refusal is an answer that says why something was not done. */
export class Refusal extends Error {
  /**
   * @param {number} status 0: there was no answer
   * @param {string} code
   * @param {string} detail
   * @param {string} [rule] that is broken (docs/reference/rules.md)
   * @param {string} [principal] the user or group that the refusal is about
   * @param {string} [cause] that narrows the code, such as "search_operator"
   */
  constructor(status, code, detail, rule = "", principal = "", cause = "") {
    super(detail, { cause });
    this.rule = rule;
    this.principal = principal;
    this.status = status;
    this.code = code;
    /** @type {string[]} what would be lost, if the code is "needs_force" */
    this.effects = [];
  }

  /** again reports whether the same request may succeed a little later. */
  get again() {
    return [0, 408, 502, 503, 504].includes(this.status) || this.code === "too_fast";
  }
}

/** @param {number} seconds */
export const busyNotice = (seconds) => say("The server is busy. Trying again in {0} s…", String(seconds));

let user = "";

/**
 * actFor says whose requests follow. The server refuses them if somebody else has signed in since, in another tab of the browser.
 * @param {string} address
 */
export const actFor = (address) => (user = address);

/**
 * ask sends a request and returns the answer. It repeats it for a minute while the server is busy and names a pause.
 * If the user is not signed in any more, the window gets the event "signedout".
 * @param {string} method
 * @param {string} path
 * @param {object} [body] a Blob is sent as it is
 * @param {{keepalive?: boolean, patience?: number, prefix?: string, onHeaders?: (headers: Headers) => void,
 *   onBusy?: (notice: string) => void}} [options]
 *   patience: milliseconds until the request is given up; prefix: of another API than that of the chat; onHeaders gets
 *   those of a success; onBusy shows that the server is busy, and the request is then repeated without a limit
 * @param {number} [waited] seconds, after earlier tries
 * @returns {Promise<any>}
 */
export async function ask(method, path, body, options = {}, waited = 0) {
  const { patience = 20_000, prefix = chatPrefix, onHeaders, onBusy, ...rest } = options;
  const language = globalThis.document?.documentElement?.lang; // for the mails that a request causes
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), patience);
  let r;
  try {
    r = await fetch(prefix + path, {
      method,
      headers: {
        ...(language && { "Accept-Language": language }),
        ...(body && !(body instanceof Blob) && { "Content-Type": "application/json" }),
        ...(user && { "Parley-User": encodeURIComponent(user) }),
      },
      body: body instanceof Blob ? body : body ? JSON.stringify(body) : null,
      signal: late.signal,
      ...rest,
    });
    if (r.ok) {
      onHeaders?.(r.headers);
      return r.status === 204 ? null : await r.json();
    }
  } catch {
    throw new Refusal(0, "unreachable", say("The server cannot be reached."));
  } finally {
    clearTimeout(timer);
  }
  if (r.status === 401 && user && prefix === chatPrefix && !(method === "POST" && path.startsWith("/session"))) {
    dispatchEvent(new Event("signedout"));
  }
  const problem = await r.json().catch(() => ({ detail: say("The server cannot be reached.") })); // a proxy has answered
  if (r.status === 503 && problem.retry_after > 0) {
    onBusy?.(busyNotice(problem.retry_after));
    await new Promise((done) => {
      setTimeout(done, (problem.retry_after + Math.random()) * 1000); // also after the last try: some callers ask again
    });
    if (waited < 60 || onBusy) {
      return ask(method, path, body, options, waited + problem.retry_after);
    }
  }
  const detail = reason({ detail: r.statusText, ...problem });
  const refusal = new Refusal(r.status, problem.code ?? "", detail, problem.rule, problem.principal, problem.cause);
  refusal.effects = problem.effects ?? [];
  throw refusal;
}

/** newKey returns a key by which the server knows a request that is repeated. */
export const newKey = () => crypto.randomUUID?.() ?? String(Math.random()).slice(2) + Date.now();

/** @param {string} id */
export const roomPath = (id) => "/rooms/" + encodeURIComponent(id);

/** @param {string} id @returns {Promise<Room>} also one outside the user's list. The query matches no member. */
export const fetchRoom = async (id) => (await ask("GET", roomPath(id) + "/members?find=~")).room;
