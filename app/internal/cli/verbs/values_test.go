package verbs

import (
	"fmt"
	"strings"
	"testing"
)

func TestListsOfNumbers(t *testing.T) {
	ids := Option{Kind: Numbers, Min: 1}
	for in, want := range map[string]string{
		"1,2": "[1 2]", "1; 2": "[1 2]", "101,102,103": "[101 102 103]", "1,234,567": "[1234567]",
		"1,234": "repeat the option", "100,000": "repeat the option", "1,x": "not a whole number", "1,0": "less than 1",
	} {
		got, err := ids.CheckEach([]string{in})
		if said := fmt.Sprint(got, err); !strings.Contains(said, want) {
			t.Errorf("%q: %s, want %s", in, said, want)
		}
	}
}

func TestParseTime(t *testing.T) {
	for in, want := range map[string]string{
		"2024-02-29": "2024-02-29T00:00:00Z", "2024-02-29 23:59": "2024-02-29T23:59:00Z", "2024-02-29T23:59:01": "2024-02-29T23:59:01Z",
		"2024-02-29T23:59:00.5+02:00": "2024-02-29T23:59:00.5+02:00", "2023-02-29": "", "now": "", "": "",
	} {
		if got, err := ParseTime(in); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: %q, %v", in, got, err)
		}
	}
}

// A legal hold up to a date keeps the messages of that day. What is removed up to a date has none of that day.
func TestEndOfDay(t *testing.T) {
	for words, want := range map[string]string{"hold set": "2024-02-29T23:59:59.999999999Z", "room clear": "2024-02-29T00:00:00Z", "message rm": "2024-02-29T00:00:00Z"} {
		for _, v := range All() {
			for _, o := range v.Options {
				if v.Words != words || o.Name != "end-date" {
					continue
				}
				if got, err := o.Check(" 2024-02-29"); got != want || err != nil {
					t.Errorf("%s: %v, %v, want %s", words, got, err, want)
				}
				if got, err := o.Check("2024-02-29 08:15"); got != "2024-02-29T08:15:00Z" || err != nil {
					t.Errorf("%s: %v, %v", words, got, err)
				}
			}
		}
	}
}

// Texts that can mean two days or two numbers are refused, with both meanings in the error.
func TestTwoMeanings(t *testing.T) {
	number := Option{Kind: Number, Min: 1, Max: 100_000}
	for in, want := range map[string]string{"30.000": "30000 or the decimal 30.000", "010": "10, or 8", "many": "use 1 to 100000", "0": "from 1 to 100000", "-1": "from 1 to 100000"} {
		if _, err := number.Check(in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", in, err, want)
		}
	}
	if n, err := number.Check(" 30 000"); n != uint64(30000) || err != nil {
		t.Errorf("%v, %v", n, err)
	}
	for in, want := range map[string]string{"03/07/2024": "2024-03-07 or 2024-07-03", "31.12.2024": "write it as 2024-12-31", "7.3.2024": "write it as 2024-03-07"} {
		if _, err := ParseTime(in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", in, err, want)
		}
	}
}
