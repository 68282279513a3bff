// Opens the form of the profile, which is loaded on demand.

import { onDemand } from "../shell/ondemand.js";

/** @param {import("../shell/state.js").State} state */
export const editProfile = (state) =>
  onDemand(import("./profileform.js"), ({ showProfileForm }) => showProfileForm(state));
