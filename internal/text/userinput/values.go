package userinput

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// invisible reports whether a character is not visible: direction marks, joiners, soft hyphens. Such characters are
// often copied from windows and web pages.
func invisible(r rune) bool { return r >= 0x80 && unicode.Is(unicode.Cf, r) }

// Trim removes spaces and invisible characters from both ends.
func Trim(s string) string {
	if s == "" || plain(s[0]) && plain(s[len(s)-1]) {
		return s
	}
	return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || invisible(r) })
}

// plain reports whether a byte is a visible ASCII character.
func plain(c byte) bool { return c > ' ' && c < 0x7f }

// Bare removes invisible characters everywhere, and spaces at both ends. It is for texts that are compared:
// addresses, names of columns, GUIDs.
func Bare(s string) string {
	if s = Trim(s); strings.IndexFunc(s, invisible) < 0 {
		return s
	}
	return strings.Map(func(r rune) rune {
		if invisible(r) {
			return -1
		}
		return r
	}, s)
}

// truths are the words for yes and no that users, PowerShell and spreadsheets write; spreadsheets use the user's language.
var truths = func() map[string]bool {
	out := map[string]bool{}
	for _, w := range strings.Fields("true t yes y on 1 enabled active $true wahr ja vrai oui verdadero sí si vero waar verdadeiro sim sant sand sann tosi prawda tak истина да") {
		out[w] = true
	}
	for _, w := range strings.Fields("false f no n off 0 disabled inactive $false falsch nein faux non falso onwaar nee não nao falskt falsk usann epätosi fałsz nie ложь нет") {
		out[w] = false
	}
	return out
}()

// Bool parses a word for yes or no, in upper or lower case.
func Bool(text string) (bool, error) {
	if v, ok := truths[strings.ToLower(Bare(text))]; ok {
		return v, nil
	}
	return false, fmt.Errorf("%q is neither true nor false", text)
}

var (
	grouped  = regexp.MustCompile(`^\d{1,3}[.,]\d{3}$`)
	grouped2 = regexp.MustCompile(`^\d{1,3}(?:([.,' \x{a0}\x{202f}])\d{3})+$`)
)

// Number parses a whole number. If programs disagree about its meaning, it returns an error with both meanings.
func Number(text string) (int64, error) {
	s := Bare(text)
	digits := strings.TrimPrefix(s, "-")
	decimal := strings.Trim(digits, "0123456789") == "" && digits != ""
	switch {
	case decimal && len(digits) > 1 && digits[0] == '0':
		ten, err := strconv.ParseInt(s, 10, 64)
		if eight, oct := strconv.ParseInt(s, 8, 64); err == nil && oct == nil && ten != eight {
			return 0, fmt.Errorf("%q could mean %d, or %d as an octal number; write it without the leading zero", text, ten, eight)
		}
		return ten, outOfRange(text, err)
	case decimal:
		n, err := strconv.ParseInt(s, 10, 64)
		return n, outOfRange(text, err)
	case grouped.MatchString(s):
		whole := strings.NewReplacer(".", "", ",", "").Replace(s)
		return 0, fmt.Errorf("%q could mean %s or the decimal %s; write a whole number without a separator", text, whole, strings.TrimLeft(s[:strings.IndexAny(s, ".,")], "0")+"."+s[strings.IndexAny(s, ".,")+1:])
	case grouped2.MatchString(s):
		n, err := strconv.ParseInt(strings.Map(func(r rune) rune {
			if r < '0' || r > '9' {
				return -1
			}
			return r
		}, s), 10, 64)
		return n, outOfRange(text, err)
	}
	if n, err := strconv.ParseInt(s, 0, 64); err == nil { // 0x10, 0o10, 1_000
		return n, nil
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil && f == math.Trunc(f) && math.Abs(f) < 1<<53 { // 1e3, 30.0
		return int64(f), nil
	}
	return 0, fmt.Errorf("%q is not a whole number", text)
}

func outOfRange(text string, err error) error {
	if err != nil {
		return fmt.Errorf("the number %q is too large", text)
	}
	return nil
}

var (
	unitless = regexp.MustCompile(`^[+-]?\d+([.,]\d+)?$`)
	zero     = regexp.MustCompile(`^0+$`)
	amount   = regexp.MustCompile(`^\s*(\d+(?:\.\d+)?)\s*(\pL+)`)
)

// Day is the unit d of a duration.
const Day = 24 * time.Hour

// year includes a quarter of a leap day.
const year = 365*Day + Day/4

// units maps words to units of time.
var units = func() map[string]time.Duration {
	out := map[string]time.Duration{}
	for unit, words := range map[time.Duration]string{time.Nanosecond: "ns", time.Microsecond: "us µs μs", time.Millisecond: "ms", time.Second: "s sec secs second seconds",
		time.Minute: "m min mins minute minutes", time.Hour: "h hr hrs hour hours", Day: "d day days",
		7 * Day: "w week weeks", year: "y yr yrs year years"} {
		for _, w := range strings.Fields(words) {
			out[w] = unit
		}
	}
	return out
}()

// Duration parses a duration such as 90s, 5 min, 1h30m, 30d or 7y. A number without a unit is an error, because its
// meaning is unclear. Years are whole, and have as many leap days as so many calendar years can have: a retention of
// 7y is never shorter than seven calendar years.
func Duration(text string) (time.Duration, error) {
	s := Bare(text)
	if zero.MatchString(s) {
		return 0, nil
	}
	if unitless.MatchString(s) {
		return 0, fmt.Errorf("%q has no unit: it could mean seconds or minutes; write %ss or %[2]sm", text, s)
	}
	rest, negative := strings.CutPrefix(s, "-")
	sum := 0.0
	for rest != "" || s == "" {
		m := amount.FindStringSubmatch(rest)
		if m == nil || units[m[2]] == 0 {
			return 0, fmt.Errorf("%q is not a duration; write numbers with units: 500ms, 90s, 15m, 24h, 30d, 7y",
				text)
		}
		n, err := strconv.ParseFloat(m[1], 64)
		unit := units[m[2]]
		if unit == year {
			if n != math.Trunc(n) {
				return 0, fmt.Errorf("%q is not a whole number of years; write it in days, such as 549d", text)
			}
			n, unit = math.Ceil(n*year.Hours()/Day.Hours()), Day
		}
		if sum += n * float64(unit); err != nil || sum >= math.MaxInt64 {
			return 0, fmt.Errorf("the duration %q is too long", text)
		}
		rest = rest[len(m[0]):]
	}
	if negative {
		sum = -sum
	}
	return time.Duration(math.Round(sum)), nil
}

// WholeDays parses a number of days, or a duration that consists of whole days: 90, 30d or 7y.
func WholeDays(text string) (int64, error) {
	if !amount.MatchString(Bare(text)) {
		return Number(text)
	}
	if days, err := Number(text); err == nil { // 1e3 and 0x10 look like a number with a unit
		return days, nil
	}
	d, err := Duration(text)
	if err != nil || d%Day != 0 {
		return 0, fmt.Errorf("%q is not a number of days, weeks or years, such as 30d, 6w or 7y", text)
	}
	return int64(d / Day), nil
}

// dateForms are the forms in which users write a date. With slashes the first number may be the day or the month,
// depending on the country. With dots it is always the day.
var dateForms = []string{"2006-1-2", "2006/1/2", "2006.1.2", "2.1.2006", "1/2/2006", "2/1/2006", "1-2-2006", "2-1-2006"}

// Days returns all days that a text can mean. It ignores a time of day after the date.
func Days(text string) (days []time.Time) {
	day, _, _ := strings.Cut(strings.Replace(Bare(text), "T", " ", 1), " ")
	for _, form := range dateForms {
		if t, err := time.Parse(form, day); err == nil && !slices.ContainsFunc(days, t.Equal) {
			days = append(days, t)
		}
	}
	return days
}
