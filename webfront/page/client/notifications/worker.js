// The service worker. It shows a notification for a Web Push, and leads a click on one to its message. It keeps the
// page's own files for a start without a network, but no answer of the API, and so no message.

const worker = /** @type {any} */ (self);

const cachePrefix = "parley page ";
const patience = 5000; // milliseconds without an answer, after which the kept page starts

/**
 * keepPage stores a version of the page with the files that it needs to show offline.js, and removes other versions.
 * @param {Response} page
 */
async function keepPage(page) {
  const html = await page.clone().text();
  const folder = page.ok && /\/assets\/\w+\//u.exec(html)?.[0];
  const language = new URLSearchParams(location.search).get("language") ?? "en";
  const cacheName = cachePrefix + folder + " " + language;
  if (!folder || (await caches.match("/", { cacheName }))) {
    return;
  }
  const cache = await caches.open(cacheName);
  const linked = [...html.matchAll(/"\/assets\/\w+\/([\w.-]+)"/gu)].map((found) => found[1]);
  const names = new Set([...linked, "offline.js", ...(language === "en" ? [] : [language + ".js"])]);
  for (const name of names) {
    await cache.add(folder + name);
    const source = name.endsWith(".js") ? await (await cache.match(folder + name))?.text() : "";
    [...(source ?? "").matchAll(/\bfrom "\.\/([\w.-]+)"/gu)].forEach((found) => names.add(found[1]));
  }
  await cache.put("/", page); // last, so that a kept page has all its files
  const others = (await caches.keys()).filter((name) => name.startsWith(cachePrefix) && name !== cacheName);
  await Promise.all(others.map((name) => caches.delete(name)));
}

/** @param {string | Request} file @returns {Promise<Response | undefined>} nothing if the storage fails */
const kept = (file) => caches.match(file, { ignoreVary: true }).catch(() => undefined);

/**
 * startPage answers with the server's page. If the server fails or is slow, it answers with the kept one.
 * @param {any} e the event of the request
 */
async function startPage(e) {
  const fresh = fetch(e.request);
  e.waitUntil(fresh.then((page) => keepPage(page.clone())).catch(() => {})); // the next start tries again
  /** @type {Promise<void>} */
  const late = new Promise((done) => setTimeout(done, patience));
  const page = await Promise.race([fresh.catch(() => {}), late]);
  return page && page.status < 500 ? page : ((await kept("/")) ?? fresh);
}

/** @param {any} e the event of a request */
function answerRequest(e) {
  const { origin, pathname } = new URL(e.request.url);
  if (origin !== location.origin || e.request.method !== "GET") {
    return;
  }
  if (e.request.mode === "navigate" && pathname === "/") {
    e.respondWith(startPage(e));
  } else if (pathname.startsWith("/assets/")) {
    e.respondWith(kept(e.request).then((file) => file ?? fetch(e.request)));
  }
}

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
 *   signed_out?: boolean, reminder?: number}} data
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
  if (data.reminder) {
    const words = new URLSearchParams(location.search);
    const told = (await registration.getNotifications({ tag: "reminder" })).at(-1)?.data.reminder; // by an open page
    const options = { body: words.get("reminder") ?? "", tag: "reminder", data, renotify: !(told >= data.reminder) };
    return replace(location.hostname, options);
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

/**
 * @param {{room: string, message: number, approval?: number, reports?: boolean, reminder?: number} | null} data null:
 *   signed out
 */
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
  return page ? page.focus() : worker.clients.openWindow(data.reminder ? "/#/saved" : `/#${data.room}/${data.message}`);
}

worker.addEventListener("install", (/** @type {any} */ e) => {
  worker.skipWaiting();
  // Where browsers know such rules, requests to the API do not wait for this worker.
  e.addRoutes?.({ condition: { urlPattern: "/chat/*" }, source: "network" }).catch(() => {});
  e.waitUntil(
    fetch("/")
      .then(keepPage)
      .catch(() => {}),
  ); // the next start tries again
});
worker.addEventListener("fetch", answerRequest);
worker.addEventListener("push", (/** @type {any} */ e) => e.waitUntil(show(e.data.json())));
worker.addEventListener("notificationclick", (/** @type {any} */ e) => {
  e.notification.close();
  e.waitUntil(lead(e.notification.data));
});
