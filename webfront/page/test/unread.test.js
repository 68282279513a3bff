import { alice, room } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { State } from "../client/shell/state.js";
import { firstUnreadIds, unread } from "../client/reading/unread.js";

const mine = (fields) => room({ may_enter: true, history: true, last_new: fields.last, ...fields });

test("the count is that of the ids that nothing sets aside, however the ranges overlap", () => {
  let seed = 1;
  const below = (n) => (seed = (seed * 48271) % 2147483647) % n;
  const range = () => [1 + below(40), 1 + below(40)].sort((a, b) => a - b);
  for (let i = 0; i < 2000; i++) {
    const r = mine({
      read: below(30),
      last: below(40),
      imports: [range()],
      removed: [range(), range()],
      aside: [below(45), below(45), below(45)],
    });
    const ids = Array.from({ length: r.last }, (_, k) => k + 1);
    const plain = ids.filter(
      (id) =>
        id > r.read && !r.aside.includes(id) && ![...r.imports, ...r.removed].some(([a, b]) => a <= id && id <= b),
    );
    assert.equal(unread(r), plain.length, JSON.stringify(r));
    assert.deepEqual(firstUnreadIds(r, 5), plain.slice(0, 5), JSON.stringify(r));
  }
});

test("the read position goes back only when the user has marked messages as unread, and a late answer changes nothing", () => {
  const state = new State(alice);
  const after = (fields) => {
    const r = mine({ last: 9, ...fields });
    state.setRoom(r);
    return unread(state.rooms.get(r.id));
  };
  assert.equal(after({ read: 7, offset: 1 }), 2);
  assert.equal(after({ read: 5, offset: 2 }), 2);
  assert.equal(after({ read: 3, offset: 4, rewinds: 1 }), 6);
  assert.equal(after({ read: 9, offset: 3, visitor: true }), 6);
});
