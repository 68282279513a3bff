// Reporting a message to the compliance officers.

import { onDemand } from "../shell/ondemand.js";
import { stands } from "./replies.js";
import { say } from "../languages/words.js";

/**
 * @param {import("../server/api.js").Message} m @param {import("../server/api.js").Room} room
 * @param {{address: string}} me
 * @returns {import("../base/parts.js").Item} the entry of the message's menu
 */
export function reportItem(m, room, me) {
  const offered = stands(m) && m.by.address !== me.address;
  const run = () => onDemand(import("./reportform.js"), ({ askForReport }) => askForReport(m, room));
  return offered && { name: say("Report"), icon: "flag", danger: true, run };
}
