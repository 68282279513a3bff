package admin_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/testutil/openapi"
	"parley/projections/chat/roles"
	"parley/webfront/admin"
)

var update = flag.Bool("update", false, "write openapi.yaml again")

const description = `Administration of a pool, on every node's HTTPS port. The parley command line uses nothing else. Any node takes any
request. Lists are JSON arrays; errors are problem details (RFC 9457) with a code, and where they apply the rule that was
broken and the principal that it is about.

A change that is sent again with the same Idempotency-Key takes effect once, on any node, for at least 24 hours.
what_if=true answers what a change would write, and writes nothing. A change is answered when every node that lives shows
it; nodes that did not in time are named in the header Parley-Unconfirmed, and follow when they can.

The header Parley-Warning has a warning for people, and Parley-More says that a list goes on. After a search for words,
Parley-Unsearched-Files counts the files that were not wholly searched, with a plus sign if there may be more. With
file_contents=true, Parley-File-Outcomes counts the files by the outcome of their reading, as in read=5&scan=2.

Proxies refuse or rewrite some names in a path, such as those with a slash. On every route you may write "-" in the
place of a name, and give the name in the parameter in_path: /holds/-?in_path=2026%2F14.

x-right is what a caller must be allowed to do, and x-roles who is. Routes with x-recorded write an event that says who
read what, before anything is read.

With what_if=true, the status is 200. Unless the answer's schema has the field what_if, the answer then has the
fields of the schema WhatIf instead.

An answer of type application/x-ndjson is a stream with one JSON object per line. The items of its contentSchema are the
lines with results. Other lines report progress, and after a failure the last line is {"problem": ...}.

The operations with the tag "Bot API" are for bots, and take a bot's token. Their paths begin at the root of the
server, not at /api/v1.
`

// botAPIFile is written by a test of package browser, which knows the routes and types of the bot API.
const botAPIFile = "../browser/testdata/botapi.yaml"

func newSchemas() *openapi.Schemas {
	s := &openapi.Schemas{Name: func(t reflect.Type) string {
		if t.PkgPath() == "parley/internal/front/siptrace" { // its names say nothing without the package
			return "SIPTrace" + t.Name()
		}
		return t.Name()
	}}
	s.Special = func(t reflect.Type) openapi.Object {
		if t != reflect.TypeFor[objects.Who]() {
			return nil
		}
		asObject := s.Of(reflect.TypeFor[objects.WhoObject]())
		return openapi.Object{"oneOf": []any{openapi.Object{"type": "string"}, asObject}}
	}
	return s
}

// botAPI is the bot API's part of the document.
type botAPI struct {
	Paths   map[string]map[string]any
	Schemas map[string]any
}

func readBotAPI(t *testing.T) (bots botAPI) {
	text, err := os.ReadFile(botAPIFile)
	if err := errors.Join(err, yaml.Unmarshal(text, &bots)); err != nil {
		t.Fatal(err)
	}
	return bots
}

var pathParam = regexp.MustCompile(`\{(\w+)\}`)

// answerOf describes the body of a route's successful answer.
func answerOf(s *openapi.Schemas, r admin.Route) openapi.Object {
	switch {
	case r.Lines:
		return s.Content(openapi.Lines, r.Out)
	case r.File:
		return s.Content(openapi.File, nil)
	case r.Zip:
		return s.Content("application/zip", nil)
	case r.Path == "/openapi.yaml":
		return s.Content("application/yaml", nil)
	case r.Foreseen != nil:
		either := s.Either(reflect.TypeOf(r.Out), reflect.TypeOf(r.Foreseen))
		return openapi.Object{"application/json": openapi.Object{"schema": either}}
	}
	content := s.Content("application/json", r.Out)
	for _, p := range r.Params {
		switch p.Name {
		case adminapi.KeepAliveParam:
			maps.Copy(content, s.Content(openapi.Lines, r.Out))
		case "csv":
			maps.Copy(content, s.Content("text/csv", nil))
		}
	}
	return content
}

func hasPreview(r admin.Route) bool {
	return slices.ContainsFunc(r.Params, func(p objects.Param) bool { return p.Name == "what_if" })
}

// document generates the API description from the table of routes.
func document(routes []admin.Route, bots botAPI) map[string]any {
	s := newSchemas()
	content := s.Content
	problem := map[string]any{"description": "refused or failed; 503 means try again",
		"content": content("application/problem+json", adminapi.Problem{})}
	paths := map[string]map[string]any{}
	for _, r := range routes {
		op := map[string]any{"summary": r.Summary, "operationId": openapi.OperationID(r.Method, r.Path),
			"tags": []string{openapi.Tag(r.Path)}}
		if r.Right != "" {
			var who []string
			for _, role := range roles.For(r.Right) {
				who = append(who, string(role))
			}
			op["x-right"], op["x-roles"] = string(r.Right), who
		}
		if r.Recorded {
			op["x-recorded"] = true
		}
		if r.Nodes {
			op["x-nodes"] = "other nodes may ask with their certificate"
		}
		params := openapi.PathParameters(r.Path)
		for _, p := range r.Params {
			schema := map[string]any{"type": "string"}
			switch {
			case p.Kind == "date-time":
				schema["format"] = p.Kind
			case p.Kind == "integer":
				schema = openapi.Integer()
			case p.Kind != "":
				schema["type"] = p.Kind
			}
			if p.Values != nil {
				schema["enum"] = p.Values
			}
			if p.Default != nil {
				schema[openapi.Default] = p.Default
			}
			if p.Many {
				schema = map[string]any{"type": "array", "items": schema}
			}
			q := map[string]any{"name": p.Name, "in": "query", "schema": schema}
			if p.Doc != "" {
				q["description"] = p.Doc
			}
			params = append(params, q)
		}
		if r.Method != "GET" && r.Only == "" {
			params = append(params, map[string]any{"$ref": "#/components/parameters/IdempotencyKey"})
		}
		if params != nil {
			op["parameters"] = params
		}
		if r.In != nil {
			op["requestBody"] = map[string]any{"required": true, "content": content("application/json", r.In)}
		}
		if r.Upload {
			op["requestBody"] = map[string]any{"required": true, "content": content(openapi.Lines, nil)}
		}
		done := map[string]any{"description": "done", "content": answerOf(s, r)}
		if r.Lines {
			done["description"] = "one JSON object per line"
		}
		responses := map[string]any{fmt.Sprint(r.Status): done, "default": map[string]any{"$ref": "#/components/responses/Problem"}}
		if hasPreview(r) && r.Status != http.StatusOK { // a client in C# fails unless both statuses have one type
			responses["200"] = map[string]any{"description": "with what_if", "content": done["content"]}
		}
		op["responses"] = responses
		if paths[r.Path] == nil {
			paths[r.Path] = map[string]any{}
		}
		paths[r.Path][strings.ToLower(r.Method)] = op
	}
	s.Of(reflect.TypeFor[adminapi.WhatIf]()) // only the description refers to it
	maps.Copy(paths, bots.Paths)
	maps.Copy(s.All, bots.Schemas)
	return map[string]any{
		"openapi":  "3.1.0",
		"info":     map[string]any{"title": "parley admin API", "version": "1", "description": description},
		"servers":  []any{map[string]any{"url": adminapi.Prefix}},
		"security": []any{map[string]any{"token": []any{}}},
		"paths":    paths,
		"components": map[string]any{
			"securitySchemes": map[string]any{
				"token":    map[string]any{"type": "http", "scheme": "bearer"},
				"botToken": map[string]any{"type": "http", "scheme": "bearer"},
				"password": map[string]any{"type": "http", "scheme": "basic"},
			},
			"parameters": map[string]any{"IdempotencyKey": map[string]any{"name": adminapi.KeyHeader, "in": "header",
				"description": "identifies the request, at most 255 bytes: a request that is sent again with the same key takes effect only once; another request with that key is refused with 409", "schema": map[string]any{"type": "string", "maxLength": 255}}},
			"responses": map[string]any{"Problem": problem},
			"schemas":   s.All,
		},
	}
}

// openapi.yaml agrees with the code.
func TestDescriptionIsCurrent(t *testing.T) {
	want, err := openapi.YAML(document(admin.Routes(newFixture(t).api), readBotAPI(t)))
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile("openapi.yaml", want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(have, want) {
		t.Error("openapi.yaml is not what the routes come to; run make update")
	}
}

// These are the rules of OpenAPI that the generator could break. `make peers STEP=openapi` runs real validators.
func TestDescriptionIsValid(t *testing.T) {
	text, err := os.ReadFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var described struct {
		Paths map[string]map[string]struct {
			ID string `yaml:"operationId"`
		}
		Components map[string]map[string]any
	}
	if err := yaml.Unmarshal(text, &described); err != nil {
		t.Fatal(err)
	}
	ids := map[string]bool{"": true}
	for path, operations := range described.Paths {
		for method, operation := range operations {
			if ids[operation.ID] {
				t.Errorf("%s %s: the id %q is empty or taken", method, path, operation.ID)
			}
			ids[operation.ID] = true
		}
	}
	validName := regexp.MustCompile(`^[\w.-]+$`)
	for _, ref := range regexp.MustCompile(`#/components/(\w+)/(.*)'`).FindAllStringSubmatch(string(text), -1) {
		if !validName.MatchString(ref[2]) || described.Components[ref[1]][ref[2]] == nil {
			t.Errorf("%s has no valid target", ref[0])
		}
	}
}

// Generators need the width of each integer, a tag for each operation, and must not parse a stream as one value.
func TestDescriptionSuitsGenerators(t *testing.T) {
	text, err := os.ReadFile("openapi.yaml")
	var described openapi.Object
	if err := errors.Join(err, yaml.Unmarshal(text, &described)); err != nil {
		t.Fatal(err)
	}
	var check func(place string, value any)
	check = func(place string, value any) {
		list, _ := value.([]any)
		for _, item := range list {
			check(place, item)
		}
		object, _ := value.(openapi.Object)
		for name, field := range object {
			check(place+" "+name, field)
		}
		schema, _ := object["schema"].(openapi.Object)
		_, mediaType, _ := strings.Cut(place, " content ")
		isStream := mediaType != "" && !strings.Contains(mediaType, " ") && strings.Contains(mediaType, "/") &&
			mediaType != "application/json" && mediaType != "application/problem+json"
		switch {
		case object["type"] == "integer" && object["format"] != "int64":
			t.Errorf("%s: an integer without the format int64", place)
		case object["operationId"] != nil && object["tags"] == nil:
			t.Errorf("%s: an operation without a tag", place)
		case isStream && schema["format"] != "binary":
			t.Errorf("%s: a stream without the format binary", place)
		}
	}
	check("", described)
}

// A generated client reads the answer to what_if into the type of the usual answer, so no field may differ in its type.
func TestPreviewsFitTheUsualAnswers(t *testing.T) {
	s := newSchemas()
	typesOfFields := func(of any) map[string]any {
		ref, _ := s.Of(reflect.TypeOf(of))["$ref"].(string)
		if ref == "" {
			return nil
		}
		types := map[string]any{}
		for name, field := range s.All[path.Base(ref)].(openapi.Object)["properties"].(openapi.Object) {
			delete(field.(openapi.Object), "description")
			types[name] = field
		}
		return types
	}
	preview := typesOfFields(adminapi.WhatIf{})
	for _, r := range admin.Routes(newFixture(t).api) {
		if !hasPreview(r) || r.Lines || r.Foreseen != nil || r.Path == "/keys" { // its released answer is a list
			continue
		}
		usual := typesOfFields(r.Out)
		if usual == nil {
			t.Errorf("%s %s: the answer is no object", r.Method, r.Path)
		}
		for name, schema := range usual {
			if usual["what_if"] == nil && preview[name] != nil && !reflect.DeepEqual(schema, preview[name]) {
				t.Errorf("%s %s: %s is %v, but %v with what_if", r.Method, r.Path, name, schema, preview[name])
			}
		}
	}
}

// Names are in lower snake case, bodies are read strictly, and each route has a description.
func TestRoutesAreDescribed(t *testing.T) {
	name := regexp.MustCompile(`^[a-z][a-z0-9]*(_[a-z0-9]+)*$`)
	seen := map[string]bool{}
	var fields func(t reflect.Type)
	check := t
	fields = func(t reflect.Type) {
		for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct || seen[t.String()] || t == reflect.TypeFor[objects.Who]() || t == reflect.TypeFor[time.Time]() {
			return
		}
		seen[t.String()] = true
		for i := range t.NumField() {
			f := t.Field(i)
			if !f.IsExported() && !f.Anonymous || f.Tag.Get("json") == "-" {
				continue // encoding/json skips it
			}
			if tag, _, _ := strings.Cut(f.Tag.Get("json"), ","); !f.Anonymous && !name.MatchString(tag) {
				check.Errorf("%s.%s: JSON name %q", t, f.Name, tag)
			}
			fields(f.Type)
		}
	}
	for _, r := range admin.Routes(newFixture(t).api) {
		if r.Summary == "" || (r.Out == nil && !r.Lines && !r.Zip && !r.File && r.Path != "/openapi.yaml") || (r.Method == "GET") != (r.In == nil && r.Method == "GET") {
			t.Errorf("%s %s: not described", r.Method, r.Path)
		}
		for _, v := range []any{r.In, r.Out, r.Foreseen} {
			if v != nil {
				fields(reflect.TypeOf(v))
			}
		}
		for _, p := range r.Params {
			if !name.MatchString(p.Name) {
				t.Errorf("%s %s: parameter %q", r.Method, r.Path, p.Name)
			}
		}
	}
}
