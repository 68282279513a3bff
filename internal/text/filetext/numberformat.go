package filetext

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const maxFormatCode = 300 // Excel allows 255 characters

// builtInFormats are the formats that a workbook need not define. How the short date looks depends on the computer.
var builtInFormats = map[string]string{
	"1": "0", "2": "0.00", "3": "#,##0", "4": "#,##0.00", "9": "0%", "10": "0.00%",
	"14": "yyyy-mm-dd", "15": "d-mmm-yy", "16": "d-mmm", "17": "mmm-yy", "18": "h:mm AM/PM", "19": "h:mm:ss AM/PM",
	"20": "h:mm", "21": "h:mm:ss", "22": "yyyy-mm-dd h:mm", "45": "mm:ss",
	"37": "#,##0;(#,##0)", "38": "#,##0;(#,##0)", "39": "#,##0.00;(#,##0.00)", "40": "#,##0.00;(#,##0.00)",
}

var (
	formatToken = regexp.MustCompile(`(?is)"[^"]*"|\[[^\]]*\]|[\\_*].|general|am/pm|e[+-]|y+|m+|d+|h+|s+|.`)
	condition   = regexp.MustCompile(`^\[([<>=]+)(-?[\d.]+)\]$`)
)

func parseNumber(s string) (number float64, ok bool) {
	number, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	return number, err == nil && !math.IsInf(number, 0) && !math.IsNaN(number)
}

// plainNumber writes a number with the 15 digits that spreadsheets show, and without an exponent if it is not huge.
func plainNumber(number float64) string {
	size := math.Abs(number)
	switch {
	case size >= 1e30, size < 1e-15:
		return strconv.FormatFloat(number, 'G', 15, 64)
	case size < 1e15:
		number, _ = strconv.ParseFloat(strconv.FormatFloat(number, 'e', 14, 64), 64)
	}
	return strconv.FormatFloat(number, 'f', -1, 64)
}

// formatNumber applies a format code of Excel, as in English. Fractions and exponents become plain numbers.
func formatNumber(number float64, code string, from1904 bool) string {
	if code == "" || strings.EqualFold(code, "general") || math.Abs(number) >= 1e30 {
		return plainNumber(number)
	}
	tokens, showsSign := formatSection(number, code)
	has := func(wanted ...string) bool {
		return slices.ContainsFunc(tokens, func(t string) bool { return slices.Contains(wanted, strings.ToLower(t)) })
	}
	switch {
	case has("general", "@", "e+", "e-", "[h]", "[hh]", "[m]", "[mm]", "[s]", "[ss]"), has("/") && has("?"):
		return plainNumber(number)
	case slices.ContainsFunc(tokens, isDateToken):
		return formatDate(number, tokens, from1904)
	case showsSign && number < 0:
		return "-" + formatDigits(-number, tokens)
	}
	return formatDigits(math.Abs(number), tokens)
}

// formatSection returns the section of a code that applies to a number. Without conditions, the sections are for
// positive numbers, negative numbers and zero.
func formatSection(number float64, code string) (tokens []string, showsSign bool) {
	sections := [][]string{nil}
	for _, token := range formatToken.FindAllString(code, -1) {
		if token == ";" {
			sections = append(sections, nil)
		} else {
			sections[len(sections)-1] = append(sections[len(sections)-1], token)
		}
	}
	if slices.ContainsFunc(sections[0], condition.MatchString) {
		for _, section := range sections {
			if !slices.ContainsFunc(section, func(token string) bool { return excludes(token, number) }) {
				return section, true
			}
		}
	}
	switch {
	case number < 0 && len(sections) > 1:
		return sections[1], false
	case number == 0 && len(sections) > 2:
		return sections[2], false
	}
	return sections[0], true
}

// excludes reports whether a token is a condition that a number does not meet.
func excludes(token string, number float64) bool {
	match := condition.FindStringSubmatch(token)
	if match == nil {
		return false
	}
	bound, _ := parseNumber(match[2])
	relation := "="
	if number < bound {
		relation = "<"
	} else if number > bound {
		relation = ">"
	}
	return !strings.Contains(match[1], relation)
}

// literal returns what a token shows that stands for no digit and no part of a date.
func literal(token string) string {
	switch {
	case len(token) == 1:
		return token
	case token[0] == '"':
		return token[1 : len(token)-1]
	case token[0] == '\\':
		return token[1:]
	case token[0] == '_', token[0] == '*':
		return " "
	case strings.HasPrefix(token, "[$"):
		currency, _, _ := strings.Cut(token[2:len(token)-1], "-")
		return currency
	case token[0] == '[':
		return ""
	}
	return token
}

// formatWords returns the fixed text in a format code, which a cell shows beside its value or instead of it.
func formatWords(code string) string {
	var words strings.Builder
	for _, token := range formatToken.FindAllString(code, maxFormatCode) {
		if token[0] == '"' || token[0] == '\\' || strings.HasPrefix(token, "[$") {
			words.WriteString(literal(token))
		} else {
			words.WriteByte(' ')
		}
	}
	return words.String()
}

func isDigitToken(token string) bool { return token == "0" || token == "#" || token == "?" }

func formatDigits(number float64, tokens []string) string {
	point := slices.Index(tokens, ".")
	if point < 0 {
		point = len(tokens)
	}
	decimals, grouped := 0, false
	for i, token := range tokens {
		switch {
		case isDigitToken(token) && i > point:
			decimals++
		case token == "%":
			number *= 100
		case token == "," && slices.ContainsFunc(tokens[i:], isDigitToken):
			grouped = true
		case token == ",":
			number /= 1000
		}
	}
	if scale := math.Pow10(decimals); number*scale < 1e15 { // spreadsheets round a half up, and strconv to even
		scaled, _ := parseNumber(plainNumber(number * scale))
		number = math.Round(scaled) / scale
	}
	whole, fraction, _ := strings.Cut(plainNumber(number), ".")
	shown := formatWhole(strings.TrimLeft(whole, "0"), tokens[:point], grouped)
	for _, token := range tokens[point:] {
		switch {
		case isDigitToken(token) && fraction != "":
			shown, fraction = shown+fraction[:1], fraction[1:]
		case token != "#" && token != "?" && token != ",":
			shown += literal(token)
		}
	}
	return shown
}

// formatWhole fills digits into their places from the right. The first place takes all that remain.
func formatWhole(digits string, tokens []string, grouped bool) string {
	var reversed []string
	written := 0
	writeDigit := func(digit string) {
		if grouped && written > 0 && written%3 == 0 {
			reversed = append(reversed, ",")
		}
		reversed = append(reversed, digit)
		written++
	}
	first := slices.IndexFunc(tokens, isDigitToken)
	for i, token := range slices.Backward(tokens) {
		switch {
		case isDigitToken(token) && digits != "":
			for more := true; more; more = i == first && digits != "" {
				writeDigit(digits[len(digits)-1:])
				digits = digits[:len(digits)-1]
			}
		case token == "0":
			writeDigit("0")
		case !isDigitToken(token) && token != ",":
			reversed = append(reversed, literal(token))
		}
	}
	slices.Reverse(reversed)
	return strings.Join(reversed, "")
}

func isDateToken(token string) bool { return strings.ContainsAny(token[:1], "ymdhsYMDHS") }

// dateLayouts are Go's layouts for the parts of a date. Minutes, which Excel writes like months, are n.
var dateLayouts = map[string]string{
	"y": "06", "yy": "06", "yyy": "2006", "yyyy": "2006", "m": "1", "mm": "01", "mmm": "Jan", "mmmm": "January",
	"d": "2", "dd": "02", "ddd": "Mon", "dddd": "Monday", "h": "15", "hh": "15", "n": "4", "nn": "04",
	"s": "5", "ss": "05", "am/pm": "PM",
}

func formatDate(days float64, tokens []string, from1904 bool) string {
	const lastDay = 2_958_465 // of the year 9999
	if days < 0 || days > lastDay {
		return plainNumber(days)
	}
	epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if from1904 {
		epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	moment := time.Unix(epoch.Unix()+int64(math.Round(days*24*60*60)), 0).UTC()
	twelveHours := slices.ContainsFunc(tokens, func(t string) bool { return strings.EqualFold(t, "am/pm") })
	var shown strings.Builder
	previous := ""
	for i, token := range tokens {
		part := strings.ToLower(token)
		if !isDateToken(token) && part != "am/pm" {
			shown.WriteString(literal(token))
			continue
		}
		next := slices.IndexFunc(tokens[i+1:], isDateToken)
		beforeSeconds := next >= 0 && strings.EqualFold(tokens[i+1+next][:1], "s")
		if (part == "m" || part == "mm") && (strings.HasPrefix(previous, "h") || beforeSeconds) {
			part = strings.ReplaceAll(part, "m", "n")
		}
		layout := dateLayouts[part]
		if part[0] == 'h' && twelveHours {
			layout = "3"
		}
		shown.WriteString(moment.Format(layout))
		previous = part
	}
	return shown.String()
}
