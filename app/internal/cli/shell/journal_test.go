package shell

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
)

func TestLinesHaveAPriorityOnlyInTheJournal(t *testing.T) {
	for stream, want := range map[string]string{"stderr": "<7> <6> <4> <3> <3> ", "other": `{"t {"t {"t {"t par `} {
		stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
		if err != nil {
			t.Fatal(err)
		}
		defer stderr.Close()
		var stat syscall.Stat_t
		if err := syscall.Stat(stderr.Name(), &stat); err != nil {
			t.Fatal(err)
		}
		if stream == "other" {
			stat.Ino++
		}
		sh := Shell{Stderr: stderr, Environ: []string{fmt.Sprintf("JOURNAL_STREAM=%d:%d", stat.Dev, stat.Ino)}}
		serve := func(cmd *cobra.Command, _ []string) error {
			logger := sh.Logger(slog.LevelDebug)
			for _, level := range []slog.Level{slog.LevelDebug, slog.LevelInfo, slog.LevelWarn, slog.LevelError} {
				logger.Log(cmd.Context(), level, "a line", "level", "ERROR")
			}
			return errors.New("the end")
		}
		sh.Execute(t.Context(), []string{"now"}, func() *cobra.Command {
			return &cobra.Command{Use: "parley", RunE: serve, SilenceErrors: true, SilenceUsage: true}
		})
		text, err := os.ReadFile(stderr.Name())
		got := ""
		for line := range strings.Lines(string(text)) {
			got += line[:3] + " "
		}
		if err != nil || got != want {
			t.Errorf("the journal is %s: %v\n%s", stream, err, text)
		}
	}
}
