// Package personname makes the display name of a person whose list has none.
package personname

import "strings"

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
	return strings.TrimSpace(name)
}
