# What the scripts in this folder share. They need root, because they work in namespaces of their own, and curl, jq,
# openssl, python3 and zstd.
# shellcheck shell=bash
here=$(dirname "$(realpath "$0")")

# isolate PATH... starts the script again with these arguments, in an empty /srv and a network of its own. So a fixture
# has no name or path of this machine.
isolate() {
	local paths
	if [ -z "${INSIDE:-}" ]; then
		mapfile -t paths < <(realpath "$0" "$@")
		INSIDE=1 exec unshare --net --mount --uts "${paths[@]}"
	fi
	hostname localhost
	ip link set lo up
	mount -t tmpfs none /srv
	cd /srv
	trap 'jobs -p | xargs -r kill 2>/dev/null || true' EXIT
}

# use_release BIN takes the programs from a folder.
use_release() {
	PATH=$1:$PATH
	release=$(parley version | sed -n 's/^parley 0\.\([0-9]*\)\..*/\1/p')
}

# since 0.N succeeds if the program is of that release or a later one.
since() { ((release >= ${1#0.})); }

p() { parley "$@" --dir pool --quiet; }
web() { curl -sS --fail-with-body --cacert pool/ca.pem -b jar -c jar -X "$1" "https://127.0.0.1:15012$2" "${@:3}"; }
json() { web "$1" "/chat/v1$2" -H 'Content-Type: application/json' -d "$3"; }

# await COMMAND... repeats a command until it succeeds, for at least a minute.
await() {
	for _ in {1..300}; do
		if "$@"; then return; fi
		sleep 0.2
	done
	echo "still failing: $*" >&2
	return 1
}
logged() { [ -n "$(p log dump --json --kind "$1")" ]; }
delivered() { [ "$(p feed list --json | jq -s 'map(select(.state != "paused").backlog) | add')" = 0 ]; }
sign_in() { json POST /session '{"address":"'"$1"'","password":"correct horse"}'; }
# post ROOM TEXT prints the id of a new message.
post() { json POST "/rooms/$1/posts" '{"key":"'"$(openssl rand -hex 8)"'","text":"'"$2"'"}' | jq .id; }

# share ROOM NAME CONTENT posts a file, and prints the id of the message.
share() {
	local file
	file=$(web POST "/chat/v1/rooms/$1/files/$(openssl rand -hex 8)?name=$2&size=${#3}" -d "$3" | jq -c .file)
	json POST "/rooms/$1/posts" '{"key":"'"$(openssl rand -hex 8)"'","text":"see the file","files":['"$file"']}' |
		jq .id
}

# start_node writes the server log to the file that $SERVER_LOG names, if any.
start_node() {
	parley serve --config pool/n1/parley.yaml >>"${SERVER_LOG:-/dev/null}" 2>&1 &
	node=$!
	await curl -sf -o /dev/null http://127.0.0.1:15014/readyz
}

stop_node() {
	kill -INT "$node"
	wait "$node"
}

# start_mail_server starts a server that the pool knows as "mail".
start_mail_server() {
	python3 "$here/mailserver.py" 15025 &
	mail_server=$!
	await curl -sf -o /dev/null -X NOOP smtp://127.0.0.1:15025
}

stop_mail_server() {
	kill "$mail_server"
	wait "$mail_server" || true
}

configure_mail_server() {
	echo 'mail_servers: [{name: mail, address: "127.0.0.1:15025", no_tls: true}]' >>pool/n1/parley.yaml
}

# pack OUT.tar.zst writes all of /srv into a fixture. Of the stopped pool, it takes only the data and the keys.
pack() {
	local copy
	copy=$(mktemp -d)
	parley log dump --json --data pool/n1/data >dump.jsonl
	tar -c --exclude=./pool . | tar -x -C "$copy"
	cp -a pool/n1/data pool/pool.key pool/pool.vkey pool/ca.pem "$copy"
	rm -f "$copy/data/reserve" # it has only zeros, and a node makes it again
	rm -rf "$copy/data/cache"  # it has a library that is compiled for this machine
	# Proofs of one log repeat each other, which only a long window finds.
	(cd "$copy" && tar --owner=0 --group=0 --sort=name -c -- *) | zstd -12 --long=23 >"$1"
	rm -r "$copy"
}
