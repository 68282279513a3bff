package archives

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/app/internal/syslog"
	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/external"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/internal/admin/adminapi"
)

// builtIn are the adapters that every program has.
var builtIn = []compliance.Kind{
	lyncxml.Kind, jsonl.Kind, csv.Kind, eml.Kind, eml.SMTPKind, actiance.Kind, external.Kind, syslog.Kind,
}

// adapterName has no capitals, because the admin API turns the adapter of a feed into lower case.
var adapterName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,63}$`)

// CheckAdded checks the adapters that a program adds to the built-in ones.
func CheckAdded(added []compliance.Kind) error {
	for i, kind := range added {
		switch {
		case !adapterName.MatchString(kind.Name):
			return fmt.Errorf("the name %q is not valid; use 1 to 64 lower-case letters, digits and hyphens, "+
				"and begin with a letter", kind.Name)
		case findKind(builtIn, kind.Name) != nil:
			return fmt.Errorf("the name %q belongs to a built-in adapter", kind.Name)
		case findKind(added[:i], kind.Name) != nil:
			return fmt.Errorf("two adapters have the name %q", kind.Name)
		case kind.New == nil:
			return fmt.Errorf("the adapter %q lacks the function New", kind.Name)
		}
	}
	return nil
}

// findKind returns the adapter with a name, or nil.
func findKind(kinds []compliance.Kind, name string) *compliance.Kind {
	for i := range kinds {
		if kinds[i].Name == name {
			return &kinds[i]
		}
	}
	return nil
}

// kind returns this node's adapter with a name, or nil.
func (a *Archives) kind(name string) *compliance.Kind {
	return findKind(slices.Concat(builtIn, a.Added), name)
}

// Adapters lists the adapters of this node, sorted by name.
func (a *Archives) Adapters() []adminapi.FeedAdapter {
	var list []adminapi.FeedAdapter
	for i, kind := range slices.Concat(builtIn, a.Added) {
		files := slices.Contains(kind.Targets, "dir")
		list = append(list, adminapi.FeedAdapter{Name: kind.Name, BuiltIn: i < len(builtIn), Files: files})
	}
	slices.SortFunc(list, func(x, y adminapi.FeedAdapter) int { return strings.Compare(x.Name, y.Name) })
	return list
}

func (a *Archives) adapterNames() string {
	var names []string
	for _, adapter := range a.Adapters() {
		names = append(names, adapter.Name)
	}
	return strings.Join(names, ", ")
}

// lacksAdapter returns the error for the adapter of an existing feed. The node that has accepted the feed had it.
func (a *Archives) lacksAdapter(name string) error {
	return fmt.Errorf("the program of node %s has no adapter %q; install the same build of parley on all nodes",
		a.Pool.Node(), name)
}
