// When a message is on the screen.

const edgeTolerance = 5; // pixels of a message, at the edge of the view, that hold no text

/** @typedef {{top: number, bottom: number}} Edges in pixels from the top of the window */

/** @param {Edges} message @param {Edges} view */
export const isAbove = (message, view) => message.bottom <= view.top + edgeTolerance;

/** @param {Edges} message @param {Edges} view */
export const isBelow = (message, view) => message.top >= view.bottom;

/**
 * endsInView reports whether the user can have read a message to its end.
 * @param {Edges} message
 * @param {Edges} view
 */
export const endsInView = (message, view) => !isAbove(message, view) && message.bottom <= view.bottom + edgeTolerance;
