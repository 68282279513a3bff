// Keeps the line of a list that the pointer is on in its place, while lines come and go above it.

export class SteadyPointer {
  inside = false; // a mouse or a pen is over the list
  #before = 0; // pixels that stand in for lines that have gone

  /**
   * @param {HTMLElement} scroller @param {HTMLElement} content of the scroller
   * @param {() => void} left the pointer has left the list, so lines may move again
   */
  constructor(scroller, content, left) {
    this.scroller = scroller;
    this.content = content;
    scroller.addEventListener("pointerenter", (e) => (this.inside = e.pointerType !== "touch"));
    scroller.addEventListener("pointerleave", () => {
      if (this.inside) {
        this.inside = false;
        this.#before = 0;
        content.style.cssText = "";
        left();
      }
    });
  }

  /** @param {() => void} draw changes the lines */
  during(draw) {
    const { scroller, content } = this;
    const line = this.inside ? content.querySelector(":is(li, header, .entry):hover") : null;
    const top = line?.getBoundingClientRect().top ?? 0;
    draw();
    const moved = line?.getClientRects().length ? line.getBoundingClientRect().top - top : 0;
    if (Math.abs(moved) >= 1) {
      // A list that is short, or at one of its ends, gets the space that it needs to scroll so far.
      const scrollTop = scroller.scrollTop + moved;
      this.#before += Math.max(0, -scrollTop);
      content.style.paddingTop = this.#before + "px";
      content.style.minHeight = scroller.clientHeight + Math.max(0, scrollTop) + "px";
      scroller.scrollTop = scrollTop;
    }
  }
}
