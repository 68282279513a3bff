// The room that is shown. It puts the header, the list of messages and the composer together, and hands what the user
// sends to the outbox.

import { addInTab } from "../rooms/addin.js";
import { Composer } from "../writing/composer.js";
import { atMidnight } from "./dividers.js";
import { el, fill, renew, setText } from "../base/dom.js";
import { filesTab } from "../files/files.js";
import { LinkFocus } from "../shell/focus.js";
import { Header } from "../rooms/header.js";
import { mayCorrect } from "./message.js";
import { MessageList } from "./messagelist.js";
import { Panel } from "../shell/panel.js";
import { leaverNotice } from "../people/partners.js";
import { empty, sure, toast } from "../base/parts.js";
import { ReadingList } from "../reading/readinglist.js";
import { RoomReader } from "../reading/roomreader.js";
import { showPreviews } from "./previews.js";
import { showSavedSign } from "./saved.js";
import { unread } from "../reading/unread.js";
import { say } from "../languages/words.js";

/** @typedef {import("./timeline.js").Draft} Draft */

export class Conversation {
  /**
   * @param {import("../shell/state.js").State} state
   * @param {import("../writing/outbox.js").Outbox} outbox with the drafts and the files that the composer keeps there
   * @param {AbortSignal} signal ends its listeners on the window
   * @param {object} on
   * @param {(room: import("../server/api.js").Room, upTo: number) => void} on.read the user has read so far
   * @param {(room: string, mentions: number[]) => void} on.saw these were in view
   * @param {(room: string, message: number) => void} on.unread it and those after it are to be unread again
   * @param {(room: string) => void} on.refill the timeline lacks messages
   * @param {(room: import("../server/api.js").Room) => void} on.skip the user wants all its messages to count as read
   * @param {(room: import("../server/api.js").Room) => void} on.readReplies and the replies in its threads
   * @param {(field: import("./dividers.js").Field) => void} on.setUp opens the room's settings at a field
   * @param {(root: number, how?: import("../threads/thread.js").Opening) => void} on.openThread in the panel
   * @param {import("./message.js").MessageActions["laterItems"]} on.laterItems
   * @param {() => void} on.back @param {() => void} on.settings
   */
  constructor(state, outbox, signal, on) {
    this.state = state;
    this.outbox = outbox;
    this.on = on;
    const region = { "aria-label": say("Messages"), role: "region", tabindex: "0", class: "messages" };
    this.readingList = new ReadingList(el("section", region), signal, "m");
    /** @type {RoomReader} */
    this.reader = new RoomReader(this, null);
    this.linkFocus = new LinkFocus(signal);
    this.panel = new Panel(() => this.show());
    this.panel.tabs.files = filesTab(state, (why) => this.tell(why));
    this.panel.tabs.addin = addInTab(state, (text) => this.composer.addToDraft(text));
    this.header = new Header(on, this.panel);
    this.composer = new Composer(state, outbox.drafts, outbox.attachments, {
      send: (what) => this.#send(what),
      withdraw: (m) => this.#withdraw(m),
      editLast: () => this.#editLast(),
      editing: () => this.show(),
      tell: (why) => this.tell(why),
    });
    this.list = new MessageList(this.readingList, {
      reply: (m) => (state.room?.folds ? on.openThread(m.thread ?? m.id, { answer: m }) : this.composer.reply(m)),
      unreadReplies: (room, root) => state.threads.unread(room.id, root),
      edit: (m) => this.composer.beginEdit(m),
      withdraw: (m) => this.#withdraw(m),
      retry: (d) => state.line && outbox.retry(state.line, d),
      sendAnyway: (d) => state.line && outbox.sendAnyway(state.line, d),
      sendAnew: (d) => (d.foldedUnder ? on.openThread(d.foldedUnder) : this.#sendAnew(d)),
      rewrite: (d) => (d.foldedUnder ? on.openThread(d.foldedUnder) : this.#rewrite(d)),
      discard: (d) => this.#discard(d),
      tell: (why) => this.tell(why),
      laterItems: on.laterItems,
      decorate: (view, m, room) => {
        showSavedSign(state, room.id, view, m);
        return showPreviews(state, view, m);
      },
      unread: (m) => on.unread(state.current ?? "", m.id),
      setUp: on.setUp,
      leave: (forward) => (forward ? this.composer : this.header.more).focus({ preventScroll: true }),
    });
    const { signposts } = this.readingList;
    this.unloaded = el("p", { class: "unloaded" }, say("The messages are shown when the connection is back."));
    this.leavers = el("p", { role: "status", class: "banner note leavers" });
    this.said = el("p", { role: "alert", class: "said" });
    this.instead = el("div", { class: "instead" }); // of the messages and the box
    this.view = el(
      "main",
      { class: "conversation" },
      this.header.view,
      this.instead,
      this.unloaded,
      signposts.above,
      this.list.view,
      signposts.below,
      signposts.newest,
      this.leavers,
      this.said,
      this.composer.view,
    );
    this.composer.takeFilesFrom(this.view);
    atMidnight(() => this.show(), signal);
  }

  /**
   * @param {number | null} target the message of the current room to begin at, null: the first unread one
   * @param {import("../reading/readingplace.js").Place} [place] where the user was before
   */
  open(target, place) {
    this.reader = new RoomReader(this, target, place);
    this.readingList.open(this.reader);
    this.list.clear();
    this.state.linked.forgetUnlisted();
    fill(this.said, "");
    fill(this.instead);
    if (target === null) {
      this.linkFocus.cancel();
    }
    if (this.state.room) {
      this.view.classList.remove("roomless"); // a hidden box cannot take the focus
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
   * @param {string} title @param {string} text @param {...import("../base/dom.js").Child} buttons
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
    const { room, line, current, people } = this.state;
    this.view.classList.toggle("roomless", !room);
    this.panel.show(room?.gone && !people.has(room.id) ? undefined : room);
    if (!current) {
      const browse = el("a", { class: "button main", href: "#/browse" }, say("Find rooms to join"));
      this.header.showInstead(say("Choose a room"));
      renew(
        this.instead,
        empty(
          "chat",
          say("Welcome, {0}", this.state.me.name),
          say("Rooms keep what is said, so you can catch up at any time."),
          browse,
        ),
      );
    } else if (people.has(current)) {
      fill(this.instead);
    }
    if (!room) {
      return;
    }
    this.header.show(room);
    setText(this.leavers, leaverNotice(room));
    this.unloaded.hidden = !room.may_enter || Boolean(line?.begun && line.wanted === null);
    this.composer.show(room);
    this.readingList.draw();
  }

  /** @param {import("../writing/outbox.js").Content} what */
  #send(what) {
    const line = this.state.timeline(this.state.current ?? "");
    const hasUnread = unread(line.room) > 0 && line.countUnseen(line.room.read, Infinity, this.state.me.address) > 0;
    if (!what.replaces && !hasUnread) {
      this.readingList.toNewest();
    } else if (!what.replaces && !this.readingList.viewport.atEnd) {
      toast(say("Your message goes below the unread ones."));
    }
    this.outbox.add(line, what);
  }

  /** @param {import("../writing/composer.js").Original} m is deleted if the user confirms it */
  async #withdraw(m) {
    const room = this.state.current;
    const keeper = this.state.room?.archived
      ? el("span", { class: "archived" }, say("The archive of your organisation keeps it."))
      : say("Administrators can still read it.");
    const detail = el("span", {}, say("Others will no longer see it here."), " ", keeper);
    const agreed =
      (await sure(say("Delete this message?"), say("Delete"), { detail, danger: true })) && room === this.state.current;
    if (agreed) {
      this.#send({
        foldedUnder: m.in_thread ? m.thread : undefined,
        text: m.text,
        files: m.files ?? [],
        replaces: m.id,
        withdraws: true,
        version: m.version ?? m.id,
      });
    }
    return agreed;
  }

  /** editLast edits the user's last message, and reports whether there is one. One that is being sent can be edited in a moment. */
  #editLast() {
    const { line, me } = this.state;
    const last = line?.visible.filter((m) => mayCorrect(m, line.room, me) && !m.title).at(-1);
    const waiting = line?.unsent.filter((d) => !d.foldedUnder && (!d.replaces || d.replaces === last?.id)).at(-1);
    if (waiting?.state === "failed" && !waiting.withdraws) {
      this.#rewrite(waiting);
    } else if (last && !waiting) {
      this.composer.beginEdit(last);
    }
    return Boolean(last || waiting);
  }

  /** @param {Draft} d a message or a correction that was not sent: it goes back into the box */
  async #rewrite(d) {
    const files = /** @type {import("../server/api.js").Shared[]} */ (d.files); // a correction has no others
    if (!d.replaces) {
      this.composer.takeBack(this.state.current ?? "", d);
    } else if (
      !(await this.composer.beginEdit(
        this.state.line?.find(d.replaces) ?? { id: d.replaces, version: d.version, text: "", files },
        d.text,
      ))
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
