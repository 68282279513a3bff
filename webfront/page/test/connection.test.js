import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Connection } from "../client/server/connection.js";

test("a stream that ends because its node is cut off says why", (t) => {
  globalThis.EventSource = class extends EventTarget {
    close() {}
  };
  globalThis.document = new EventTarget();
  globalThis.addEventListener = () => {};
  t.mock.method(performance, "getEntriesByType", () => [{ nextHopProtocol: "h2" }]);
  const connection = new Connection("alice", null);
  t.after(() => connection.close());
  const statuses = [];
  connection.listen({ room: () => null, told() {}, status: (...status) => statuses.push(status), signedOut() {} });

  const { source } = connection;
  for (const told of [{ type: "state" }, { type: "end", reason: "no_leader" }]) {
    source.dispatchEvent(new MessageEvent("message", { data: JSON.stringify(told) }));
  }
  source.dispatchEvent(new Event("error"));
  assert.deepEqual(statuses, [[true], [false, "This server is cut off from the other servers. Trying again…"]]);
});
