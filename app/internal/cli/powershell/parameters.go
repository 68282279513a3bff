package powershell

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/app/internal/cli/verbs"
)

// role says what the runtime does with a parameter.
type role string

const (
	roleField    role = "field"    // sends it as the option of the command is sent
	roleArgument role = "argument" // it names the object
	rolePool     role = "pool"     // checks it against the names of Connect-Parley
	roleHandled  role = "handled"  // reads it by its name
	roleIgnored  role = "ignored"  // warns
	roleRefused  role = "refused"  // fails
)

// use describes a parameter that is no option of the command.
type use struct {
	role      role
	typ, help string
}

func handled(typ, help string) use { return use{roleHandled, typ, help} }
func ignored(typ, why string) use  { return use{roleIgnored, typ, why} }
func refused(typ, why string) use  { return use{roleRefused, typ, why} }

var poolName = use{rolePool, "string", "a name of the pool that Connect-Parley was given"}

// commonUses are for parameters of several cmdlets. They come before an option of the same name.
var commonUses = map[string]use{
	"PersistentChatPoolFqdn": poolName,
	"DBInstance":             poolName,

	"Instance": handled("psobject", "an object from the Get or New cmdlet; the Set cmdlet stores its properties"),
	"InMemory": handled("switch", "only return the object; the Set cmdlet stores it with -Instance"),
	"AsObject": handled("switch", "use display names in the place of addresses in the lists of people"),
	"PassThru": handled("switch", "return the result"),
	"Report":   handled("string", "write a summary into this file, as an HTML page"),

	"LocalStore":       ignored("switch", "every node answers from its own copy"),
	"DomainController": ignored("string", "the pool has its own copy of the directory"),
	"Tenant":           refused("guid", "parley has no tenants"),
}

// force is the use of -Force if the command does not send it.
var force = handled("switch", "do not ask for confirmation, and accept less compliance coverage")

// limit has the pattern of the values that the server acts on. The server stores other values with a warning, which a
// script would overlook, so the cmdlet refuses them.
type limit struct{ Pattern, Why string }

var limits = map[string]*limit{
	"CustomConfiguration": {`^$`, "parley applies no XSLT stylesheet; `parley feed set` has templates"},
	"AdapterType": {`^$|^(lyncxml|[^,]*xmladapter)(,|$)`,
		"parley runs no .NET adapter, and has only Microsoft's XML format here; `parley feed set` has others"},
}

// helps has the help texts of parameters whose option's text fits only the command line.
var helps = map[string]string{
	"StartDate":           "only messages posted at this local time or later",
	"EndDate":             "only messages posted until this local time; a text without a time includes that day",
	"Disabled":            "whether the room is disabled",
	"Privacy":             "who can join: Open is for all whom the category allows; Secret also hides the room",
	"PolicyName":          "the name of a policy without Tag:, or $null for none",
	"UserUri":             "only messages by these authors",
	"RunInterval":         "time between two deliveries to the directory, 1 minute to 30 days",
	"AdapterType":         "lyncxml, or the .NET type name of Microsoft's XML adapter",
	"CustomConfiguration": "must be empty: parley applies no XSLT stylesheet",
}

// parameter is a parameter of a cmdlet. The exported fields are for the runtime.
type parameter struct {
	Role     role
	Key      string `json:",omitempty"` // in the request
	Kind     string `json:",omitempty"` // see ConvertTo-Field
	Query    bool   `json:",omitempty"`
	Inverse  bool   `json:",omitempty"`
	Selects  bool   `json:",omitempty"` // it must not be empty, because that would select everything
	RefersTo string `json:",omitempty"` // the type of object that it names
	Default  string `json:",omitempty"` // for -InMemory
	Why      string `json:",omitempty"` // it is ignored or refused
	Limit    *limit `json:",omitempty"`

	name, typ, help string
	values          []string
	required        bool
}

// kinds has, for a kind of option, the type of the parameter and the runtime's word.
var kinds = map[verbs.Kind]struct{ typ, kind string }{
	verbs.Text: {"string", "text"}, verbs.Names: {"string", "text"}, verbs.Words: {"string[]", "texts"},
	verbs.Flag: {"bool", "bool"}, verbs.Switch: {"switch", "bool"}, verbs.Number: {"long", "number"},
	verbs.List: {"object", "list"}, verbs.Time: {"object", "time"},
}

// parameterOf maps a parameter of a cmdlet to the command.
func parameterOf(c *Cmdlet, verb *verbs.Verb, name string) (parameter, error) {
	p := parameter{name: name, required: has(c.required, name)}
	special := cmp.Or(c.uses[name], commonUses[name])
	option := slices.IndexFunc(verb.Options, func(o verbs.Option) bool {
		return o.Name == kebab(name) || o.Also == kebab(name)
	})
	switch {
	case c.lacks != "":
		special = refused("object", "the cmdlet is not supported")
		if name == "Force" {
			special.typ = "switch"
		}
	case special.role != "":
	case verb.ArgFlag == kebab(name):
		special = use{roleArgument, "string", argumentHelp(verb)}
		p.required = verb.Arg != verbs.OneOrAll && verb.ArgElse == ""
	case option >= 0:
		return p.withOption(verb, &verb.Options[option])
	case name == "Force":
		special = force
	default:
		return p, fmt.Errorf("%s -%s has no mapping: parley %s has no option --%s",
			c.Name, name, c.Command, kebab(name))
	}
	p.Role, p.typ, p.help = special.role, special.typ, special.help
	p.required = p.required || name == "Instance"
	p.Selects = p.typ == "string" && p.Role != roleIgnored && p.Role != roleRefused
	switch p.Role {
	case roleIgnored:
		p.Why, p.help = special.help, "has no effect, and warns: "+special.help
	case roleRefused:
		p.Why, p.help = special.help, "is an error: "+special.help
	default:
	}
	return p, nil
}

// withOption returns the parameter that sends an option.
func (p parameter) withOption(verb *verbs.Verb, o *verbs.Option) (parameter, error) {
	kind, known := kinds[o.Kind]
	if !known {
		return p, fmt.Errorf("-%s: the runtime cannot send parley %s --%s", p.name, verb.Words, o.Name)
	}
	p.Role, p.Key, p.Kind, p.Query, p.Inverse = roleField, o.Key(), kind.kind, o.Query, o.Inverse
	p.typ, p.values, p.Limit = kind.typ, o.Values, limits[p.name]
	p.help, p.required = cmp.Or(helps[p.name], o.Help), p.required || o.Required
	p.Selects = (!verb.Changes() || verb.Removes()) && !strings.Contains(o.Help, `""`)
	if _, isType := objectTypes[o.Name]; isType {
		p.RefersTo = o.Name
	}
	switch {
	case p.name == "EndDate":
		p.Kind = "end"
	case p.name == "ResultSize":
		p.typ, p.Kind = "string", "size"
	case o.Values != nil:
		p.Kind = "word"
	case o.Value == "DURATION":
		p.typ, p.Kind = "timespan", "span"
	case o.Kind == verbs.List:
		p.help = "the " + p.help + ": @{Add=...}, @{Remove=...}, or a whole list"
	case p.name == "Filter" && verb.Words == "room get":
		p.help = "only rooms with this text in their name, or that pass one comparison, such as {Name -like 'Sales*'}"
	}
	if verb.Arg == verbs.Fresh && p.Kind != "text" {
		p.Default = o.Default
	}
	return p, nil
}

func argumentHelp(verb *verbs.Verb) string {
	switch kind := objectTypes[typeOf(verb)]; {
	case kind.Naming == byScope:
		return "global, site:NAME or service:PersistentChatServer:POOL; for a policy also the name of one for users"
	case kind.Naming == byAddress:
		return "the SIP address"
	case verb.Arg == verbs.Fresh:
		return "the name"
	}
	return `NAME, or POOL\NAME`
}

// has reports whether a list of parameters contains one.
func has(list, name string) bool { return slices.Contains(strings.Fields(list), name) }

var startOfWord = regexp.MustCompile(`([a-z0-9])([A-Z])`)

// kebab returns the option for a parameter: chat-content-exceeds-mb for ChatContentExceedsMB.
func kebab(name string) string { return strings.ToLower(startOfWord.ReplaceAllString(name, "$1-$2")) }
