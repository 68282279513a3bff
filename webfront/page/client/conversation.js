// The room that is shown. It puts the header, the list of messages and the composer together, scrolls as the read position says, and
// hands what the user sends to the outbox. The parts do not know each other.

import { addInTab } from "./addin.js";
import { Composer } from "./composer.js";
import { button, el, fill, renew } from "./dom.js";
import { filesTab } from "./files.js";
import { Header } from "./header.js";
import { mayCorrect } from "./message.js";
import { MessageList } from "./messagelist.js";
import { Panel } from "./panel.js";
import { empty, sure, toast } from "./parts.js";
import { ReadPosition } from "./position.js";
import { showPreviews } from "./previews.js";
import { saveItem, showSavedSign } from "./saved.js";
import { say } from "./words.js";

/** @typedef {import("./timeline.js").Draft} Draft @typedef {import("./timeline.js").Timeline} Timeline */

const away = () => document.hidden || !document.hasFocus();

export class Conversation {
  #fetching = false; // older or newer messages are being fetched

  /**
   * @param {import("./state.js").State} state
   * @param {import("./outbox.js").Outbox} outbox with the drafts and the files that the composer keeps there
   * @param {AbortSignal} signal ends its listeners on the window
   * @param {object} on
   * @param {(room: import("./api.js").Room, upTo: number) => void} on.read the user has read so far
   * @param {(room: string, mentions: number[]) => void} on.saw these were in view
   * @param {(room: string, message: number) => void} on.unread it and those after it are to be unread again
   * @param {(room: string) => void} on.refill the timeline lacks messages
   * @param {() => void} on.back @param {() => void} on.settings
   */
  constructor(state, outbox, signal, on) {
    this.state = state;
    this.outbox = outbox;
    this.on = on;
    this.position = new ReadPosition(state.me.address, null);
    this.panel = new Panel(() => this.show());
    this.panel.tabs.files = filesTab(state, (why) => this.tell(why));
    this.panel.tabs.addin = addInTab();
    this.header = new Header(on, this.panel);
    this.composer = new Composer(state, outbox.drafts, outbox.attachments, {
      send: (what) => this.#send(what),
      withdraw: (m) => this.#withdraw(m),
      editLast: () => this.#editLast(),
      editing: () => this.show(),
      tell: (why) => this.tell(why),
    });
    this.list = new MessageList({
      reply: (m) => this.composer.reply(m),
      edit: (m) => this.composer.beginEdit(m),
      withdraw: (m) => this.#withdraw(m),
      retry: (d) => state.line && outbox.retry(state.line, d),
      sendAnew: (d) => this.#sendAnew(d),
      rewrite: (d) => this.#rewrite(d),
      discard: (d) => this.#discard(d),
      tell: (why) => this.tell(why),
      saveItem: (m, room) => saveItem(state, room, m),
      decorate: (view, m, room) => {
        showSavedSign(state, room.id, view, m);
        return showPreviews(state, view, m);
      },
      unread: (m) => on.unread(state.current ?? "", m.id),
      scrolled: () => this.#scrolled(),
      leave: (forward) => (forward ? this.composer : this.header.more).focus({ preventScroll: true }),
    });
    this.above = el("a", { class: "button above", hidden: true });
    this.newest = button(say("Newest messages ↓"), () => this.toNewest(), { class: "newest", hidden: true });
    this.unloaded = el("p", { class: "unloaded" }, say("The messages are shown when the connection is back."));
    this.said = el("p", { role: "alert", class: "said" });
    this.instead = el("div", { class: "instead" }); // of the messages and the box
    this.view = el(
      "main",
      { class: "conversation" },
      this.header.view,
      this.instead,
      this.unloaded,
      this.above,
      this.list.view,
      this.newest,
      this.said,
      this.composer.view,
    );
    this.composer.takeFilesFrom(this.view);
    addEventListener("focus", () => this.#read(), { signal });
    new ResizeObserver(() => this.list.atEnd && this.position.placed && this.#toEnd()).observe(this.list.view);
  }

  /** sought is the message that a link leads to, until it is shown. */
  get sought() {
    return this.position.placed ? null : this.position.target;
  }

  /** @param {number | null} target the message of the current room to begin at, null: the first unread one */
  open(target) {
    this.position = new ReadPosition(this.state.me.address, target);
    this.list.clear();
    fill(this.said, "");
    fill(this.instead);
    this.newest.hidden = true;
    this.above.hidden = true;
    if (this.state.room) {
      this.loadDraft();
      if (matchMedia("(min-width: 45em)").matches) {
        this.focus();
      }
    }
    this.show();
  }

  focus() {
    this.composer.focus();
  }

  /** loadDraft shows what the drafts have for the room. */
  loadDraft() {
    this.composer.load();
  }

  /** @param {string} why something was not done */
  tell(why) {
    if (this.state.room) {
      fill(this.said, why);
    } else if (why) {
      toast(why);
    }
  }

  /** reconnected takes away an error that was about the outage. */
  reconnected() {
    if (this.said.textContent === say("The server cannot be reached.")) {
      fill(this.said);
    }
  }

  /**
   * refuse says why the user cannot read the room, until the user is in it. What the user has written and not sent stays in view.
   * @param {string} title @param {string} text @param {...import("./dom.js").Child} buttons
   */
  refuse(title, text, ...buttons) {
    const { line, current } = this.state;
    this.panel.show(); // drops its pins and files
    if (line?.unsent.length || this.outbox.drafts.writing(current ?? "")) {
      this.tell(text);
      return;
    }
    fill(this.instead, empty("lock", title, el("span", { role: "alert" }, text), ...buttons));
    if (!this.state.room) {
      this.header.showInstead(say("Room"));
    }
  }

  /** show draws the room. What the user reads stays where it is. */
  show() {
    const { list, position } = this;
    const { room, line, current, people } = this.state;
    this.view.classList.toggle("roomless", !room);
    this.panel.show(room?.gone && !people.has(room.id) ? undefined : room);
    if (!current) {
      const browse = el("a", { class: "button main", href: "#/browse" }, say("Find rooms to join"));
      this.header.showInstead(say("Choose a room"));
      renew(
        this.instead,
        empty("chat", say("Welcome, {0}", this.state.me.name), say("Rooms keep what is said, so you can catch up at any time."), browse),
      );
    } else if (people.has(current)) {
      fill(this.instead);
    }
    if (!room) {
      return;
    }
    const news = position.news(line);
    this.#read(); // what was in view before the news
    position.divide(room, news, { atEnd: list.atEnd, away: away(), hasMark: list.mark !== null });
    this.header.show(room);
    this.unloaded.hidden = !room.may_enter || Boolean(line?.begun && line.wanted === null);
    this.composer.show(room);
    if (!line) {
      return;
    }
    const anchor = position.placed && !list.atEnd ? list.anchor() : null;
    if (position.placed) {
      line.narrow((anchor ? anchor.id : news.ids[0]) ?? Infinity);
    }
    this.#drawList(line);
    position.shown(line);
    if (!position.placed) {
      this.#place(line);
    } else if (anchor) {
      anchor.restore();
    } else {
      this.#followEnd(line, position.firstUnseen(line, news, document.hidden, Date.now()));
    }
    this.newest.hidden = list.atEnd && !line.apart;
    this.#read();
  }

  /** @param {Timeline} line */
  #drawList(line) {
    const { newAfter, target } = this.position;
    this.list.show({ line, me: this.state.me, newAfter: newAfter ?? 0, target, editing: this.composer.edit?.id });
    line.related.fetch().then((again) => again && line === this.state.line && this.show());
  }

  /**
   * followEnd scrolls to the end, or only as far as a message stays in view that the user cannot have seen. The line "New" goes there.
   * @param {Timeline} line @param {number} [unseen]
   */
  #followEnd(line, unseen) {
    this.#toEnd();
    if (unseen && this.list.beginsAbove(unseen)) {
      this.position.newAfter = unseen - 1;
      this.#drawList(line);
      this.list.bring(this.list.mark ?? this.list.find(unseen) ?? this.list.view, 0);
      this.list.atEnd = false;
    }
  }

  /**
   * place scrolls to the target, to the first unread message, or to the end.
   * @param {Timeline} line
   */
  #place(line) {
    const { list, position } = this;
    if (!line.begun || line.wanted !== null) {
      return;
    }
    if (position.target === null && !list.mark && !line.current && !line.apart) {
      this.#toEnd(); // until the unread messages are here
      return;
    }
    const missing = position.aim(line, this.state.mentionsIn(line.room.id));
    if (missing !== null) {
      const shown = line.around(missing).then(() => this.show());
      shown.catch(() => {}); // the next connection enters the room again
      return;
    }
    position.placed = true;
    const { target } = position;
    if (target !== null && !list.find(target)) {
      this.tell(say("The message that the link leads to is no longer here."));
      this.on.saw(line.room.id, [target]);
    }
    const message = target === null ? null : list.find(line.nearest(target));
    const first = message ?? (line.skips ? null : list.mark);
    if (first) {
      list.bring(first, message ? 0.5 : 0);
      this.#scrolled();
    } else {
      this.#toEnd();
    }
  }

  /** toNewest shows the end of the room, also if older messages are shown apart from it. */
  toNewest() {
    const { line } = this.state;
    this.position.target = null;
    if (line && location.hash !== "#" + line.room.id) {
      history.replaceState(null, "", "#" + line.room.id); // after a reload, the page shows the newest messages too
    }
    if (line && (line.apart || line.wanted !== null)) {
      line.latest(true);
      this.position.placed = false;
      this.position.newAfter = line.room.read;
      this.on.refill(line.room.id);
    } else {
      this.#toEnd();
    }
  }

  #toEnd() {
    this.list.toEnd();
    this.newest.hidden = true;
  }

  /** scrolled notes what the user reads, and fetches more messages near the edges of the list. */
  async #scrolled() {
    const { line } = this.state;
    const { above, below } = this.list.outside;
    this.list.atEnd = below < 40;
    this.newest.hidden = this.list.atEnd && !line?.apart;
    this.#read();
    if (!line?.begun || this.#fetching || !this.position.placed) {
      return;
    }
    const more = line.apart && below < 300 ? line.newer() : above < 300 && !line.whole ? line.older() : null;
    if (more) {
      this.#fetching = true;
      this.list.atEnd = false; // what the user reads stays in its place
      await more.catch(() => {});
      this.#fetching = false;
      this.show();
    }
  }

  /** read reports what the user has seen, and offers the way to mentions above the view. */
  #read() {
    const { line } = this.state;
    if (!line?.begun || !this.position.placed || away()) {
      return;
    }
    const { room } = line;
    const { seen, above } = this.position.meet(line, this.state.mentionsIn(room.id), (id) => this.list.side(id));
    if (seen.length > 0) {
      this.on.saw(room.id, seen);
    }
    this.above.hidden = above.length === 0 || !room.history;
    if (above.length > 0) {
      this.above.href = "#" + room.id + "/" + Math.max(...above);
      fill(this.above, say("Mentions above: {0} ↑", above.length));
    }
    this.on.read(room, this.position.readUpTo(line, this.list));
  }

  /** @param {import("./outbox.js").Content} what */
  #send(what) {
    if (!what.replaces) {
      this.toNewest();
      this.list.atEnd = true;
    }
    this.outbox.add(this.state.timeline(this.state.current ?? ""), what);
  }

  /** @param {import("./composer.js").Original} m is deleted if the user confirms it */
  async #withdraw(m) {
    const room = this.state.current;
    const detail = this.state.room?.archived
      ? say("Others will no longer see it here. The archive of your organisation keeps it.")
      : say("Others will no longer see it here. Administrators can still read it.");
    const agreed = (await sure(say("Delete this message?"), say("Delete"), { detail, danger: true })) && room === this.state.current;
    if (agreed) {
      this.#send({ text: m.text, files: m.files ?? [], replaces: m.id, withdraws: true, version: m.version ?? m.id });
    }
    return agreed;
  }

  /** editLast edits the user's last message, and reports whether there is one. One that is being sent can be edited in a moment. */
  #editLast() {
    const { line, me } = this.state;
    const last = line?.visible.filter((m) => mayCorrect(m, line.room, me) && !m.title).at(-1);
    const waiting = line?.unsent.filter((d) => !d.replaces || d.replaces === last?.id).at(-1);
    if (waiting?.state === "failed" && !waiting.withdraws) {
      this.#rewrite(waiting);
    } else if (last && !waiting) {
      this.composer.beginEdit(last);
    }
    return Boolean(last || waiting);
  }

  /** @param {Draft} d a message or a correction that was not sent: it goes back into the box */
  async #rewrite(d) {
    const files = /** @type {import("./api.js").Shared[]} */ (d.files); // a correction has no others
    if (!d.replaces) {
      this.composer.takeBack(this.state.current ?? "", d);
    } else if (
      !(await this.composer.beginEdit(this.state.line?.find(d.replaces) ?? { id: d.replaces, version: d.version, text: "", files }, d.text))
    ) {
      return;
    }
    this.outbox.take(d);
    this.show();
  }

  /** @param {Draft} d a correction that came too late */
  #sendAnew(d) {
    this.outbox.drop(d);
    this.#send({ text: d.text, files: d.files });
  }

  /** @param {Draft} d */
  async #discard(d) {
    if (d.replaces || (await sure(say("Delete this message?"), say("Delete"), { danger: true }))) {
      this.outbox.discard(d);
      this.show();
    }
  }
}
