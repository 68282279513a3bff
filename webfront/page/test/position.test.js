import assert from "node:assert/strict";
import { test } from "node:test";

import { ListPosition } from "../client/reading/position.js";

const following = { atEnd: true, watching: true };
const away = { atEnd: true, watching: false };
const scrolledUp = { atEnd: false, watching: true };

const upTo = (last) => Array.from({ length: last }, (_, i) => i + 1);

/** opened returns the position in a list of ten entries, of which the user has seen those up to one. */
function opened(newFrom, seen = 10) {
  const position = Object.assign(new ListPosition(), { newFrom });
  position.load({ incoming: upTo(10) });
  position.see(upTo(seen));
  return position;
}

// The entries 11 and 12 arrive.
for (const [what, position, contents, view, want] of [
  ["stays while the user reads on", opened(5), { firstUnread: 11 }, following, 5],
  ["stays while the user is catching up", opened(5, 7), { firstUnread: 8 }, scrolledUp, 5],
  ["does not come for entries that the user sees arrive", opened(11), { firstUnread: 11 }, following, 0],
  ["comes for entries below the view", opened(Infinity), { firstUnread: 11 }, scrolledUp, 11],
  ["comes in a thread that the user does not follow", opened(Infinity), {}, away, 11],
  ["moves to what arrives while the user is away", opened(5), { firstUnread: 11 }, away, 11],
  ["moves to where the user has left off", opened(5, 7), { firstUnread: 8 }, away, 8],
  ["moves to what is fetched after a lost connection", opened(5), { firstUnread: 11, heard: 0 }, following, 11],
]) {
  test("the line above new entries " + what, () => {
    assert.deepEqual(position.receive({ incoming: upTo(12), ...contents }, view, 0), [11, 12]);
    assert.equal(position.lineAt, want);
  });
}

test("the line stays above the first entry that came unwatched, until the user has caught up", () => {
  for (const view of [away, scrolledUp]) {
    const position = opened(Infinity);
    position.receive({ incoming: upTo(11) }, view, 0);
    position.receive({ incoming: upTo(12) }, view, 0);
    assert.equal(position.lineAt, 11);
    position.see([11, 12]);
    position.receive({ incoming: upTo(13) }, view, 0);
    assert.equal(position.lineAt, 13);
  }
});

test("a page that the user has scrolled to is no news, nor is drawing again", () => {
  const position = opened(5);
  position.load({ incoming: upTo(20) });
  assert.deepEqual([position.receive({ incoming: upTo(20), firstUnread: 11 }, away, 0), position.lineAt], [[], 5]);
});

test("entries of the last two seconds cannot have been seen, nor unread ones in the background", () => {
  const position = opened(Infinity);
  const firstUnseen = (last, now, hidden = false) => {
    const contents = { incoming: upTo(last), firstUnread: 9 };
    position.receive(contents, following, now);
    return position.firstUnseen(contents, hidden);
  };
  assert.deepEqual([firstUnseen(11, 0), firstUnseen(12, 1500), firstUnseen(13, 3000)], [11, 11, 12]);
  assert.deepEqual([firstUnseen(15, 9000), firstUnseen(16, 60_000, true)], [14, 9]);
});
