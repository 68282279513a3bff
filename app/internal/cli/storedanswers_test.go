package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/released"
)

// unsteadyFields has, by command, the fields that may have another value than in a recorded answer. They must still
// exist.
var unsteadyFields = map[string]string{
	"feed status": "backlog oldest_age_seconds files_error", // they follow the log, the clock and this machine's /srv
	"room why":    "text",                                   // a sentence for people
}

// supersededAnswers has, by command, the releases whose answers a later release has changed on purpose. The answers of
// the newest release count for these commands too.
var supersededAnswers = map[string]string{
	"policy get":      "0.1 0.2 0.3", // the global policy allows chat until somebody sets it
	"message readers": "0.3 0.4",     // whoever sets up an archive feed counts as a possible reader
	"wall insiders":   "0.3 0.4",     // likewise
	"message find":    "0.4",         // OR is an operator
	"review list":     "0.5",         // reported messages come first
}

// addedOptions has, by command, the options that the changelog tells programs to add to keep their answers.
var addedOptions = map[string]string{
	"message context": "--all-texts=false",
	"message find":    "--all-texts=false --file-contents=false",
	"message search":  "--all-texts=false --file-contents=false",
}

// deletedFields has, by command, the fields of a line that were deleted on purpose, with a step in the changelog.
var deletedFields = map[string]string{
	"message context": "changes_before", // the changes of a room are lines of their own
}

// answersAsBefore asks the pool all that releases were asked. dir is where the fixture is unpacked.
func answersAsBefore(s singleServer, dir string, answers []released.Answer) {
	t := s.t
	t.Helper()
	if len(answers) == 0 {
		t.Fatal("there are no recorded answers")
	}
	today := map[string][]any{}
	for _, before := range answers {
		name, command := strings.Join(before.Command[:2], " "), strings.Join(before.Command, " ")
		if slices.Contains(strings.Fields(supersededAnswers[name]), before.Release) {
			continue
		}
		if _, isAsked := today[command]; !isAsked {
			added := slices.DeleteFunc(strings.Fields(addedOptions[name]), func(option string) bool {
				return slices.Contains(before.Command, strings.TrimSuffix(option, "=false"))
			})
			args := slices.Concat(before.Command, added)
			if i := slices.Index(args, "--credentials"); i >= 0 {
				args[i+1] = filepath.Join(dir, args[i+1])
			}
			today[command] = jsonLines(t, s.run(args...))
		}
		for field := range strings.FieldsSeq(deletedFields[name]) {
			for _, line := range before.Lines {
				delete(line.(map[string]any), field)
			}
		}
		for _, loss := range lossesOf("line", before.Lines, today[command], strings.Fields(unsteadyFields[name])) {
			t.Errorf("parley %s, compared with release %s: %s", command, before.Release, loss)
		}
	}
}

func jsonLines(t *testing.T, printed string) (values []any) {
	t.Helper()
	for lines := json.NewDecoder(strings.NewReader(printed)); lines.More(); {
		var value any
		if err := lines.Decode(&value); err != nil {
			t.Fatalf("%v in\n%s", err, printed)
		}
		values = append(values, value)
	}
	return values
}

// lossesOf says what a JSON value has lost or changed. Objects may gain fields. path names the value.
func lossesOf(path string, was, is any, mayDiffer []string) (losses []string) {
	changed := func() []string { return []string{fmt.Sprintf("%s was %v and is %v", path, was, is)} }
	switch was := was.(type) {
	case map[string]any:
		fields, isObject := is.(map[string]any)
		if !isObject {
			return changed()
		}
		for _, name := range slices.Sorted(maps.Keys(was)) {
			value, exists := fields[name]
			if !exists {
				losses = append(losses, fmt.Sprintf("%s.%s was %v and is missing", path, name, was[name]))
			} else if !slices.Contains(mayDiffer, name) {
				losses = append(losses, lossesOf(path+"."+name, was[name], value, mayDiffer)...)
			}
		}
	case []any:
		items, isList := is.([]any)
		if !isList || len(items) != len(was) {
			return changed()
		}
		for i := range was {
			losses = append(losses, lossesOf(fmt.Sprintf("%s[%d]", path, i), was[i], items[i], mayDiffer)...)
		}
	default:
		if !reflect.DeepEqual(was, is) {
			return changed()
		}
	}
	return losses
}

func TestStoredAnswersMayOnlyGainFields(t *testing.T) {
	const before = `{"name":"a","age":1,"rooms":[{"id":1}]}`
	for now, want := range map[string]string{
		`{"name":"a","age":2,"rooms":[{"id":1,"new":0}],"new":0}`: "",
		`{"name":"b","age":1,"rooms":[{"id":1}]}`:                 "line[0].name was a and is b",
		`{"name":"a","rooms":[{"id":1}]}`:                         "line[0].age was 1 and is missing",
		`{"name":"a","age":1,"rooms":[{"id":"x"}]}`:               "line[0].rooms[0].id was 1 and is x",
		`{"name":"a","age":1,"rooms":[1]}`:                        "line[0].rooms[0] was map[id:1] and is 1",
		`{"name":"a","age":1,"rooms":[]}`:                         "line[0].rooms was [map[id:1]] and is []",
	} {
		losses := lossesOf("line", jsonLines(t, before), jsonLines(t, now), []string{"age"})
		if got := strings.Join(losses, "; "); got != want {
			t.Errorf("%s: got %q, want %q", now, got, want)
		}
	}
}
