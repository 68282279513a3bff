// Package jsonerror rewords the errors of package json for people who wrote the JSON, and do not know the Go types.
package jsonerror

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"parley/internal/text/plain"
)

// Reword returns an error about a value of the wrong type in the terms of JSON, and any other error as it is.
func Reword(err error) error {
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	place := "the value"
	if path := Field(wrong); path != "" {
		place = fmt.Sprintf("the field %.200s", plain.Line(path)) // the key of a map is the writer's text
	}
	return fmt.Errorf("%s: expected %s, found %.40s", place, expected(wrong.Type), wrong.Value)
}

// Field returns the path of the wrong field, such as members.add: in lower case, and without positions in lists.
func Field(wrong *json.UnmarshalTypeError) string {
	isPosition := func(name string) bool { return strings.Trim(name, "0123456789") == "" }
	return strings.Join(slices.DeleteFunc(strings.Split(strings.ToLower(wrong.Field), "."), isPosition), ".")
}

// EndsEarly reports whether a decoder has met the end of its input within a value. After Decoder.More, package json has
// no type for this error.
func EndsEarly(err error) bool {
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	return errors.Is(err, io.ErrUnexpectedEOF) || ok && syntax.Error() == "unexpected end of JSON input"
}

func expected(t reflect.Type) string {
	zero := reflect.Zero(t)
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return expected(t.Elem())
	case kind == reflect.String, reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return "a string"
	case kind == reflect.Bool:
		return "true or false"
	case zero.CanUint():
		return fmt.Sprintf("a whole number of %d bits that is not negative", t.Bits())
	case zero.CanInt():
		return fmt.Sprintf("a whole number of %d bits", t.Bits())
	case zero.CanFloat():
		return "a number"
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return "a string in base64"
	case kind == reflect.Slice, kind == reflect.Array:
		return "an array"
	}
	return "an object"
}
