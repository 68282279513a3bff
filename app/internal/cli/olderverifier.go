package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"parley/internal/export/handover"
	"parley/internal/export/verdict"
)

// verifierRelease is the value of --for-verifier. Without the option it is empty.
type verifierRelease string

const (
	verifier04 verifierRelease = "0.4" // stands for --earlier-form
	verifier05 verifierRelease = "0.5"
	verifier06 verifierRelease = "0.6"
	verifier07 verifierRelease = "0.7"
)

func (r *verifierRelease) addTo(cmd *cobra.Command) {
	cmd.Flags().Var(r, "for-verifier", "`RELEASE` of the recipient's parley-verify: with 0.6, an eDiscovery export "+
		"names no guests or mentioned people, and warns if it reveals more than it would with 0.7; 0.5 also leaves "+
		"out the cover with the verdict, unless that would conceal a loss or a trial copy; default: 0.7")
}

func (r *verifierRelease) String() string { return string(*r) }
func (*verifierRelease) Type() string     { return "string" }

func (r *verifierRelease) Set(value string) error {
	if *r = verifierRelease(value); *r != verifier05 && *r != verifier06 && *r != verifier07 {
		return errors.New("use 0.5, 0.6 or 0.7")
	}
	return nil
}

// warnOfOlderVerifier says why the verifier for which a proof was requested will not do.
func (a *app) warnOfOlderVerifier(release verifierRelease, hasVerdictCover bool, checked handover.Checked) {
	switch {
	case release == "" || release == verifier07:
	case release == verifier06 || len(checked.KindsNewIn07) > 0:
		a.warnOfNewEvents(checked)
	case hasVerdictCover:
		a.Warn("this proof still needs parley-verify 0.6, because an older cover would conceal a possible loss of " +
			"events, or that it is from a trial copy")
	case checked.HasLoss() || checked.Verdict != nil && checked.Verdict.Has(verdict.TrialCopy):
		a.Warn("this proof has a gap that an older verifier may not report. Tell the recipient of it, or give them " +
			"parley-verify 0.6")
	default:
		a.Warn("try the recipient's parley-verify before you send this proof. It says that it is too old if the " +
			"proof has newer features or events, such as receipts of SIP devices")
	}
}

// warnOfNewEvents says so if only the verifier of this release knows the events of a proof.
func (a *app) warnOfNewEvents(checked handover.Checked) {
	if len(checked.KindsNewIn07) > 0 {
		a.Warn("this proof needs parley-verify 0.7, because earlier verifiers cannot check its events " +
			"of these kinds: " + strings.Join(checked.KindsNewIn07, ", "))
	}
}
