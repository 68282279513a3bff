// What the page's logic needs of a browser, under the control of a test: storage, a clock and requests.
// Import it before the page's modules, which read the languages when they are loaded.

const define = (name, value) => Object.defineProperty(globalThis, name, { value, configurable: true, writable: true });

define("navigator", { languages: ["en"] });
define("window", globalThis);

/** settle lets all promises go on that can. */
export const settle = () => new Promise((done) => setImmediate(done));

/** Storage is localStorage: its items are its own properties. */
class Storage {
  getItem(key) {
    return Object.hasOwn(this, key) ? this[key] : null;
  }

  setItem(key, value) {
    this[key] = String(value);
  }

  removeItem(key) {
    delete this[key];
  }
}

/** Browser takes the place of the one before. Its clock stands until the test moves it, and its requests wait until the test answers. */
export class Browser {
  now = Date.UTC(2026, 0, 1);
  timers = new Set();
  /** @type {{method: string, url: URL, body: any, answer: (body: unknown, status?: number) => void, fail: () => void}[]} not answered yet */
  requests = [];

  constructor() {
    let keys = 0;
    Date.now = () => this.now;
    define("localStorage", new Storage());
    define("crypto", { randomUUID: () => "key" + ++keys });
    define("setTimeout", (run, after = 0) => {
      // Browsers cut a delay to 32 bits.
      const timer = { run, at: this.now + Int32Array.of(after)[0] };
      this.timers.add(timer);
      return timer;
    });
    define("clearTimeout", (timer) => this.timers.delete(timer));
    define("fetch", (path, options) => this.#fetch(path, options));
  }

  #fetch(path, { method, body }) {
    return new Promise((done, failed) => {
      const end = (how) => {
        this.requests = this.requests.filter((r) => r !== request);
        how();
        return settle();
      };
      const request = {
        method,
        url: new URL(path, "https://parley.test"),
        body: typeof body === "string" ? JSON.parse(body) : body,
        answer: (json, status = 200) =>
          end(() =>
            done({ ok: status < 300, status, statusText: "", json: async () => JSON.parse(JSON.stringify(json)) }),
          ),
        fail: () => end(() => failed(new TypeError("no answer"))),
      };
      this.requests.push(request);
    });
  }

  /** pass moves the clock and runs the timers that are due. */
  async pass(milliseconds) {
    this.now += milliseconds;
    for (const timer of [...this.timers].filter((t) => t.at <= this.now)) {
      this.timers.delete(timer);
      timer.run();
    }
    await settle();
  }

  /** reload ends a page: only the storage and the clock stay. */
  reload() {
    this.timers.clear();
    this.requests = [];
  }
}

/**
 * seeds runs a model with each of some seeds. It gets a function that draws a whole number below a limit.
 * SEED=n runs one seed, SEEDS=n the first n.
 */
export async function seeds(usual, model) {
  const { SEED, SEEDS = usual } = process.env;
  for (const seed of SEED ? [Number(SEED)] : Array(Number(SEEDS)).keys()) {
    let x = Math.imul(seed + 1, 0x9e3779b1);
    const draw = (limit) => {
      x ^= x << 13;
      x ^= x >>> 17;
      x ^= x << 5;
      return Math.floor(((x >>> 0) / 2 ** 32) * limit);
    };
    await model(draw).catch((cause) => {
      throw new Error(`SEED=${seed} make test-page: ${cause.message}`, { cause });
    });
  }
}

export const alice = { address: "alice@contoso.test", name: "Alice" };
export const bob = { address: "bob@contoso.test", name: "Bob" };

/** room returns a room with a history. */
export const room = (fields) => ({
  id: "lobby",
  name: "Lobby",
  history: true,
  last: 0,
  last_new: fields?.last ?? 0,
  read: 0,
  ...fields,
});

/** message returns a message of Bob. */
export const message = (id, fields) => ({ id, at: "2026-01-01T00:00:00Z", by: bob, text: "text " + id, ...fields });
