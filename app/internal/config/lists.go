package config

import (
	"fmt"
	"reflect"
	"strings"

	"parley/internal/text/userinput"
)

// listKeys returns the keys of the lists that are not inside a list, with the types of their elements.
func listKeys() map[string]reflect.Type {
	lists := map[string]reflect.Type{}
	walk(reflect.TypeFor[Config](), "", func(key string, f reflect.StructField) {
		if !strings.Contains(key, "[]") && f.Type.Kind() == reflect.Slice {
			lists[key] = f.Type.Elem()
		}
	})
	return lists
}

// listInVariable reads a list from an environment variable: JSON, YAML, or words with commas or spaces between them.
// Its errors do not quote the value, which may contain a secret.
func listInVariable(name, value string, element reflect.Type) ([]any, error) {
	doc, err := readDocument("list:\n  " + strings.ReplaceAll(value, "\n", "\n  "))
	if err == nil {
		if list, isList := doc.values["list"].([]any); isList {
			return list, nil
		}
	}
	if element.Kind() == reflect.Struct {
		return nil, fmt.Errorf(`%s must be a list of sections in JSON or YAML, such as [{"KEY": "VALUE"}]`, name)
	}
	if strings.HasPrefix(value, "[") && strings.HasSuffix(value, "]") && !strings.Contains(value, "::") {
		return nil, fmt.Errorf("%s has brackets, but is no valid list; put each item into double quotes", name)
	}
	var list []any
	for _, item := range userinput.Split(strings.Fields(value)) {
		list = append(list, item)
	}
	return list, nil
}
