import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { ThreadPosition } from "../client/threads/threadposition.js";

const following = { atEnd: true, watching: true };

/** atEnd returns the position of a user who has read the replies 2 and 3. */
function atEnd() {
  const position = new ThreadPosition();
  position.take([2, 3], [], following, 0);
  position.placed = true;
  position.see([1, 2, 3]);
  return position;
}

test("the first reply of a burst stays in view, even if it is read, and one of long ago does not", () => {
  const position = atEnd();
  assert.equal(position.take([2, 3, 4], [4], following, 1000), 4);
  position.see([3, 4]);
  assert.equal(position.take([2, 3, 4], [], following, 1100), undefined);
  assert.equal(position.take([2, 3, 4, 5], [5], following, 1200), 4);
  position.see([4, 5]);
  assert.equal(position.take([2, 3, 4, 5, 6], [6], following, 9000), 6);
  assert.equal(position.newFrom, 0);
});

test("the line goes to the first reply that comes unwatched, and stays until the user has caught up", () => {
  for (const view of [
    { atEnd: true, watching: false },
    { atEnd: false, watching: true },
  ]) {
    const position = atEnd();
    position.take([2, 3, 4], [4], view, 0);
    position.take([2, 3, 4, 5], [4, 5], view, 0);
    assert.equal(position.newFrom, 4);
    position.see([4, 5]);
    position.take([2, 3, 4, 5, 6], [6], view, 0);
    assert.equal(position.newFrom, 6);
  }
});

test("drawing again without a new reply leaves the view where it is", () => {
  const position = new ThreadPosition();
  assert.equal(position.take([2, 3, 4], [3, 4], following, 0), 3);
  position.placed = true;
  assert.equal(position.take([2, 3, 4], [3, 4], following, 50), undefined);
});
