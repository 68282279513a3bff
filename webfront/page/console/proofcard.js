// The form that downloads a signed report about a period.

import { el } from "../client/base/dom.js";
import { dayFields, endOf, startOf } from "./days.js";
import { downloadLink, outcomeArea } from "./downloads.js";
import { form } from "./form.js";
import { card, link } from "./parts.js";
import { purpose, purposeField } from "./purpose.js";
import { Problem } from "./request.js";

/**
 * @param {string} title @param {string} submit the name of the button
 * @param {string} path of the route
 * @param {Record<string, any>} [defaults] of the route. During an upgrade, the request can reach a node with others
 */
export function proofCard(title, submit, path, defaults = {}) {
  const outcome = outcomeArea();
  const run = (/** @type {Record<string, string>} */ { since, until }) => {
    if (since > until) {
      throw Object.assign(new Problem({ detail: "the end is before the start" }), { field: "until" });
    }
    const query = { ...defaults, since: startOf(since), until: endOf(until), purpose: purpose() };
    downloadLink(path, query, outcome).click();
  };
  const view = form({ fields: [...dayFields("since", "until"), purposeField()], submit, label: "Proof", run });
  view.classList.add("asking");
  const about = "A signed report without messages. The program parley-verify checks it without this server, with the ";
  return card(title, el("p", {}, about, link("key of the pool", ["cases"]), "."), view, outcome);
}
