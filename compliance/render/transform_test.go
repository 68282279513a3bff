package render_test

import (
	"strings"
	"testing"

	"parley/compliance/render"
)

func TestTemplateErrorsNameNoGoType(t *testing.T) {
	type room struct{ Name, secret string }
	document := map[string]any{"Room": room{secret: "x"}, "None": (*room)(nil)}
	for template, want := range map[string]string{
		`{{.Room.Nmae}}`:         "there is no field Nmae here",
		`{{.Room.secret}}`:       "there is no field secret here",
		`{{.None.Name}}`:         "the object with the field Name is absent; check for it with {{if}}",
		`{{contains "a" .Room}}`: "wrong type for value; expected string",
		`{{.Room}}`:              "a list or an object cannot be printed: take one of its fields",
	} {
		transform, err := render.NewTransform(template)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := transform.Trial(document); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", template, err, want)
		}
	}
}
