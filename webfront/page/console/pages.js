// The pages of the console, in the order of the navigation.

import { directories } from "./directories.js";
import { groups, units } from "./groups.js";
import { overview } from "./overview.js";
import { addIns, limits, policies } from "./policies.js";
import { botTokens, roles } from "./roles.js";
import { categories, rooms } from "./rooms.js";
import { users } from "./users.js";

/** @type {import("./frame.js").Page[]} */
export const pages = [
  overview,
  users,
  groups,
  categories,
  rooms,
  policies,
  addIns,
  // Compliance

  // Settings
  units,
  directories,
  roles,
  botTokens,
  limits,
];
