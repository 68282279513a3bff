import { Browser, message, seeds } from "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { Refusal } from "../client/server/api.js";
import { parse, shownQuery, written } from "../client/search/filters.js";
import { passage, places } from "../client/search/matches.js";
import { rereadHits, revisedHits } from "../client/search/results.js";
import { refused } from "../client/search/search.js";

test("the words of a hit are marked in all their usual forms", () => {
  for (const [wanted, text, marked] of [
    ["cafe", "im Café Ü", "Café"],
    ["strasse", "die Straße ist gesperrt", "Straße"],
    ["strasse", "STRAẞE big", "STRAẞE"],
    ["Straße", "die Strasse", "Strasse"],
    ["かたかな", "ｶﾀｶﾅ half", "ｶﾀｶﾅ"],
    ["ガス", "ｶﾞｽ half", "ｶﾞｽ"],
    ["οδος", "Η ΟΔΟΣ", "ΟΔΟΣ"],
    ["2019", "عام ٢٠١٩", "٢٠١٩"],
    ["१०", "room 10", "10"],
    ["Aliyev", "Əliyev", "Əliyev"],
    ["e-mail", "an e‑mail", "e‑mail"],
    ["¿budget?", "the budget is due", "budget"],
    ["late,1,000.", "pay 1,000 now", "1,000"],
    ["C++,", "in C++ only", "C++"],
    ["lodz", "w Łodzi", "Łodz"],
    ["don't", "I don’t", "don’t"],
    ["مدرسه", "في مدرسة", "مدرسة"],
  ]) {
    const got = places(text, wanted).map(([from, to]) => text.slice(from, to));
    assert.deepEqual(got, [marked], wanted);
  }
});

test("operators and excluded words are not marked, and invisible characters hide no word", () => {
  for (const [wanted, text, marked] of [
    ["(merger OR f(x)) AND NOT lunch", "merger or f(x) and not lunch", "merger,f(x)"],
    ['deal NOT("next year" NOT plan) "OR"', "deal or plan next year", "deal,or,plan"],
    ["this or that", "this or that", "this,or,that"],
    ["merger", "a mer\u3164ger", "mer\u3164ger"],
    ["mer\u00adger", "a merger", "merger"],
    ["merger\u200bfriday", "merger on Friday", "merger,Friday"],
  ]) {
    assert.equal(String(places(text, wanted).map(([from, to]) => text.slice(from, to))), marked, wanted);
  }
});

test("a filter that is combined with an operator stays in its place", () => {
  for (const text of ["a NOT from:bob b", "from:bob OR from:ann", "a NOT (b in:Lobby c)", "from:bob a OR b"]) {
    assert.equal(written(parse(text)), text);
  }
});

test("a refused search shows the reason", () => {
  const noDay = new Refusal(400, "invalid", "before:gestern is not a day", "", "", "search_operator");
  assert.equal(refused(noDay), "before:gestern is not a day");
  const noWord = new Refusal(400, "invalid", "OR needs a word after it; add one.", "", "", "search_operator");
  assert.equal(refused(noWord), "A word is missing beside OR.");
  assert.match(refused(new Refusal(400, "invalid", "no words")), /^Search for one .*no words/u);
});

test("a hit shows mentions by name, and begins near the first", () => {
  const nina = { type: "mention", text: "@nina", address: "nina@contoso.test", name: "Nina New" };
  const hit = (before, wanted) =>
    passage({ text: before + "@nina", spans: [{ type: "text", text: before }, nina] }, wanted).join("|");
  assert.equal(hit("hello ", ""), "hello |@Nina New,mention|");
  assert.equal(hit("hello ", "nina"), "hello @|Nina,found| New");
  assert.equal(hit("x".repeat(500), ""), `…|${"x".repeat(80)}|@Nina New,mention|`);
});

test("filters are the operators of the text, and words in quotes are none", () => {
  const query = parse('late FROM:bob "in:transit now" in:„Night Shift“ has:file');
  assert.equal(query.words, 'late "in:transit now"');
  assert.deepEqual(query.filters.map(String), ["from,bob", "in,Night Shift", "has,file"]);
});

test("a blank may follow an operator", () => {
  const query = parse('budget from: bob in:  "Night Shift" login: x on:');
  assert.equal(query.words, "budget login: x on:");
  assert.deepEqual(query.filters.map(String), ["from,bob", "in,Night Shift"]);
});

test("a search keeps its filters, whatever the words are", () =>
  seeds(200, async (draw) => {
    const some = (parts) => Array.from({ length: 1 + draw(4) }, () => parts[draw(parts.length)]).join("");
    const filters = Array.from({ length: draw(3) }, () => [
      draw(2) ? "in" : "from",
      some(["a", " ", "é", "in:", "@", "#"]),
    ]);
    assert.deepEqual(parse(written({ words: some(['"', "x", " ", "„", "»"]), filters })).filters, filters);
  }));

test("a hit keeps what changes the meaning, and its words apart", () => {
  const spans = [
    ["open", "~~", "struck"],
    ["text", "approved"],
    ["close", "~~"],
    ["text", " see "],
    ["open", "[", "label"],
    ["text", "the plan"],
    ["close", "]("],
    ["link", "https://ex.test/p"],
    ["markup", ")"],
    ["text", "\n"],
    ["open", "1.", "item"],
    ["markup", " "],
    ["text", "stop\n"],
    ["close", ""],
    ["open", "", "quote"],
    ["markup", "> "],
    ["text", "never"],
  ].map(([type, text, style]) => ({ type, text, style }));
  assert.equal(passage({ text: "", spans }, "").join(""), "~~approved~~ see the plan\n1. stop\n> never");
});

test("revised hits get their new text, and go if they are deleted, removed or unreadable", async () => {
  const browser = new Browser();
  const hits = [1, 2, 3].map((id) => ({ room: "plans", message: message(id) }));
  assert.deepEqual(revisedHits(hits, { type: "revised", room: "lobby" }), []);
  assert.deepEqual(revisedHits(hits, { type: "revised", room: "plans", messages: [2] }), [hits[1]]);

  const gone = rereadHits(revisedHits(hits, { type: "revised", room: "plans" }));
  await browser.requests[0].answer({ messages: [message(1, { text: "edited" }), message(2, { withdrawn: true })] });
  assert.deepEqual(await gone, hits.slice(1));
  assert.equal(hits[0].message.text, "edited");

  const refusedHits = rereadHits(hits);
  await browser.requests[0].answer({ code: "not_found" }, 404);
  assert.deepEqual(await refusedHits, hits);

  const failure = assert.rejects(rereadHits(hits), Refusal);
  await browser.requests[0].answer({ code: "internal" }, 500);
  await failure;
});

test("a query shows no id of a room, but keeps an id among its words", () => {
  const id = "0aa0a000-0000-4000-8000-000000000001";
  const none = { rooms: new Map() };
  assert.equal(shownQuery(`in:${id} in:Rates ${id}`, none), `${id} · In: Unknown room · In: Rates`);
  assert.equal(shownQuery("in:" + id, { rooms: new Map([[id, { name: "Deal", may_enter: true }]]) }), "In: Deal");
  assert.equal(shownQuery("is:important", none), "High importance");
});
