// While the user points at a match, new ones wait: they would move another match under the mouse.

const holdOnMatch = 2000; // milliseconds after the mouse has moved; a resting one must not stop the list
const holdOnButton = 10_000;

/** @param {MouseEvent} e the box for the answer moves the list, so a double click on Reply ends on another match */
function ignoreSecondClick(e) {
  if (e.detail > 1) {
    e.stopPropagation();
  }
}

export class PointerHold {
  #timer = 0;
  #holdsBack = false;

  /** @param {HTMLElement} rows @param {() => void} released matches that have waited can be drawn */
  constructor(rows, released) {
    const release = () => {
      clearTimeout(this.#timer);
      this.#timer = 0;
      if (this.#holdsBack) {
        released();
      }
    };
    rows.addEventListener("mousemove", ({ target }) => {
      const onButton = target instanceof Element && target.closest("button");
      clearTimeout(this.#timer);
      this.#timer = setTimeout(release, onButton ? holdOnButton : holdOnMatch);
    });
    rows.addEventListener("mouseleave", release);
    rows.addEventListener("click", release);
    rows.addEventListener("click", ignoreSecondClick, { capture: true });
  }

  /**
   * admit returns the rows that may be drawn now.
   * @template {{row: Element}} T
   * @param {T[]} all @param {boolean} following further rows would move the list
   */
  admit(all, following) {
    const lastShown = this.#timer && following ? all.map(({ row }) => row.isConnected).lastIndexOf(true) : -1;
    const admitted = lastShown < 0 ? all : all.slice(0, lastShown + 1);
    this.#holdsBack = admitted.length < all.length;
    return admitted;
  }
}
