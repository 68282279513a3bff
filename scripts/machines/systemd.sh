#!/usr/bin/env bash
# docs/start/single-server.md under a real systemd: the .deb, a certificate from an ACME server, a reboot, and a restore
# on a second machine. After each of these, a user's message must reach the archive. machines.sh has the arguments.
source "$(dirname "$0")/machines.sh"

init='parley init --dir /etc/parley --host chat.example.com --acme-directory https://ca.example.com:14000/dir'
# The client trusts only the ACME server's root, so every request also checks the ordered certificate.
curl='curl --fail --silent --show-error --cacert /mnt/share/root.pem'

# install_package MACHINE installs the .deb, and lets the machine trust the HTTPS port of the ACME server.
install_package() {
  on "$1" 'dpkg --install /dist/parley_*.deb >/dev/null
    cat /mnt/share/ca.pem >>/etc/ssl/certs/ca-certificates.crt'
}

# post MACHINE TEXT lets bob write in the room Lobby.
post() {
  on "$1" "token=\$($curl --user 'bob:correct horse' -X POST https://chat.example.com/bots/v1/rooms/Lobby/token)
    $curl --header \"Authorization: Bearer \$(cut -d'\"' -f4 <<<\"\$token\")\" --data $2 \
      https://chat.example.com/bots/v1/messages"
}

# doctor_is_content MACHINE allows that the share is a directory on the disk of the machines.
doctor_is_content() {
  local findings
  findings=$(on "$1" 'parley doctor') || true
  echo "$findings"
  grep -q '^ok  *backup' <<<"$findings" && ! grep -v 'same disk as the data' <<<"$findings" | grep '^TO DO'
}

# post_and_find_in_archive MACHINE TEXT
post_and_find_in_archive() {
  eventually post "$1" "$2"
  eventually grep -r --include='*.jsonl' "sip:bob@example.com.*$2" "$share/archive"
}

# upload_and_read_pdf MACHINE shows that the unit lets a node start the child process that reads files.
upload_and_read_pdf() {
  install -m 644 internal/front/filereader/testdata/letter.pdf "$share/"
  on "$1" "parley category set General --file-upload
    token=\$($curl --user 'bob:correct horse' -X POST https://chat.example.com/bots/v1/token)
    $curl --header \"Authorization: Bearer \$(cut -d'\"' -f4 <<<\"\$token\")\" --data-binary @/mnt/share/letter.pdf \
      https://chat.example.com/bots/v1/rooms/Lobby/files?name=letter.pdf" >/dev/null
  eventually prints '"read": ?1,' on "$1" 'parley pool file-reading status --json'
}

say "the ACME test server"
connect ca 192.0.2.9
new_machine ca
cat >"$share/pebble.json" <<'JSON'
{"pebble": {"listenAddress": ":14000", "managementListenAddress": ":14001", "httpPort": 80, "tlsPort": 443,
  "certificate": "/mnt/share/ca.pem", "privateKey": "/root/ca.key"}}
JSON
on ca 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=ca \
    -addext subjectAltName=DNS:ca.example.com -keyout /root/ca.key -out /mnt/share/ca.pem 2>/dev/null
  systemd-run --quiet --setenv PEBBLE_VA_NOSLEEP=1 pebble -config /mnt/share/pebble.json'
eventually on ca 'curl --fail --cacert /mnt/share/ca.pem -o /mnt/share/root.pem https://ca.example.com:14001/roots/0'

say "install, and order a certificate"
connect first 192.0.2.1
new_machine first
install_package first
on first "$init --domain example.com --admin alice --backup-dir /mnt/share/backup --archive-dir /mnt/share/archive
  systemctl --quiet enable --now parley
  parley user new bob --password 'correct horse'
  parley room new Lobby --category General --privacy open
  parley feed set archive --every 0s" >/dev/null
post_and_find_in_archive first after-the-installation
upload_and_read_pdf first
eventually doctor_is_content first

say "what the unit keeps from the service"
new_feed='parley feed set second --adapter jsonl --every 0s --option'
on first 'install -d -o parley /data/archive'
refuses 'ReadWritePaths=/data/archive' on first "$new_feed dir=/data/archive"
refuses PrivateTmp on first "$new_feed dir=/var/tmp/archive"
refuses 'cannot reach /home' on first "$new_feed dir=/home/archive"
refuses 'install -d' on first "$new_feed dir=/srv/archive"
on first "cp /etc/parley/parley.yaml /root/
  sed -i s,/mnt/share/backup,/var/tmp/backup, /etc/parley/parley.yaml
  systemctl restart parley"
refuses PrivateTmp on first 'parley backup now'
eventually prints PrivateTmp on first 'journalctl --unit parley --priority warning'
on first 'cp /root/parley.yaml /etc/parley/'

say reboot
power_off first
boot first
post_and_find_in_archive first after-the-reboot

say "back up, and restore on a second machine"
on first 'parley backup now && cp /etc/parley/backup.secret /mnt/share/'
uid=$(on first 'id -u parley')
power_off first
ip link delete first
connect second 192.0.2.1
new_machine second
on ca 'ip neighbour flush all'
on second "useradd --system --uid $uid --user-group --home-dir /var/lib/parley --shell /usr/sbin/nologin parley"
install_package second
on second "$init --restore /mnt/share/backup --passphrase-file /mnt/share/backup.secret \
    --backup-dir /mnt/share/backup2
  systemctl --quiet enable --now parley" >/dev/null
prints 'after-the-installation.*after-the-reboot' on second 'parley message get Lobby'
eventually on second "$curl https://chat.example.com/readyz"
refuses 'returned error' post second while-closed
on second 'parley feed resume archive && parley pool resume' >/dev/null
post_and_find_in_archive second after-the-restore
on second 'parley backup now'
eventually doctor_is_content second
