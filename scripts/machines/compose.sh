#!/usr/bin/env bash
# docs/operate/containers.md under Debian's Docker, with the Compose file of the .deb. A backup must verify, and a
# user's message must reach the archive after all containers were replaced. machines.sh has the arguments.
source "$(dirname "$0")/machines.sh"

compose() {
  on docker "cd /root && docker compose --progress quiet $*" </dev/null
}

parley() {
  compose run --rm --no-TTY admin "$@"
}

# post PORT TEXT lets bob write in the room Lobby, through a published port.
post() {
  local curl="curl --fail --silent --show-error --cacert /root/ca.pem" api=https://chat.example.com:$1/bots/v1
  on docker "token=\$($curl --user bob:correct-horse -X POST $api/rooms/Lobby/token)
    $curl --header \"Authorization: Bearer \$(cut -d'\"' -f4 <<<\"\$token\")\" --data $2 $api/messages"
}

# volume NAME prints the path of a volume's files.
volume() {
  on docker "docker volume inspect --format '{{.Mountpoint}}' parley_$1"
}

say "Docker"
mkdir "$work/storage" # Docker's overlays cannot be on an overlay
new_machine docker --bind "$work/storage:/var/lib/docker" --system-call-filter='@keyring bpf'
on docker 'ip address add 192.0.2.1/32 dev lo'
on docker 'systemctl start docker || { journalctl --unit docker --lines 15 --no-pager >&2 && false; }
  tar -C /usr/sbin -c ldconfig | docker import - probe
  docker run --rm probe /ldconfig --version' >/dev/null ||
  not_tried "Docker cannot run a container inside a container here"

say "start a pool"
on docker 'dpkg-deb --extract /dist/parley_*.deb /root/package
  cp /root/package/usr/share/doc/parley/compose.yaml /root/
  docker load --quiet --input /dist/parley-*.image.tar'
if (($(ulimit -Hn) < 65536)); then
  echo "This machine allows only $(ulimit -Hn) open files, so the nodes get 4096 instead of 65536."
  on docker "sed -i 's/nofile: 65536/nofile: 4096/' /root/compose.yaml"
fi
parley pool init --domain example.com --name chat.example.com --host n1=n1 --host n2=n2 --host n3=n3 >/dev/null
compose up --detach
eventually parley pool status --all-ready
compose cp n1:/etc/parley/ca.pem .
parley user new bob --password correct-horse >/dev/null
parley category new General --allowed-members-add "'*'" >/dev/null
parley room new Lobby --category General --privacy open >/dev/null
parley feed set archive --adapter jsonl --option dir=/mnt/archive --every 0s >/dev/null
for port in 15012 15022 15032; do
  eventually post $port through-$port
done

say "edit the configuration, and back up"
on docker "echo 'a long passphrase' >/root/backup.secret
  for node in $(volume pool)/pool/n?; do
    install -o 65532 -m 600 /root/backup.secret \$node/
    echo 'backup: {dir: /mnt/backup, passphrase_file: backup.secret}' >>\$node/parley.yaml
  done"
parley destination mark /mnt/backup >/dev/null
parley pool restart >/dev/null
parley backup now

say "replace all containers"
compose down
compose up --detach
eventually parley pool status --all-ready
parley backup verify --passphrase-file pool/n1/backup.secret /mnt/backup
eventually post 15022 after-the-replacement
for text in through-15012 through-15022 through-15032 after-the-replacement; do
  eventually on docker "grep -r --include='*.jsonl' 'sip:bob@example.com.*$text' $(volume archive)"
done
