// Package personname makes display names of what lists of people say.
package personname

import (
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Tidy returns a name with composed letters, and with one plain space between its words.
func Tidy(name string) string { return norm.NFC.String(strings.Join(strings.Fields(name), " ")) }

// Join puts the name of a person together from the columns of a table. Beside only one of the other two, a column
// "Name" may have the missing part.
func Join(name, given, surname string) string {
	switch {
	case name == "" || given != "" && surname != "" && !strings.Contains(name, surname):
		name = given + " " + surname
	case surname == "" && !strings.Contains(name+" ", given+" "):
		name = given + " " + name
	case given == "" && !strings.Contains(name, surname):
		name += " " + surname
	}
	return Tidy(name)
}
