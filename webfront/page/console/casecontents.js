// Says what an eDiscovery export will contain.

const namesRecipients = ["rsmf", "eml", "actiance"];
const hasEventsOutsideRooms = ["csv", "jsonl"];

/**
 * contentsOf returns one line for each kind of content.
 * @param {Record<string, any>} asked the parameters of the export, and withholds_messages
 * @returns {string[]}
 */
export function contentsOf(asked) {
  const { user, room, withhold_room, with_rooms, with_conversations, selected_only, format } = asked;
  const { hold, filter, withholds_messages: withholds } = asked;
  const chosen = room ? "the chosen rooms" : "all rooms and direct conversations";
  const places = withhold_room ? chosen + ", except the withheld ones" : chosen;
  const whose = hold ? "the hold’s custodians" : user ? "they" : "anybody";
  const deeds = filter || withholds ? "joins and reads" : "joins, reads and searches";
  return [
    hold
      ? "What the legal hold covers" + (withhold_room ? ", except the withheld rooms" : "")
      : `What ${user ? "these people" : "anybody"} wrote in ${places}`,
    with_rooms && "What they received or read there",
    with_conversations && !with_rooms && "The direct messages that they received there",
    filter && "Texts only of the hits of the terms, their threads, and the messages around them",
    filter && "The terms, and the time, room and author of each other message",
    filter && "A list of the files whose contents could not be wholly searched. The terms were searched in all others",
    withholds && "A privilege log with the date, author, recipients and reason of each withheld message",
    `The files that were shared with ${filter || withholds ? "the produced" : "these"} messages`,
    namesRecipients.includes(format) && "The names and addresses of everybody who received these messages",
    hasEventsOutsideRooms.includes(format) && `What else ${whose} did${room ? " there" : ""}, such as ${deeds}`,
    hasEventsOutsideRooms.includes(format) &&
      !(asked.without_policy_matches || room || withhold_room || filter || withholds) &&
      "Policy matches with the names and terms of their policies, blocked texts, passages of files and review notes",
    !selected_only &&
      (user || room || withhold_room || hold) &&
      "For the proof: who did what and when in all other rooms, and who their members are, but no texts",
  ].filter(Boolean);
}
