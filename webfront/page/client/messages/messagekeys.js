// The way through a list of messages by keyboard and by touch.

export class MessageKeys {
  #active = ""; // id of the element of the message that had the focus last

  /**
   * @param {import("../reading/viewport.js").Viewport} viewport of the list
   * @param {(forward: boolean) => void} leave the focus is to go to what is after the list, or before it
   */
  constructor(viewport, leave) {
    this.viewport = viewport;
    this.view = viewport.list;
    this.leave = leave;
    this.view.addEventListener("keydown", (e) => this.#walk(e));
    this.view.addEventListener("focusin", (e) => this.#focused(e));
    this.view.addEventListener("click", (e) => this.#tapped(e));
    revealByTap(this.view);
  }

  /**
   * tapped gives the row of buttons to a message on a touch screen. It waits for the click, because a row that came
   * and went with the focus would move a link from under the finger.
   * @param {MouseEvent} e
   */
  #tapped({ target }) {
    if (!(target instanceof Element) || target.closest("a, button") || !matchMedia("(pointer: coarse)").matches) {
      return;
    }
    const message = target.closest("article");
    const { top } = target.getBoundingClientRect();
    this.view.querySelector("[data-tapped]")?.removeAttribute("data-tapped");
    message?.setAttribute("data-tapped", "");
    this.view.scrollTop += target.getBoundingClientRect().top - top;
    const hidden = (message?.getBoundingClientRect().bottom ?? 0) - this.view.getBoundingClientRect().bottom;
    if (hidden > 0 && hidden < this.view.clientHeight / 2) {
      this.view.scrollTop += hidden;
    }
  }

  reset() {
    this.#active = "";
  }

  /** @param {HTMLElement} message is new, or has other links or buttons than before */
  drawn(message) {
    reach(message, message.id === this.#active);
  }

  /**
   * focused puts the links of one message into the order of the tabulator: of the one with the focus. It would take a key for
   * each message otherwise to get from the header to the box.
   * @param {FocusEvent} e
   */
  #focused(e) {
    const message = e.target instanceof Element ? e.target.closest("article:not(.unsent)") : null;
    if (message && message.id !== this.#active) {
      reach(document.getElementById(this.#active), false);
      this.#active = message.id;
      reach(message, true);
    }
  }

  /**
   * walk moves the focus from message to message, and out of the list. Ctrl+Home and Ctrl+End are those of the ARIA practices for feeds.
   * @param {KeyboardEvent} e
   */
  #walk(e) {
    const up = e.key === "ArrowUp";
    if (actOnMessage(e)) {
      e.preventDefault();
    } else if ((e.key === "Escape" && !e.shiftKey) || (e.ctrlKey && (e.key === "End" || e.key === "Home"))) {
      e.preventDefault();
      this.leave(e.key !== "Home");
    } else if ((up || e.key === "ArrowDown") && !e.ctrlKey && !e.altKey && !e.metaKey && !e.shiftKey) {
      const view = this.view.getBoundingClientRect();
      const all = [...this.view.querySelectorAll("article")];
      const i = all.findIndex((a) => a.contains(document.activeElement));
      const now = all[i]?.getBoundingClientRect();
      const more =
        now &&
        (up ? now.top < view.top - 1 && now.bottom > view.top : now.bottom > view.bottom + 1 && now.top < view.bottom);
      const to = i < 0 ? all.filter((a) => a.getBoundingClientRect().top < view.bottom).at(-1) : all[i + (up ? -1 : 1)];
      if (more || !to) {
        return; // the rest of a long message scrolls into view
      }
      e.preventDefault();
      to.focus({ preventScroll: true });
      const at = to.getBoundingClientRect(); // scroll as little as possible until it is in view, at least its beginning
      if (at.top < view.top || at.bottom > view.bottom) {
        this.viewport.bring(to, at.top < view.top ? 0 : 1);
      }
    }
  }
}

/**
 * actOnMessage presses a button of the message that has the focus, and reports whether the key was for one. Letters
 * cannot serve, because they go to the box.
 * @param {KeyboardEvent} e
 */
function actOnMessage(e) {
  const message = e.target;
  if (!(message instanceof Element) || message.localName !== "article" || e.ctrlKey || e.altKey || e.metaKey) {
    return false;
  }
  const forward = document.dir === "rtl" ? "ArrowLeft" : "ArrowRight";
  const keys = e.shiftKey ? { Enter: "react" } : { Enter: "reply", [forward]: "thread" };
  const action = /** @type {Record<string, string>} */ (keys)[e.key];
  const control = action ? message.querySelector(`:scope > .actions [data-key~="${action}"]`) : null;
  /** @type {HTMLElement | null} */ (control)?.click();
  return control !== null;
}

/**
 * revealByTap lets the first tap on a message only show its buttons: one that the user could not see is not pressed.
 * @param {HTMLElement} list
 */
function revealByTap(list) {
  /** @type {string[] | null} ids of the messages whose buttons were visible when a finger touched the list */
  let visible = null;
  const touched = (/** @type {PointerEvent} */ e) => {
    visible =
      e.pointerType === "touch"
        ? [...list.querySelectorAll("article:is(:hover, :focus-within, [data-tapped])")].map((a) => a.id)
        : null;
  };
  const clicked = (/** @type {MouseEvent} */ e) => {
    const control =
      e.target instanceof Element && e.target.closest("article > .actions button, article.follows > header a");
    if (control && visible && !visible.includes(control.closest("article")?.id ?? "")) {
      e.preventDefault();
      e.stopPropagation();
    }
    visible = null;
  };
  list.addEventListener("pointerdown", touched, true);
  list.addEventListener("click", clicked, true);
}

/**
 * reach puts the links, buttons, tables and code of a message into the order of the tabulator, or takes them out of it.
 * @param {Element | null} message @param {boolean} yes
 */
function reach(message, yes) {
  message
    ?.querySelectorAll("a, button")
    .forEach((link) => (yes ? link.removeAttribute("tabindex") : link.setAttribute("tabindex", "-1")));
  message?.querySelectorAll("pre, .table").forEach((scroller) => scroller.setAttribute("tabindex", yes ? "0" : "-1"));
}
