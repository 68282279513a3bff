// The service worker. It shows a notification for a Web Push, and leads a click on one to its message. It keeps no pages and no messages.

const worker = /** @type {any} */ (self);

/** @param {string} path */
async function get(path) {
  const answer = await fetch("/chat/v1" + path, { signal: worker.AbortSignal.timeout(8000) });
  return answer.ok ? answer.json() : null;
}

/**
 * replace shows a notification in the place of those with its tag. Safari would keep them.
 * @param {string} title
 * @param {NotificationOptions & {renotify?: boolean}} options
 */
async function replace(title, options) {
  await worker.registration.showNotification(title, options);
  for (const earlier of (await worker.registration.getNotifications({ tag: options.tag })).slice(0, -1)) {
    earlier.close();
  }
}

/**
 * show reads the message that a push names. If it cannot, as outside the company's network, it only says that there is one: browsers
 * end a subscription whose pushes show nothing.
 * @param {{room: string, message: number, urgent?: boolean, approval?: number, reports?: boolean,
 *   signed_out?: boolean}} data
 */
async function show(data) {
  const { registration } = worker;
  if (data.signed_out) {
    const body = new URLSearchParams(location.search).get("out") ?? "You have been signed out.";
    return replace(location.hostname, { body, tag: "account" }); // an open page uses the same tag
  }
  if (data.approval) {
    const body = `Request ${data.approval} waits for approval in the console.`; // which is in English
    return replace(location.hostname, { body, tag: "approvals", data, renotify: true });
  }
  if (data.reports) {
    return replace(location.hostname, { body: "Items wait for your review in the console.", tag: "reports", data });
  }
  const tag = data.urgent ? `${data.room}/${data.message}` : data.room; // nothing replaces an urgent one
  const shown = (await registration.getNotifications({ tag })).at(-1);
  if (shown?.data?.message >= data.message) {
    return replace(shown.title, { body: shown.body, tag, data: shown.data }); // an open page was faster
  }
  const path = "/rooms/" + encodeURIComponent(data.room);
  const [read, about] = await Promise.all(
    [`${path}/posts?ids=${data.message}`, `${path}/members?find=~`].map((p) => get(p).catch(() => null)),
  );
  const m = read?.messages[0];
  const text =
    m && [m.title, m.text, ...(m.files ?? []).map((/** @type {{name: string}} */ f) => f.name)].join(" ").trim();
  const words = new URLSearchParams(location.search);
  const mark = m?.by.guest ? ` (${words.get("guest") ?? "Guest"})` : "";
  const body = text ? m.by.name + mark + ": " + [...text].slice(0, 300).join("") : words.get("text");
  const place = { ...data, ...(m?.in_thread && { thread: m.thread }) };
  const title = about?.room.name ?? location.hostname;
  return replace(title, { body: body ?? "", tag, data: place, renotify: true });
}

/** @param {{room: string, message: number, approval?: number, reports?: boolean} | null} data null: signed out */
async function lead(data) {
  if (data?.approval || data?.reports) {
    const offer = await get("/session").catch(() => null);
    const isElsewhere = offer && !offer.console; // the console has a listener of its own
    const page = data.reports ? "/admin#/review" : "/admin#/approvals";
    return worker.clients.openWindow(isElsewhere ? "/" : page);
  }
  const windows = await worker.clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = windows.find((/** @type {{url: string}} */ w) => {
    const { pathname, searchParams } = new URL(w.url);
    return pathname === "/" && !searchParams.has("window"); // that window stays with its topic feed
  });
  if (!data) {
    return page ? page.focus() : worker.clients.openWindow("/");
  }
  page?.postMessage(data);
  return page ? page.focus() : worker.clients.openWindow(`/#${data.room}/${data.message}`);
}

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("push", (/** @type {any} */ e) => e.waitUntil(show(e.data.json())));
worker.addEventListener("notificationclick", (/** @type {any} */ e) => {
  e.notification.close();
  e.waitUntil(lead(e.notification.data));
});
