package doctor

import (
	"fmt"
	"strings"

	"parley/internal/admin/adminapi"
)

// secondFactor recommends the requirement where accounts have roles.
func secondFactor(f Facts, out *findings) {
	rule := f.FactorRule
	if rule != nil && rule.Everybody {
		*out = append(*out, factorOfEverybody(rule))
		return
	}
	if rule == nil || len(rule.Enrolled)+len(rule.NotEnrolled) == 0 {
		return
	}
	finding := Finding{Check: "sign-in", OK: true, Advice: true}
	switch {
	case len(rule.LockedOut) > 0:
		finding.OK, finding.Advice = !rule.Required, !rule.Required
		finding.Text = "a required second factor locks these people out of the console: " +
			strings.Join(rule.LockedOut, ". ")
	case !rule.Required && f.Pool.Regulated != nil: // regulated demands it
		return
	case !rule.Required:
		finding.Text = fmt.Sprintf("roles need no second factor, and %d of the %d accounts with a role have none: "+
			"run `parley second-factor require`", len(rule.NotEnrolled), len(rule.Enrolled)+len(rule.NotEnrolled))
	case len(rule.NotEnrolled) > 0:
		finding.Text = fmt.Sprintf("roles need a second factor, and accounts with a role have not enrolled one (%d): "+
			"whoever has their password can enrol one; `parley second-factor status` lists them", len(rule.NotEnrolled))
	default:
		finding.Advice = false
		finding.Text = "roles need a second factor, and all accounts with a role have one"
	}
	*out = append(*out, finding)
}

func factorOfEverybody(rule *adminapi.FactorRule) Finding {
	const seeStatus = "; `parley second-factor status` lists them"
	finding := Finding{Check: "sign-in", OK: len(rule.LockedOut) == 0, Text: "everybody needs a second factor"}
	switch {
	case !finding.OK:
		finding.Text += fmt.Sprintf(", which locks people out (%d)"+seeStatus, len(rule.LockedOut))
	case len(rule.MustEnrol) > 0:
		const text = ", and some have none yet (%d): whoever has their password can enrol one"
		finding.Advice = true
		finding.Text += fmt.Sprintf(text+seeStatus, len(rule.MustEnrol))
	}
	return finding
}
