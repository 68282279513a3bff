package setup

import "slices"

// What the package's systemd unit, sysusers.conf and tmpfiles.conf in cmd/packaging say.
const (
	serviceDir  = "/etc/parley"
	serviceData = "/var/lib/parley"
	serviceUser = "parley"
	// serviceFiles is the default place of the archive and the backups. The unit lets the service write there.
	serviceFiles = "/srv/parley"
	// dataName is the data directory in the server's directory. For the service it is a link to serviceData.
	dataName = "data"
)

// isService reports whether the server is the package's systemd service.
func (p *plan) isService() bool { return p.dir == serviceDir }

// serviceMayWrite reports whether the unit's ReadWritePaths include a directory.
func serviceMayWrite(dir string) bool { return contains("/srv", dir) || contains("/mnt", dir) }

// hiddenFromService reports whether the unit's ProtectHome or PrivateTmp hide a directory.
func hiddenFromService(dir string) bool {
	hidden := []string{"/home", "/root", "/run/user", "/tmp", "/var/tmp"}
	return slices.ContainsFunc(hidden, func(parent string) bool { return contains(parent, dir) })
}
