package archtest

import (
	"go/ast"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Reasons to read the text of an error.
const (
	ofLibrary = "a library or another system offers nothing else"
	toReword  = "it only rewords the text for people, and decides nothing"
	toSayOnce = "it compares two texts, so that the same thing is not said twice"
	toSplit   = "it compares two texts, so that splitting an error loses no words"
	toJudge   = "a drill checks what people are told"
)

// readsErrorText has the functions that may look into the text of an error, by the last element of their package.
var readsErrorText = map[string]string{
	"answer.unknownField":       ofLibrary,
	"apiclient.isOtherProtocol": ofLibrary,
	"datadir.storeFileIn":       ofLibrary,
	"disk.Full":                 ofLibrary,
	"jsonerror.EndsEarly":       ofLibrary,
	"ldapconn.reasonOf":         ofLibrary,
	"log.isLockedByThisProcess": ofLibrary,
	"provider.CheckLogout":      ofLibrary,
	"lync.isCutOff":             ofLibrary,
	"projections.damaged":       ofLibrary,
	"proof.isAmbiguousKey":      ofLibrary,
	"raftnode.noteCertificate":  ofLibrary,
	"refusals.describe":         ofLibrary,
	"store.IsNotFound":          ofLibrary,

	"config.oneLine":            toReword,
	"core.Readable":             toReword,
	"im.NotDelivered":           toReword,
	"log.Error":                 toReword,
	"proof.reason":              toReword,
	"raftnode.certificateFault": toReword,
	"render.Error":              toReword,
	"shell.Execute":             toReword,
	"shell.about":               toReword,
	"shell.oneLine":             toReword,
	"shell.wrongOption":         toReword,
	"exportformat.other":        toReword,

	"symptom.Split":   toSplit,
	"symptom.members": toSplit,

	"shell.printRows":         toSayOnce,
	"directories.note":        toSayOnce,
	"health.WatchCertificate": toSayOnce,
	"locked.recordFailure":    toSayOnce,
	"projections.repeats":     toSayOnce,

	"drill.signInDown":   toJudge,
	"drill.wrongRemoval": toJudge,
}

// searching matches the functions of packages strings and regexp that look for something in a text.
var searching = regexp.MustCompile(`^(Contains|Has(Pre|Suf)fix|Cut\w*|(Last)?Index|Trim(Pre|Suf)fix|EqualFold|` +
	`Replace\w*|MatchString|Find\w*String\w*)$`)

// textFlow follows the texts of errors through the variables of one function. It does not follow them into others.
type textFlow struct {
	texts    map[string]bool // variables with such a text, or a part of it
	refusals map[string]bool // variables with a chat.Refusal
}

// isText reports whether an expression is the text of an error, or is made of one by package strings.
func (f *textFlow) isText(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return f.texts[e.Name]
	case *ast.SelectorExpr:
		name := e.Sel.Name
		return name == "Detail" || name == "Error" || name == "LastError" || name == "Text" && f.refusals[nameOf(e.X)]
	case *ast.CallExpr:
		called, ok := e.Fun.(*ast.SelectorExpr)
		if ok && nameOf(called.X) == "strings" {
			return slices.ContainsFunc(e.Args, f.isText)
		}
		return ok && called.Sel.Name == "Error" && len(e.Args) == 0
	}
	return false
}

// declare notes what a variable gets from its type or value.
func (f *textFlow) declare(variable ast.Expr, from ast.Expr) {
	name := nameOf(variable)
	if name == "" || from == nil {
		return
	}
	f.texts[name] = f.texts[name] || f.isText(from)
	ast.Inspect(from, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && strings.HasSuffix(id.Name, "Refusal") {
			f.refusals[name] = true
		}
		return true
	})
}

// visit notes the variables that a node sets, and reports whether the node looks into the text of an error.
func (f *textFlow) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Field:
		for _, name := range n.Names {
			f.declare(name, n.Type)
		}
	case *ast.ValueSpec:
		f.declare(n.Names[0], n.Type)
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			f.declare(n.Lhs[i], value)
		}
	case *ast.RangeStmt:
		f.declare(n.Key, n.X)
		f.declare(n.Value, n.X)
	case *ast.SwitchStmt:
		return f.isText(n.Tag)
	case *ast.BinaryExpr:
		compares := n.Op == token.EQL || n.Op == token.NEQ
		return compares && (f.isText(n.X) || f.isText(n.Y)) && !isBlank(n.X) && !isBlank(n.Y)
	case *ast.CallExpr:
		called, ok := n.Fun.(*ast.SelectorExpr)
		return ok && searching.MatchString(called.Sel.Name) &&
			slices.ContainsFunc(n.Args, f.isText) && !slices.ContainsFunc(n.Args[1:], isLineBreak)
	}
	return false
}

func nameOf(e ast.Expr) string {
	if id, ok := e.(*ast.Ident); ok {
		return id.Name
	}
	return ""
}

func isBlank(e ast.Expr) bool {
	literal, ok := e.(*ast.BasicLit)
	return ok && literal.Value == `""` || nameOf(e) == "nil"
}

func isLineBreak(e ast.Expr) bool {
	literal, ok := e.(*ast.BasicLit)
	return ok && literal.Value == `"\n"`
}

// errorTextReaders returns the functions of a file that look into the text of an error.
func errorTextReaders(f file) (functions []string) {
	for _, decl := range f.tree.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		flow := textFlow{texts: map[string]bool{}, refusals: map[string]bool{}}
		reads := false
		ast.Inspect(fn, func(n ast.Node) bool {
			reads = flow.visit(n) || reads
			return true
		})
		if reads {
			functions = append(functions, fn.Name.Name)
		}
	}
	return functions
}

// Texts are for people, and change. Programs use errors.Is, errors.As and fields such as chat.Refusal.Cause.
func TestErrorTextsAreNotMatched(t *testing.T) {
	found := map[string]bool{}
	for _, p := range load(t) {
		for _, f := range p.files {
			for _, function := range errorTextReaders(f) {
				key := path.Base(p.path()) + "." + function
				found[key] = true
				if readsErrorText[key] == "" {
					t.Errorf("%s/%s: %s matches the text of an error: give the error a type or a field",
						p.path(), f.name, function)
				}
			}
		}
	}
	for key := range readsErrorText {
		if !found[key] {
			t.Errorf("%s does not match the text of an error: take it out of readsErrorText", key)
		}
	}
}

func TestErrorTextReaders(t *testing.T) {
	for body, want := range map[string]bool{
		`return strings.Contains(err.Error(), "full")`:                        true,
		`return err.Error() == "full"`:                                        true,
		`text := strings.ToLower(err.Error()); return full.MatchString(text)`: true,
		`switch problem.Detail { case "full": }`:                              true,
		`f := chat.AsRefusal(err); return strings.HasPrefix(f.Text, "full")`:  true,
		`return strings.HasPrefix(message.Text, "/me")`:                       false,
		`return strings.ReplaceAll(err.Error(), "\n", "; ")`:                  false,
		`return problem.Detail == ""`:                                         false,
	} {
		if got := errorTextReaders(example(t, "func f() { "+body+" }")); (len(got) > 0) != want {
			t.Errorf("%s: found %q, want %t", body, got, want)
		}
	}
}

// The pages use the fields code, rule and cause.
func TestScriptsDoNotMatchErrorTexts(t *testing.T) {
	matching := regexp.MustCompile(`\.(message|detail)\??\.(includes|startsWith|endsWith|match)\(.*|` +
		`\.(test|exec)\(\w+\.(message|detail)\).*`)
	page := os.DirFS("../../../webfront/page")
	scripts, err := fs.Glob(page, "*/*.js")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("%d scripts found: %v", len(scripts), err)
	}
	inFolders, err := fs.Glob(page, "client/*/*.js")
	if err != nil || len(inFolders) == 0 {
		t.Fatalf("%d scripts of the web client found: %v", len(inFolders), err)
	}
	for _, name := range append(scripts, inFolders...) {
		if strings.HasSuffix(name, ".min.js") || path.Dir(name) == "test" {
			continue
		}
		src, err := fs.ReadFile(page, name)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range matching.FindAll(src, -1) {
			t.Errorf("%s matches the text of an error: %s", name, found)
		}
	}
}
