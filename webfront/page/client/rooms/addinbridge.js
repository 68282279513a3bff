// What an add-in may do, and the messages between the web client and a trusted one
// (docs/administer/rooms.md).

/**
 * @typedef {object} Context
 * @property {{id: string, name: string, topic: string}} room
 * @property {{address: string, name: string}} user
 * @property {string} theme
 * @property {string} language
 */

/**
 * framePermissions returns the attributes that say what an add-in may do. It can never lead the window elsewhere: the
 * tabs that it opens have no opener, because of the page's Cross-Origin-Opener-Policy.
 * @param {string} origin of the add-in @param {string} own of the page, whose cookies and storage no add-in gets
 * @param {boolean} trusted
 * @returns {{sandbox: string, allow?: string}}
 */
export function framePermissions(origin, own, trusted) {
  const basic = "allow-scripts allow-forms allow-popups allow-downloads";
  if (origin === own) {
    return { sandbox: basic };
  }
  const sandbox = basic + " allow-same-origin";
  return trusted
    ? { sandbox: sandbox + " allow-popups-to-escape-sandbox allow-modals", allow: "clipboard-write; fullscreen" }
    : { sandbox };
}

/** AddInBridge talks to one frame, and only while that frame shows one origin. */
export class AddInBridge {
  #told = ""; // the last context, as JSON

  /**
   * @param {Pick<HTMLIFrameElement, "contentWindow">} frame @param {string} origin
   * @param {() => Context | null} context null: the add-in is not trusted
   * @param {(text: string) => boolean} addToDraft
   */
  constructor(frame, origin, context, addToDraft) {
    this.frame = frame;
    this.origin = origin;
    this.context = context;
    this.addToDraft = addToDraft;
  }

  /** greet sends the context to a page that has just loaded. */
  greet() {
    const context = this.context();
    this.#told = JSON.stringify(context);
    if (context) {
      this.#post({ type: "parley.context", ...context });
    }
  }

  /** update sends the context if it has changed since the greeting. */
  update() {
    if (this.#told && this.#told !== JSON.stringify(this.context())) {
      this.greet();
    }
  }

  /** @param {Pick<MessageEvent, "source" | "origin" | "data">} message any that the window has received */
  receive({ source, origin, data }) {
    if (!source || source !== this.frame.contentWindow || origin !== this.origin || !this.context()) {
      return;
    }
    if (data?.type === "parley.ready") {
      this.greet();
    } else if (data?.type === "parley.draft") {
      this.#post({ type: "parley.drafted", added: typeof data.text === "string" && this.addToDraft(data.text) });
    }
  }

  /** @param {object} message is dropped by the browser if the frame has gone to another origin */
  #post(message) {
    this.frame.contentWindow?.postMessage(message, this.origin);
  }
}
