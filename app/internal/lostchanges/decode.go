package lostchanges

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"time"

	"parley/log/event"
)

// decodeLine is the reverse of render.AppendLine. Kinds outside guardedKinds get no Event.
func decodeLine(l *line, raw []byte) (event.Envelope, error) {
	e := event.Envelope{Offset: l.Offset, At: parseTime(l.At)}
	chain, err := hex.DecodeString(l.Chain)
	copy(e.Chain[:], chain)
	kind, _ := event.ParseKind(l.Kind)
	if err != nil || guardedKinds[kind] == nil {
		return e, err
	}
	var meta struct {
		By     event.Principal
		Room   event.RoomID
		Erased bool
	}
	decoded := reflect.New(guardedKinds[kind])
	if err = json.Unmarshal(raw, &meta); err == nil {
		err = decodeValue(raw, decoded.Elem())
	}
	if err != nil {
		return e, fmt.Errorf("event %d cannot be read: %w", l.Offset, err)
	}
	e.By, e.Room, e.Erased, e.Event = meta.By, meta.Room, meta.Erased, decoded.Interface().(event.Event)
	return e, nil
}

func decodeValue(raw json.RawMessage, v reflect.Value) error {
	switch {
	case v.Type() == reflect.TypeFor[event.Time]() && raw[0] == '"':
		var at time.Time
		err := json.Unmarshal(raw, &at)
		v.SetInt(at.UnixNano())
		return err
	case v.Kind() == reflect.Struct:
		return decodeStruct(raw, v)
	case v.Kind() != reflect.Slice:
		return json.Unmarshal(raw, v.Addr().Interface())
	case v.Type().Elem().Kind() == reflect.Uint8: // no plan needs hashes
		return nil
	}
	var items []json.RawMessage
	err := json.Unmarshal(raw, &items)
	v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
	for i := 0; err == nil && i < len(items); i++ {
		err = decodeValue(items[i], v.Index(i))
	}
	return err
}

func decodeStruct(raw json.RawMessage, v reflect.Value) error {
	var fields map[string]json.RawMessage
	err := json.Unmarshal(raw, &fields)
	for i := 0; err == nil && i < v.NumField(); i++ {
		field := v.Type().Field(i)
		if field.Anonymous || field.Name == "Info" {
			err = decodeStruct(raw, v.Field(i))
		} else if value := fields[event.Snake(field.Name)]; value != nil {
			err = decodeValue(value, v.Field(i))
		}
	}
	return err
}

// parseTime returns 0 for a text that is no time.
func parseTime(text string) event.Time {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		return 0
	}
	return event.Time(at.UnixNano())
}
