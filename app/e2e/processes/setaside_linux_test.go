package processes

import (
	"slices"
	"testing"
)

// aServerWithABackup sets up the service with a certificate of its own and the user bob, and stops it.
var aServerWithABackup = commandSteps(
	"export PARLEY_DIR=/etc/parley; parley pool init --dir other --nodes 1 --host n1=chat.example.com", "",
	"parley init --host chat.example.com --domain example.com --admin alice "+
		"--cert other/n1/cert.pem --key other/n1/key.pem", "",
	"systemctl start parley; parley user new bob; "+backUp, "",
	"systemctl stop parley", "",
)

// backUp waits for the backup that a server makes at its start, and then adds one.
const backUp = "for try in {1..100}; do parley backup now && break; sleep 0.2; done; [ $try -lt 100 ]"

const restoreInPlace = "parley init --restore /srv/parley/backup --set-aside"

func TestAKilledRestoreInPlaceIsRepeated(t *testing.T) {
	steps := slices.Clone(aServerWithABackup)
	for _, sign := range []string{"/var/lib/parley/.incoming/restoring", "/var/lib/parley/.committed",
		"/etc/parley/.setting-aside", "/var/lib/parley/.setting-aside", "/etc/parley/.installing"} {
		steps = append(steps, commandSteps(
			"cp /var/lib/parley/identity.json before.json; "+restoreInPlace+" & "+
				"until [ -e "+sign+" ] || ! kill -0 $!; do :; done; kill -9 $! || true; wait $! || true", "",
			restoreInPlace, "…\nSet aside      /etc/parley/set-aside-… and /var/lib/parley/set-aside-…\n…\n",
			"grep -qxFf before.json /var/lib/parley/set-aside-*/identity.json", "",
			"systemctl start parley; parley user get bob; "+backUp, "",
			"systemctl stop parley; find /etc/parley /var/lib/parley -maxdepth 1 -name '.*'; echo end", "end\n",
		)...)
	}
	follow(t, steps, t.TempDir())
}

func TestNoNodeStartsOnHalfReplacedData(t *testing.T) {
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		"cp -a /etc/parley old; mkdir -p /var/lib/parley/.setting-aside/raft", "", // this stops the move halfway
		restoreInPlace+" 2>&1 | tail -1", "parley: init: … run the same command again to put it in place\n",
		"rmdir /var/lib/parley/.setting-aside/raft", "",
		"parley serve --config old/parley.yaml 2>&1 | tail -1", "parley: start node n1: … has not finished; …\n",
		"parley init --host chat.example.com --domain example.com --admin alice",
		"parley: init: a restore into /etc/parley has not finished; run its command again\n",
		restoreInPlace, "…\nThe pool sip:parley@example.com as it was after event …\n…\n",
		"ls -d /var/lib/parley/set-aside-*/log /etc/parley/set-aside-*/ca.key | wc -l | grep -x 2", "",
		"systemctl start parley; parley user get bob", "",
	)...), t.TempDir())
}

func TestARestoreInPlaceOnAFullDiskChangesNothing(t *testing.T) {
	const list = "find /etc/parley /var/lib/parley /srv/parley -type f ! -name filler -exec md5sum {} + | sort"
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		"rm /var/lib/parley/reserve; cp -a /var/lib/parley old; mount -t tmpfs -o size=32m small /var/lib/parley", "",
		"cp -a old/. /var/lib/parley", "",
		"cat /dev/zero >/var/lib/parley/filler || truncate -s -12K /var/lib/parley/filler", "",
		list+" >before; "+restoreInPlace,
		"…\nparley: warning: the disk of /var/lib/parley has 0.0 MB free, …\nparley: init: the disk of … is full, …\n",
		list+" | cmp - before; rm /var/lib/parley/filler; systemctl start parley; parley user get bob", "",
	)...), t.TempDir())
}

func TestRestoreOnANewMachineWithACopyOfTheSettings(t *testing.T) {
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		"rm -r /var/lib/parley/* /etc/parley/data; chown -R root: /etc/parley", "",
		restoreInPlace, "",
		"find /etc/parley -maxdepth 1 -user parley | sort",
		"/etc/parley/backup.secret\n/etc/parley/key.pem\n/etc/parley/pool.key\n"+
			"/etc/parley/public-cert.pem\n/etc/parley/public-key.pem\n",
		"systemctl start parley; parley user get bob; "+backUp, "",
	)...), t.TempDir())
}

func TestARestoredNodeKeepsTheSettingsOfTheService(t *testing.T) {
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		"unset PARLEY_DIR; parley backup restore --passphrase-file /etc/parley/backup.secret /srv/parley/backup "+
			"--dir new --host n1=chat.example.com", "",
		"chmod -R a+r new/n1; parley init --node-dir new/n1 --set-aside", "",
		"stat -c '%U %a' /etc/parley/{key.pem,pool.key} | uniq | grep -x 'parley 600'", "",
		"systemctl start parley; cp /etc/parley/parley.yaml new/n1/; grep 'https: \":443\"' new/n1/parley.yaml", "",
		"export PARLEY_DIR=$PWD/new; parley user get bob; "+backUp, "",
	)...), t.TempDir())
}

func TestARestoreGivesTheServiceNoFileBehindALink(t *testing.T) {
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		"mkdir shared; install -m 600 /etc/parley/public-key.pem shared/; ln -s $PWD/shared /etc/parley/ssl", "",
		"sed -i 's,public_key: ,&ssl/,' /etc/parley/parley.yaml", "",
		restoreInPlace, "…\n…The server does NOT start until you correct tls.public_key…\n…\n",
		"stat -c %U shared/public-key.pem | grep -x root", "",
	)...), t.TempDir())
}

func TestRootRecoversAServerForItsUser(t *testing.T) {
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		"parley pool recover --data /var/lib/parley --pool example.com --reason snapshot", "",
		"find /var/lib/parley ! -user parley; echo end", "end\n",
	)...), t.TempDir())
}

func TestTheDirectoryOfAnotherPoolDoesNotLeadToTheInstalledNode(t *testing.T) {
	const rejoin = "parley pool rejoin --what-if --dir "
	follow(t, append(slices.Clone(aServerWithABackup), commandSteps(
		rejoin+"other", "parley: pool rejoin: other is neither the directory of a node, …\n",
		"mkdir own; cp /etc/parley/ca.pem own/; "+rejoin+"own", "The node has not compared its history …\n",
	)...), t.TempDir())
}
