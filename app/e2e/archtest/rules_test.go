package archtest

import (
	"cmp"
	"flag"
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/manual"
)

var update = flag.Bool("update", false, "write the generated parts of the pages again")

// ruleTables are the generated parts of docs/reference/rules.md. A row is the title of a rule, or a letter that stands
// for all rules whose numbers begin with it.
var ruleTables = map[string][]string{
	"rules of rooms":       {"R", "Administrators"},
	"rules of corrections": {"Edits and deletions", "Forbidding corrections", "Files of corrected messages"},

	"rules of replies, reactions and pins": {"Replies", "Forwards", "Reactions", "Pins", "Refused reactions and pins"},
	"rules of direct conversations": {"Category of a conversation", "Beginning a conversation",
		"Name of a conversation", "Notes to oneself", "Changing a conversation"},

	"rules of lists":                {"Room list", "Unread messages"},
	"rules of presence":             {"Sessions", "Participants", "Quiet rooms", "Merged updates"},
	"rules of the directory":        {"D"},
	"rules of information barriers": {"W"},
	"rules of guests":               {"G"},
	"rules of sign-ins":             {"I"},
	"general rules":                 {"V", "A", "H", "Retries", "Errors without a rule"},
}

var (
	ruleNumber = regexp.MustCompile(`^[A-Z]\d{1,2}$`)
	// statementStart matches `Rule R5: ` and `Rule "Quiet rooms": `.
	statementStart = regexp.MustCompile(`(?m)^Rule ([A-Z]\d+|"[^"]+"): `)
	// ruleInLiteral matches a string that is the number of a rule, or that cites one as a refusal does.
	ruleInLiteral = regexp.MustCompile(`^.([A-Z]\d{1,2}).$|\(rule ([A-Z]\d+)`)
)

// ruleBook has what the source says about rules, by their numbers or titles.
type ruleBook struct {
	statements map[string]string
	statedIn   map[string][]string // the file of each statement
	namedIn    map[string]string   // one of the files with a string that names the rule
}

func readRules(packages []*pkg) ruleBook {
	book := ruleBook{statements: map[string]string{}, statedIn: map[string][]string{}, namedIn: map[string]string{}}
	for _, p := range packages {
		for _, f := range p.files {
			if ast.IsGenerated(f.tree) {
				continue // aliases repeat the comments of their targets
			}
			place := path.Join(p.path(), f.name)
			for _, comment := range f.tree.Comments {
				book.addStatements(comment.Text(), place)
			}
			book.addNamedRules(f.tree, place)
		}
	}
	return book
}

// addStatements reads the statements of a comment. Each ends with its paragraph, its source or the next statement.
func (b ruleBook) addStatements(comment, place string) {
	afterStart := statementStart.Split(comment, -1)[1:]
	for i, start := range statementStart.FindAllStringSubmatch(comment, -1) {
		name := strings.Trim(start[1], `"`)
		paragraph, _, _ := strings.Cut(afterStart[i], "\n\n")
		statement, _, _ := strings.Cut(paragraph, "\nSource:")
		b.statements[name] = strings.Join(strings.Fields(statement), " ")
		b.statedIn[name] = append(b.statedIn[name], place)
	}
}

// addNamedRules looks at all strings, because a number reaches its refusal through constants, tables and parameters.
func (b ruleBook) addNamedRules(tree *ast.File, place string) {
	for node := range ast.Preorder(tree) {
		literal, ok := node.(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING {
			continue
		}
		for _, match := range ruleInLiteral.FindAllStringSubmatch(literal.Value, -1) {
			b.namedIn[cmp.Or(match[1], match[2])] = place
		}
	}
}

// rowOf returns the row of ruleTables that shows a rule.
func rowOf(name string) string {
	if ruleNumber.MatchString(name) {
		return name[:1]
	}
	return name
}

// faults returns the rules that have no statement or several, and the differences from the rows of the tables.
func (b ruleBook) faults(rows []string) (faults []string) {
	for name, place := range b.namedIn {
		if b.statements[name] == "" {
			faults = append(faults, fmt.Sprintf("%s names rule %s, which no comment states", place, name))
		}
	}
	for name, places := range b.statedIn {
		if len(places) > 1 {
			faults = append(faults, fmt.Sprintf("rule %s is stated more than once: %v", name, places))
		}
		if !slices.Contains(rows, rowOf(name)) {
			faults = append(faults, fmt.Sprintf("%s states rule %s, which ruleTables lacks", places[0], name))
		}
	}
	for _, row := range rows {
		if len(b.rulesOf(row)) == 0 {
			faults = append(faults, fmt.Sprintf("no comment states a rule for the row %q of ruleTables", row))
		}
	}
	slices.Sort(faults)
	return faults
}

// rulesOf returns the rules that a row of ruleTables stands for, R9 before R10.
func (b ruleBook) rulesOf(row string) (names []string) {
	for name := range b.statements {
		if rowOf(name) == row {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(x, y string) int { return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y)) })
	return names
}

func (b ruleBook) table(rows []string) string {
	lines := []string{"| Rule | Content |\n|---|---|\n"}
	for _, row := range rows {
		for _, name := range b.rulesOf(row) {
			lines = append(lines, fmt.Sprintf("| %s | %s |\n", name, strings.ReplaceAll(b.statements[name], "|", `\|`)))
		}
	}
	return strings.Join(lines, "")
}

// The page of the rules shows the statements in the comments. docs/develop/rules-in-the-code.md has their form.
func TestRulesPage(t *testing.T) {
	book := readRules(load(t))
	for _, fault := range book.faults(slices.Concat(slices.Collect(maps.Values(ruleTables))...)) {
		t.Error(fault)
	}
	if t.Failed() {
		return
	}
	for name, rows := range ruleTables {
		manual.Generated(t, "docs/reference/rules.md", name, book.table(rows), *update)
	}
}

func exampleRules(t *testing.T, declarations string) ruleBook {
	t.Helper()
	return readRules([]*pkg{{files: []file{example(t, declarations)}}})
}

func TestTableOfRulesShowsOnlyStatements(t *testing.T) {
	book := exampleRules(t, `
// f decides.
//
// Rule R10: One
// | two.
// Source: SDK.
//
// Rule R9: Three.
// Rule "A title": Four.
//
// A rare exception.
func f() {}`)
	want := "| Rule | Content |\n|---|---|\n| R9 | Three. |\n| R10 | One \\| two. |\n| A title | Four. |\n"
	if got := book.table([]string{"R", "A title"}); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestRuleChecksCanFail(t *testing.T) {
	const stated = "// Rule R1: Stated.\nfunc f() {}\n"
	for source, want := range map[string]string{
		stated + `const rule = "R2"`:                  "names rule R2",
		stated + `const text = "refused (rule Z1)"`:   "names rule Z1",
		stated + "// Rule R1: Again.\nfunc g() {}":    "more than once",
		stated + "// Rule \"New\": New.\nfunc g() {}": "ruleTables lacks",
		"func f() {}": "no comment states a rule for the row",
	} {
		faults := exampleRules(t, source).faults([]string{"R"})
		if len(faults) != 1 || !strings.Contains(faults[0], want) {
			t.Errorf("%q has the faults %q, want one with %q", source, faults, want)
		}
	}
}
