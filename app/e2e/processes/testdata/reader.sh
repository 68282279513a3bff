# The machine and the terminal of somebody who follows a page of the manual. pages_linux_test.go appends the page's
# blocks to this script, and runs it as root in namespaces of its own for mounts, processes and the network.
#
#   SCRATCH   an empty directory; all that the page writes goes there
#   PROGRAMS  the directory of parley and parley-verify
#   CHECKOUT  the top of the project
trap "exit 1" INT # the first process of a namespace ignores the signal otherwise
set -e
[ $$ = 1 ] # or else this is not a new namespace, and the mounts would change the real machine
mount --make-rprivate /
mount -t proc proc /proc
ip link set lo up
ip address add 192.0.2.1/32 dev lo

# The directories that an installation changes are empty ones.
mkdir "$SCRATCH"/{etc,home,lib,mnt,out,run,srv}
for needed in /etc/alternatives /etc/ld.so.cache; do
  [ ! -e $needed ] || cp -a $needed "$SCRATCH/etc"
done
mount --bind "$SCRATCH/lib" /var/lib
for dir in etc mnt run srv; do
  mount --bind "$SCRATCH/$dir" /$dir
done
echo '127.0.0.1 localhost
192.0.2.1 chat.example.com' >/etc/hosts
echo 'root:x:0:0::/root:/bin/sh
parley:x:990:990::/var/lib/parley:/bin/false' >/etc/passwd
echo 'root:x:0:
parley:x:990:' >/etc/group

# What the package installs.
install -D -t /run/bin "$PROGRAMS/parley" "$PROGRAMS/parley-verify"
install -d /etc/parley
install -d -m 0750 -o parley -g parley /var/lib/parley
ln -s /var/lib/parley /etc/parley/data
export HOME=$SCRATCH/home PATH=/run/bin:$PATH

# systemctl stands in for systemd: it starts the command of the package's unit as the user parley, and waits until the
# node is ready, as Type=notify does.
systemctl() {
  case $* in
  "enable --now parley" | "start parley") ;;
  "stop parley")
    kill "$service"
    while kill -0 "$service" 2>/dev/null; do sleep 0.2; done
    return
    ;;
  *) echo "the test cannot do: systemctl $*" && return 1 ;;
  esac
  : >"$SCRATCH/out/service.log"
  local command
  command=$(sed -n 's|^ExecStart=@PARLEY@|/run/bin/parley|p' "$CHECKOUT/cmd/packaging/parley.service")
  (cd / && exec setpriv --reuid parley --regid parley --clear-groups --reset-env \
    --inh-caps +net_bind_service --ambient-caps +net_bind_service $command) >"$SCRATCH/out/service.log" 2>&1 &
  service=$!
  await_line $service "$SCRATCH/out/service.log" '^ready: '
}

# make builds outside the checkout. It only looks up other targets than the sandbox: the tests cannot run themselves.
make() {
  if [ "$1" = sandbox ]; then
    command make "$@" BIN="$SCRATCH/bin"
  else
    command make --dry-run "$@" >/dev/null
  fi
}

# in_first_terminal runs a command that ends only with Ctrl-C, and returns when the command says so.
in_first_terminal() {
  "$@" >"$SCRATCH/out/terminal.log" 2>&1 &
  await_line $! "$SCRATCH/out/terminal.log" Ctrl-C || return
  cat "$SCRATCH/out/terminal.log"
  sleep 1 # the tour asks about the present time in whole seconds, which must not be before the start
}

# await_line PID FILE PATTERN waits until a process has written a line, and fails if the process ends before.
await_line() {
  disown "$1"
  until grep -qs "$3" "$2"; do
    kill -0 "$1" || { cat "$2" && return 1; }
    sleep 0.2
  done
}

# The reader goes on after a command has failed. The test learns of the failure from a file.
set +e -o pipefail
trap 'echo "exit code $?: $BASH_COMMAND" >>"$SCRATCH/out/$block.failed"' ERR
