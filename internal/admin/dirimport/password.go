package dirimport

import (
	"strconv"
	"time"
)

// passwordTimes are the attributes that say when a password was set. Each function returns the zero time for a value
// that says nothing.
var passwordTimes = map[string]func(value string) time.Time{
	"pwdlastset":       fromFileTime,    // Active Directory
	"pwdchangedtime":   fromGeneralized, // OpenLDAP's password policy, OpenDJ
	"pwdupdatetime":    fromGeneralized, // 389 with passwordTrackUpdateTime
	"krblastpwdchange": fromGeneralized, // FreeIPA, MIT Kerberos
	"sambapwdlastset":  fromUnixTime,    // Samba 3
}

// passwordChanged returns the latest time at which the entry's password was set, or the zero time.
func (e *entry) passwordChanged() time.Time {
	var latest time.Time
	if e.standsIn() { // the password is that of the account in the other forest
		return latest
	}
	if e.first("pwdlastset") == "0" { // an administrator has reset it, and Active Directory keeps no time for that
		return fromGeneralized(e.first("modifytimestamp"))
	}
	for _, a := range e.attributes {
		parse := passwordTimes[a.name]
		if parse == nil {
			continue
		}
		if changed := parse(a.value); changed.After(latest) {
			latest = changed
		}
	}
	return latest
}

// fileTimeEpoch is the number of seconds from 1601 to 1970.
const fileTimeEpoch = 11644473600

func fromFileTime(value string) time.Time {
	ticks, err := strconv.ParseInt(value, 10, 64)
	if err != nil || ticks <= 0 {
		return time.Time{}
	}
	return time.Unix(ticks/1e7-fileTimeEpoch, ticks%1e7*100).UTC()
}

func fromGeneralized(value string) time.Time {
	parsed, err := parseGeneralized(value)
	if err != nil {
		return time.Time{}
	}
	return parsed
}

func fromUnixTime(value string) time.Time {
	seconds, err := strconv.ParseInt(value, 10, 64)
	if err != nil || seconds <= 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}
