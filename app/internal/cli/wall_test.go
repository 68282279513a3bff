package cli

import (
	"strings"
	"testing"

	"parley/app/internal/cli/shell"
	"parley/internal/past/walls"
)

func TestLeaverWhoCouldReadAnyRoom(t *testing.T) {
	oak := []walls.RoomUse{{RoomName: walls.RoomName{Name: "Oak"}}}
	for want, leaver := range map[string]walls.Leaver{
		`"Oak"`:                                  {Used: oak},
		`any room, through the admin API`:        {AnyRoom: true},
		`"Oak"; any room, through the admin API`: {Used: oak, AnyRoom: true},
	} {
		var out strings.Builder
		a := &app{Shell: shell.Shell{Stdout: &out}}
		a.showReview(&walls.Wall{Review: &walls.Review{Leavers: []walls.Leaver{leaver}, LeaverCount: 1}})
		if !strings.Contains(out.String(), "  "+want+"  ") {
			t.Errorf("want %s in:\n%s", want, &out)
		}
	}
}
