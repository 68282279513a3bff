// The frame of the console: the navigation, and the page that the address names.

import { ask } from "../client/server/api.js";
import { el, fill } from "../client/base/dom.js";
import { confirmSignOut } from "../client/signin/confirmsignout.js";
import { manageFactors } from "../client/signin/factors.js";
import { icon } from "../client/base/icons.js";
import { empty, iconButton } from "../client/base/parts.js";
import { href, parse, reload } from "./links.js";
import { action, heading, refusal } from "./parts.js";
import { get, may, self } from "./request.js";

/**
 * @typedef {import("../client/base/dom.js").Child} Child
 * @typedef {{main: HTMLElement, parts: string[], query: URLSearchParams, signal: AbortSignal}} View signal: the user has left the page
 * @typedef {object} Page
 * @property {string} path the first part of its addresses
 * @property {string} title
 * @property {string} right that a user needs to see it
 * @property {string} section of the navigation
 * @property {(view: View) => unknown} show
 * @property {import("../client/base/icons.js").Icon} [icon]
 * @property {() => boolean} [isStart] the user begins here, and not at the first page of the navigation
 * @property {() => Promise<string>} [notice] what waits for the user there, if anything; all pages show it
 * @property {boolean} [hidden] it has no link in the navigation
 * @property {Record<string, (object: any) => Child>} [about] by the path of another page: what that shows in the head of an object
 */

/** @type {Page[]} */
let known = [];

/**
 * offered returns what other pages have to offer about an object.
 * @param {string} path @param {object} object
 */
export const offered = (path, object) => known.map((p) => may(p.right) && p.about?.[path]?.(object));

/** @type {Record<string, import("../client/base/icons.js").Icon>} */
const icons = { search: "search", holds: "lock", cases: "archive", feeds: "feed", activity: "clock" };

/** @param {string} label @param {Page[]} pages */
function navigation(label, pages) {
  const entry = (/** @type {Page} */ p) =>
    el("a", { class: "entry", href: href([p.path]) }, icon(p.icon ?? icons[p.path] ?? "file"), p.title);
  const sections = [...new Set(pages.map((p) => p.section))];
  const lines = sections.flatMap((section) => {
    /** @type {Element[]} */
    const entries = pages.filter((p) => p.section === section).map(entry);
    return section ? [el("details", { open: true }, el("summary", {}, el("h2", {}, section)), ...entries)] : entries;
  });
  return pages.length > 0 && el("nav", { "aria-label": label }, ...lines);
}

/**
 * fitMenu opens the section of the current page, and closes others, from the last one up, until the menu fits.
 * @param {HTMLElement} side
 */
function fitMenu(side) {
  const menu = /** @type {HTMLElement} */ (side.querySelector(".links"));
  const current = menu.querySelector("[aria-current]")?.closest("details");
  if (current) {
    current.open = true;
  }
  for (const section of [...menu.querySelectorAll("details")].reverse()) {
    if (section !== current && menu.scrollHeight > menu.clientHeight) {
      section.open = false;
    }
  }
}

const noticeEvery = 30_000; // milliseconds

/**
 * noticeOf keeps the notice of a page current. The window's event "noticeschanged" renews it at once.
 * @param {Page} page @param {AbortSignal} signal
 */
function noticeOf(page, signal) {
  const view = el("div", { class: "waits", "aria-live": "polite" });
  const renew = async () => {
    const text = await page.notice?.().catch(() => view.textContent); // the next attempt may reach the server
    if (text !== view.textContent) {
      fill(view, text && el("a", { class: "entry", href: href([page.path]) }, icon(page.icon ?? "info"), text));
    }
  };
  view.addEventListener("click", () => location.hash === href([page.path]) && reload());
  const timer = setInterval(renew, noticeEvery);
  signal.addEventListener("abort", () => clearInterval(timer));
  for (const name of ["hashchange", "noticeschanged"]) {
    addEventListener(name, renew, { signal });
  }
  renew();
  return view;
}

/**
 * run shows the console until the user is signed out or has other roles, and returns what the sign-in should say then.
 * @param {(Page & {help: string})[]} pages help: the address of its page of the manual
 * @param {{address: string, name: string}} me @param {string} organisation
 * @returns {Promise<string>}
 */
export function run(pages, me, organisation) {
  known = pages;
  const running = new AbortController();
  let shown = new AbortController();
  const mine = pages.filter((p) => may(p.right) && !p.hidden);
  const start = mine.find((p) => p.isStart?.()) ?? mine[0];
  const endSession = async () => {
    if (!(await confirmSignOut())) {
      return;
    }
    await ask("DELETE", "/session").catch((e) => (e.status === 401 ? null : Promise.reject(e)));
    running.abort("");
  };
  const signOut = action(icon("leave"), endSession, { class: "icon", "aria-label": "Sign out", title: "Sign out" });
  const main = el("main", { tabindex: -1 });
  const opener = iconButton("menu", "Menu", () =>
    opener.setAttribute("aria-expanded", String(side.classList.toggle("open"))),
  );
  const skip = action("Skip to the page", () => main.focus(), { class: "skip" });
  const help = el("a", { class: "entry", target: "_blank" }, icon("info"), "Help for this page");
  const side = el(
    "header",
    { class: "side" },
    skip,
    el(
      "div",
      { class: "brand" },
      el("span", { class: "logo" }),
      el("div", { class: "grow" }, el("strong", { class: "cut" }, organisation), el("small", {}, "Console")),
      opener,
    ),
    el(
      "div",
      { class: "links" },
      navigation(
        "Administration",
        mine.filter((p) => p.section !== "Settings"),
      ),
      navigation(
        "Settings",
        mine.filter((p) => p.section === "Settings"),
      ),
    ),
    ...mine.filter((p) => p.notice).map((p) => noticeOf(p, running.signal)),
    help,
    el(
      "div",
      { class: "me" },
      el(
        "div",
        { class: "grow" },
        el("strong", { class: "cut", title: me.name }, me.name),
        el("small", { class: "cut", title: self.roles.join(", ") }, self.roles.join(", ")),
      ),
      iconButton("key", "Second factor", () => manageFactors()),
      signOut,
    ),
  );
  fill(document.body, el("div", { class: "console" }, side, main));

  let last = "";
  const draw = async () => {
    shown.abort();
    shown = new AbortController();
    const { signal } = shown;
    const { parts, query } = parse(location.hash);
    const page = parts.length > 0 ? pages.find((p) => p.path === parts[0]) : start;
    help.setAttribute("href", page?.help ?? "/help/administer/console");
    document.querySelectorAll("dialog").forEach((d) => d.close());
    side.classList.remove("open");
    opener.setAttribute("aria-expanded", "false");
    for (const a of side.querySelectorAll("nav a")) {
      page && a.getAttribute("href") === href([page.path])
        ? a.setAttribute("aria-current", "page")
        : a.removeAttribute("aria-current");
    }
    fitMenu(side);
    const [top, first] = [last === parts.join("/") ? main.scrollTop : 0, main.childElementCount === 0];
    last = parts.join("/");
    const view = el("div", { class: "page", "aria-busy": true });
    fill(main, view);
    if (!first) {
      main.focus({ preventScroll: true });
    }
    try {
      if (mine.length === 0) {
        const hint = `You are signed in as ${me.name}. The console needs a role, which an administrator can give you.`;
        const switchAccount = action("Sign in as somebody else", endSession);
        view.append(heading("Console"), empty("shield", "You have no role here", hint, switchAccount));
      } else if (!page || !may(page.right)) {
        view.append(
          heading(page?.title ?? "Not found"),
          empty("info", page ? "Your role does not allow this page" : "There is no such page"),
        );
      } else {
        await page.show({ main: view, parts: parts.slice(1), query, signal });
      }
    } catch (e) {
      if (!signal.aborted) {
        view.append(...(view.querySelector("h1") ? [] : [heading(page?.title ?? "Console")]), refusal(e));
      }
    }
    view.removeAttribute("aria-busy");
    side.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest" });
    if (!signal.aborted && top > 0) {
      main.scrollTop = top;
    }
  };
  addEventListener("hashchange", draw, { signal: running.signal });
  addEventListener("signedout", () => running.abort("You have been signed out."), { signal: running.signal });
  const askRoles = async () => {
    const { roles } = await get("/self").catch((e) => (e.rule === "A1" ? { roles: [] } : self));
    if (String(roles) !== String(self.roles)) {
      running.abort("");
    }
  };
  addEventListener("forbidden", askRoles, { signal: running.signal });
  draw();
  return new Promise((done) =>
    running.signal.addEventListener("abort", () => {
      shown.abort();
      done(running.signal.reason);
    }),
  );
}
