package admin_test

import (
	"cmp"
	_ "embed"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/openapi"
	"parley/webfront/admin"
)

// Each line has the id of an operation, and then the names of its parameters in the released order.
//
//go:embed testdata/openapi-parameters-0.6.txt
var releasedParameterLines string

func releasedParameters() map[string][]string {
	byOperation := map[string][]string{}
	for line := range strings.Lines(releasedParameterLines) {
		words := strings.Fields(line)
		byOperation[words[0]] = words[1:]
	}
	return byOperation
}

// parametersByOperation returns the lists of parameters in a description's paths, without copying them.
func parametersByOperation(paths map[string]map[string]any) map[string][]any {
	byOperation := map[string][]any{}
	for _, operations := range paths {
		for _, operation := range operations {
			fields := operation.(openapi.Object)
			byOperation[fields["operationId"].(string)], _ = fields["parameters"].([]any) // some have none
		}
	}
	return byOperation
}

func parameterName(parameter any) string {
	fields := parameter.(openapi.Object)
	if reference, isShared := fields["$ref"].(string); isShared {
		return path.Base(reference)
	}
	return fields["name"].(string)
}

// putReleasedParametersFirst keeps the positions of the arguments in a client that is generated again.
func putReleasedParametersFirst(paths map[string]map[string]any) {
	released := releasedParameters()
	for id, parameters := range parametersByOperation(paths) {
		position := func(parameter any) int {
			if i := slices.Index(released[id], parameterName(parameter)); i >= 0 {
				return i
			}
			return len(released[id])
		}
		slices.SortStableFunc(parameters, func(a, b any) int { return cmp.Compare(position(a), position(b)) })
	}
}

func TestReleasedParametersKeepTheirPositions(t *testing.T) {
	described := document(admin.Routes(newFixture(t).api), readBotAPI(t))
	present := parametersByOperation(described["paths"].(map[string]map[string]any))
	for id, released := range releasedParameters() {
		var names []string
		for _, parameter := range present[id] {
			names = append(names, parameterName(parameter))
		}
		if !slices.Equal(names[:min(len(names), len(released))], released) {
			t.Errorf("in release 0.6, %s has the parameters %q; now it has %q", id, released, names)
		}
	}
}

// Generated clients name their methods and types after operations and schemas. Each line of the file has the id of an
// operation with its route, or the name of a schema with its fields.
func TestReleasedNamesStay(t *testing.T) {
	described := document(admin.Routes(newFixture(t).api), readBotAPI(t))
	present := map[string][]string{}
	for path, operations := range described["paths"].(map[string]map[string]any) {
		for method, operation := range operations {
			present[operation.(openapi.Object)["operationId"].(string)] = []string{method, path}
		}
	}
	for name, schema := range described["components"].(openapi.Object)["schemas"].(openapi.Object) {
		properties, _ := schema.(openapi.Object)["properties"].(openapi.Object) // anyOf has none
		present[name] = slices.Collect(maps.Keys(properties))
	}
	released, err := os.ReadFile("testdata/openapi-names-0.6.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(released)) {
		words := strings.Fields(line)
		parts, exists := present[words[0]]
		if !exists || slices.ContainsFunc(words[1:], func(part string) bool { return !slices.Contains(parts, part) }) {
			t.Errorf("release 0.6 has %q; now %s has %q", words, words[0], parts)
		}
	}
}
