import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

const root = join(import.meta.dirname, "..");

/** importsOf returns the paths that a script imports, at once or on demand. Types in comments do not count. */
function importsOf(source) {
  const code = source.replaceAll(/\/\*\*.*?\*\//gsu, "");
  return [...code.matchAll(/\b(?:from |import |import\()"(\.[^"]+)"/gu)].map(([, path]) => path);
}

/** circlesIn returns each chain of imports that leads back to its first script. */
function circlesIn(sources) {
  const circles = [];
  const visited = new Set();
  const visit = (name, chain) => {
    if (chain.includes(name)) {
      circles.push([...chain.slice(chain.indexOf(name)), name].join(" imports "));
    } else if (!visited.has(name)) {
      visited.add(name);
      importsOf(sources.get(name) ?? "").forEach((path) => visit(join(dirname(name), path), [...chain, name]));
    }
  };
  sources.forEach((_, name) => visit(name, []));
  return circles;
}

test("a circle is found, even if one of its imports is on demand", () => {
  const sources = new Map([
    ["x/a.js", 'import {\n  b,\n} from "../b.js";'],
    ["b.js", '/** @type {import("./b.js").B} */ const load = () => import("./x/a.js");'],
  ]);
  assert.deepEqual(circlesIn(sources), ["x/a.js imports b.js imports x/a.js"]);
});

test("the scripts import each other in no circle", () => {
  const names = ["client", "console", "verifier"]
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true }).map((name) => join(folder, name)))
    .filter((name) => name.endsWith(".js"));
  assert.ok(names.includes(join("client", "app.js")));
  assert.deepEqual(circlesIn(new Map(names.map((name) => [name, readFileSync(join(root, name), "utf8")]))), []);
});
