package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/show"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/text/plain"
	"parley/log/event"
)

// frame is what `pool top` shows of one moment.
type frame struct {
	Time  time.Time             `json:"time"`
	Rate  float64               `json:"events_per_second"`
	Nodes []adminapi.NodeStatus `json:"nodes"`
	Feeds []adminapi.FeedStatus `json:"feeds"`
	Error string                `json:"error,omitempty"` // why the rest is missing
}

// committed returns the offset up to which the pool has committed events.
func (v frame) committed() (o event.Offset) {
	for _, n := range v.Nodes {
		o = max(o, n.Committed)
	}
	return o
}

// after sets the rate since the frame before, if the pool has answered both times.
func (v frame) after(before frame) frame {
	v.Rate = 0
	if d := v.Time.Sub(before.Time); d > 0 && before.Nodes != nil && v.committed() > before.committed() {
		v.Rate = float64(v.committed()-before.committed()) / d.Seconds()
	}
	return v
}

// text returns the frame in lines, with what needs attention first.
func (v frame) text() (string, error) {
	var b bytes.Buffer
	if v.Error != "" {
		fmt.Fprintf(&b, "%s\n! %s\n", v.Time.Format(time.TimeOnly), show.Line(v.Error))
		return b.String(), nil
	}
	leader := event.NodeID("none")
	for _, n := range v.Nodes {
		if n.State == adminapi.StateLeader {
			leader = n.Node
		}
	}
	fmt.Fprintf(&b, "%s   leader %s   %.0f events/s   %d events\n", v.Time.Format(time.TimeOnly), leader, v.Rate, v.committed())
	for _, warning := range warnings(v.Nodes) {
		fmt.Fprintf(&b, "! %s\n", show.Line(warning))
	}
	for _, f := range v.Feeds {
		if e := cmp.Or(f.LastError, f.FilesError, f.Refused, f.HoldsError); e != "" {
			fmt.Fprintf(&b, "! feed %s: %s\n", f.Feed, show.Line(e))
		}
	}
	b.WriteByte('\n')
	err := show.Table(&b, "NODE STATE LAG SESSIONS CLIENTS VERSION", func(row func(...any)) {
		for _, n := range v.Nodes {
			row(n.Node, shownState(n), n.Lag, n.Sessions, n.Clients, n.Version)
		}
	})
	if err != nil || len(v.Feeds) == 0 {
		return b.String(), err
	}
	b.WriteByte('\n')
	err = show.Table(&b, "FEED STATE OWNER BACKLOG OLDEST", func(row func(...any)) {
		for _, f := range v.Feeds {
			row(f.Feed, f.State, f.Owner, f.Backlog, oldest(f))
		}
	})
	return b.String(), err
}

func (a *app) poolTopCmd() *cobra.Command {
	var every time.Duration
	var times int
	cmd := &cobra.Command{Use: "top", Short: "Show nodes, feeds and problems, and update them every two seconds",
		Args: cobra.NoArgs}
	cmd.Flags().DurationVar(&every, "every", 2*time.Second, "`TIME` between updates, at least 100ms")
	cmd.Flags().IntVar(&times, "times", 0, "exit after showing the status `N` times; 0: run until Ctrl+C")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if every < 100*time.Millisecond || times < 0 {
			return shell.Usagef("pool top: --every must be at least 100ms, and --times at least 0")
		}
		c, err := a.Client()
		if err != nil {
			return fmt.Errorf("pool top: %w", err)
		}
		ctx := cmd.Context()
		var v frame
		for range wait.NowAndTicks(ctx, every) {
			if v = a.look(ctx, c).after(v); ctx.Err() != nil {
				break
			}
			if err := a.showFrame(v); err != nil {
				return fmt.Errorf("pool top: %w", err)
			}
			if times--; times == 0 {
				break
			}
		}
		return nil
	}
	return cmd
}

// look asks the pool for a frame.
func (a *app) look(ctx context.Context, c *apiclient.Client) frame {
	v := frame{Time: time.Now()}
	var err error
	if v.Nodes, err = c.Status(ctx); err == nil {
		c.Complete(ctx, v.Nodes)
		err = c.Do(ctx, apiclient.Get(nil, "feeds"), &v.Feeds)
	}
	if err != nil {
		v.Error = shell.Explain(err).Error()
	}
	return v
}

// showFrame replaces the text of a terminal by a frame. Elsewhere it adds the frame.
func (a *app) showFrame(v frame) error {
	if a.JSON {
		return a.Emit(v)
	}
	text, err := v.text()
	if err != nil {
		return err
	}
	if !shell.Terminal(a.Stdout) {
		_, err = fmt.Fprintln(a.Stdout, text)
		return err
	}
	width, height, err := term.GetSize(int(shell.Unguarded(a.Stdout).(*os.File).Fd()))
	if err != nil {
		return err
	}
	if width == 0 || height == 0 { // it does not tell
		width, height = 80, 24
	}
	_, err = fmt.Fprint(shell.Unguarded(a.Stdout), "\x1b[H"+fitted(plain.Text(text), width, height)+"\x1b[J")
	return err
}

// fitted cuts a text to the size of a terminal. Each line clears the rest of its row.
func fitted(text string, width, height int) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	lines = lines[:min(len(lines), max(height-1, 1))]
	for i, l := range lines {
		if r := []rune(l); len(r) > width {
			l = string(slices.Concat(r[:max(width-1, 0)], []rune("…")))
		}
		lines[i] = l + "\x1b[K\n"
	}
	return strings.Join(lines, "")
}
