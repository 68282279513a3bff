// Requests that wait for a second administrator, and what any page says when a change needs one.

import { el, fill } from "../client/base/dom.js";
import { crossingsThatWait, waitingCrossings } from "./crossings.js";
import { labelOf } from "./described.js";
import { effectView } from "./effect.js";
import { formDialog } from "./form.js";
import { href, reload } from "./links.js";
import { action, badge, banner, called, card, count, facts, heading, inform, link, person, when } from "./parts.js";
import { change, consequences } from "./preview.js";
import { at, get, may, second, self, send } from "./request.js";
import { finish } from "./resource.js";

/** @param {string} what */
const sentence = (what) =>
  what.charAt(0).toUpperCase() + what.slice(1).replace(/\bsip:(?=\S+@)|\badmin:(?=\w)|(?<=") in revision \d+/gu, "");

/** @param {string[]} all */
const names = (all) => all.map(called).join(", ");

second.reason = (problem) =>
  formDialog(
    "This needs a second administrator",
    {
      fields: [{ name: "reason", help: "The second administrator reads it. The audit log keeps it.", required: true }],
      submit: "Ask for approval",
      run: (v) => v.reason,
    },
    el("p", {}, problem.cause === "needs_reason" ? sentence(problem.subject + ".") : problem.message),
  );

second.waits = async (problem) => {
  const secret = problem.cause === "password_link" ? problem.subject : undefined;
  await inform(
    "Your request waits",
    el(
      "p",
      {},
      problem.message
        .replace(/takes effect(?= under )/u, "can be approved")
        .replace(/Keep the link .*|\badmin:(?=\w)/gu, ""),
    ),
    secret &&
      el("p", {}, "Keep this link. It works after the approval, and is shown only now: ", el("code", {}, secret)),
  );
  if (location.hash === href(["approvals"])) {
    reload();
  }
};

/** @param {object} record an event, or a part of one @returns {[string, string][]} its fields for a reader */
const fieldsOf = (record) =>
  Object.entries(record)
    .filter(([name]) => !/offset|revision/u.test(name))
    .map(([name, value]) => [labelOf(name), name === "kind" ? labelOf(String(value)) : inWords(value)]);

/** @param {any} value of a field of an event @returns {string} */
function inWords(value) {
  if (Array.isArray(value)) {
    return value.map(inWords).join(", ");
  }
  if (value instanceof Object) {
    const filled = fieldsOf(value).filter(([, text]) => text);
    return filled.map(([label, text]) => `${label}: ${text}`).join("; ");
  }
  if (typeof value === "boolean") {
    return value ? "Yes" : "No";
  }
  return called(String(value ?? ""));
}

/** @param {{events: {kind: string}[]}} foreseen an approval, because a change may do more than what needs one */
const everything = ({ events }) =>
  el(
    "details",
    {},
    el("summary", {}, "All that the audit log will record of the change"),
    ...events
      .filter((e) => !/^(?:approval_|texts_erased|reason_given|parted)/u.test(e.kind))
      .map((e) => facts(fieldsOf(e).map(([label, text]) => [label, text && el("bdi", {}, text)]))),
  );

/** @param {any} foreseen what an approval would do */
function describe(foreseen) {
  return el("div", {}, effectView(foreseen.effect), ...consequences(foreseen), everything(foreseen));
}

/** @param {any} r a request */
function request(r) {
  const [path, own] = [at`/approvals/${r.approval}`, r.applicant === self.admin];
  const approve = async () => {
    const note = `${sentence(r.what)}. This happens at once.`;
    const title = `Approve the request of ${called(r.applicant)}?`;
    const approval = { method: "POST", path: path + "/approve", body: {}, title, verb: "Approve", note, describe };
    const answer = await change(approval);
    finish(answer, answer?.deferred ? "Approved. " + answer.note : "Approved and done.");
  };
  const drop = async () => {
    const [verb, said] = own ? ["Withdraw", "Withdrawn."] : ["Decline", "Declined."];
    const fields = [{ name: "reason", help: "The audit log keeps it, with your name." }];
    finish(
      await formDialog(verb + " the request?", {
        fields,
        submit: verb,
        run: (v) => send("DELETE", path, undefined, v),
      }),
      said,
    );
  };
  const read = (/** @type {string} */ label, /** @type {number | undefined} */ id) =>
    link(label, ["search", "room", r.room_id], { id });
  const messages = r.message_ids?.flatMap((/** @type {number} */ id) => [read(String(id), id), " "]) ?? [
    read("Read the room", undefined),
  ];
  return card(
    "Request " + r.approval,
    el("p", {}, el("strong", {}, sentence(r.what))),
    r.lapsed && banner("warn", `This request has lapsed, and cannot be approved: ${r.lapsed}.`),
    facts([
      ["Asked by", el("span", {}, person(r.applicant), ", ", when(r.asked_at))],
      ["Reason", el("bdi", {}, r.reason)],
      ["Reaches", r.reach && el("bdi", {}, sentence(r.reach))],
      ["Effect now", effectView(r.effect)],
      [r.message_ids ? "Message ID" : "Messages", r.room_id && may("message.read") && el("span", {}, ...messages)],
      ["Can approve it", names(r.approvers) || badge("Nobody at present", "warn")],
      ["Expires", when(r.expires)],
    ]),
    may("approval.decide") &&
      el(
        "div",
        { class: "choices" },
        r.approvers.includes(self.admin) && action("Approve", approve, { class: "main" }),
        r.may_decline && action(own ? "Withdraw" : "Decline", drop),
      ),
  );
}

const guarded =
  "Erasing messages, lowering the coverage of legal holds, archive feeds or minimum retention, " +
  "weakening an information barrier, and acting as another privileged user";

/** @param {any} rule */
function theRule(rule) {
  const people = `Each of these counts as a person: ${names(rule.administrators)}.`;
  const turn = async () => {
    const [method, body, title] = rule.on
      ? ["DELETE", undefined, "Turn approvals off?"]
      : ["POST", {}, "Turn approvals on?"];
    const note =
      !rule.on &&
      `${people} Check that nobody has the credentials of two of them. ` +
        "Turning approvals off will need an approval too.";
    finish(await change({ method, path: "/approval-rule", body, title, verb: "Turn on", note }), "Approvals are on.");
  };
  return card(
    rule.on ? "Approvals are on" : "Approvals are off",
    el(
      "p",
      {},
      guarded + (rule.on ? " need a reason and a second administrator. " : " need only one administrator. ") + people,
    ),
    rule.on && facts([["Turned on by", el("span", {}, person(rule.by), ", ", when(rule.since))]]),
    may("admin.change") && el("div", {}, action(rule.on ? "Turn off" : "Turn on", turn)),
  );
}

/**
 * countWaiting asks how many requests and wall crossings wait.
 * @param {AbortSignal} signal
 */
export async function countWaiting(signal) {
  const [rule, crossings] = await Promise.all([get("/approval-rule", {}, signal), crossingsThatWait(signal)]);
  return { requests: Number(rule.waiting), crossings: crossings.length };
}

/**
 * hint is for the overview.
 * @param {{requests: number, crossings: number}} waiting
 */
export function hint({ requests, crossings }) {
  const amounts = [requests > 0 && count(requests, "request"), crossings > 0 && count(crossings, "wall crossing")];
  const text = amounts.filter(Boolean).join(", ");
  return text ? [banner("warn", `Waiting for a second administrator: ${text}.`, link("Approvals", ["approvals"]))] : [];
}

/** @type {import("./frame.js").Page} */
export const approvals = {
  path: "approvals",
  title: "Approvals",
  right: "admin.read",
  section: "Compliance",
  icon: "check",
  async show({ main, signal }) {
    const [rule, waiting] = await Promise.all([get("/approval-rule", {}, signal), get("/approvals", {}, signal)]);
    const crossings = may("wall.read") && (await waitingCrossings(signal));
    const earlier = may("log.read") && link("Earlier requests", ["activity"], { about: "approvals" });
    fill(
      main,
      heading("Approvals", "Four-eyes approval: one person asks, and another one approves.", earlier),
      ...waiting.map(request),
      crossings,
      rule.on && waiting.length === 0 && !crossings && el("p", { class: "none" }, "No request waits."),
      theRule(rule),
    );
  },
};
