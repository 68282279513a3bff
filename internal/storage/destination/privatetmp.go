package destination

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// privateTmp knows the directories that systemd's PrivateTmp gives to this process alone. systemd deletes them when
// the service stops, so nothing that must last may be written there.
type privateTmp struct {
	mounts  map[string]bool // all mount points; true: it is such a directory. nil: there is no such directory
	lasting sync.Map        // directories that have passed the check
}

var ownTmp = sync.OnceValue(func() *privateTmp {
	mountinfo, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil { // a system without this file has no systemd
		return new(privateTmp)
	}
	return parseMounts(string(mountinfo))
})

// CheckLasting returns an error if systemd will delete the destination when this process's service stops.
func (p Place) CheckLasting() error {
	if p.Bucket != nil {
		return nil
	}
	return ownTmp().check(p.Dir)
}

var mountUnescapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// parseMounts reads the format of /proc/self/mountinfo, in which a later mount hides an earlier one.
func parseMounts(mountinfo string) *privateTmp {
	mounts, found := map[string]bool{}, false
	for line := range strings.Lines(mountinfo) {
		fields := strings.Fields(line)
		if len(fields) < 5 {
			continue
		}
		source, mountPoint := fields[3], mountUnescapes.Replace(fields[4])
		mounts[mountPoint] = strings.Contains(source, "/systemd-private-")
		found = found || mounts[mountPoint]
	}
	if !found {
		return new(privateTmp)
	}
	return &privateTmp{mounts: mounts}
}

// check refuses a directory whose files would be lost. It follows the links of a lasting directory only once, because
// a share may hang later.
func (p *privateTmp) check(dir string) error {
	if _, passed := p.lasting.Load(dir); passed || p.mounts == nil {
		return nil
	}
	for path := resolveLinks(dir); ; path = filepath.Dir(path) {
		private, mounted := p.mounts[path]
		if private {
			return fmt.Errorf("%s is in the private %s of the service (PrivateTmp), which systemd deletes whenever "+
				"the service stops; use a directory below /srv or /mnt", dir, path)
		}
		if mounted || path == filepath.Dir(path) {
			p.lasting.Store(dir, true)
			return nil
		}
	}
}

// resolveLinks is filepath.EvalSymlinks for a path whose end may not exist yet.
func resolveLinks(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	parent := filepath.Dir(path)
	if parent == path {
		return path
	}
	return filepath.Join(resolveLinks(parent), filepath.Base(path))
}
