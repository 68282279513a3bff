package verbs

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"parley/internal/text/userinput"
)

// Check converts a text into the value that the option sends, or returns an error.
func (o *Option) Check(text string) (any, error) {
	switch {
	case o.Kind == Number:
		parse := userinput.Number
		if o.Days {
			parse = userinput.WholeDays
		}
		signed, err := parse(text)
		n := uint64(signed)
		switch {
		case err != nil && o.Max != 0 && !o.Days:
			return nil, fmt.Errorf("%w; use %d to %d", err, o.Min, o.Max)
		case err != nil:
			return nil, err
		case signed < 0 || n < o.Min || o.Max != 0 && n > o.Max:
			if o.Max == 0 {
				return nil, fmt.Errorf("%q is less than %d; use %[2]d or more", text, o.Min)
			}
			return nil, fmt.Errorf("%q is not a number from %d to %d", text, o.Min, o.Max)
		}
		return n, nil
	case o.Kind == End:
		return ParseEnd(text)
	case o.Kind == Time:
		return ParseTime(text)
	case o.Synonyms[strings.ToLower(text)] != "":
		return o.Synonyms[strings.ToLower(text)], nil
	case o.Values != nil && !slices.Contains(o.Values, strings.ToLower(text)):
		known := slices.Concat(o.Values, slices.Sorted(maps.Keys(o.Synonyms)))
		return nil, fmt.Errorf("%q is not one of %s", text, strings.Join(known, ", "))
	}
	return text, nil
}

// timeForms are the accepted forms of a time without a time zone. It is in UTC, like the times that the program prints.
var timeForms = []string{"2006-01-02", "2006-01-02 15:04", "2006-01-02 15:04:05", "2006-01-02T15:04", "2006-01-02T15:04:05"}

// ParseTime returns a time in the form of RFC 3339.
func ParseTime(text string) (string, error) {
	text = userinput.Bare(text)
	if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return t.Format(time.RFC3339Nano), nil
	}
	for _, form := range timeForms {
		if t, err := time.Parse(form, text); err == nil {
			return t.Format(time.RFC3339Nano), nil
		}
	}
	if days := userinput.Days(text); len(days) > 1 {
		return "", fmt.Errorf("%q could mean %s or %s; write the one that you mean", text, days[0].Format(time.DateOnly), days[1].Format(time.DateOnly))
	} else if len(days) == 1 {
		return "", fmt.Errorf("%q is not in the right form; write it as %s, or as %[2]s 23:59 (UTC)", text, days[0].Format(time.DateOnly))
	}
	return "", fmt.Errorf("%q is not a time; write 2024-02-29, 2024-02-29 23:59 or 2024-02-29T23:59:59Z (UTC)", text)
}

// ParseEnd is ParseTime for the end of a period. A date alone includes that day.
func ParseEnd(text string) (string, error) {
	if day, err := time.Parse(time.DateOnly, userinput.Bare(text)); err == nil {
		return day.AddDate(0, 0, 1).Add(-1).Format(time.RFC3339Nano), nil
	}
	return ParseTime(text)
}

// FullMoment returns the value of --at with a time in the form of RFC 3339. A date is the start of that day in UTC.
// Other texts, such as offsets, stay as they are.
func FullMoment(at string) string {
	if full, err := ParseTime(at); err == nil {
		return full
	}
	return at
}

// thousands matches what may be one number with separators of thousands, such as 1,234 or 100,000.
var thousands = regexp.MustCompile(`^(\d{1,2}(,\d{3})+|\d{3}(,\d{3})*,0\d\d(,\d{3})*)$`)

// CheckEach is Check for an option of the kind Names or Numbers. It returns the values that the option sends.
func (o *Option) CheckEach(texts []string) (values []any, err error) {
	item := *o
	if o.Kind == Numbers {
		item.Kind = Number
	}
	for _, text := range o.items(texts) {
		value, err := item.Check(text)
		if err != nil && thousands.MatchString(text) {
			return nil, fmt.Errorf("%w; for several, repeat the option", err)
		}
		if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, nil
}

// items splits the lists among the values of an option as far as that is possible without asking the pool.
func (o *Option) items(texts []string) (items []string) {
	for _, text := range texts {
		switch {
		case userinput.NamesNothing(text), o.Kind == Numbers && thousands.MatchString(text):
			items = append(items, text)
		case o.Kind == Numbers, o.Values != nil, o.Split:
			items = append(items, userinput.Split([]string{text})...)
		default:
			items = append(items, userinput.SplitAddresses([]string{text})...)
		}
	}
	named := slices.DeleteFunc(slices.Clone(items), userinput.NamesNothing)
	if len(named) == 0 || o.Kind == Numbers || strings.Contains(o.Help, `""`) {
		return items
	}
	return named // an empty filter beside others would select everything
}
