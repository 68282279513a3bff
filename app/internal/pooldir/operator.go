package pooldir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
)

// NewKeyIn adds a new key to a file with keys, and writes its public key into a file beside it.
func NewKeyIn(keyFile string) (public, publicFile string, err error) {
	held, err := pki.LoadSigningKeys(keyFile)
	if err != nil {
		return "", "", err
	}
	private, public, err := pki.NewSigningKey(strings.TrimSuffix(held[0].Name(), pki.SigningName))
	if err != nil {
		return "", "", err
	}
	publicFile = fmt.Sprintf("%s-%s.vkey", strings.TrimSuffix(keyFile, ".key"), strings.Split(public, "+")[1])
	if _, err := os.Stat(publicFile); !errors.Is(err, fs.ErrNotExist) {
		return "", "", fmt.Errorf("%s already exists; move it away", publicFile)
	}
	vkey := file{filepath.Base(publicFile), 0o644, []byte(public + "\n")}
	if err := vkey.write(filepath.Dir(publicFile)); err != nil {
		return "", "", err
	}
	return public, publicFile, AddSigningKey(keyFile, private)
}

// lookupWithin is the time limit for resolving a name.
const lookupWithin = 3 * time.Second

// Unresolved returns warnings about hosts without an address that other machines can reach. The DNS entries may be added later.
func Unresolved(ctx context.Context, hosts []string) []string {
	ctx, cancel := context.WithTimeout(ctx, lookupWithin)
	defer cancel()
	texts := make([]string, len(hosts))
	var wg sync.WaitGroup
	for i, h := range hosts {
		if _, err := netip.ParseAddr(h); err == nil || h == "" || h == "localhost" {
			continue
		}
		wg.Go(func() {
			found, err := net.DefaultResolver.LookupHost(ctx, h)
			if err != nil {
				texts[i] = fmt.Sprintf("%s has no address yet; nodes and clients need one in DNS", h)
			} else if config.IsLoopback(net.JoinHostPort(found[0], "0")) {
				texts[i] = fmt.Sprintf("%s is a loopback address here (%s); the other machines need a real one in DNS", h, found[0])
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(texts, func(t string) bool { return t == "" })
}
