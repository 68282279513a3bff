package page

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// bundleName is the file that has all modules which the page needs at its start.
const bundleName = "bundle.js"

// The forms of import and export that the client uses. Prettier puts them at the start of a line.
var (
	importStatement = regexp.MustCompile(`(?m)^import \{([^}]*)\} from "\./([\w.-]+)";`)
	exportStatement = regexp.MustCompile(`(?m)^export ((?:async )?(?:const|class|function\*?) (\w+|\{[\w\s,]+\}))`)
	otherStatement  = regexp.MustCompile(`(?m)^(?:import|export) .*`)
	identifier      = regexp.MustCompile(`\w+`)
	renaming        = regexp.MustCompile(`\s+as\s+`)
)

// pathInOtherFolder matches a string with the relative path of a file that is not beside the source.
var pathInOtherFolder = regexp.MustCompile(`"(?:\.\./(?:\w+/)?|\./\w+/)([\w.-]+)"`)

// dropFolders makes a script or a style sheet refer to all files of the client as if they were beside it.
func dropFolders(source []byte) []byte {
	return pathInOtherFolder.ReplaceAll(source, []byte(`"./$1"`))
}

// leadingSpace matches the indentation and the comments at the start of a line, and lines that have nothing else.
// No string can contain it: ESLint refuses a string or a template literal of several lines.
var leadingSpace = regexp.MustCompile(`(?m)^(?:\s|//.*|/\*(?s:.*?)\*/)+`)

// trailingComment matches a comment after code. It cannot be part of a string or a regular expression, because the rest
// of its line has nothing that could end one.
var trailingComment = regexp.MustCompile("(?m)([;,{]) // (?:[^\"'`/\n]|'s)*$")

// minify drops indentation and most comments from a script or a style sheet. They are a quarter of its compressed size.
func minify(source []byte) []byte {
	return trailingComment.ReplaceAll(leadingSpace.ReplaceAll(source, nil), []byte("$1"))
}

// bundle joins JavaScript modules. One file needs one request, and compresses better than its parts.
// Each module becomes a block, which leaves its exports in a variable.
type bundle struct {
	sources map[string]file
	code    strings.Builder
	exports map[string][]string // by the name of each joined module
}

// joinModules bundles all that the entry module imports, directly or through others. It skips what import() loads.
func joinModules(sources map[string]file, entry string) (*bundle, error) {
	b := &bundle{sources: sources, exports: map[string][]string{}}
	return b, b.addImports([]string{entry})
}

// importsOf returns the names of the modules that a module imports.
func importsOf(module file) []string {
	var names []string
	for _, match := range importStatement.FindAllSubmatch(module.plain, -1) {
		names = append(names, string(match[2]))
	}
	return names
}

// addImports adds what the last module of a chain of imports needs, in the order in which a browser would run it.
func (b *bundle) addImports(chain []string) error {
	importer := chain[len(chain)-1]
	source, found := b.sources[importer]
	if !found {
		return fmt.Errorf("missing module: %s", strings.Join(chain, " imports "))
	}
	for _, name := range importsOf(source) {
		if _, joined := b.exports[name]; joined {
			continue
		}
		longer := append(slices.Clone(chain), name)
		if slices.Contains(chain, name) {
			return fmt.Errorf("import cycle: %s", strings.Join(longer, " imports "))
		}
		if err := b.addImports(longer); err != nil {
			return err
		}
		if err := b.add(name); err != nil {
			return err
		}
	}
	return nil
}

// add appends a module whose imports are in the bundle.
func (b *bundle) add(name string) error {
	source, err := b.resolveImports(name)
	if err != nil {
		return err
	}
	var exports []string
	for _, match := range exportStatement.FindAllStringSubmatch(source, -1) {
		exports = append(exports, identifier.FindAllString(match[2], -1)...)
	}
	source = exportStatement.ReplaceAllString(source, "$1")
	if statement := otherStatement.FindString(source); statement != "" {
		return fmt.Errorf("%s: cannot bundle %q; use named imports, and export constants, classes and functions",
			name, statement)
	}
	b.exports[name] = exports
	variable := variableOf(name)
	fmt.Fprintf(&b.code, "export let %s;\n{\n%s\n%s = { %s };\n}\n",
		variable, source, variable, strings.Join(exports, ", "))
	return nil
}

// resolveImports returns the code of a module, which takes its imports from the variables of the bundle.
func (b *bundle) resolveImports(name string) (string, error) {
	source := string(b.sources[name].plain)
	for _, match := range importStatement.FindAllStringSubmatch(source, -1) {
		statement, names, from := match[0], match[1], match[2]
		for imported := range strings.SplitSeq(names, ",") {
			if first := identifier.FindString(imported); first != "" && !slices.Contains(b.exports[from], first) {
				return "", fmt.Errorf("%s imports %s, which %s does not export", name, first, from)
			}
		}
		constants := fmt.Sprintf("const {%s} = %s;", renaming.ReplaceAllString(names, ": "), variableOf(from))
		source = strings.Replace(source, statement, constants, 1)
	}
	return source, nil
}

// entry returns the code of the entry module, which imports only the bundle. It cannot be a part of the bundle:
// it awaits the end of the sign-in, and modules that import() loads would wait for that too.
func (b *bundle) entry(name string) ([]byte, error) {
	var variables []string
	for _, imported := range importsOf(b.sources[name]) {
		variables = append(variables, variableOf(imported))
	}
	source, err := b.resolveImports(name)
	if err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, "import { %s } from \"./%s\";\n%s", strings.Join(variables, ", "), bundleName, source), nil
}

// facade returns the code that takes the place of a joined module, so that other modules share its state.
func (b *bundle) facade(name string) []byte {
	return fmt.Appendf(nil, "import { %[1]s } from \"./%[2]s\";\nexport const { %[3]s } = %[1]s;\n",
		variableOf(name), bundleName, strings.Join(b.exports[name], ", "))
}

// variableOf returns the name of the variable with a module's exports.
func variableOf(module string) string {
	return "$" + strings.NewReplacer(".", "_", "-", "_").Replace(strings.TrimSuffix(module, ".js"))
}
