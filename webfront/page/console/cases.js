// eDiscovery exports: choose people, rooms, dates and terms, see the count, and download one zip file.

import { el } from "../client/base/dom.js";
import { dayFields } from "./days.js";
import { linkButton, withConversations, withMatches, withRooms } from "./deskparts.js";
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
  const { user, room, filter, format, policy_matches: matches } = values;
  const direct = (values.with_conversations && !ofEverybody(values)) || null;
  const defaults = { format: format === "csv" ? null : format, policy_matches: matches || null };
  remember(["cases"], { ...values, ...defaults, with_conversations: direct, purpose: null });
  const received = (values.with_rooms && !ofEverybody(values)) || null;
  return { user, room, filter, with_rooms: received, with_conversations: direct };
}

/** @param {import("./frame.js").View} view */
function show({ main, query, signal }) {
  const [since, until] = [query.get("since") ?? "", query.get("until") ?? ""];
  const { chosen, result, outcome } = exportForm({
    fields: [
      {
        name: "user",
        label: "People",
        kind: "list",
        suggest: "members",
        help: "What they did and wrote, also under earlier addresses. Of a group: its members now. Empty: everybody.",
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
        help: termsHelp + " Messages far from any hit are only listed, without their text. Empty: all messages.",
      },
      exportFields.withholdRooms,
      withMatches,
      ...dayFields("since", "until", [since, until]),
      exportFields.format,
      exportFields.purpose,
      exportFields.selectedOnly,
      { ...exportFields.around, more: true },
    ],
    values: {
      user: query.getAll("user"),
      room: query.getAll("room"),
      filter: query.get("filter"),
      around: query.get("around"),
      withhold_room: query.getAll("withhold_room"),
      format: query.get("format") ?? "csv",
      since,
      until,
      selected_only: query.get("selected_only") ?? true,
      with_rooms: query.get("with_rooms") ?? true,
      with_conversations: query.get("with_conversations"),
      policy_matches: query.get("policy_matches"),
      purpose: query.get("purpose") ?? purpose(),
    },
    scope,
    signal,
  });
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
