package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"parley/app/internal/ediscovery"
	"parley/internal/export/handover"
)

// checkProof checks a written proof as its recipient will. The files stay if that is not possible.
func (a *app) checkProof(ctx context.Context, name string) handover.Checked {
	checked, err := ediscovery.Check(ctx, a.Pool(), name)
	if err != nil {
		a.Warn(fmt.Sprintf("%s is written, but not checked: %v. Run parley-verify before you hand it over", name, err))
	}
	return checked
}

// printVerdict prints on standard error, because scripts read the output. Commands defer it, so that no long report
// pushes it off the screen. It makes a command fail whose files do not pass the check, unless that has failed already.
func (a *app) printVerdict(checked handover.Checked, failure *error) {
	if checked.IsDamaged() && *failure == nil {
		*failure = errors.New("not proven: the files are written, but fail the recipient's check")
	}
	if checked.Verdict == nil || checked.IsClean() && (a.JSON || a.Quiet) {
		return
	}
	text := "the recipient's check will say:\n" + strings.TrimSpace(checked.Verdict.Text(false))
	if checked.IsClean() {
		a.Complain("", text)
	} else {
		a.Warn(text)
	}
	for _, advice := range checked.Advice {
		a.Complain("note: ", advice)
	}
}
