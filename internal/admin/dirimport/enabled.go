package dirimport

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"parley/internal/text/userinput"
	"parley/log/event"
)

// Directories have many attributes that disable an account. Each of these attributes is enough by itself. Temporary
// locks after wrong passwords do not count.
var offWhen = map[string]func(value string, now time.Time) (off bool, err error){
	"msrtcsip-userenabled":           no,              // Microsoft's server
	"enabled":                        no,              // PowerShell
	"useraccountcontrol":             accountControl,  // Active Directory
	"msds-useraccountdisabled":       yes,             // AD LDS
	"accountexpires":                 fileTime,        // Active Directory
	"accountexpirationdate":          date,            // PowerShell
	"nsaccountlock":                  yes,             // 389, FreeIPA
	"pwdaccountlockedtime":           lockedForGood,   // OpenLDAP
	"pwdendtime":                     generalizedTime, // OpenLDAP
	"pwdstarttime":                   notYet,          // OpenLDAP
	"krbprincipalexpiration":         generalizedTime, // FreeIPA
	"shadowexpire":                   shadowDay,       // RFC 2307
	"sambaacctflags":                 sambaFlags,      // Samba 3
	"sambakickofftime":               unixTime,        // Samba 3
	"logindisabled":                  yes,             // eDirectory
	"loginexpirationtime":            generalizedTime, // eDirectory
	"ds-pwp-account-disabled":        yes,             // OpenDJ, PingDirectory
	"ds-pwp-account-expiration-time": generalizedTime, // OpenDJ, PingDirectory
	"inetuserstatus":                 no,              // Oracle
	"orclisenabled":                  no,              // Oracle
}

// originator is the attribute with the SID of a person's real account in another forest.
const originator = "msrtcsip-originatorsid"

// standsIn reports whether the entry stands for a user of another forest. It is a disabled account (in a resource forest) or a
// contact (in a central forest), and only msRTCSIP-UserEnabled says whether the person may chat.
func (e *entry) standsIn() bool {
	return e.first(originator) != "" && e.first("msrtcsip-userenabled") != ""
}

// enabled reports whether the account can be used now, and whether the entry has any such attribute.
func (e *entry) enabled(now time.Time) (on, known bool, err error) {
	standsIn := e.standsIn()
	return e.enabledBy(now, func(name string) bool { return !standsIn || name == "msrtcsip-userenabled" })
}

// LoginState says whether a person may sign in to the directory itself, whatever msRTCSIP-UserEnabled says.
type LoginState uint8

// The values of LoginState.
const (
	LoginUnknown LoginState = iota
	LoginEnabled
	LoginDisabled
)

// HomeAccount is what their own forest says of a user of a resource or central forest.
type HomeAccount struct {
	Disabled        bool
	Changed         event.Time // the entry's time of change; 0: unknown
	PasswordChanged time.Time
}

// loginState is for accounts of Active Directory, where each has a userAccountControl unless that is hidden.
func (e *entry) loginState(now time.Time) LoginState {
	on, _, err := e.enabledBy(now, func(name string) bool { return name != "msrtcsip-userenabled" })
	switch {
	case err == nil && !on:
		return LoginDisabled
	case err == nil && e.has("useraccountcontrol"):
		return LoginEnabled
	}
	return LoginUnknown
}

// enabledBy is enabled for the attributes that count.
func (e *entry) enabledBy(now time.Time, counts func(name string) bool) (on, known bool, err error) {
	on = true
	for _, a := range e.attributes {
		judge := offWhen[a.name]
		if judge == nil || !counts(a.name) {
			continue
		}
		value := userinput.Bare(a.value)
		if value == "" {
			continue
		}
		off, err := judge(value, now)
		if err != nil {
			return false, false, fmt.Errorf("%s: %w", a.name, err)
		}
		on, known = on && !off, true
	}
	return on, known, nil
}

func yes(v string, _ time.Time) (bool, error) { return userinput.Bool(v) }

func no(v string, _ time.Time) (bool, error) {
	if strings.EqualFold(v, "deleted") {
		return true, nil
	}
	on, err := userinput.Bool(v)
	return !on, err
}

func accountControl(v string, _ time.Time) (bool, error) {
	flags, err := strconv.ParseInt(v, 0, 64) // Active Directory writes it as a signed number
	if err != nil {
		return false, fmt.Errorf("%q is not a number", v)
	}
	const disabled = 0x2
	return flags&disabled != 0, nil
}

func wholeNumber(v string) (int64, error) {
	n, err := strconv.ParseInt(v, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not a whole number; write only its digits", v)
	}
	return n, nil
}

// fileTime reads a time in units of 100 nanoseconds since 1601. 0 and the largest number mean never.
func fileTime(v string, now time.Time) (bool, error) {
	n, err := wholeNumber(v)
	if err != nil || n <= 0 || n == math.MaxInt64 {
		return false, err
	}
	return !time.Unix(n/1e7-fileTimeEpoch, 0).After(now), nil
}

func unixTime(v string, now time.Time) (bool, error) {
	n, err := wholeNumber(v)
	return err == nil && n > 0 && n < math.MaxInt32 && n <= now.Unix(), err
}

// shadowDay reads days since 1970. shadow(5) does not define what 0 means; programs write it for never, like -1.
func shadowDay(v string, now time.Time) (bool, error) {
	n, err := wholeNumber(v)
	return err == nil && n > 0 && n <= now.Unix()/86400, err
}

func sambaFlags(v string, _ time.Time) (bool, error) {
	if !strings.HasPrefix(v, "[") {
		return false, fmt.Errorf("%q is not a list of Samba flags like [U  ]", v)
	}
	return strings.Contains(v, "D"), nil
}

// lockedForGood checks for the special time that OpenLDAP's password policy uses if an administrator has locked the account.
func lockedForGood(v string, _ time.Time) (bool, error) {
	return strings.HasPrefix(v, "000001010000"), nil
}

// generalizedTime reads 20240229235959Z (RFC 4517 section 3.3.13). Minutes and seconds may be missing.
func generalizedTime(v string, now time.Time) (bool, error) {
	t, err := parseGeneralized(v)
	return err == nil && !t.After(now), err
}

// notYet reads the time from which an account can be used.
func notYet(v string, now time.Time) (bool, error) {
	t, err := parseGeneralized(v)
	return err == nil && t.After(now), err
}

func parseGeneralized(v string) (time.Time, error) {
	digits, zone := v, ""
	if i := strings.IndexAny(v, ".,Z+-"); i >= 0 {
		digits, zone = v[:i], strings.TrimLeft(v[i:], ".,0123456789")
	}
	form := "20060102150405"
	if len(digits) < 10 || len(digits) > len(form) {
		return time.Time{}, fmt.Errorf("%q is not a time like 20240229235959Z", v)
	}
	form = form[:len(digits)]
	if zone != "" {
		form += "Z0700"
	}
	t, err := time.Parse(form, digits+zone)
	if err != nil {
		return time.Time{}, fmt.Errorf("%q is not a time like 20240229235959Z", v)
	}
	return t, nil
}

// date reads the day of a time in any form. It returns an error if the text has two meanings and only one of them is
// in the past.
func date(v string, now time.Time) (bool, error) {
	days := userinput.Days(v)
	if len(days) == 0 {
		return false, fmt.Errorf("%q is not a date; write it as 2024-02-29", v)
	}
	for _, d := range days[1:] {
		if d.After(now) != days[0].After(now) {
			return false, fmt.Errorf("%q could mean %s or %s; write the one that you mean", v, days[0].Format(time.DateOnly), d.Format(time.DateOnly))
		}
	}
	return !days[0].After(now), nil
}
