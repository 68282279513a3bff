import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

import { padBlock, fenced, markupOf, mayBeCode } from "../client/clipboard/clipboard.js";

const written = (text, html = "") => markupOf(text, html, 64_000).text;
const lines = (...all) => all.join("\n");

test("cells become a table", () => {
  const table = lines("| Region | Plan |", "| --- | ---: |", "| UK \\| IE | -1,200.50 € |", "| US |  |");
  assert.deepEqual(markupOf("Region\tPlan\nUK | IE\t-1,200.50 €\nUS\t\n", "", 8000), { text: table, cells: "table" });
  assert.equal(written("\tQ1\nUK\tx"), lines("|  | Q1 |", "| --- | --- |", "| UK | x |"));
});

test("only a cell with a line break is in quotation marks", () => {
  const table = lines('| "a" | 5" disk |', "| --- | --- |", '| two "big" lines | "open |');
  assert.equal(written('"a"\t5" disk\n"two ""big""\nlines"\t"open\n'), table);
});

test("a line break in a cell begins no row, and joins no figures", () => {
  const html = "<table><tr><td>a<td>100<br>200<td>c</table>";
  assert.equal(written("a\t100\n200\tc", html), lines("| a | 100; 200 | c |", "| --- | --- | --- |"));
  const quoted = written('"a\nb"\t1 000\nc\t"d\ne"\n', "<table><tr><td>a<br>b<td>1 000<tr><td>c<td>d<br>e</table>");
  assert.equal(quoted, lines("| a b | 1 000 |", "| --- | --- |", "| c | d e |"));
});

test("backticks do not reach into the next cell", () => {
  const cases = [
    ["`", "`` ` ``"],
    ["a `b|c", "``a `b\\|c``"],
    ["```", "```` ``` ````"],
    ["`a` ``b", "``` `a` ``b ```"],
    ["`a` it`s", "`a` it`s"],
  ];
  for (const [cell, want] of cases) {
    assert.equal(written(`a\tb\n${cell}\t${cell}`).split("\n")[2], `| ${want} | ${want} |`);
  }
});

test("cells that no message can show as a table stay as they are, with their links", () => {
  const rows = (n) => 'a\t"b\nc"\n'.repeat(n);
  assert.equal(markupOf(rows(750), "", 64_000).cells, "table");
  assert.deepEqual(markupOf(rows(751), "", 64_000), { text: rows(751), cells: "too many" });
  assert.deepEqual(markupOf(rows(20), "", 128), { text: rows(20), cells: "too many" });
  const html = '<table><tr><td><a href="https://x.test">a</a><td>b</table>';
  assert.deepEqual(markupOf("a\tb", html, 10), { text: "[a](https://x.test)\tb", cells: "too many" });
});

test("text that is no rectangle of cells stays", () => {
  for (const text of ["a\tb", "one\ntwo\n", "\tx := 1\n\ty := 2", "if x {\n\ty()\n}", "a\tb\nc\td\te", "\t\n\t", " "]) {
    assert.deepEqual(markupOf(text, `<pre>${text}</pre>`, 8000), { text, cells: "none" });
  }
  assert.equal(written("a\nb", "<table><tr><td>a<tr><td>b</table>"), "a\nb");
});

test("a table within a page keeps its merged cells, its links and the text around it", () => {
  const html = `<style>td { x: "<a>" }</style><p>Hosts:</p><table><tr><th colspan=2>Name<th>State
    <tr><td rowspan="2"><p>db</p><td><a href="https://x.test/1">one</a><td>up<tr><td>two<td>down</table><p>End</p>`;
  const rows = [
    "| Name |  | State |",
    "| --- | --- | --- |",
    "| db | [one](https://x.test/1) | up |",
    "|  | two | down |",
  ];
  assert.equal(
    written("Hosts:\nName\tState\ndb\n\none\tup\ntwo\tdown\nEnd", html),
    lines("Hosts:", "", ...rows, "", "End"),
  );
});

test("a table does not swallow words that only the plain text has", () => {
  assert.equal(written("a not b", "<table><tr><td>a<td>b</table>"), "a not b");
});

test("links keep their address", () => {
  const cases = [
    [
      "here, not here",
      'here, not <a href="https://x.test/?a=1&amp;b">here</a>',
      "here, not [here](https://x.test/?a=1&b)",
    ],
    ["1. the plan", "<ol><li><A title='>' HREF=https://x.test>the\n<b>plan</b></A>", "1. [the plan](https://x.test)"],
    ["R&D é", '<a href="https://x.test/a b|c)">R&amp;D &#xe9;</a>', "[R&D é](https://x.test/a%20b%7Cc%29)"],
    ["Go", '<a href="https://x.test/Go_(game)">Go</a>', "[Go](https://x.test/Go_(game))"],
    ["see [1]", 'see <a href="https://x.test">[1]</a>', "see [1] <https://x.test> "],
    ["PLAN", '<a href="https://x.test">plan</a>', "PLAN <https://x.test>"],
    ["https://bank.test", '<a href="https://x.test">https://bank.test</a>', "https://bank.test <https://x.test> "],
  ];
  for (const [text, html, want] of cases) {
    assert.equal(written(text, html), want);
  }
});

test("an address that is shown, or that is no link, adds nothing", () => {
  const cases = [
    ["https://x.test", '<a href="https://x.test/">The title</a>'],
    ["bob@x.test", '<a href="mailto:bob@x.test">bob@x.test</a>'],
    ["run", '<a href="javascript:alert(1)">run</a><img src=x onerror=alert(1)><script>run</script>'],
    ["<b>top</b>", '<a href="#top">&lt;b&gt;top&lt;/b&gt;</a>&#9999999;'],
    ["f()", '<pre><a href="https://x.test">f</a>()</pre>'],
  ];
  for (const [text, html] of cases) {
    assert.equal(written(text, html), text);
  }
});

test("logs are offered as code, in fences that they cannot close", () => {
  assert.deepEqual(["a\nb", "12:00:01 up", "ERROR x", "a word\n"].map(mayBeCode), [true, true, true, false]);
  assert.equal(fenced("\n  a\n"), "```\n  a\n```");
  assert.equal(fenced("a\n````\nb"), "`````\na\n````\nb\n`````");
});

test("a block has lines of its own", () => {
  assert.equal(padBlock("see", "x", "\nmore", 2), "\n\nx\n");
  assert.equal(padBlock("", "x", "", 1), "x\n");
  assert.equal(padBlock("a\n\n\n", "x", "\n\n\n", 2), "x");
});

function pasteLargeContent() {
  const many = (part) => part.repeat(200_000 / part.length);
  const parts = [
    "<",
    "<a ",
    "<a '\"",
    "<!--",
    "<table>",
    "<style>",
    "&#",
    "<a href=https://x.test>y",
    "<td colspan=99>x",
    "<s>x</s> <b>x</b>",
    "<s>x ",
    "<ol><li>x",
  ];
  for (const part of parts) {
    assert.ok(written(many("x "), "<table>" + many(part)).length < 1_000_000, part);
  }
  for (const part of ['"', '"\t', '"a\n', '""\n', " ", "\t", "\n", "(", "."]) {
    const text = many(part) + "x";
    assert.ok(written(text, `<a href="https://x.test/${many("(")}" ${many(" ")}>x</a>`).length < 4_000_000, part);
  }
  assert.equal(written(many("a\t1\n"), "<table>" + many("<tr><td>a<td>1")), many("a\t1\n"));
}

// In quadratic time it would take minutes. The timeout of a test does not interrupt synchronous code; that of vm does.
test("large and malformed content takes linear time", () => {
  runInNewContext("pasteLargeContent()", { pasteLargeContent }, { timeout: 60_000 });
});

test("struck words stay struck", () => {
  const cases = [
    ["We do not accept", "We <s>do not</s> accept", "We ~~do not~~ accept"],
    ["We do not accept", "We <del>do <b>not</b> </del>accept", "We ~~do not~~ accept"],
    ["a b c", '<span style="text-decoration: line-through">a <span>b</span></span> <span>c</span>', "~~a b~~ c"],
    ["one\ntwo", "<strike>one<br>two</strike>", "~~one~~\n~~two~~"],
    ["a b", '<img style="text-decoration: line-through">a b', "a b"],
    ["20.00", "<font style='text-decoration:none;text-line-through:none'>20.00</font>", "20.00"],
    ["https://x.test", '<s><a href="https://x.test">https://x.test</a></s>', "~~https://x.test~~"],
    ["We ~~do not~~ accept", "We <s>do not</s> accept", "We ~~do not~~ accept"],
    ["old plan", '<a href="https://x.test"><s>old</s> plan</a>', "[~~old~~ plan](https://x.test)"],
    ["a\tb\nc\td", "<table><tr><td>a<td><s>b</s><tr><td><s>c</s><td>d", "| a | ~~b~~ |\n| --- | --- |\n| ~~c~~ | d |"],
  ];
  for (const [text, html, want] of cases) {
    assert.equal(written(text, html), want, html);
  }
});

test("numbered steps keep their numbers, and bullets add no sign", () => {
  const cases = [
    ["<ol><li>stop</li><li><b>st</b>art</li></ol>", "1. stop\n2. start"],
    ["<ol start=4><li>stop<li value=9>start</ol>", "4. stop\n9. start"],
    ["<ol><li>stop<ol type=a><li>start</ol></ol>", "1. stop\na. start"],
    ['<ol><li style="list-style-type: upper-alpha">stop<li style="list-style: none">start</ol>', "A. stop\nstart"],
    ["<pre><ol><li>stop<li>start</ol></pre>", "stop\nstart"],
    ["<ol type=i><li>stop<li>start</ol>", "stop\nstart"],
    ["<ol reversed><li>stop<li>start</ol>", "stop\nstart"],
    ["<ol><li>stop<ul><li>start</ul></ol>", "1. stop\nstart"],
    ["<ol><li>stop</ol>start", "1. stop\nstart"],
  ];
  for (const [html, want] of cases) {
    assert.equal(written("stop\nstart", html), want, html);
  }
  assert.equal(written("1) stop\n2) start", "<ol><li>stop<li>start</ol>"), "1) stop\n2) start");
});
