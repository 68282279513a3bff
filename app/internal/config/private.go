package config

import "path/filepath"

// Private reports whether a directory is this node's own, and so not on a share: it is beside the node's private key,
// where a plain name in the configuration file puts it.
func (c *Config) Private(dir string) bool {
	return c.TLS.Key != "" && filepath.Dir(filepath.Clean(dir)) == filepath.Dir(c.TLS.Key)
}
