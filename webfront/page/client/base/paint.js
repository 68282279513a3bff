// Work that can wait until the user sees what was just drawn.

/** @type {(() => void)[]} */
const jobs = [];

/** @param {() => void} job runs after the browser's next paint; in a hidden tab, when the tab is shown again */
export function afterPaint(job) {
  if (jobs.length === 0) {
    requestAnimationFrame(() => setTimeout(() => jobs.splice(0).forEach((run) => run())));
  }
  jobs.push(job);
}
