package destination

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// etc has the configuration of this machine.
var etc = os.DirFS("/etc")

// plannedMount is a file system that the configuration of the machine names.
type plannedMount struct {
	point, options string
	namedIn        string // a file below /etc
}

// plannedMounts reads fstab and the mount units of systemd. A file that cannot be read names no mount.
func plannedMounts() (mounts []plannedMount) {
	fstab, _ := fs.ReadFile(etc, "fstab")
	for line := range strings.Lines(string(fstab)) {
		fields := append(strings.Fields(line), "") // the options may be left out
		if len(fields) >= 4 && !strings.HasPrefix(fields[0], "#") {
			mounts = append(mounts, plannedMount{mountUnescapes.Replace(fields[1]), fields[3], "fstab"})
		}
	}
	units, _ := fs.Glob(etc, "systemd/system/*.mount") // the pattern is valid
	for _, unit := range units {
		content, _ := fs.ReadFile(etc, unit)
		settings := map[string]string{}
		for line := range strings.Lines(string(content)) {
			name, value, _ := strings.Cut(line, "=")
			settings[strings.TrimSpace(name)] = strings.TrimSpace(value)
		}
		mounts = append(mounts, plannedMount{settings["Where"], settings["Options"], unit})
	}
	return mounts
}

// contains reports whether a directory is at or below the mount point. The root file system contains nothing.
func (m plannedMount) contains(dir string) bool {
	return filepath.IsAbs(m.point) && strings.HasPrefix(dir+"/", filepath.Clean(m.point)+"/")
}

// isMounted compares devices, except for a bind mount: in the systemd service, /mnt and /srv are always mount points.
func (m plannedMount) isMounted() bool {
	point, options := resolveLinks(filepath.Clean(m.point)), strings.Split(m.options, ",")
	if slices.Contains(options, "bind") || slices.Contains(options, "rbind") {
		return mountOf(point) == point
	}
	return isMountPoint(point, "")
}

// MissingMount says, as a clause, which file system should be mounted at or above the place and is not; or returns "".
func (p Place) MissingMount() string {
	for _, m := range p.plannedMounts() {
		if !m.isMounted() {
			return fmt.Sprintf("/etc/%s expects a file system at %s, and none is there", m.namedIn, m.point)
		}
	}
	return ""
}

// IsOnPlannedMount reports whether the configuration of the machine names file systems at or above the directory, and
// all of them are mounted.
func (p Place) IsOnPlannedMount() bool {
	mounts := p.plannedMounts()
	return len(mounts) > 0 && !slices.ContainsFunc(mounts, func(m plannedMount) bool { return !m.isMounted() })
}

// plannedMounts returns those at or above the place.
func (p Place) plannedMounts() []plannedMount {
	if p.Bucket != nil {
		return nil
	}
	resolved := resolveLinks(p.String())
	isElsewhere := func(m plannedMount) bool { return !m.contains(p.String()) && !m.contains(resolved) }
	return slices.DeleteFunc(plannedMounts(), isElsewhere)
}

// hasFiles reports whether the directory has a file that is not hidden.
func (p Place) hasFiles() bool {
	entries, _ := os.ReadDir(p.Dir) // what cannot be read shows nothing
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return e.Type().IsRegular() && !strings.HasPrefix(e.Name(), ".")
	})
}
