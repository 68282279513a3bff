# Test machines: containers that boot Debian with its real systemd. A script sources this file, and is called as
#
#   SCRIPT TREE DIST
#
# TREE is the result of tree.sh, and each machine changes only its own overlay of it. DIST has the packages, and is
# /dist on every machine. /mnt/share is one directory for all machines. They share a bridge, and have no route out.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"
source scripts/machines/expect.sh
tree=$1 dist=$2

# In namespaces of the script's own, the host sees none of the mounts and links, and they end with the script.
if [ -z "${MACHINES_ISOLATED:-}" ]; then
  unshare --mount --net true || not_tried "this machine allows no mount and network namespaces"
  MACHINES_ISOLATED=1 exec unshare --mount --net "$0" "$@"
fi
mount -t tmpfs tmpfs /run # for the names of network namespaces, and to hide the host's systemd from systemd-nspawn
ip link add switch up type bridge || not_tried "the kernel has no network bridges"

work=$(mktemp -d /var/tmp/parley-machines-XXXXXX)
share=$work/share
install -d -m 755 "$share"
machines=()
declare -A supervisors # the process id of each running machine's systemd-nspawn

# on MACHINE COMMAND runs a shell command as root.
on() {
  local init
  init=$(pgrep --parent "${supervisors[$1]}" --exact systemd) || return
  nsenter --all --target "$init" env -i PATH=/usr/sbin:/usr/bin HOME=/root PARLEY_DIR=/etc/parley \
    bash -e -o pipefail -c "$2"
}

# cgroups_of MACHINE prints the machine's place below the script's, in each hierarchy that systemd uses.
cgroups_of() {
  local unified named
  unified=$(sed -n 's/^0:://p' /proc/$$/cgroup)
  named=$(sed -n 's/^[0-9]*:name=systemd://p' /proc/$$/cgroup)
  if [ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ]; then
    echo "/sys/fs/cgroup${unified%/}/parley-$$-$1"
  else
    echo "/sys/fs/cgroup/unified${unified%/}/parley-$$-$1" "/sys/fs/cgroup/systemd${named%/}/parley-$$-$1"
  fi
}

# connect MACHINE ADDRESS gives a machine an address on the bridge, before its first boot. Without that, a machine has
# only loopback, but may change its own network settings.
connect() {
  ip netns add "$1"
  ip link add "$1" type veth peer eth0 netns "$1" || not_tried "the kernel has no veth devices"
  ip link set "$1" master switch up
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

# new_machine MACHINE [OPTION...] creates a machine and boots it. The options are those of systemd-nspawn.
new_machine() {
  local name=$1 dir=$work/$1
  mkdir -p "$dir"/{changes,overlay,root}
  mount -t overlay overlay -o "lowerdir=$tree,upperdir=$dir/changes,workdir=$dir/overlay" "$dir/root" ||
    not_tried "this machine cannot mount an overlay in /var/tmp"
  machines+=("$name")
  : >"$dir/root/etc/machine-id"
  echo "$name" >"$dir/root/etc/hostname"
  printf '%s\n' "127.0.0.1 localhost $name" '192.0.2.1 chat.example.com' '192.0.2.9 ca.example.com' \
    >"$dir/root/etc/hosts"
  boot "$@" || not_tried "systemd does not boot in a container here: $(tail -n 3 "$dir/log")"
}

# boot MACHINE [OPTION...] returns when the machine's systemd has started its services.
boot() {
  local name=$1 cgroup network=--private-network
  [ ! -e "/run/netns/$name" ] || network=--network-namespace-path=/run/netns/$name
  (
    for cgroup in $(cgroups_of "$name"); do
      mkdir "$cgroup" && echo $BASHPID >"$cgroup/cgroup.procs" || exit
    done
    SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec setsid systemd-nspawn --quiet --boot --directory "$work/$name/root" \
      --machine "$name" --register=no --keep-unit --console=passive --resolv-conf=off --link-journal=no \
      "$network" --bind "$share:/mnt/share" --bind-ro "$dist:/dist" "${@:2}"
  ) >"$work/$name/log" 2>&1 </dev/null &
  supervisors[$name]=$!
  eventually has_booted_or_ended "$name" && is_running "$name"
}

is_running() {
  [ -e "/proc/${supervisors[$1]}/cwd" ]
}

has_booted_or_ended() {
  ! is_running "$1" || on "$1" 'systemctl is-active multi-user.target'
}

# power_off MACHINE shuts a machine down in order.
power_off() {
  local cgroup
  ! is_running "$1" || kill "${supervisors[$1]}"
  wait "${supervisors[$1]}" || true
  unset "supervisors[$1]"
  for cgroup in $(cgroups_of "$1"); do
    [ ! -d "$cgroup" ] || find "$cgroup" -depth -type d -delete
  done
}

# remove_machines runs when the script ends. After a failure it first shows the end of each machine's journal.
remove_machines() {
  local code=$? name
  set +e
  for name in "${!supervisors[@]}"; do
    if [ $code != 0 ] && [ $code != "$not_tried_code" ]; then
      on "$name" 'journalctl --no-pager --lines 20'
    fi
    power_off "$name"
  done
  for name in "${machines[@]}"; do
    umount "$work/$name/root"
  done
  rm -rf --one-file-system "$work"
  exit $code
}
trap remove_machines EXIT
