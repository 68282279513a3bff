package config

import (
	"fmt"

	"parley/internal/text/filename"
)

// blockedWarnings names the entries of files.blocked that block nothing. Release 0.6 has started with such entries, so
// Check does not refuse them.
func (c *Config) blockedWarnings() (out []string) {
	_, ignored := filename.ParseExtensions(c.Files.Blocked)
	for _, entry := range ignored {
		out = append(out, fmt.Sprintf("files.blocked: %#q has no effect: %s", entry.Item, entry.Reason))
	}
	return out
}
