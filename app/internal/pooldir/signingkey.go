package pooldir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"parley/app/internal/pki"
)

// NewSigningKey creates another key that can sign checkpoints. It appends the key to the directory's key file and to
// that of every node; the key is used after `parley pool key rotate`. It returns the public half and its file. After
// a crash only some nodes may have the key. The next call creates another key, and pool key list shows both.
func (p *Pool) NewSigningKey() (public, vkeyFile string, err error) {
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return "", "", err
	}
	key, public, err := pki.NewSigningKey(c.Domain)
	if err != nil {
		return "", "", err
	}
	_, hash, _ := strings.Cut(public, "+")
	hash, _, _ = strings.Cut(hash, "+")
	vkey := file{"pool-" + hash + ".vkey", 0o644, []byte(public + "\n")}
	if err := vkey.write(p.Dir); err != nil {
		return "", "", err
	}
	return public, filepath.Join(p.Dir, vkey.name), p.AddSigningKey(key)
}

// AddSigningKey appends a private key to the directory's key file and to that of every node.
func (p *Pool) AddSigningKey(key string) error {
	dirs := []string{p.Dir}
	for _, n := range p.Nodes {
		if dir := filepath.Dir(n.Config); dir != p.Dir {
			dirs = append(dirs, dir)
		}
	}
	for _, dir := range dirs {
		if err := AddSigningKey(filepath.Join(dir, SignFile), key); err != nil {
			return err
		}
	}
	return nil
}

// AddSigningKey appends a private key to a file, atomically.
func AddSigningKey(name, key string) error {
	b, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(b) > 0 && b[len(b)-1] != '\n' {
		b = append(b, '\n')
	}
	return file{filepath.Base(name), 0o600, append(b, key+"\n"...)}.write(filepath.Dir(name))
}
