import "./browser.mjs";

import assert from "node:assert/strict";
import { test } from "node:test";

import { phrasePlaces } from "../client/search/matches.js";
import { queryAdvice } from "../client/search/queryadvice.js";
import { formatWords, listAsQuery, parseWords } from "../client/search/wordlist.js";

test("each separator, and any mix of them, makes the same list for My words and for a topic feed", () => {
  const separators = ["\n", "\r\n", "\t", ",", ", ", ";", " ; ", " OR ", ", OR ", "\nOR\n", ",\n\n", "، ", "、", "，"];
  for (const first of separators) {
    for (const second of separators) {
      const text = `Acme${first}Globex${second}Initech\n`;
      assert.deepEqual(parseWords(text), ["Acme", "Globex", "Initech"], text);
      assert.equal(listAsQuery(text), "Acme OR Globex OR Initech", text);
    }
  }
});

test("quotes, numbers and words that only look like OR are not split", () => {
  assert.deepEqual(parseWords(`"Acme, Inc."; „this OR that“, ORCL,DIOR, now or never`), [
    "Acme, Inc.",
    "this OR that",
    "ORCL",
    "DIOR",
    "now or never",
  ]);
  assert.deepEqual(parseWords("1,000, 2,5; 7203,6758,DE01,2"), ["1,000", "2,5", "7203", "6758", "DE01", "2"]);
  assert.deepEqual(parseWords(`5" disk\n7" tape`), [`5" disk`, `7" tape`]);
  assert.deepEqual(parseWords(" ,;\n"), []);
});

test("stored words come back from the field as they were", () => {
  const stored = ["Deutsche Bank", "a;b", "this OR that", "OR", "Acme, Inc.", "1,000", "12", "34"];
  assert.deepEqual(parseWords(formatWords(stored)), stored);
});

test("the entries of a list are phrases, and a search keeps its meaning", () => {
  const names = "Deutsche Bank\nJohnson & Johnson\nAcme (UK) Ltd";
  assert.equal(listAsQuery(names), `"Deutsche Bank" OR "Johnson & Johnson" OR "Acme (UK) Ltd"`);
  assert.equal(listAsQuery("(Enel, Siemens) NOT test"), "(Enel OR Siemens) NOT test");
  assert.equal(listAsQuery("in:Credit Enel, Siemens"), "in:Credit Enel OR Siemens");
  for (const query of ["merger Friday", "a b OR c NOT d", `"a, b" c`, "(a OR b) NOT c*", "a OR", "1,000 lots", ""]) {
    assert.equal(listAsQuery(query), query);
  }
});

test("OR makes phrases in a new list, but not in an edited search", () => {
  assert.equal(listAsQuery("Goldman Sachs OR Morgan Stanley"), `"Goldman Sachs" OR "Morgan Stanley"`);
  assert.equal(listAsQuery("merger Friday OR takeover", true), "merger Friday OR takeover");
});

test("the quotes around a spreadsheet's cell of several lines make no phrase", () => {
  const cells = `Acme\t"Wayne Ltd\n""Stark, Inc.""\nOscorp"\r\n"Globex"\n"Initech"\n`;
  assert.deepEqual(parseWords(cells), ["Acme", "Wayne Ltd", "Stark, Inc.", "Oscorp", "Globex", "Initech"]);
  assert.equal(listAsQuery(`"Wayne Ltd\nStark\nOscorp"`), `"Wayne Ltd" OR Stark OR Oscorp`);
});

test("My words are found as whole words and phrases, without case and accents", () => {
  const found = (text, ...words) => phrasePlaces(text, words).map(([from, to]) => text.slice(from, to));
  assert.deepEqual(found("ENEL, Enelco and (Telefónica)", "enel", "Telefonica"), ["ENEL", "Telefónica"]);
  assert.deepEqual(found("a bank, Deutsche  Bank", "Deutsche", "Deutsche Bank"), ["Deutsche  Bank"]);
  assert.deepEqual(found("C or C++ at Acme Inc", "C++", "Acme, Inc."), ["C++", "Acme Inc"]);
  assert.deepEqual(found("我在东京工作", "东京"), ["东京"]);
  assert.deepEqual(found("a (b) c", "(", "[.*"), []);
});

test("the refusal of a long list names the limit", () => {
  const advice = queryAdvice("there are 40 words to find; the maximum is 32.");
  assert.equal(advice, "A search can have at most 32 words or phrases.");
});
