#!/usr/bin/env bash
# "Restore ahead of time" of docs/operate/backup.md under a real systemd: the timer on a spare machine, a failed run, a
# trial, the restore, and the removal of the package. machines.sh has the arguments.
source "$(dirname "$0")/machines.sh"

init='parley init --dir /etc/parley --host localhost --backup-dir /mnt/share/backup'
key='--passphrase-file /etc/parley-prepare.key'
prepared=/var/lib/parley/prepared
metrics='runuser -u nobody cat /var/cache/parley-prepare/parley-prepare.prom'
# Small tables of the log are merged at once, so this looks for the inodes of the search index.
links="find $prepared/search -name '*.zap' -exec find /var/lib/parley/search -samefile {} ';'"

say "a server with backups"
new_machine first
on first "dpkg --install /dist/parley_*.deb
  $init --domain example.com --admin alice --archive-dir /mnt/share/archive
  systemctl --quiet enable --now parley
  parley backup now
  cp /etc/parley/backup.secret /mnt/share/" >/dev/null

say "the timer on a spare machine"
new_machine spare
on spare "useradd --system --uid $(on first 'id -u parley') --user-group --home-dir /var/lib/parley parley
  dpkg --install /dist/parley_*.deb" >/dev/null
# The data disk is not mounted yet, so the service has to ask for it.
on spare 'echo "tmpfs /var/lib/parley tmpfs noauto,mode=755 0 0" >>/etc/fstab && systemctl daemon-reload'
refuses disabled on spare 'systemctl is-enabled parley-prepare.timer'
on spare "sed 's,^BACKUP=.*,BACKUP=/mnt/share/backup,; s,^OPTIONS=.*,OPTIONS=$key,' \
    /usr/share/doc/parley/parley-prepare.env >/etc/parley-prepare.env
  systemctl --quiet enable --now parley-prepare.timer"
prints parley-prepare.service on spare 'systemctl list-timers'

say "a run without the key fails visibly"
refuses failed on spare 'systemctl start parley-prepare'
eventually prints parley-prepare.key on spare 'journalctl --unit parley-prepare'
prints 'parley_prepare_failing 1' on spare "$metrics"

say "a good run"
on spare 'install -o parley -m 400 /mnt/share/backup.secret /etc/parley-prepare.key
  systemctl start parley-prepare'
prints 'parley_prepare_failing 0' on spare "$metrics"
refuses 'Permission denied' on spare "runuser -u nobody ls $prepared"
prints '^/var/lib/parley$' on spare "findmnt --noheadings --output TARGET --target $prepared"

say "a trial as root leaves the directory usable for the service"
on first 'parley user new bob --password "correct horse" && parley backup now' >/dev/null
on spare "parley backup restore /mnt/share/backup $key --trial --prepared $prepared --dir /root/trial" >/dev/null
on first 'parley user new carol --password "correct horse" && parley backup now' >/dev/null
on spare 'systemctl start parley-prepare'

say "the disaster"
on first 'parley user new dave --password "correct horse" && parley backup now' >/dev/null
power_off first
on spare "systemctl --quiet disable --now parley-prepare.timer parley-prepare
  $init --restore /mnt/share/backup $key --prepared $prepared" >/dev/null
prints zap on spare "$links"
on spare 'systemctl --quiet enable --now parley'
prints 'bob.*carol.*dave' on spare 'parley user get'
prints 'old data.*prepared' on spare 'parley doctor || true'

say "beside a node, the service can write only its own directory"
on spare "mkdir /run/systemd/system/parley-prepare.service.d
  printf '[Service]\nExecStartPre=test ! -w /var/lib/parley -a ! -w /var/lib/parley/log\n' \
    >/run/systemd/system/parley-prepare.service.d/check.conf
  systemctl daemon-reload
  systemctl start parley-prepare"

say "a restore in place links the files, and leaves the preparation where it is"
on spare "systemctl stop parley
  parley init --dir /etc/parley --restore /mnt/share/backup $key --prepared $prepared --set-aside" >/dev/null
prints zap on spare "$links"

say "removing the package stops the timer, and deletes nothing"
on spare 'systemctl --quiet enable --now parley-prepare.timer && dpkg --purge parley' >/dev/null 2>&1
refuses inactive on spare 'systemctl is-active parley-prepare.timer'
on spare "test ! -L /etc/systemd/system/timers.target.wants/parley-prepare.timer
  test -s /etc/parley-prepare.env
  test -d $prepared/log"
