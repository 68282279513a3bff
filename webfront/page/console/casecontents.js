// Says what an eDiscovery export will contain.

const namesRecipients = ["rsmf", "eml", "actiance"];
const hasEventsOutsideRooms = ["csv", "jsonl"];

/**
 * contentsOf returns one line for each kind of content.
 * @param {Record<string, any>} asked the parameters of the export
 * @returns {string[]}
 */
export function contentsOf(asked) {
  const { user, room, withhold_room, with_rooms, with_conversations, selected_only, format } = asked;
  const chosen = room ? "the chosen rooms" : "all rooms and direct conversations";
  const places = withhold_room ? chosen + ", except the withheld ones" : chosen;
  return [
    `What ${user ? "these people" : "anybody"} wrote in ${places}`,
    with_rooms && "What they received or read there",
    with_conversations && !with_rooms && "The direct messages that they received there",
    "The files that were shared with these messages",
    namesRecipients.includes(format) && "The names and addresses of everybody who received these messages",
    hasEventsOutsideRooms.includes(format) &&
      `What else ${user ? "they" : "anybody"} did${room ? " there" : ""}, such as joins, reads and searches`,
    hasEventsOutsideRooms.includes(format) &&
      !(asked.without_policy_matches || room || withhold_room) &&
      "Policy matches with the names and terms of their policies, blocked texts and review notes",
    !selected_only &&
      (user || room || withhold_room) &&
      "For the proof: who did what and when in all other rooms, and who their members are, but no texts",
  ].filter(Boolean);
}
