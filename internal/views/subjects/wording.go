package subjects

import (
	"fmt"
	"regexp"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// stillHeld says, by option, what a hold would release if a removed subject were only taken off its list.
var stillHeld = map[string]string{
	"user":     " Its former members are still held, so name them in its place: `parley hold get` lists them.",
	"category": " Earlier messages of its former rooms are still held, so name those rooms with --room.",
	"room":     " Its topics, blocked texts and review notes are held only while the list has its id.",
}

// describeRemoved returns the gap, if any, in the list of a command-line option.
func (c Control) describeRemoved(removed []string, option string) []string {
	if len(removed) == 0 {
		return nil
	}
	text := shortList(removed) + " was removed, and a new one with the same name is not covered."
	if len(removed) > 1 {
		text = "each of " + text
	}
	if c.kind == legalHold {
		text += stillHeld[option]
	}
	return []string{text + " " + c.remedy(option)}
}

func (c Control) remedy(option string) string {
	if c.kind == barrier { // its sides never change
		return "Put up another barrier with `parley wall new`, then run " + c.CommandLine("rm")
	}
	return fmt.Sprintf("Give the whole list again with %s, or end the %s with %s",
		c.CommandLine("set", "--"+option, "LIST"), c.noun, c.CommandLine("rm"))
}

// safeInShell matches the names that mean nothing to a shell between double quotes.
var safeInShell = regexp.MustCompile(`^[\pL\pN][\pL\pN ._-]*$`)

// CommandLine returns a command about the control, between backticks.
func (c Control) CommandLine(subcommand string, options ...string) string {
	name := "NAME"
	if safeInShell.MatchString(c.name) {
		name = `"` + c.name + `"`
	}
	return "`" + strings.Join(append([]string{"parley", c.command, subcommand, name}, options...), " ") + "`"
}

// describe names an account, a domain, or a group or unit that exists.
func describe(s *chat.State, p event.Principal) string {
	if id, isGroup := p.Group(); isGroup {
		return fmt.Sprintf("group %q", s.Directory().Group(id).Info.Name)
	}
	if id, isUnit := p.Unit(); isUnit {
		return fmt.Sprintf("unit %q", s.Directory().Unit(id).Info.Name)
	}
	if domain, isDomain := p.Domain(); isDomain {
		return fmt.Sprintf("domain %q", domain)
	}
	return fmt.Sprintf("the side %q", p.Address())
}

func shortList(names []string) string {
	const maxNamed = 5
	if len(names) > maxNamed {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
	}
	return strings.Join(names, ", ")
}
