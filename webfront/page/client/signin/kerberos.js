// Signing in without a form, as the user of the computer.

import { busyNotice, newKey } from "../server/api.js";
import { reason } from "../server/reasons.js";

const script = new URL("ticket.js", import.meta.url).href;

// The page's policy lets only this rule name a script, and it names one.
const rule = /** @type {any} */ (window).trustedTypes?.createPolicy("ticket", { createScriptURL: () => script });

/**
 * byTicket signs in with a Kerberos ticket. It returns the user, or why the ticket was refused, or "" if the browser has sent none.
 * @param {(notice: string) => void} [onBusy] shows that the server is busy
 * @param {number} [tries] while the server is busy
 * @returns {Promise<import("../server/api.js").Me | string>}
 */
export async function byTicket(onBusy, tries = 10) {
  const { status, body } = await new Promise((done, fail) => {
    const worker = new SharedWorker(rule?.createScriptURL("") ?? script, { name: newKey() });
    worker.port.onmessage = (e) => done(e.data);
    worker.onerror = fail;
  }).catch(() => ({ status: 0 })); // some browsers have no shared workers
  if (status === 503 && body.retry_after > 0 && tries > 1) {
    onBusy?.(busyNotice(body.retry_after));
    await new Promise((done) => setTimeout(done, body.retry_after * 1000));
    return byTicket(onBusy, tries - 1);
  }
  if (status === 200) {
    return body;
  }
  return status === 0 || status === 401 ? "" : reason(body);
}
