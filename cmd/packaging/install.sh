#!/bin/sh
# install.sh BIN installs the programs that stand in BIN, and what belongs to them, below $DESTDIR$PREFIX.
set -eu
bin=$1 here=$(dirname "$0") to=$DESTDIR$PREFIX
runnable=${HOST_PROGRAM:-$bin/parley} # the programs in BIN may be for another architecture
case $PREFIX in
/*) ;;
*) echo "make install: PREFIX is $PREFIX; give a path that begins with /" >&2; exit 2 ;;
esac
umask 022
if ! mkdir -p "$to" 2>/dev/null || [ ! -w "$to" ]; then
	echo "make install: $to cannot be written; run it as root, or set another place with PREFIX=DIR or DESTDIR=DIR" >&2
	exit 1
fi
put() { # put MODE FILE PLACE: a file of ours
	mkdir -p "$to/$(dirname "$3")"
	install -m "$1" "$2" "$to/$3"
}
put 755 "$bin/parley" bin/parley
put 755 "$bin/parley-verify" bin/parley-verify
if [ -e "$bin/parley-verify.html" ]; then # `make sandbox` does not build it
	put 644 "$bin/parley-verify.html" share/parley/parley-verify.html # minimal systems leave out share/doc
fi
put 644 "$here/parley-verify.1" share/man/man1/parley-verify.1
"$runnable" --quiet man "$to/share/man/man1"
mkdir -p "$to/share/bash-completion/completions" "$to/share/zsh/site-functions" "$to/share/fish/vendor_completions.d"
"$runnable" completion bash >"$to/share/bash-completion/completions/parley"
"$runnable" completion zsh >"$to/share/zsh/site-functions/_parley"
"$runnable" completion fish >"$to/share/fish/vendor_completions.d/parley.fish"
put 644 LICENSE share/doc/parley/LICENSE
"$here/manual.sh" "$to/share/doc/parley"
put 644 "$here/parley.yaml" share/doc/parley/parley.yaml
put 644 "$here/parley-prepare.env" share/doc/parley/parley-prepare.env
put 644 "$here/prometheus-alerts.yaml" share/doc/parley/prometheus-alerts.yaml
put 644 "$here/grafana-dashboard.json" share/doc/parley/grafana-dashboard.json
put 644 "$here/nginx.conf" share/doc/parley/nginx.conf
put 644 "$here/haproxy.cfg" share/doc/parley/haproxy.cfg
put 644 "$here/kamailio.cfg" share/doc/parley/kamailio.cfg
put 644 "$here/compose.yaml" share/doc/parley/compose.yaml
put 644 "$here/kubernetes.yaml" share/doc/parley/kubernetes.yaml
put 644 "$here/sysusers.conf" lib/sysusers.d/parley.conf
put 644 "$here/tmpfiles.conf" lib/tmpfiles.d/parley.conf
put 644 "$here/parley-prepare.timer" lib/systemd/system/parley-prepare.timer
# In a unit a path may stand in quotes, and % is written %%. The rest is for sed.
program=$(printf '"%s/bin/parley"' "$PREFIX" | sed 's/%/%%/g; s/[\\&|]/\\&/g')
case $PREFIX in *[!A-Za-z0-9/._-]*) ;; *) program=$PREFIX/bin/parley ;; esac
for unit in parley.service parley-prepare.service; do
	put 644 "$here/$unit" "lib/systemd/system/$unit"
	sed "s|@PARLEY@|$program|" "$here/$unit" >"$to/lib/systemd/system/$unit"
done
