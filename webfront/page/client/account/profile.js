// Opens the form of the profile, which is loaded on demand.

import { toast } from "../base/parts.js";
import { say } from "../languages/words.js";

/** @param {import("../shell/state.js").State} state */
export const editProfile = (state) =>
  import("./profileform.js").then(
    ({ showProfileForm }) => showProfileForm(state),
    () => toast(say("The server cannot be reached.")),
  );
