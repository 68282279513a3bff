package syslog

import (
	"reflect"
	"regexp"
	"strings"

	"parley/log/event"
)

// isSecurityEvent reports whether a SIEM gets an event. It gets those of unknown kinds, without their fields.
func isSecurityEvent(e event.Event) bool {
	if created, ok := e.(*event.RoomCreated); ok && created.Info.Direct != 0 {
		return false // who talks to whom is ordinary chat
	}
	return e.Kind().Traits().SecurityEvent != event.No
}

// details returns the fields of an event that a SIEM gets, with at most maxEntries in each list, and the number of
// entries that it has omitted.
func details(e event.Event, maxEntries int) (fields map[string]any, omitted int) {
	c := copier{maxEntries: maxEntries}
	fields = c.object(reflect.ValueOf(e).Elem())
	switch v := e.(type) {
	case *event.UserCreated:
		fields["password_set"] = !reflect.ValueOf(v.Secret).IsZero()
	case *event.UserChanged:
		fields["password_set"] = !reflect.ValueOf(v.Secret).IsZero()
	case *event.ApprovalDropped:
		fields["outcome"] = firstWord.FindString(v.Outcome) // what follows can name rooms
	}
	return fields, c.omitted
}

var firstWord = regexp.MustCompile(`^[a-z]*`)

// copier copies the fields with the tag siem:"send" to values for JSON.
type copier struct {
	maxEntries int
	omitted    int
}

// object omits empty texts, lists and times. It keeps false and 0.
func (c *copier) object(from reflect.Value) map[string]any {
	out := map[string]any{}
	for field, value := range from.Fields() {
		if field.Tag.Get("siem") == "send" && !isEmpty(value) {
			out[snakeCase(field.Name)] = c.value(value)
		}
	}
	return out
}

func isEmpty(field reflect.Value) bool {
	switch field.Kind() {
	case reflect.String, reflect.Slice:
		return field.Len() == 0
	case reflect.Struct, reflect.Pointer:
		return field.IsZero()
	default:
		return field.Type() == reflect.TypeFor[event.Time]() && field.IsZero()
	}
}

func (c *copier) value(from reflect.Value) any {
	from = reflect.Indirect(from)
	if at, ok := from.Interface().(event.Time); ok {
		return at.String()
	}
	switch from.Kind() {
	case reflect.Struct:
		return c.object(from)
	case reflect.Slice:
		list := make([]any, min(from.Len(), c.maxEntries))
		for i := range list {
			list[i] = c.value(from.Index(i))
		}
		c.omitted += from.Len() - len(list)
		return list
	default:
		return from.Interface()
	}
}

var wordBoundary = regexp.MustCompile(`([a-z])([A-Z])`)

// snakeCase turns MessageID into message_id.
func snakeCase(name string) string {
	return strings.ToLower(wordBoundary.ReplaceAllString(name, "${1}_${2}"))
}
