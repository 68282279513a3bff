package config

import (
	"fmt"

	"parley/internal/text/filename"
)

// blockedWarnings names the entries of files.blocked that block nothing, or not what they seem to block. Check does
// not refuse them, so that they keep no node from starting.
func (c *Config) blockedWarnings() (out []string) {
	_, ignored := filename.ParseExtensions(c.Files.Blocked)
	for _, entry := range ignored {
		out = append(out, fmt.Sprintf("files.blocked: %#q has no effect: %s", entry.Item, entry.Reason))
	}
	for _, name := range filename.LikeFileNames(c.Files.Blocked) {
		const text = "files.blocked: %#q does not block a file of that name, only names that end in %#q; " +
			"write an extension such as bat, or begin the entry with a dot if you mean this ending"
		out = append(out, fmt.Sprintf(text, name, "."+name))
	}
	return out
}
