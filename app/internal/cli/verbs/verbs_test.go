package verbs

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

type schema struct {
	Type       string
	Format     string
	Ref        string `yaml:"$ref"`
	Items      *schema
	AllOf      []schema `yaml:"allOf"`
	Properties map[string]*schema
	Enum       []string
}

// document has the parts of the API's description that the tests need.
type document struct {
	Paths map[string]map[string]struct {
		Right      string `yaml:"x-right"`
		Parameters []struct {
			Name   string
			In     string
			Schema schema
		}
		RequestBody struct {
			Content map[string]struct{ Schema schema }
		} `yaml:"requestBody"`
	}
	Components struct{ Schemas map[string]*schema }
}

func api(t *testing.T) *document {
	t.Helper()
	b, err := os.ReadFile("../../../../webfront/admin/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	d := new(document)
	if err := yaml.Unmarshal(b, d); err != nil {
		t.Fatal(err)
	}
	for path := range d.Paths {
		if strings.HasPrefix(path, "/bots/v1/") { // the bot API has no commands
			delete(d.Paths, path)
		}
	}
	return d
}

func (d *document) resolve(s schema) *schema {
	if s.Ref == "" && len(s.AllOf) == 1 {
		s = s.AllOf[0]
	}
	if s.Ref == "" {
		return &s
	}
	return d.Components.Schemas[s.Ref[strings.LastIndexByte(s.Ref, '/')+1:]]
}

var inPath = regexp.MustCompile(`\{\w+\}`)

// elsewhere are the routes that are not in the table, with the verbs that use them.
var elsewhere = map[string]string{
	"get /node/attempts": "none: nodes ask each other",

	"post /sip/trace":      "sip trace",
	"post /node/sip-trace": "none: nodes ask each other",

	"get /deletion":    "pool resume",
	"post /resume":     "pool resume",
	"post /backup/now": "backup now",

	"get /compliance-overview": "none: a page of the console",
	"get /review/queues":       "none: the console offers them",
	"get /names":               "all that print text",

	"get /openapi.json": "none: it describes the others", "get /findings": "doctor", "get /pulse": "none: plots of the console", "get /upkeep": "none: the console shows it",
	"get /backup":       "backup create",
	"get /backup/last":  "backup create",
	"get /openapi.yaml": "none: it describes the others", "get /node": "pool status; and nodes ask each other", "get /status": "pool status",
	"post /members": "pool add", "delete /members/{}": "pool remove", "post /members/{}/promote": "pool promote", "post /members/{}/demote": "pool demote", "post /leader": "pool transfer", "post /projections/{}/rebuild": "projection rebuild",
	"post /members/{}/drain": "pool drain", "delete /members/{}/drain": "pool drain --undo", "post /members/{}/restart": "pool restart", "post /members/{}/shed": "pool balance", "get /case": "case export",
	"get /feeds": "feed list", "get /projections": "projection list", "get /log/events": "log dump and tail", "get /log/verify": "log verify",
	"get /feeds/{}": "feed status", "put /feeds/{}": "feed set", "delete /feeds/{}": "feed rm", "post /feeds/{}/pause": "feed pause",
	"get /downloads/{}":     "none: commands check their own files",
	"post /feeds/{}/retire": "feed retire", "get /node/feeds/{}/files": "none: nodes ask each other",
	"post /feeds/{}/resume": "feed resume", "post /feeds/{}/release": "feed release", "post /feeds/{}/cut": "feed cut", "get /feeds/{}/replay": "feed replay", "get /node/feeds": "none: nodes ask each other",
	"get /feeds/{}/proof": "feed prove", "get /feeds/{}/texts": "feed prove", "get /log/records": "feed prove", "get /checkpoint": "log checkpoint", "get /log/state": "log state",
	"get /supervisions/{}/proof": "supervision prove",

	"get /walls/{}/proof": "wall prove", "get /case/zip": "case export", "get /case/count": "none: the console counts before it downloads",
	"get /feeds/{}/replay/zip": "feed replay, which writes a directory", "get /feeds/{}/proof/zip": "feed prove, which writes a directory",
	"get /node/adapters":   "none: the console offers them",
	"get /feeds/{}/stored": "feed prove", "get /node/feeds/{}/stock": "none: nodes ask each other",
	"get /feeds/{}/deliveries": "feed deliveries", "get /feeds/{}/bucket": "feed prove", "get /locked-buckets": "none: the console offers them",
	"get /node/keys": "none: nodes ask each other", "get /keys": "pool key list", "post /keys": "pool key rotate",
	"get /keys/secrets": "pool key secrets", "get /single-sign-on": "doctor", "post /self/tokens": "token new",
	"get /upgrade": "pool upgrade status", "post /upgrade/finish": "pool upgrade finish",
	"get /node/digest":  "none: nodes ask each other",
	"get /node/machine": "doctor", "get /machines": "doctor",
	"get /node/directories": "none: nodes ask each other", "post /directories/{}/sync": "directory sync",
	"get /node/guesses": "none: nodes ask each other",
	"get /data/export":  "data export", "post /data/import": "data import", "post /directory/import": "user, group and ou import", "post /admin-tokens": "admin token new",
	"post /invitations":    "user invite",
	"post /users/{}/erase": "user erase",
}

// Every verb uses a route of the API with the same right, and its options are parameters and fields of that route
// with the same types. Every route, parameter and field has a verb.
func TestVerbsAreTheAPI(t *testing.T) {
	d := api(t)
	type use struct{ params, fields map[string]bool }
	used := map[string]*use{}
	routeOf := map[string]string{} // path without names: method and path of the description
	for path, methods := range d.Paths {
		for m := range methods {
			routeOf[m+" "+inPath.ReplaceAllString(path, "{}")] = path
		}
	}
	check := func(v *Verb, route string) {
		path, ok := routeOf[route]
		if !ok {
			t.Errorf("%s: there is no route %s", v.Words, route)
			return
		}
		method, _, _ := strings.Cut(route, " ")
		op := d.Paths[path][method]
		if op.Right != string(v.Right) {
			t.Errorf("%s: right %q, the API says %q", v.Words, v.Right, op.Right)
		}
		u := used[route]
		if u == nil {
			u = &use{map[string]bool{}, map[string]bool{}}
			used[route] = u
		}
		body := &schema{}
		if c, ok := op.RequestBody.Content["application/json"]; ok {
			body = d.resolve(c.Schema)
		}
		field := func(name string) *schema {
			u.fields[name] = true
			if body.Properties[name] == nil {
				t.Errorf("%s: the body of %s has no field %q", v.Words, route, name)
				return &schema{}
			}
			return d.resolve(*body.Properties[name])
		}
		if v.ArgKey != "" && v.Changes() {
			field(v.ArgKey)
		} else if v.ArgKey != "" {
			u.params[v.ArgKey] = true
		}
		for i := range v.Options {
			o := &v.Options[i]
			if strings.HasSuffix(route, "/{}") && v.Arg == OneOrAll && !o.Both {
				continue // it is only for lists
			}
			var s *schema
			if o.Query {
				for _, p := range op.Parameters {
					if p.In == "query" && p.Name == o.Key() {
						s = &p.Schema
					}
				}
				if s == nil {
					t.Errorf("%s --%s: %s has no parameter %q", v.Words, o.Name, route, o.Key())
					continue
				}
				u.params[o.Key()] = true
			} else {
				s = field(o.Key())
				if o.Kind == Numbers {
					s = field(o.Fields)
				}
			}
			want := map[Kind]string{Text: "string", Words: "array", Flag: "boolean", Switch: "boolean",
				Number: "integer", List: "object", Time: "string", End: "string", Password: "string",
				Certificates: "string", Names: "array", Numbers: "array", FileContent: "string"}[o.Kind]
			if s.Type != want || o.Kind == List && s.Properties["remove"] == nil {
				t.Errorf("%s --%s: takes %s, %s has %s", v.Words, o.Name, want, route, s.Type)
			}
			if o.Kind == Names && s.Items != nil {
				s = s.Items
			}
			if s.Enum != nil && !slices.Equal(s.Enum, o.Values) {
				t.Errorf("%s --%s: one of %v, %s has %v", v.Words, o.Name, o.Values, route, s.Enum)
			}
		}
	}
	for _, v := range All() {
		route := strings.ToLower(v.Method) + " " + v.Path
		check(&v, route)
		if _, ok := routeOf[route+"/{}"]; ok && v.Arg == OneOrAll {
			check(&v, route+"/{}")
		}
	}
	for route, path := range routeOf {
		method, _, _ := strings.Cut(route, " ")
		u := used[route]
		if (u == nil) != (elsewhere[route] != "") {
			t.Errorf("%s: used by a verb of the table: %v; elsewhere: %q", route, u != nil, elsewhere[route])
		}
		if u == nil {
			continue
		}
		for _, p := range d.Paths[path][method].Parameters {
			if p.In == "query" && p.Name != "what_if" && p.Name != "force" && !u.params[p.Name] {
				t.Errorf("%s: no verb gives the parameter %s", route, p.Name)
			}
		}
		if c, ok := d.Paths[path][method].RequestBody.Content["application/json"]; ok {
			for name := range d.resolve(c.Schema).Properties {
				if u.fields[name+"_file"] { // the command line sends the same as a file
					continue
				}
				// A new object has no revision and no new address, and only an invitation makes a guest. An object with
				// an identity keeps it.
				unused := map[string][]string{
					"post": {"revision", "address", "guest_until"}, "patch": {"identity", "user"},
				}
				if !u.fields[name] && !slices.Contains(unused[method], name) {
					t.Errorf("%s: no verb gives the field %s", route, name)
				}
			}
		}
	}
	for route := range elsewhere {
		if _, ok := routeOf[route]; !ok {
			t.Errorf("elsewhere: there is no route %s", route)
		}
	}
}

// The table is consistent.
func TestTable(t *testing.T) {
	name := regexp.MustCompile(`^[a-z]+(-[a-z]+)*$`)
	groups := map[string]bool{"pool": true}
	for _, g := range Groups() {
		groups[g.Words] = true
	}
	seen := map[string]bool{}
	for _, v := range All() {
		if seen[v.Words] || v.Short == "" || strings.HasSuffix(v.Short, ".") {
			t.Errorf("%s: it is in the table twice or has no short help", v.Words)
		}
		seen[v.Words] = true
		if strings.Contains(v.Words, " ") && !groups[v.Object()] {
			t.Errorf("%s: belongs to no group", v.Words)
		}
		asking := []string{"rm", "clear", "clear-profile", "erase-search", "purge", "sign-out-all", "hide", "hold",
			"release"}
		if slices.Contains(asking, v.Name()) != (v.Question != "") {
			t.Errorf("%s: asks %q", v.Words, v.Question)
		}
		if strings.Contains(v.Path, "{}") && v.Arg != One {
			t.Errorf("%s: the path has an argument, the verb has none", v.Words)
		}
		flags := map[string]bool{v.ArgFlag: true, "what-if": true, "request-id": true, "json": true}
		for _, o := range v.Options {
			for _, f := range o.Flags() {
				if flags[f] || !name.MatchString(f) {
					t.Errorf("%s --%s: twice, or not a word", v.Words, f)
				}
				flags[f] = true
			}
			if o.Help == "" && o.Name != "force" || o.Kind == List && o.Value == "" || o.Kind == Text && o.Value == "" {
				t.Errorf("%s --%s: no help", v.Words, o.Name)
			}
			if v.Name() == "set" && o.Default != "" {
				t.Errorf("%s --%s: without the option the field does not become %s, it stays as it is", v.Words, o.Name, o.Default)
			}
		}
		for _, g := range v.OneOf {
			for _, f := range g {
				if !flags[f] {
					t.Errorf("%s: no option --%s", v.Words, f)
				}
			}
		}
	}
}
