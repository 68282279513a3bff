// Why can, or can't, this person enter this room?

import { el, fill } from "../client/base/dom.js";
import { icon } from "../client/base/icons.js";
import { form } from "./form.js";
import { banner, card } from "./parts.js";
import { at, get, may } from "./request.js";
import { whoLink } from "./resource.js";

/** @param {{ok: boolean, text: string, chain?: import("./fields.js").Who[]}} c */
function condition({ ok, text, chain = [] }) {
  const links = chain
    .filter((who) => who.kind === "group" || who.kind === "unit")
    .flatMap((who, i) => [i > 0 && " → ", whoLink(who)]);
  return el(
    "li",
    { class: ok ? "met" : "unmet" },
    icon(ok ? "check" : "close"),
    el(
      "div",
      { class: "grow" },
      el("span", { class: "unseen" }, ok ? "Met: " : "Not met: "),
      text,
      links.length > 0 && el("small", {}, ...links),
    ),
  );
}

/**
 * why returns the card that asks for the other one of the two.
 * @param {{user: string} | {room: string}} known
 */
export function why(known) {
  const answer = el("div", { class: "stack", role: "status" });
  const run = async (/** @type {Record<string, string>} */ values) => {
    fill(answer);
    const { user, room } = /** @type {Record<string, string>} */ ({ ...known, ...values });
    const all = await get(at`/rooms/${room}/why`, { user });
    const result = all.pop();
    fill(
      answer,
      banner(result.ok ? "good" : "bad", el("strong", {}, result.text)),
      el("ul", { class: "conditions" }, ...all.map(condition)),
    );
  };
  /** @type {import("./fields.js").Field} */
  const field =
    "user" in known
      ? { name: "room", label: "Room", suggest: "rooms" }
      : { name: "user", label: "Person", suggest: "users" };
  const title = "user" in known ? "Why can, or can’t, they enter a room?" : "Why can, or can’t, somebody enter?";
  return (
    may("eligible.read") &&
    card(title, form({ fields: [{ ...field, required: true }], submit: "Explain", run, inline: true }), answer)
  );
}
