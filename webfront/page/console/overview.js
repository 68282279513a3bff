// The overview: can people chat, now?

import { el, fill, renew } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { countWaiting, hint } from "./approvals.js";
import { labelOf } from "./described.js";
import { linkButton } from "./deskparts.js";
import { directoryState } from "./directories.js";
import { feedTable } from "./feeds.js";
import { jobList } from "./jobs.js";
import { badge, card, count, facts, heading, later, link, number, plain, refusal, table, when } from "./parts.js";
import { plot } from "./plot.js";
import { forOperators, prose } from "./prose.js";
import { get, may, sentence } from "./request.js";

const every = 10_000; // milliseconds

/** @param {any} n */
const votes = (n) => n.vote === "yes" || n.vote === "stand-in" || (!n.vote && ["leader", "voter"].includes(n.state));

/** These health checks concern only SIP clients: browsers and bots can use a node on which they fail. */
const sipChecks = ["active-servers", "connections"];

/**
 * reason returns what a health check of a node reports.
 * @param {any} node
 * @param {string} check
 * @returns {string | undefined}
 */
function reason(node, check) {
  /** @type {string[]} */
  const problems = node.problems ?? [];
  return problems.find((problem) => problem.startsWith(check + ": "))?.slice(check.length + 2);
}

/**
 * firstFailure returns why a node is not ready, to be appended to a text. It is empty without a node.
 * @param {any} node
 * @returns {string}
 */
function firstFailure(node) {
  return node ? ` ${node.node}: ${reason(node, node.failing[0])}` : "";
}

/**
 * noneReady is the verdict on a pool that has a leader, and no node that is ready.
 * @param {any[]} nodes
 * @returns {{tone: "warn", title: string, text: string}}
 */
function noneReady(nodes) {
  const failing = nodes.filter((n) => n.failing);
  const sipOnly = failing.find((n) => n.failing.every((/** @type {string} */ check) => sipChecks.includes(check)));
  const why = firstFailure(sipOnly ?? failing[0]);
  const title = sipOnly ? "SIP clients cannot sign in" : "People cannot chat";
  return { tone: "warn", title, text: "No node is ready." + why };
}

/** @param {any} node @returns {number} how many voters it reaches, which is fewer at the ends of a broken link */
const votesHeardBy = (node) => (node.network?.members ?? []).filter((/** @type {any} */ m) => m.votes).length;

/**
 * verdict says whether people can chat.
 * @param {any[]} nodes
 * @returns {{tone: "good" | "note" | "warn", title: string, text: string}}
 */
export function verdict(nodes) {
  const [leader, voters] = [nodes.find((n) => n.state === "leader"), nodes.filter(votes)];
  const alive = voters.filter((n) => n.state !== "down").length;
  const serving = nodes.filter((n) => n.ready && !n.drained).length;
  const majority = Math.floor(voters.length / 2) + 1;
  const spare = Math.min(alive, ...voters.map(votesHeardBy).filter((heard) => heard >= majority)) - majority;
  const answer = `Voters that answer: ${alive} of ${voters.length}.`;
  const single = nodes.length === 1;
  if (single && !leader) {
    const text = "The server is not ready." + firstFailure(nodes.find((n) => n.failing));
    return { tone: "warn", title: "People cannot chat", text };
  }
  if (!leader && nodes.some(mayBeCutOff)) {
    const text = `${answer} If the others still run beyond a fault of the network, people may chat there.`;
    return { tone: "warn", title: "These nodes reach no leader", text };
  }
  if (!leader || spare < 0) {
    const next = firstFailure(nodes.find((n) => n.failing)) || " Start the nodes that are down.";
    const text = `The pool has no leader with a majority. ${answer}${next}`;
    return { tone: "warn", title: "People cannot chat", text };
  }
  if (serving === 0) {
    return noneReady(nodes);
  }
  const refused = nodes.map((n) => reason(n, "archive")).find(Boolean);
  if (refused) {
    return { tone: "warn", title: "People cannot post in some rooms", text: `An archive is behind, so ${refused}` };
  }
  if (single) {
    return { tone: "good", title: "People can chat", text: "This is a single server. If it fails, the chat stops." };
  }
  const reserve = spare > 0 ? `The pool can lose ${count(spare, "voter")}.` : "If a voter fails, the chat stops.";
  const text = `Nodes that serve them: ${serving} of ${nodes.length}. The leader is ${leader.node}. ${answer} ${reserve}`;
  return { tone: serving < nodes.length ? "note" : "good", title: "People can chat", text };
}

/**
 * Reports whether a node misses a member without knowing that the member's process is down.
 * @param {any} n
 */
function mayBeCutOff(n) {
  const isUnreachable = (/** @type {any} */ m) =>
    !m.answers && ![undefined, "refused", "stalled"].includes(m.peer?.fault);
  return Boolean(n.network?.members.some(isUnreachable));
}

/** @param {any[]} nodes */
function state(nodes) {
  const { tone, title, text } = verdict(nodes);
  return el(
    "div",
    { class: "banner verdict " + tone },
    icon(tone === "good" ? "check" : "alert"),
    el("div", {}, el("h2", {}, title), el("p", {}, sentence(text))),
  );
}

/** @param {any} n */
function nodeState(n) {
  if (n.state === "down" || n.state === "outside") {
    return badge(n.state === "down" ? "Down" : "Not in the pool", "bad");
  }
  if (n.drained) {
    return badge("Drained", "warn");
  }
  if (!n.ready) {
    return badge(n.failing ? "Not ready: " + n.failing.join(", ") : "Not ready", "bad");
  }
  return n.problems ? badge("Warns", "warn") : badge("Ready", "good");
}

/** @param {any[]} nodes */
function bySite(nodes) {
  const vote = { yes: "Votes", no: "Stands by", lent: "Vote is lent", "stand-in": "Votes as a stand-in" };
  const part = (/** @type {any} */ n) => (n.state === "leader" ? "Leads" : vote[/** @type {"yes"} */ (n.vote)]);
  /** @type {import("./parts.js").Column[]} */
  const columns = [
    ...(nodes.some((n) => n.site) ? [{ title: "Site", cell: (/** @type {any} */ n) => n.site }] : []),
    { title: "Node", cell: (n) => el("strong", {}, n.node) },
    { title: "State", cell: nodeState },
    ...(nodes.length > 1 ? [{ title: "Part", cell: part }] : []),
    { title: "Version", cell: (n) => n.version },
    { title: "Sessions in rooms", cell: (n) => number(n.sessions), number: true },
    { title: "Events behind", cell: (n) => (n.state === "down" ? "" : number(n.lag)), number: true },
  ];
  return table(
    "Nodes",
    columns,
    [...nodes].sort((a, b) => (a.site ?? "").localeCompare(b.site ?? "")),
  );
}

/** @param {any[]} minutes */
function plots(minutes) {
  const of = (/** @type {string} */ name) => minutes.map((m) => ({ at: m.at, value: m[name] }));
  const wait = (/** @type {number} */ ms) => (ms < 1000 ? Math.ceil(ms) + " ms" : (ms / 1000).toFixed(1) + " s");
  const posts = minutes.reduce((sum, m) => sum + m.posts, 0);
  const recent = minutes.slice(-5).filter((m) => m.posts > 0);
  return el(
    "div",
    { class: "plots" },
    plot("People connected", number(minutes.at(-1)?.people ?? 0), of("people"), number),
    plot(
      minutes.length < 60 ? "Posts since this node started" : "Posts in the last hour",
      number(posts) + " in all",
      of("posts"),
      (n) => number(n) + " a minute",
    ),
    plot(
      "Longest wait of a post, last 5 minutes",
      recent.length > 0 ? wait(Math.max(...recent.map((m) => m.wait_ms))) : "–",
      of("wait_ms"),
      wait,
    ),
  );
}

/**
 * The checks whose findings can be mended in the console: their title, the page, and the right that it needs.
 * @type {Record<string, {title: string, page: string, right: string, query?: import("./request.js").Query}>}
 */
const checkPages = {
  walls: { title: "Information barriers", page: "walls", right: "wall.read" },
  holds: { title: "Legal holds", page: "holds", right: "hold.read" },
  policies: { title: "Content policies", page: "content-policies", right: "supervision.read" },
  supervisions: { title: "Supervisions", page: "supervisions", right: "supervision.read" },
  feeds: { title: "Archive feeds", page: "feeds", right: "feed.read" },
  archive: { title: "Archive feeds", page: "feeds", right: "feed.read" },
  approvals: { title: "Approvals", page: "approvals", right: "admin.read" },
  retention: { title: "Retention", page: "retention", right: "hold.read" },
  guests: { title: "Guests", page: "users", right: "user.read", query: { guests: true } },
  "sign-in": { title: "Roles", page: "roles", right: "admin.read" },
  review: { title: "Review", page: "review", right: "review.decide" },
};

/** @param {any} f a finding @returns the page on which the user can mend it, or null */
function pageOf(f) {
  const target = checkPages[f.check];
  return (!f.ok || f.advice) && !f.skipped && target && may(target.right) ? target : null;
}

/** @param {any} f a finding */
const titleOf = (f) => (checkPages[f.check]?.title ?? labelOf(f.check)) + (f.nodes ? ` (${f.nodes})` : "");

/** @param {any} f a finding */
const textOf = (f) => prose(sentence(f.text));

/** @param {string} section of the page Troubleshooting */
const troubleshooting = (section) =>
  el("a", { href: "/help/operate/troubleshooting#" + section, target: "_blank" }, "What to do");

/** @param {any} f a finding @returns a link to the manual, if it is about the health of a node */
function helpFor(f) {
  const section = f.text.includes("no answer") ? "a-node-is-down" : "a-node-is-not-ready-or-warns";
  return f.check === "health" && !f.ok && troubleshooting(section);
}

const unreachableAdvice =
  "The node that serves this console cannot be reached, so nothing is known about the pool. " +
  "Check your network, or open the console of another node. If none answers, run “parley doctor” on a server.";

/** @param {any} error @param {boolean} explains this part says for all that the server cannot be reached */
function failure(error, explains) {
  if (error?.code !== "unreachable") {
    return refusal(error);
  }
  return explains ? refusal(new Error(unreachableAdvice)) : el("p", { class: "dim" }, "Not known.");
}

/** @param {any} f a finding that is the consequence of another */
function consequence(f) {
  const target = pageOf(f);
  return el("li", {}, target ? link(titleOf(f), [target.page]) : titleOf(f), ": ", ...textOf(f));
}

/** @param {any} f a finding, with its consequences if it has any */
function finding(f) {
  const isNeutral = f.skipped || f.advice;
  const items = (f.consequences ?? []).map(consequence);
  const target = pageOf(f);
  return el(
    "li",
    { class: isNeutral ? "" : f.ok ? "met" : "unmet" },
    icon(isNeutral ? "info" : f.ok ? "check" : "alert"),
    el(
      "div",
      { class: "grow" },
      el("strong", {}, titleOf(f)),
      el("p", {}, ...textOf(f), " ", helpFor(f)),
      !target && forOperators(f.text),
      items.length > 0 && el("small", {}, "As a result:"),
      items.length > 0 && el("ul", { class: "consequences" }, ...items),
    ),
    target && linkButton("Open " + target.title.toLowerCase(), [target.page], target.query),
  );
}

/**
 * causes returns the findings on which somebody has to act, each with its consequences.
 * @param {any[]} all findings @returns {any[]}
 */
export const causes = (all) =>
  all
    .filter((f) => !f.ok && !f.skipped && !f.caused_by)
    .map((f) => ({ ...f, consequences: f.id ? all.filter((c) => c.caused_by === f.id) : [] }));

/** @param {any[]} all */
function findings(all) {
  const toDo = [...causes(all), ...all.filter((f) => f.advice)];
  const rest = all.filter((f) => (f.ok && !f.advice) || f.skipped);
  const list = (/** @type {any[]} */ some) => el("ul", { class: "conditions" }, ...some.map(finding));
  return [
    toDo.length > 0 ? list(toDo) : el("p", {}, "Nothing."),
    el("details", {}, el("summary", {}, count(rest.length, "check") + " without anything to do"), list(rest)),
  ];
}

/** @param {[any, any[], any[]]} answers */
function upkeep([last, machines, directories]) {
  const seconds = (/** @type {number} */ s) => new Date(s * 1000).toISOString();
  const scheduled = machines.find((m) => m.backup)?.backup;
  const begun = (/** @type {string} */ at, /** @type {string} */ by) =>
    at && el("span", {}, when(at), ", begun by " + plain(by));
  const expiry = (/** @type {string} */ name) => {
    const first = Math.min(...machines.map((m) => m[name] || Infinity));
    const days = Math.floor((first * 1000 - Date.now()) / 86_400_000);
    return (
      first < Infinity &&
      el(
        "span",
        {},
        "Valid until ",
        when(seconds(first)),
        " ",
        days < 60 && badge(count(Math.max(days, 0), "day"), "warn"),
      )
    );
  };
  return facts([
    [
      "Scheduled backup",
      scheduled &&
        el(
          "span",
          {},
          scheduled.last ? when(seconds(scheduled.last)) : "None yet",
          " ",
          scheduled.failing && badge("Failing", "bad"),
        ),
    ],
    [
      scheduled ? "Backup by hand" : "Last backup",
      begun(last.backup_at, last.backup_by) || (!scheduled && badge("None in 90 days", "warn")),
    ],
    ["Last drill", begun(last.drill_at, last.drill_by) || "None on this pool in 90 days"],
    ...directories.map(
      (d) =>
        /** @type {[string, Element]} */ ([
          "Directory " + d.directory,
          el("span", {}, when(d.last_run), " ", directoryState(d)),
        ]),
    ),
    ["Directory", may("user.read") && directories.length === 0 && "None is connected"],
    ["Certificates of nodes", expiry("certificate_not_after")],
    ["Public certificate", expiry("public_certificate_not_after")],
  ]);
}

/**
 * keepOpen opens those details of new parts that the user has opened in the old ones.
 * @param {Element} view with the old parts @param {Element[]} parts
 */
function keepOpen(view, parts) {
  const nameOf = (/** @type {Element} */ details) => details.closest("li")?.querySelector("strong")?.textContent;
  const opened = [...view.querySelectorAll("details[open]")].map(nameOf);
  const all = parts.flatMap((part) => [part, ...part.querySelectorAll("details")]).filter((e) => e.matches("details"));
  all.forEach((details) => details.toggleAttribute("open", opened.includes(nameOf(details))));
}

/** @type {import("./frame.js").Page} */
export const overview = {
  path: "overview",
  title: "Overview",
  right: "pool.read",
  section: "",
  icon: "home",
  show({ main, signal }) {
    const ask = (/** @type {string} */ path) => get(path, {}, signal);
    /**
     * Each part asks for itself, because one that waits for a silent node must not hold the others up.
     * @template T @param {() => Promise<T>} load @param {(answer: T) => Element | Element[]} draw
     */
    const part = (load, draw) => {
      const view = el("div", { class: "stack" });
      const again = async () => {
        if (!document.hidden || view.childElementCount === 0) {
          const parts = [
            await load()
              .then(draw)
              .catch((e) => failure(e, draw === state)),
          ].flat();
          keepOpen(view, parts);
          renew(view, ...parts);
        }
        setTimeout(() => signal.aborted || again(), every);
        return view;
      };
      return later(again());
    };
    const machines = () => Promise.all([ask("/upkeep"), ask("/machines"), may("user.read") ? ask("/directories") : []]);
    fill(
      main,
      heading("Overview"),
      part(() => ask("/status"), state),
      may("admin.read") && part(() => countWaiting(signal), hint),
      part(() => ask("/pulse"), plots),
      card(
        "To do",
        part(() => ask("/findings"), findings),
      ),
      card(
        "Nodes",
        part(() => ask("/status"), bySite),
      ),
      el(
        "div",
        { class: "columns" },
        card(
          "Feeds",
          part(() => ask("/feeds"), feedTable),
        ),
        card("Upkeep", part(machines, upkeep)),
      ),
      card(
        "Background jobs",
        part(() => ask("/jobs"), jobList),
      ),
    );
  },
};
