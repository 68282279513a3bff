// A shared worker that signs in with the browser's Kerberos ticket, and tells the page the answer. Without a ticket, Chrome and Edge on
// Windows ask for a password in a dialog of their own if a page makes this request, but not if a shared worker does.

addEventListener("connect", async (e) => {
  const [page] = /** @type {MessageEvent} */ (e).ports;
  try {
    const r = await fetch("/chat/v1/session/kerberos", { method: "POST" });
    page.postMessage({ status: r.status, body: await r.json() });
  } catch {
    page.postMessage({ status: 0, body: {} });
  }
  close();
});
