// Bots and incoming webhooks, and the tokens with which programs use any account.

import { el, fill } from "../client/base/dom.js";
import { allowed } from "./described.js";
import { form, formDialog } from "./form.js";
import { reload, remember } from "./links.js";
import { action, badge, banner, card, heading, link, paged, person, plain, secret, table, when } from "./parts.js";
import { change, confirm } from "./preview.js";
import { at, get, may, Problem, send, some } from "./request.js";
import { finish } from "./resource.js";
import { revoke } from "./tokens.js";

/**
 * @typedef {{user: string, name: string, kind: string, room: string, enabled: boolean, password_set: boolean,
 *   issued_by?: string}} Bot
 * @typedef {import("./parts.js").Column} Column
 */

/** @type {import("./fields.js").Field} */
const kindField = {
  name: "kind",
  kind: "choice",
  choices: [
    ["webhook", "Incoming webhook (one room)"],
    ["bot", "Bot (all its rooms)"],
  ],
};

/** @param {Bot} bot */
const nameOf = (bot) => bot.name || plain(bot.user);

/** @param {{token: string, webhook?: string, try: string} | undefined} made nothing if the user has cancelled */
async function showSecret(made) {
  if (!made) {
    return;
  }
  const command = el("textarea", { id: "try", readonly: true, rows: 5, onfocus: () => command.select() }, made.try);
  const rights = made.webhook ? "post" : "post and read";
  await secret(
    made.webhook ? "The webhook is ready" : "The bot is ready",
    made.webhook ? "Webhook URL" : "Token",
    made.webhook ?? made.token,
    `Copy this secret now. It is shown only once, and whoever has it can ${rights} as the bot.`,
    el("div", { class: "field" }, el("label", { for: "try" }, "Try it in a shell"), command),
  );
  reload();
}

/** @typedef {{name: string, room: string, webhook: boolean}} NewBot */

/**
 * createAndAllow creates a bot for a room whose category does not allow it yet. Only an account that exists can be
 * allowed, so this takes several changes. If one of them fails, the account is removed again.
 * @param {NewBot} bot @param {any} room
 */
async function createAndAllow({ name, webhook }, room) {
  const { user } = await send("POST", "/bots", { name });
  const add = { add: [user] };
  try {
    await send("PATCH", at`/categories/${room.category_id}`, { allowed_members: add });
    await send("PATCH", at`/rooms/${room.id}`, {
      members: add,
      ...(room.type === "auditorium" && { presenters: add }),
    });
    return await send("POST", at`/bots/${user}/token`, webhook ? { room: room.id } : { all_rooms: true });
  } catch (e) {
    await send("DELETE", at`/bots/${user}`);
    throw e;
  }
}

/** @param {NewBot} bot @returns {Promise<any>} its secret, or false if the user has cancelled */
async function createOrAllow(bot) {
  try {
    return await send("POST", "/bots", bot);
  } catch (e) {
    if (!(e instanceof Problem && e.rule === "R1" && may("category.change"))) {
      throw e;
    }
  }
  const room = await get(at`/rooms/${bot.room}`, { list_size: 1 });
  const reach = bot.webhook ? "" : " Once allowed, it can also enter the public rooms of that category.";
  const text = `The category ${room.category} does not allow ${bot.name}, so it cannot be in ${room.name}.${reach}`;
  const agreed = await confirm(`Allow ${bot.name} in the category?`, "Allow and create", el("p", {}, text));
  return agreed && createAndAllow(bot, room);
}

async function create() {
  /** @type {import("./fields.js").Field[]} */
  const fields = [{ name: "name", help: "Shown beside its messages.", required: true }];
  if (may("room.change")) {
    fields.push({ name: "room", help: "It becomes a member of this room.", suggest: "rooms" }, kindField);
  }
  const made = await formDialog("New bot or webhook", {
    fields,
    submit: "Create",
    run: ({ name, room, kind }) => createOrAllow({ name, room, webhook: kind === "webhook" }),
  });
  await showSecret(made);
}

/** @param {Bot} bot */
async function replaceToken(bot) {
  const made = await formDialog(
    "New token for " + nameOf(bot),
    {
      fields: bot.kind ? [] : [kindField, { name: "room", help: "Only for a webhook.", suggest: "rooms" }],
      submit: "Issue",
      run: ({ room, kind }) => send("POST", at`/bots/${bot.user}/token`, { room, all_rooms: kind === "bot" }),
    },
    bot.kind && el("p", {}, "The present token or webhook URL stops working at once."),
  );
  await showSecret(made);
}

/** @param {Bot} bot */
async function remove(bot) {
  const note = "Its account and its token end. Its messages stay.";
  const title = `Remove ${nameOf(bot)}?`;
  finish(await change({ method: "DELETE", path: at`/bots/${bot.user}`, title, verb: "Remove", note }), "Removed.");
}

/** @param {Bot} bot */
function kindOf(bot) {
  if (!bot.kind) {
    return badge(bot.enabled ? "No token" : "Disabled", "warn");
  }
  return bot.kind === "bot" ? "Bot" : "Webhook for " + (bot.room || "a removed room");
}

/** @param {Bot} bot */
function actionsFor(bot) {
  const renew = action("New token", () => replaceToken(bot), { "aria-label": "New token for " + nameOf(bot) });
  const end = action("Remove", () => remove(bot), { "aria-label": "Remove " + nameOf(bot) });
  return el("div", { class: "choices" }, bot.enabled && !bot.password_set && renew, end);
}

/** @param {Bot[]} all */
function botTable(all) {
  /** @type {Column[]} */
  const columns = [
    { title: "Name", cell: (bot) => link(nameOf(bot), ["users", plain(bot.user)]) },
    { title: "Kind", cell: kindOf },
    { title: "Issued by", cell: (bot) => bot.issued_by && person(bot.issued_by) },
    ...(may("user.change") ? [{ title: "", cell: actionsFor }] : []),
  ];
  return table("Bots and webhooks", columns, all, "There are no bots or webhooks yet.");
}

/**
 * issuerNotice says on the page of a bot account who has got its secret.
 * @param {string} user @param {AbortSignal} signal
 */
export async function issuerNotice(user, signal) {
  /** @type {Bot[]} */
  const all = await get("/bots", {}, signal);
  const issuer = all.find((bot) => bot.user === user)?.issued_by;
  const text = issuer && el("span", {}, "The token of this bot was issued by ", person(issuer), ".");
  return text && banner("", text, link("Bots and webhooks", ["bot-tokens"]));
}

/** @param {{room: string, room_id: string}} token */
function roomOf(token) {
  if (!token.room_id) {
    return token.room || "All its rooms";
  }
  return token.room ? link(token.room, ["rooms", token.room_id]) : badge("Removed");
}

/** @param {Record<string, string>} values of the filter @param {AbortSignal} signal */
function tokenCard(values, signal) {
  /** @type {Column[]} */
  const columns = [
    { title: "Acts as", cell: (t) => person(t.user) },
    { title: "Room", cell: roomOf },
    { title: "Since", cell: (t) => when(t.since) },
    { title: "Issued by", cell: (t) => t.issued_by && person(t.issued_by) },
    { title: "Asked for from", cell: (t) => [t.address, t.client].filter(Boolean).join(", ") },
  ];
  if (may("user.change")) {
    columns.push({ title: "", cell: (t) => revoke(at`/users/${t.user}/sign-ins`, { id: t.id }) });
  }
  const results = el("div");
  const run = (/** @type {Record<string, string>} */ { filter }) => {
    remember(["bot-tokens"], { filter });
    const load = (/** @type {number} */ skip, /** @type {number} */ size) =>
      some("/bot-tokens", { filter, skip, result_size: size }, signal);
    fill(results, paged("Bot tokens", columns, load, filter ? "Nothing matches." : "No account has a token."));
  };
  run(values);
  const fields = [{ name: "filter", label: "Find", placeholder: "User or room" }];
  const finder = form({ fields, values, submit: "Find", run, inline: true, live: true });
  return card("Tokens of all accounts", finder, results);
}

/** @type {import("./frame.js").Page} */
export const bots = {
  path: "bot-tokens",
  title: "Bots and webhooks",
  right: "user.read",
  section: "Chat",
  icon: "bot",
  async show({ main, query, signal }) {
    fill(
      main,
      heading(
        "Bots and webhooks",
        "Programs that post into rooms or answer people.",
        allowed("POST", "/bots") && action("New bot or webhook", create, { class: "main" }),
      ),
      allowed("GET", "/bots") && botTable(await get("/bots", {}, signal)),
      tokenCard(Object.fromEntries(query), signal),
    );
  },
};
