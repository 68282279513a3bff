// eDiscovery exports: choose people, rooms, dates and terms, see the count, and download one zip file.

import { el } from "../client/base/dom.js";
import { dayFields } from "./days.js";
import { linkButton, reachOf, valuesOf, withConversations, withMatches, withRooms } from "./deskparts.js";
import { exportFields, exportForm } from "./exportform.js";
import { remember } from "./links.js";
import { card, heading, later, plain } from "./parts.js";
import { purpose } from "./purpose.js";
import { may } from "./request.js";
import { termsHelp } from "./search.js";
import { signingKeys } from "./signingkeys.js";

/** @type {import("./frame.js").Page} */
export const cases = {
  path: "cases",
  title: "eDiscovery exports",
  right: "log.read",
  section: "Compliance",
  show,
  about: {
    users: (user) => linkButton("Export for eDiscovery", ["cases"], { user: plain(user.user) }),
    rooms: (room) => linkButton("Export for eDiscovery", ["cases"], { room: room.name }),
  },
};

/** @param {Record<string, any>} values of the form */
const ofEverybody = (values) => !values.user?.length;

/**
 * scope returns the parameters that choose the messages. It also keeps the form in the address, without the purpose.
 * @param {Record<string, any>} values of the form
 */
function scope(values) {
  const { user, room, filter } = values;
  const reach = reachOf(values, user);
  remember(["cases"], { ...values, ...reach, purpose: null });
  return { user, room, filter, ...reach };
}

/** @param {import("./frame.js").View} view */
function show({ main, query, signal }) {
  const [since, until] = [query.get("since") ?? "", query.get("until") ?? ""];
  /** @type {import("./fields.js").Field[]} */
  const fields = [
    {
      name: "user",
      label: "People",
      kind: "list",
      suggest: "members",
      help: "Also under earlier addresses. Of a group: its members during the period. Empty: everybody.",
    },
    { ...withRooms, implied: ofEverybody },
    { ...withConversations, implied: (values) => values.with_rooms || ofEverybody(values) },
    {
      name: "room",
      label: "Rooms",
      kind: "list",
      suggest: "rooms",
      help: "By their present or earlier names. Empty: all rooms.",
    },
    {
      name: "filter",
      label: "Terms",
      kind: "lines",
      help: termsHelp + " Messages far from any hit are only listed, without their text. Empty: all messages.",
    },
    exportFields.withholdRooms,
    exportFields.withholdMarked,
    withMatches,
    ...dayFields("since", "until", [since, until]),
    exportFields.format,
    exportFields.purpose,
    exportFields.selectedOnly,
    { ...exportFields.around, more: true },
  ];
  const values = { purpose: purpose(), ...valuesOf(fields, query) };
  const { chosen, result, outcome } = exportForm({ fields, values, scope, signal });
  const about = "One zip file with conversations, files and their proof. It opens in any browser, without this server.";
  main.append(
    heading("eDiscovery exports", about),
    el(
      "div",
      { class: "columns" },
      card("Choose", chosen),
      el(
        "div",
        { class: "stack" },
        card("The export", result, outcome),
        may("pool.read") && later(signingKeys(signal)),
      ),
    ),
  );
}
