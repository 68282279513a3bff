// How often the page is drawn. In a busy room, several messages are drawn together.

const shortestPause = 100; // milliseconds between two drawings
const longestPause = 3000;
const flood = 10; // with more requests between two drawings, a slow device pauses longer, or it would fall behind

export class DrawingPace {
  #timer = 0;
  #requests = 0; // since the last drawing
  #endedAt = -shortestPause;
  #took = 0; // milliseconds

  /** @param {() => void} draw */
  constructor(draw) {
    this.draw = draw;
  }

  /** request draws at once, or a moment later if the page has just been drawn. */
  request() {
    this.cancel();
    this.#requests++;
    const began = performance.now();
    const floodPause = this.#requests > flood ? Math.min(4 * this.#took, longestPause) : 0;
    const wait = this.#endedAt + Math.max(shortestPause, floodPause) - began;
    if (wait > 0) {
      this.#timer = setTimeout(() => this.request(), wait);
      return;
    }
    this.draw();
    this.#endedAt = performance.now();
    this.#took = this.#endedAt - began;
    this.#requests = 0;
  }

  cancel() {
    clearTimeout(this.#timer);
  }
}
