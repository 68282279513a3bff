// Package verbs defines the table of verbs: the subcommands with which administrators manage rooms, accounts and other
// objects (for example `parley room new`). For each verb the table lists the options and the request to the admin API.
// The command line, its help and completion, the manual pages and docs/reference/commands.md are generated from the
// table. The package contains only data; package cli sends the requests.
package verbs

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"parley/projections/chat/roles"
)

// Kind is the kind of value that an option has.
type Kind int

// The kinds.
const (
	Text         Kind = iota
	Words             // several texts, separated by commas or in repeated options
	Flag              // true or false; without a value it is true
	Switch            // an option without a value
	Number            // a number from Min to Max
	List              // a list that can be changed with --X-add, --X-remove and --X-set
	Time              // RFC 3339, or a date with or without a time, in UTC
	End               // the same, but a date without a time is the end of that day
	Password          // --X and --X-file
	Certificates      // a file, whose certificates are sent in PEM
	Names             // a query parameter with several names, which may have commas; the node splits lists
	Numbers           // several of Number; see Option.Fields
	FileContent       // a file, whose bytes are sent in base64
)

// Count stands in a question for the number of messages that a preview of the request finds, such as "3 messages".
const Count = "{count}"

// ForceHelp is the help of --force.
const ForceHelp = "ask no question, and accept a shorter retention or less compliance coverage"

// AfterWarnings begins a question before which the warnings of a preview are shown.
const AfterWarnings = "{warnings}"

// Option is an option of a verb.
type Option struct {
	Name     string // in kebab case; an option that several commands have has the same name in all
	Also     string // another name that is accepted: Microsoft's, an earlier one, or that of a related command
	Kind     Kind
	Value    string // placeholder for the value; for a List, what its items are
	Help     string
	Field    string   // name in the request, if it is not Name in snake case
	Default  string   // Microsoft's default, for the help
	Values   []string // the only accepted values, in upper or lower case
	Min, Max uint64   // limits of a Number; Max 0: no known limit. A List with Min 1 cannot be empty
	Required bool
	Days     bool // a Number of days, which may be written as a duration such as 7y
	Query    bool // it is a query parameter of the request, not a field of the body
	Inverse  bool // a Switch or Flag that sends the opposite
	Prompt   bool // a Password that is asked for on a terminal if it is not given
	Both     bool // an option of get that is also allowed if one object is named
	Slow     bool // it may have to read all messages
	Repeated bool // a Text that may be given several times; its values are joined with commas
	Split    bool // lists of Names are split here, because the node takes each value for one name

	// Columns replace those of the verb if the option is given.
	Columns []Column

	// Synonyms maps further accepted words to one of Values.
	Synonyms map[string]string

	// Fields is the name in a body for several Numbers. A single number is sent under Key.
	Fields string

	Question, Done string // in place of the verb's, if the option makes it do something else; a Number has its question unless it is 0
}

// Key returns the option's name in the request.
func (o *Option) Key() string {
	if o.Field != "" {
		return o.Field
	}
	return strings.ReplaceAll(o.Name, "-", "_")
}

// only returns the option as a filter of a list, whose values add up.
func (o Option) only(which string) Option {
	o.Kind, o.Help = Names, "only "+which
	return o
}

// Flags returns the option's names on the command line.
func (o *Option) Flags() []string {
	switch o.Kind {
	case List:
		return []string{o.Name + "-add", o.Name + "-remove", o.Name + "-set"}
	case Password:
		return []string{o.Name, o.Name + "-file"}
	}
	return []string{o.Name}
}

// Argument says what argument a verb has.
type Argument int

// The kinds of arguments.
const (
	Nothing  Argument = iota
	One               // an existing object
	OneOrAll          // an existing object, or without an argument all of them
	Fresh             // the name of a new object
	Several           // one or more objects
)

// Verb is one command for a kind of object, such as "room new".
type Verb struct {
	Words   string // "room new"
	Arg     Argument
	ArgWord string // placeholder for the argument
	ArgFlag string // option that can replace the argument: identity, name
	ArgKey  string // field of the request for a Fresh or Several argument
	ArgElse string // object that a missing One means; empty: the argument is required
	ArgFind string // the ways to name an object, for the help

	ArgOr []string // options with which a Several argument may be left out

	Short string
	Long  string // long help

	Method, Path string // the route; {} stands for the argument
	Right        roles.Action

	Options  []Option
	OneOf    [][]string // of each group exactly one option must be given
	Columns  []Column   // columns of a list; none: objects are shown field by field
	Question string     // confirmation before data is lost; %s is the argument; see Count
	Lines    bool       // the answer is a stream of objects
	File     bool       // the answer is a file, which goes to the standard output. So it is with the option csv
	Slow     bool       // it may read a whole room before it answers
	Done     string     // message after success, with {field} of the answer; empty: the answer is shown
	Foreseen string     // the same for an answer to what_if that has no events

	All    [][]string // groups of fields that limit what an object applies to: if a whole group is empty, its columns show "all"
	Note   string     // follows an object, with {field}, if all the fields in NoteIf are empty
	NoteIf []string

	Fixed map[string]any // fields that the body always has
	AsRow bool           // a single object is shown with Columns too
}

// Empty reports whether all the fields of an answer are empty.
func Empty(answer map[string]json.RawMessage, fields []string) bool {
	return !slices.ContainsFunc(fields, func(f string) bool { return !slices.Contains([]string{"", `""`, "[]", "0", "null"}, string(answer[f])) })
}

// Changes reports whether the verb changes anything.
func (v *Verb) Changes() bool { return v.Method != http.MethodGet }

// Removes reports whether the verb removes, ends or overrules something, unlike those that show, create or set.
func (v *Verb) Removes() bool {
	return v.Method == http.MethodDelete || v.Method == http.MethodPost && v.Arg != Fresh
}

// Object returns the words before the last one: "admin token" for "admin token new".
func (v *Verb) Object() string {
	return v.Words[:strings.LastIndexByte(v.Words, ' ')]
}

// Name returns the last word.
func (v *Verb) Name() string { return v.Words[strings.LastIndexByte(v.Words, ' ')+1:] }

// Use returns the verb with its argument, for usage lines.
func (v *Verb) Use() string {
	switch {
	case v.Arg == Nothing:
		return v.Name()
	case v.Arg == OneOrAll || v.ArgElse != "":
		return v.Name() + " [" + v.ArgWord + "]"
	case len(v.ArgOr) > 0:
		return v.Name() + " [" + v.ArgWord + "...]"
	case v.Arg == Several:
		return v.Name() + " " + v.ArgWord + "..."
	}
	return v.Name() + " " + v.ArgWord
}

// Column is a column of a list. For a field that is itself a list it shows the number of items, or the items if the
// key ends with "[]".
type Column struct{ Head, Key string }

// object describes a kind of object, from which its four verbs are created.
type object struct {
	word, noun    string // "ou", "organisational unit"
	arg           string // placeholder
	find          string // the ways to name an object, for the help
	path          string // path in the API
	nameKey       string // field with the name of a new object
	nameFlag      string // option that can replace the argument of new
	read          roles.Action
	create        roles.Action // right for new, set and rm, unless the next fields are set
	change        roles.Action
	remove        roles.Action
	body          any      // what new and set send: a field without a row in fields, onNew or onSet gets an option from its tags
	fields        []Option // options of new and set
	onNew, onSet  []Option
	onGet         []Option
	makes, alters string // short help; empty: the verb does not exist
	shows, drops  string
	long          map[string]string // long help by verb
	question      string
	columns       []Column
	dropForce     string // help of --force, if rm sends it to the API
	setElse       string // object that set changes without an argument
	gone          string // Done of rm, if it is not the default text
}

// verbs returns the verbs of an object.
func (o object) verbs() []Verb {
	if o.find == "" {
		o.find = "global, site:NAME or pool:DOMAIN"
	}
	o.fields = concat(o.described(), o.fields)
	or := func(a, b roles.Action) roles.Action {
		if a != "" {
			return a
		}
		return b
	}
	var out []Verb
	add := func(v Verb) {
		v.Words = o.word + " " + v.Words
		v.Long, v.ArgFind = o.long[v.Name()], o.find
		out = append(out, v)
	}
	if o.makes != "" {
		add(Verb{Words: "new", Arg: Fresh, ArgWord: o.arg, ArgFlag: o.nameFlag, ArgKey: o.nameKey, Short: o.makes, Method: http.MethodPost, Path: o.path,
			Right: o.create, Options: concat(o.onNew, o.fields, []Option{poolOption})})
	}
	add(Verb{Words: "get", Arg: OneOrAll, ArgWord: o.arg, ArgFlag: "identity", Short: o.shows, Method: http.MethodGet, Path: o.path, Right: o.read,
		Options: concat(o.onGet, []Option{resultSize, skip, both(poolOption)}), Columns: o.columns})
	if o.alters != "" {
		add(Verb{Words: "set", Arg: One, ArgWord: o.arg, ArgFlag: "identity", ArgElse: o.setElse, Short: o.alters, Method: http.MethodPatch, Path: o.path + "/{}",
			Right: or(o.change, o.create), Options: concat(o.onSet, changes(o.fields), []Option{revision(o.noun)})})
	}
	if o.drops != "" {
		v := Verb{Words: "rm", Arg: One, ArgWord: o.arg, ArgFlag: "identity", Short: o.drops, Method: http.MethodDelete, Path: o.path + "/{}",
			Right: or(o.remove, o.create), Question: o.question, Done: o.noun + " {removed} is removed (event {offset})"}
		if o.gone != "" {
			v.Done = o.gone
		}
		if o.dropForce != "" {
			v.Options = []Option{{Name: "force", Kind: Switch, Query: true, Help: o.dropForce}}
		}
		add(v)
	}
	return out
}

// described returns options for the fields of the body that have no row. Their names and their help are those of the API.
func (o object) described() (out []Option) {
	if o.body == nil {
		return nil
	}
	has := map[string]bool{o.nameKey: true}
	for _, f := range concat(o.fields, o.onNew, o.onSet) {
		has[f.Key()] = true
	}
	kinds := map[reflect.Type]Option{reflect.TypeFor[*string](): {Kind: Text, Value: "TEXT"}, reflect.TypeFor[*bool](): {Kind: Flag},
		reflect.TypeFor[*uint64](): {Kind: Number, Value: "N"}}
	t := reflect.TypeOf(o.body)
	for i := range t.NumField() {
		f := t.Field(i)
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if p, ok := kinds[f.Type]; ok && !has[key] {
			p.Name, p.Help = strings.ReplaceAll(key, "_", "-"), f.Tag.Get("doc")
			out = append(out, p)
		}
	}
	return out
}

// changes returns the options of set for the fields of an object. A field without an option does not change, so they have
// no defaults.
func changes(fields []Option) []Option {
	out := slices.Clone(fields)
	for i := range out {
		out[i].Default = ""
	}
	return out
}

func concat(lists ...[]Option) (out []Option) {
	for _, l := range lists {
		out = append(out, l...)
	}
	return out
}

// both makes an option for lists also available for single objects.
func both(o Option) Option {
	o.Both = true
	return o
}
