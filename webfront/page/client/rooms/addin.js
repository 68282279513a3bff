// The tab of the panel for a room's add-in. Its code is loaded on demand.

import { el, fill } from "../base/dom.js";
import { empty } from "../base/parts.js";
import { say } from "../languages/words.js";

/**
 * @param {import("../shell/state.js").State} state @param {import("./addinframe.js").AddToDraft} addToDraft
 * @returns {import("../shell/panel.js").Tab}
 */
export const addInTab = (state, addToDraft) => ({
  icon: "addin",
  name: say("Add-in"),
  resident: true,
  offered: (room) => room.add_in_url,
  open(room) {
    const view = el("div", { class: "addin" });
    const closed = new AbortController();
    /** @type {import("../shell/panel.js").Content} */
    const content = { view, close: () => closed.abort() };
    import("./addinframe.js").then(
      ({ showAddIn }) => {
        if (!closed.signal.aborted) {
          content.update = showAddIn(view, state, room, addToDraft, closed.signal);
        }
      },
      () => fill(view, empty("addin", say("The server cannot be reached."))),
    );
    return content;
  },
});
