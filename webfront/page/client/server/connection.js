// The stream of events. It connects again by itself and then begins with the present state.

import { say } from "../languages/words.js";
import { ask, Refusal } from "./api.js";

const shortest = 500;
const longest = 15_000;

/**
 * @typedef {object} Listener
 * @property {() => string | null} room the room that is shown
 * @property {(t: import("./api.js").Told) => void} told
 * @property {(connected: boolean, notice?: string) => void} status
 * @property {() => void} signedOut
 */

/**
 * Connection listens to the server.
 *
 * Over HTTP/1.1 a browser has six connections to a host, for all its tabs together, and each stream takes one. There, a tab in the
 * background gives up its stream while another tab has one, and hears the events from that tab.
 */
export class Connection {
  /** @type {((on: Listener) => void)[]} what has happened before there was a listener */
  #missed = [];

  /**
   * @param {string} user whose events these are
   * @param {string | null} room that will be shown first
   */
  constructor(user, room) {
    this.user = user;
    /** @type {Listener} */
    this.on = {
      room: () => room,
      told: (t) => this.#missed.push((on) => on.told(t)),
      status: (connected, notice) => this.#missed.push((on) => on.status(connected, notice)),
      signedOut: () => this.#missed.push((on) => on.signedOut()),
    };
    this.pause = shortest;
    /** @type {EventSource | null} */
    this.source = null;
    this.last = 0; // when something came, in milliseconds
    this.timer = 0;
    this.listeners = new AbortController();
    // After a sleep the connection may look alive for minutes.
    this.watch = setInterval(
      () => this.source && this.connected && Date.now() - this.last > 40_000 && this.again(),
      5000,
    );
    this.connected = false;
    this.resting = false; // another tab listens for this one
    this.id = Math.random();
    this.tab = this.id.toString(36).slice(2); // the server tells this stream who is in the room that the tab has entered
    const [page] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
    this.tabs = /^h[23]/u.test(page?.nextHopProtocol ?? "") ? null : new BroadcastChannel("parley " + user);
    const { signal } = this.listeners;
    this.tabs?.addEventListener("message", (e) => this.heard(e.data), { signal });
    addEventListener("pagehide", () => this.source && this.tabs?.postMessage({ left: true }), { signal });
    document.addEventListener("visibilitychange", () => this.turned(), { signal });
    addEventListener("signedout", () => this.check(), { once: true, signal });
    addEventListener("storage", (e) => e.key === "parley user" && this.check(), { signal }); // somebody has signed in in another tab
    addEventListener("online", () => this.now(), { signal });
    addEventListener("offline", () => this.source && this.again(), { signal }); // the stream itself would notice it much later
    this.open();
  }

  /** @param {Listener} on hears all that has happened since the connection was opened */
  listen(on) {
    this.on = on;
    this.#missed.splice(0).forEach((tell) => tell(on));
  }

  get closed() {
    return this.listeners.signal.aborted;
  }

  /** turned follows when the tab comes to the front or goes to the background. */
  turned() {
    if (this.resting && !document.hidden) {
      this.resting = false;
      this.open();
    } else if (this.source) {
      this.claim();
    } else if (!document.hidden && !this.connected) {
      this.now();
    }
  }

  open() {
    const room = this.on.room();
    const query = new URLSearchParams({ user: this.user, tab: this.tab, topic_feeds: "1", ...(room && { room }) });
    const source = new EventSource("/chat/v1/events?" + query);
    this.source = source;
    source.addEventListener("message", (e) => {
      this.last = Date.now();
      /** @type {import("./api.js").Told} */
      const told = JSON.parse(e.data);
      if (told.type === "state") {
        this.pause = shortest;
        this.connected = true;
        this.on.status(true);
        this.claim();
      } else if (told.type === "end" && told.reason === "no_leader") {
        this.connected = false;
        this.on.status(false, say("This server is cut off from the other servers. Trying again…"));
      }
      this.on.told(told);
      this.tabs?.postMessage({ told });
    });
    source.addEventListener("beat", () => (this.last = Date.now()));
    source.addEventListener("error", () => this.again());
  }

  /** claim tells the other tabs that this one listens. */
  claim() {
    this.tabs?.postMessage({ id: this.id, hidden: document.hidden });
  }

  /**
   * heard takes what another tab says: that it listens, that it is closed, or an event.
   * @param {{id: number, hidden: boolean, left?: boolean, told?: import("./api.js").Told}} tab
   */
  heard(tab) {
    if (tab.told) {
      if (this.resting) {
        this.on.told(tab.told);
      }
    } else if (tab.left) {
      if (this.resting) {
        this.resting = false;
        this.check();
      }
    } else if (this.source && this.connected) {
      if (document.hidden && (!tab.hidden || tab.id > this.id)) {
        this.source.close();
        this.source = null;
        this.resting = true;
      } else if (tab.hidden) {
        this.claim(); // then that one rests
      }
    }
  }

  /** again connects after a pause, which grows and differs from browser to browser. */
  again() {
    this.source?.close();
    this.source = null;
    if (this.closed) {
      return;
    }
    if (this.connected) {
      this.connected = false;
      this.on.status(false);
    }
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.check(), this.pause * (0.5 + Math.random()));
    this.pause = Math.min(this.pause * 2, longest);
  }

  /** check finds out whether the user is still signed in: a stream does not say why it was refused. */
  async check() {
    /** @param {string} notice */
    const onBusy = (notice) => this.connected || this.closed || this.on.status(false, notice);
    try {
      await ask("GET", "/me", undefined, { onBusy });
    } catch (e) {
      if (e instanceof Refusal && (e.status === 401 || e.status === 403)) {
        this.close();
        this.on.signedOut();
        return;
      }
      this.on.status(false);
      this.again();
      return;
    }
    if (!this.source && !this.closed && !this.resting) {
      this.open();
    }
  }

  /** now does not wait for the pause to end. */
  now() {
    if (!this.source && !this.closed && !this.resting) {
      clearTimeout(this.timer);
      this.pause = shortest;
      this.check();
    }
  }

  close() {
    this.listeners.abort();
    clearTimeout(this.timer);
    clearInterval(this.watch);
    if (!this.resting) {
      this.tabs?.postMessage({ left: true }); // after the end of a sign-in, the others find out
    }
    this.tabs?.close();
    this.tabs = null;
    this.resting = false;
    this.source?.close();
    this.source = null;
  }
}
