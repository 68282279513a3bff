// The pages of the console, in the order of the navigation, each with its page of the manual.

import { activity } from "./activity.js";
import { approvals } from "./approvals.js";
import { bots } from "./bots.js";
import { cases } from "./cases.js";
import { compliance } from "./compliance.js";
import { contentPolicies } from "./contentpolicies.js";
import { directories } from "./directories.js";
import { feeds } from "./feeds.js";
import { groups, units } from "./groups.js";
import { holds } from "./holds.js";
import { insiderLists } from "./insiders.js";
import { invitations } from "./invitations.js";
import { monitoringNotice } from "./noticepage.js";
import { overview } from "./overview.js";
import { addIns, limits, policies } from "./policies.js";
import { removal } from "./removal.js";
import { retention } from "./retention.js";
import { review } from "./review.js";
import { roles } from "./roles.js";
import { categories, rooms } from "./rooms.js";
import { search } from "./search.js";
import { supervisions } from "./supervisions.js";
import { ownTokens } from "./tokens.js";
import { users } from "./users.js";
import { walls } from "./walls.js";

/** @type {(import("./frame.js").Page & {help: string})[]} */
export const pages = [
  { ...overview, help: "/help/administer/console#check-the-pools-health" },
  { ...users, help: "/help/administer/users" },
  { ...invitations, help: "/help/administer/users" },
  { ...groups, help: "/help/administer/users#create-groups-and-organisational-units" },
  { ...roles, help: "/help/administer/users#appoint-an-administrator" },
  { ...categories, help: "/help/administer/rooms#create-a-category" },
  { ...rooms, help: "/help/administer/rooms" },
  { ...bots, help: "/help/administer/bots" },
  { ...addIns, help: "/help/administer/rooms#show-a-web-page-beside-a-room" },
  // Compliance
  { ...compliance, help: "/help/compliance/overview" },
  { ...review, help: "/help/compliance/supervision#review-the-queue" },
  { ...search, help: "/help/compliance/investigations" },
  { ...holds, help: "/help/compliance/retention#place-a-legal-hold" },
  { ...retention, help: "/help/compliance/retention#set-a-minimum-retention" },
  { ...removal, help: "/help/compliance/erasing" },
  { ...cases, help: "/help/compliance/ediscovery" },
  { ...feeds, help: "/help/compliance/archiving" },
  { ...approvals, help: "/help/compliance/four-eyes" },
  { ...walls, help: "/help/compliance/information-barriers" },
  { ...insiderLists, help: "/help/compliance/investigations#make-an-insider-list" },
  { ...contentPolicies, help: "/help/compliance/content-policies#flag-warn-of-or-block-words" },
  { ...supervisions, help: "/help/compliance/supervision#supervise-a-group" },
  { ...activity, help: "/help/compliance/investigations#review-the-audit-log" },

  // Settings
  { ...units, help: "/help/administer/users#create-groups-and-organisational-units" },
  { ...directories, help: "/help/administer/ldap" },
  { ...policies, help: "/help/administer/users#control-who-may-chat-with-a-policy" },
  { ...ownTokens, help: "/help/compliance/investigations#before-you-begin" },
  { ...monitoringNotice, help: "/help/administer/sign-in#show-a-notice-of-monitoring" },
  { ...limits, help: "/help/reference/limits" },
];
