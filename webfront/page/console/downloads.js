// Downloads of zip files. The browser saves them itself, because they can be larger than a page may hold. The server
// says how a download has ended, and which verdict the recipient of a proof will get.

import { el, fill } from "../client/base/dom.js";
import { banner } from "./parts.js";
import { address, at, get, Problem, sentence } from "./request.js";

/**
 * @typedef {object} Verdict
 * @property {string} result
 * @property {string} summary
 * @property {string} [fingerprint]
 * @property {string[]} [findings]
 * @property {string[]} [selection]
 * @property {{kind: string, text: string}[]} [gaps]
 * @property {string[]} [rests_on_signature]
 * @property {string[]} [details]
 *
 * @typedef {object} Status
 * @property {string} state
 * @property {string} [file]
 * @property {string} [reason]
 * @property {string} [warning]
 * @property {Verdict} [verdict]
 * @property {string[]} [advice]
 */

/** How often in a row no node may know a download. A busy node lets it wait before it begins. */
const patience = 30;

const checkYourself = "Check it with parley-verify before you hand it over.";

/** @param {string} title @param {string[]} [items] */
const points = (title, items = []) =>
  items.length === 0
    ? []
    : [el("h4", {}, title), el("ul", { class: "bullets" }, ...items.map((item) => el("li", {}, item)))];

/** @param {Verdict} verdict @param {string[]} [advice] */
function verdictView(verdict, advice) {
  const gaps = verdict.gaps?.map((gap) => gap.text) ?? [];
  const tone = verdict.result === "not proven" ? "bad" : gaps.length > 0 ? "warn" : "good";
  const folded = [
    ...points("What it covers", verdict.selection),
    ...points("What rests on the server's word alone", verdict.rests_on_signature),
    ...points("Details", verdict.details),
  ];
  return [
    banner(tone, verdict.summary),
    ...points("What is wrong", verdict.findings),
    ...points("Gaps", gaps),
    ...points("What you can do", advice),
    el("p", { class: "dim" }, "Key fingerprint: ", el("code", {}, verdict.fingerprint)),
    folded.length > 0 && el("details", {}, el("summary", {}, "More"), el("div", { class: "stack" }, ...folded)),
  ];
}

/** @param {Status} status @param {string} href of the download, without its id */
function statusView({ state, file, reason = "", verdict, advice }, href) {
  switch (state) {
    case "sending":
      return [banner("", "Downloading… Stay here to see how it ends.")];
    case "checking":
      return [banner("", `Checking ${file} as its recipient will…`)];
    case "done":
      return verdict
        ? [el("h3", {}, `What the recipient of ${file} will see`), ...verdictView(verdict, advice)]
        : [banner("good", "The download is complete.")];
    case "unchecked":
      return [banner("warn", `${file} was downloaded, but not checked. ${sentence(reason)} ${checkYourself}`)];
    case "failed":
      return [banner("bad", `The download has failed. ${sentence(reason)}`)];
    default:
      return [
        banner(
          "warn",
          "No node reports on this download. Its node may be busy, or have stopped. " +
            `If you got a proof, it has no verdict. ${checkYourself}`,
        ),
        el("p", {}, el("a", { href, download: "" }, "Download without a check")),
      ];
  }
}

/**
 * statuses yields each new state of a download, up to its last one.
 * @param {() => Promise<Status>} ask @param {() => Promise<boolean>} pause reports whether anybody is still looking
 * @returns {AsyncGenerator<Status>}
 */
export async function* statuses(ask, pause) {
  let shown = "sending";
  let missed = 0;
  while (["sending", "checking"].includes(shown) && (await pause())) {
    const status = await ask().catch((e) => (e instanceof Problem ? { state: "unknown" } : Promise.reject(e)));
    missed = status.state === "unknown" ? missed + 1 : 0;
    if (status.state !== shown && (missed === 0 || missed >= patience)) {
      shown = status.state;
      yield status;
    }
  }
}

/** @param {string} id @param {string} href @param {HTMLElement} area */
async function follow(id, href, area) {
  const view = el("div", { class: "stack download" }, ...statusView({ state: "sending" }, href));
  area.prepend(view);
  view.scrollIntoView({ block: "nearest" });
  /** @type {() => Promise<boolean>} */
  const pause = () => new Promise((resume) => setTimeout(() => resume(view.isConnected), 1000));
  for await (const status of statuses(() => get(at`/downloads/${id}`), pause)) {
    fill(view, status.warning && banner("warn", sentence(status.warning)), ...statusView(status, href));
    view.scrollIntoView({ block: "nearest" });
  }
  area.dispatchEvent(new Event("ended"));
}

/** outcomeArea returns the place that shows how downloads have ended, the newest first. Each sends it "ended". */
export const outcomeArea = () => el("div", { class: "stack", role: "status", "aria-atomic": "false" });

/** @param {string} path of the route @param {Record<string, any>} query @param {HTMLElement} area an outcomeArea */
export function downloadLink(path, query, area) {
  const href = address(path, query);
  const onclick = () => {
    const id = crypto.getRandomValues(new Uint32Array(4)).join("-");
    link.setAttribute("href", address(path, { ...query, download: id }));
    follow(id, href, area);
  };
  const link = el("a", { class: "button main", href, download: "", onclick }, "Download");
  return link;
}
