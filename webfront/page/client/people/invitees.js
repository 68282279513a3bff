// Reads the list of people to invite, as mail programs and spreadsheets write it.

/** @typedef {{address: string, name: string}} Invitee name may be empty */

const mailAddress = /<?([^\s<>,;:"()@]+@[^\s<>,;:"()@]+\.[^\s<>,;:"()@.]+)>?/gu;
const around = /^[\s,;"'(]+|[\s,;"'()]+$/gu;

/**
 * parseInvitees takes addresses, each perhaps after a name, in lines or separated by commas or semicolons.
 * @param {string} text
 * @returns {{invitees: Invitee[], unparsed: string[]}} unparsed: text that belongs to no address
 */
export function parseInvitees(text) {
  /** @type {Map<string, Invitee>} */
  const invitees = new Map();
  const unparsed = [];
  for (const line of text.split(/[\r\n;]+/u)) {
    let from = 0;
    for (const found of line.matchAll(mailAddress)) {
      const name = line.slice(from, found.index).replace(around, "").replace(/\s+/gu, " ");
      const address = found[1].toLowerCase();
      from = (found.index ?? 0) + found[0].length;
      if (name.includes("@")) {
        unparsed.push(name);
      } else if (!invitees.has(address)) {
        invitees.set(address, { address, name });
      }
    }
    unparsed.push(line.slice(from).replace(around, ""));
  }
  return { invitees: [...invitees.values()], unparsed: unparsed.filter(Boolean) };
}
