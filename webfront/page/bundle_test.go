package page

import (
	"strings"
	"testing"
)

func modules(sources map[string]string) map[string]file {
	all := map[string]file{}
	for name, source := range sources {
		all[name] = file{plain: []byte(source)}
	}
	return all
}

func TestBundle(t *testing.T) {
	b, err := joinModules(modules(map[string]string{
		"app.js": "import { run } from \"./a.js\";\nimport { one } from \"./b.js\";",
		"a.js": "import {\n  one as first,\n} from \"./b.js\";\n" +
			"export async function run() { import(\"./late.js\"); }",
		"b.js":    "export const { one, two } = numbers;",
		"late.js": "export class Late {}",
	}), "app.js")
	if err != nil {
		t.Fatal(err)
	}
	const want = `export let $b;
{
const { one, two } = numbers;
$b = { one, two };
}
export let $a;
{
const {
  one: first,
} = $b;
async function run() { import("./late.js"); }
$a = { run };
}
`
	if got := b.code.String(); got != want {
		t.Errorf("the bundle is\n%s", got)
	}
	const facade = "import { $b } from \"./bundle.js\";\nexport const { one, two } = $b;\n"
	if got := string(b.facade("b.js")); got != facade {
		t.Errorf("the facade is\n%s", got)
	}
	const entry = "import { $a, $b } from \"./bundle.js\";\nconst { run } = $a;\nconst { one } = $b;"
	if got, err := b.entry("app.js"); err != nil || string(got) != entry {
		t.Errorf("the entry module is\n%s\n%v", got, err)
	}
}

func TestDropFolders(t *testing.T) {
	for source, want := range map[string]string{
		`import { el } from "../base/dom.js";`:    `import { el } from "./dom.js";`,
		`import("./shell/chat.js")`:               `import("./chat.js")`,
		`new URL("../icon.svg", import.meta.url)`: `new URL("./icon.svg", import.meta.url)`,
		`ask("GET", "/rooms/a.b", "./near.js")`:   `ask("GET", "/rooms/a.b", "./near.js")`,
	} {
		if got := string(dropFolders([]byte(source))); got != want {
			t.Errorf("%s became %s, want %s", source, got, want)
		}
	}
}

func TestMinify(t *testing.T) {
	for source, want := range map[string]string{
		"// one\n\n  a();\n  // two /*\n  b();\n":        "a();\nb();\n",
		"/**\n * one\n */\na();\n/** two */\nb();":       "a();\nb();",
		"a(\n  /** @type {T} */ (b) /* stays */,\n);":    "a(\n(b) /* stays */,\n);",
		"a(\"https://x/*\",\n  /\\/\\*/u, \"*/\"); // b": "a(\"https://x/*\",\n/\\/\\*/u, \"*/\");",
		"a(); // the user's\nb();":                       "a();\nb();",
		"a(\"; // b\");\na('; // b');\na(`; // b`);":     "a(\"; // b\");\na('; // b');\na(`; // b`);",
		"a(/[; // ]/u); /* b, // c */":                   "a(/[; // ]/u); /* b, // c */",
		"a,\n  * > b {\n  c: d;\n}":                      "a,\n* > b {\nc: d;\n}",
	} {
		if got := string(minify([]byte(source))); got != want {
			t.Errorf("%q became %q, want %q", source, got, want)
		}
	}
}

// What would behave differently in a bundle is refused.
func TestBundleRefuses(t *testing.T) {
	for source, want := range map[string]string{
		`import { a } from "./app.js";`:  "import cycle: app.js imports a.js imports app.js",
		`import { a } from "./gone.js";`: "missing module",
		`import { c } from "./b.js";`:    "b.js does not export",
		`import * as b from "./b.js";`:   "cannot bundle",
		`export let a = 1;`:              "cannot bundle",
		`export default 1;`:              "cannot bundle",
	} {
		all := modules(map[string]string{
			"app.js": `import { a } from "./a.js";`, "a.js": source, "b.js": "export const b = 1;",
		})
		if _, err := joinModules(all, "app.js"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", source, err)
		}
	}
}
