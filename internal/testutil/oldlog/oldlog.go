// Package oldlog makes the audit log of an earlier release, for tests of the code that reads such logs.
//
// This version decides commands only in its own format and the previous one. So a test decides with today's rules, and
// takes out of the events what the earlier format lacks. projectionstest.DecideIn does both.
//
// A test that needs the very events of a release writes them by hand, or opens a fixture of package released.
package oldlog

import (
	"reflect"
	"strings"

	"golang.org/x/mod/semver"

	"parley/log/event"
)

// Format02 stands for the format of 0.1 and 0.2, which has no name in the log.
const Format02 = "v0.2"

// In returns events as a pool of a format would have stored them: without later kinds and fields, and without salt
// before format 0.3. Fields behind pointers and in lists stay. A PoolFormed gets that format. In changes the events
// that it is given.
func In(format string, events []event.Draft) []event.Draft {
	var stored []event.Draft
	for _, e := range events {
		if semver.Compare(e.Event.Kind().Traits().Since, format) > 0 {
			continue
		}
		clearLaterFields(reflect.ValueOf(e.Event).Elem(), format)
		if formed, ok := e.Event.(*event.PoolFormed); ok {
			formed.Format = strings.TrimPrefix(format, Format02)
		}
		e.Salted = format != Format02
		stored = append(stored, e)
	}
	return stored
}

func clearLaterFields(value reflect.Value, known string) {
	for field, content := range value.Fields() {
		switch {
		case semver.Compare(field.Tag.Get("since"), known) > 0:
			content.SetZero()
		case field.Type.Kind() == reflect.Struct:
			clearLaterFields(content, known)
		}
	}
}
