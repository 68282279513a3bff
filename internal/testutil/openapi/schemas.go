// Package openapi helps the tests that generate the OpenAPI document from the code.
package openapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path"
	"reflect"
	"regexp"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Object is a part of the document.
type Object = map[string]any

// Default is the key for what the server assumes without a parameter, or gives a new object. It is not the keyword
// "default", because generated clients would then send the value with every request, and overwrite stored values.
const Default = "x-default"

// Schemas collects the schemas of Go types.
type Schemas struct {
	// Name returns the name of a struct's schema.
	Name func(reflect.Type) string
	// Special returns the schema of a type that has its own JSON encoding, or nil. It may be nil.
	Special func(reflect.Type) Object

	All   Object
	types map[string]reflect.Type
}

// Of returns the schema of a type. For a named struct that is a reference to an entry of All.
func (s *Schemas) Of(t reflect.Type) Object {
	if s.Special != nil {
		if schema := s.Special(t); schema != nil {
			return schema
		}
	}
	switch t {
	case reflect.TypeFor[json.RawMessage](), reflect.TypeFor[struct{}]():
		return Object{"type": "object"}
	case reflect.TypeFor[time.Time]():
		return Object{"type": "string", "format": "date-time"}
	case reflect.TypeFor[[]byte]():
		return Object{"type": "string", "contentEncoding": "base64"}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return s.Of(t.Elem())
	case reflect.String:
		return Object{"type": "string"}
	case reflect.Bool:
		return Object{"type": "boolean"}
	case reflect.Float64:
		return Object{"type": "number"}
	case reflect.Int, reflect.Int64, reflect.Uint32, reflect.Uint64:
		return Integer()
	case reflect.Slice:
		return Object{"type": "array", "items": s.Of(t.Elem())}
	case reflect.Map:
		return Object{"type": "object", "additionalProperties": s.Of(t.Elem())}
	case reflect.Struct:
		return s.ofStruct(t)
	}
	panic(fmt.Sprintf("the type %s has no schema", t))
}

// Integer returns the schema of all integers. Without the format, generators for C# and Java would use 32 bits.
func Integer() Object { return Object{"type": "integer", "format": "int64"} }

// Media types of streams.
const (
	Lines = "application/x-ndjson"
	File  = "application/octet-stream"
)

// Content describes a body. Only JSON has the schema of body; any other media type is a stream of bytes, so that no
// client tries to parse it as one value. For Lines, body is a line. It may be nil for a stream.
func (s *Schemas) Content(mediaType string, body any) Object {
	if mediaType == "application/json" || strings.HasSuffix(mediaType, "+json") {
		return Object{mediaType: Object{"schema": s.Of(reflect.TypeOf(body))}}
	}
	stream := Object{"type": "string", "format": "binary"}
	if body != nil { // not in an extension: generators drop the schemas to which no known keyword refers
		stream["contentMediaType"] = mediaType
		stream["contentSchema"] = Object{"type": "array", "items": s.Of(reflect.TypeOf(body))}
	}
	return Object{mediaType: Object{"schema": stream}}
}

// Either returns a reference to a schema such as WallOrTrial, for an answer that has one of two types.
func (s *Schemas) Either(a, b reflect.Type) Object {
	name, either := s.Name(a)+"Or"+s.Name(b), Object{"anyOf": []any{s.Of(a), s.Of(b)}}
	s.All[name] = either
	return Object{"$ref": "#/components/schemas/" + name}
}

func (s *Schemas) ofStruct(t reflect.Type) Object {
	properties := Object{}
	schema := Object{"type": "object", "properties": properties}
	if t.Name() == "" {
		s.addFields(t, properties)
		return schema
	}
	if s.All == nil {
		s.All, s.types = Object{}, map[string]reflect.Type{}
	}
	name := s.Name(t)
	for s.types[name] != nil && s.types[name] != t { // another package has a type of this name
		from := path.Base(t.PkgPath())
		name = strings.ToUpper(from[:1]) + from[1:] + name
	}
	if s.types[name] == nil {
		s.All[name], s.types[name] = schema, t
		s.addFields(t, properties)
	}
	return Object{"$ref": "#/components/schemas/" + name}
}

func (s *Schemas) addFields(t reflect.Type, properties Object) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	for field := range t.Fields() {
		if field.Anonymous {
			s.addFields(field.Type, properties)
			continue
		}
		if !field.IsExported() || field.Tag.Get("json") == "-" {
			continue // encoding/json skips it
		}
		schema := s.Of(field.Type)
		if doc := field.Tag.Get("doc"); doc != "" && schema["$ref"] != nil {
			schema = Object{"allOf": []any{schema}, "description": doc}
		} else if doc != "" {
			schema["description"] = doc
		}
		if value := field.Tag.Get("default"); value != "" && schema["type"] == "boolean" {
			schema[Default] = value == "true"
		} else if value != "" {
			schema[Default] = value
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		properties[name] = schema
	}
}

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

// PathParameters describes the parameters in a path.
func PathParameters(route string) (parameters []any) {
	for _, match := range pathParameter.FindAllStringSubmatch(route, -1) {
		schema := Object{"type": "string"}
		parameters = append(parameters, Object{"name": match[1], "in": "path", "required": true, "schema": schema})
	}
	return parameters
}

var word = regexp.MustCompile(`[a-z0-9]+`)

// OperationID returns a name such as getRoomsByRoom for GET /rooms/{room}. Generated clients name their functions
// after it, so the rule must not change.
func OperationID(method, route string) string {
	id := strings.ToLower(method)
	for _, part := range word.FindAllString(strings.ReplaceAll(route, "{", "by/"), -1) {
		id += strings.ToUpper(part[:1]) + part[1:]
	}
	return id
}

// Tag returns a name such as AdminTokens for /admin-tokens/{token}. Generated clients name their classes after it,
// so the rule must not change.
func Tag(route string) string {
	first, _, _ := strings.Cut(strings.TrimPrefix(route, "/"), "/")
	return OperationID("", strings.TrimSuffix(first, path.Ext(first)))
}

// YAML encodes a document.
func YAML(document Object) ([]byte, error) {
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	err := encoder.Encode(document)
	return text.Bytes(), err
}
