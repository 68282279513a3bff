package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// A command that a message names can be pasted into a shell.
func TestSameCommand(t *testing.T) {
	var got string
	cmd := &cobra.Command{Use: "parley", RunE: func(cmd *cobra.Command, _ []string) error {
		got = sameCommand(cmd, map[string]string{"until": "2026-02-01", "out": "b"})
		return nil
	}}
	cmd.Flags().StringArray("room", nil, "")
	cmd.Flags().String("until", "", "")
	cmd.Flags().String("out", "", "")
	cmd.SetArgs([]string{"--room", "Q1 'plan', $x", "--room", "Board", "--until", "2026-01-01", "--out", "a"})
	if err := cmd.Execute(); err != nil {
		t.Fatal(err)
	}
	if want := `parley --room 'Q1 '\''plan'\'', $x' --room Board --out b --until 2026-02-01`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// The help lists the fields that a case has of other events, and no field of a label or a body.
func TestToldFields(t *testing.T) {
	got := toldFields()
	for want, there := range map[string]bool{"\n  posted: endpoint, message_id, alert, ": true, " replaces.message_id,": true, "\n  room_created: category, type, privacy, ": true,
		" topic,": false, " text,": false, " display_name": false, "room_removed": false} {
		if strings.Contains(got, want) != there {
			t.Errorf("has %q: %t\n%s", want, !there, got)
		}
	}
}
