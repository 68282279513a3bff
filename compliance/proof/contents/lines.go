package contents

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"sync"

	"parley/internal/text/rtf"
	"parley/log/event"
)

// line returns the line of JSON that an event is in the archives that have all kinds of events. Zero values are left out.
func (c *Cut) line(e *event.Head, implied bool) item {
	i := item{name: "line", e: e}
	i.put("offset", fmt.Sprint(e.Offset), number)
	if c.Timeline != 0 && !event.BeginsTimeline(e.Event) { // such an event has the field itself
		i.put("timeline", fmt.Sprint(c.Timeline), number)
	}
	i.add("at", e.At.String())
	i.add("kind", e.Kind().String())
	if e.By != "" {
		i.add("by", string(e.By))
		i.add("by_name", c.scene.person(e.By).name)
	}
	if e.Room != "" {
		p := c.scene.place(e.Room)
		i.add("room", string(e.Room))
		i.add("room_uri", p.uri)
		i.add("room_name", p.name)
	}
	i.some("node", string(e.Node))
	if !e.Command.IsZero() {
		i.add("command", fmt.Sprintf("%x", e.Command))
	}
	i.object("", reflect.ValueOf(e.Event).Elem())
	m, message := event.MessageOf(&e.Envelope)
	if message && c.full() {
		words, _ := rtf.Other(m.RTF, m.Text)
		i.some("rtf_text", words)
	}
	if e.Erased {
		i.put("erased", "true", boolean)
	}
	if implied {
		i.put("implied", "true", boolean)
	}
	i.add("leaf", fmt.Sprintf("%x", e.Leaf))
	i.add("chain", e.Chain.String())
	if c.lost[e.Offset] && !message {
		i.text = i.lacks()
	} else if c.lost[e.Offset] {
		i.text = func(f string) bool {
			if strings.HasPrefix(f, "match.matches[") {
				return true
			}
			return f == "text" || f == "rtf" || f == "rtf_text" || f == "title" || strings.HasPrefix(f, "links[") || strings.HasPrefix(f, "reactions[") || erasable(f)
		}
	}
	return i
}

// object adds the fields of an event, or of a value in it, except for secrets. path leads to it.
func (i *item) object(path string, v reflect.Value) {
	for k := range v.NumField() {
		f, x := v.Type().Field(k), v.Field(k)
		secret := f.Type == reflect.TypeFor[event.Secret]() || f.Type == reflect.TypeFor[event.Plan]() || v.Type() == reflect.TypeFor[event.TokenIssued]() && f.Name == "SHA256"
		switch {
		case secret || x.IsZero() || x.Kind() == reflect.Slice && x.Len() == 0:
		case f.Anonymous || f.Name == "Info" && x.Kind() == reflect.Struct:
			i.object(path, x)
		default:
			i.value(within(path, snake(f.Name)), x)
		}
	}
}

func (i *item) value(name string, v reflect.Value) {
	switch {
	case v.Kind() == reflect.Pointer:
		i.value(name, v.Elem())
	case v.Type() == reflect.TypeFor[event.Time]():
		i.add(name, event.Time(v.Int()).String())
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		i.add(name, fmt.Sprintf("%x", v.Bytes()))
	case v.Kind() == reflect.Slice:
		for k := range v.Len() {
			i.value(member(name, k), v.Index(k))
		}
	case v.Kind() == reflect.Struct:
		before := len(i.fields)
		if i.object(name, v); len(i.fields) == before {
			i.put(name, "{}", object)
		}
	case v.Kind() == reflect.String:
		i.add(name, fmt.Sprint(v))
	case v.Kind() == reflect.Bool:
		i.put(name, fmt.Sprint(v), boolean)
	default:
		i.put(name, fmt.Sprint(v), number)
	}
}

var (
	newWord  = regexp.MustCompile(`([a-z])([A-Z])`)
	shortcut = regexp.MustCompile(`([A-Z])([A-Z][a-z])`)

	snakeNames sync.Map // by the field's name in Go. A node checks several exports at once
)

// snake returns the name of a field as archives have it: MessageID is message_id, RoomManagementURL room_management_url.
func snake(name string) string {
	if known, ok := snakeNames.Load(name); ok {
		return known.(string)
	}
	converted := strings.ToLower(shortcut.ReplaceAllString(newWord.ReplaceAllString(name, "${1}_$2"), "${1}_$2"))
	snakeNames.Store(name, converted)
	return converted
}
