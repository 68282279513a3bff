package processes

import (
	"testing"

	"parley/internal/testutil/manual"
)

// commandSteps returns steps from pairs of commands and the output that they must print.
func commandSteps(pairs ...string) (steps []step) {
	for i := 0; i < len(pairs); i += 2 {
		steps = append(steps, step{commands: manual.Code{Text: pairs[i] + "\n", Place: pairs[i]}, shown: pairs[i+1]})
	}
	return steps
}

// Without these capabilities, root is refused in the directories of others, as on NFS with root_squash.
const squashed = "setpriv --bounding-set -dac_override,-dac_read_search,-fowner "

const squashedInit = squashed +
	"parley init --dir /etc/parley --host chat.example.com --domain example.com --admin alice "

func TestInitOnAShareThatRefusesRoot(t *testing.T) {
	follow(t, commandSteps(
		"install -d -m 700 -o parley /mnt/share; install -d -m 750 -o 989 /mnt/other; install -d /srv/empty", "",
		squashedInit+"--backup-dir /mnt/share/new/backup --archive-dir /mnt/other/archive",
		"parley: init: --archive-dir: … belongs to UID 989 with mode 0750, "+
			"and parley runs as parley (UID 990). …\n",
		"parley init --dir /etc/parley --host chat.example.com --domain example.com "+
			"--admin 'a b' --backup-dir /srv/empty",
		"parley: init: --admin: …\n",
		"find /etc/parley /mnt/share /srv /var/lib/parley -mindepth 1 -printf '%u %p\\n'",
		"root /etc/parley/data\nroot /srv/empty\n",
		squashedInit+"--backup-dir /mnt/share/backup --archive-dir /mnt/share/archive --base-port 500", "",
		"systemctl start parley; parley --dir /etc/parley backup now --full",
		"/mnt/share/backup/….backup: events 1 to 20, 1000 bytes, written by n1\n",
		"find /mnt/share /var/lib/parley /etc/parley/{ca.key,admin.token,key.pem} -ignore_readdir_race ! -user parley",
		"/etc/parley/ca.key\n/etc/parley/admin.token\n",
		"install -d -m 333 /srv/drop; "+squashed+ // a directory that cannot be read cannot be synced
			"parley --dir /etc/parley admin token new probe --roles operator --token-file /srv/drop/token", "",
	), t.TempDir())
}
