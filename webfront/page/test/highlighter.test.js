import { seeds } from "./browser.mjs";

import assert from "node:assert/strict";
import test from "node:test";

import { tokenize } from "../client/markup/highlighter.js";

const kindOf = (code, language, text) => tokenize(code, language).find((token) => token.text === text)?.kind;

test("code is cut into kinds of tokens, under the usual names of its language", () => {
  assert.equal(kindOf('return "<a>" // b', "go", '"<a>"'), "string");
  assert.equal(kindOf("select 1", "SQL", "select"), "keyword");
  assert.equal(kindOf("var a = 1; // b", "c#", "// b"), "comment");
  assert.equal(kindOf("Get-Item $path", "ps1", "$path"), "type");
  assert.equal(kindOf("-a\n+b", "diff", "-a"), "removed");
});

test("unknown languages and code with too many tokens stay plain", () => {
  for (const language of ["klingon", "constructor", "__proto__", ""]) {
    assert.equal(tokenize("a", language), null);
  }
  assert.equal(tokenize("1,".repeat(20_000), "json"), null);
});

test("the tokens of any code are that code", () =>
  seeds(100, async (draw) => {
    const pieces = ['<span class="a">', "</span>", "&amp;", "&lt", ..."\"'`\\\n\r\t <>{}#重", "${", "/*", "if", "1"];
    const code = Array.from({ length: draw(30) }, () => pieces[draw(pieces.length)]).join("");
    const tokens = tokenize(code, ["js", "html", "sh", "yaml", "python"][draw(5)]);
    assert.equal(tokens.map((token) => token.text).join(""), code);
  }));
