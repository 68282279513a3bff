package shell

import (
	"errors"
	"fmt"
	"testing"

	"github.com/spf13/cobra"
)

// A joined error that the text of an earlier one ends with is printed once.
func TestOneLine(t *testing.T) {
	damaged := errors.New("entry 7 is damaged")
	read := fmt.Errorf("read log: %w", damaged)
	for want, err := range map[string]error{
		"read log: entry 7 is damaged":                         errors.Join(read, damaged, read),
		"read log: entry 7 is damaged; entry 17 is damaged":    errors.Join(read, errors.New("entry 17 is damaged")),
		"entry 7 is damaged; read log: entry 7 is damaged":     errors.Join(damaged, read),
		"entry 7 is damaged; 7 is damaged":                     errors.Join(damaged, errors.New("7 is damaged")),
		"two spaces and a line are one space each; and an end": errors.New("two  spaces and\ta line are one space each\n\n and an end"),
	} {
		if got := oneLine(err); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// Errors of the API about a parameter name the option that the user has typed.
func TestAsOptions(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.Flags().String("end-date", "", "")
	for text, want := range map[string]string{
		`parameter end_date: there is no event 9`:   `--end-date: there is no event 9`,
		`parameter end_date: "x" is not a time`:     `--end-date "x" is not a time`,
		`end_date="a \"b\" c" is not a time`:        `--end-date "a \"b\" c" is not a time`,
		`parameter size: "x" is not a size`:         `parameter size: "x" is not a size`,
		`cannot save the feed: size="3" is too big`: `cannot save the feed: size="3" is too big`,
	} {
		if got := asOptions(cmd, text, ""); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	cmd.Flags().String("every", "", "")
	MapField(cmd, "run_interval", "every")
	got := asOptions(cmd, `parameter run_interval: "parameter end_date: 1" is wrong`, "run_interval")
	if want := `--every "parameter end_date: 1" is wrong`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestNearestChoice(t *testing.T) {
	for line, hint := range map[string]string{
		`there is no adapter "json"; use one of csv, jsonl`:                "; did you mean jsonl?",
		`log_level: "eror" is not a level; use debug, info, warn or error`: "; did you mean error?",
		`--format "rmsf" is not one of [csv rsmf]`:                         "; did you mean rsmf?",
		`there is no option file; use one of dir, files`:                   "; did you mean files?",
		`"ntlm" is unknown or listed twice; use digest, ntlm`:              "",
		`"0" is too small; use 1 to 9`:                                     "",
		`"pdf" is not one of csv, rsmf`:                                    "",
	} {
		if got := withNearestChoice(line); got != line+hint {
			t.Errorf("%s, want the hint %q", got, hint)
		}
	}
}
