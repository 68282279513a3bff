#!/usr/bin/env bash
# answers.sh FIXTURE OUT.jsonl.zst BIN... records what the programs of releases answer about a fixture. Each starts on a
# copy of its own, and finishes the upgrade. Give the release that wrote the fixture, and the newest one.
#
# A line has the release, the time, the arguments of a command, and the lines that the command printed with --json.
# A command that fails is named and left out: the release lacks the command, or the fixture lacks the object.
set -euo pipefail
# shellcheck source=internal/testutil/released/common.sh
source "$(dirname "$0")/common.sh"
isolate "$@"

# open_fixture FILE does what the tests do: a new pool gets the data and the keys of the fixture.
open_fixture() {
	rm -rf fixture pool compliance
	mkdir fixture
	tar -xf "$1" -C fixture
	parley pool init --dir pool --nodes 1 --demo >/dev/null
	configure_mail_server
	mv fixture/data pool/n1
	cat fixture/ca.pem >>pool/n1/ca.pem
	cp fixture/pool.key fixture/pool.vkey pool
	cp fixture/pool.key pool/n1
	start_node
	! since 0.4 || await p pool upgrade finish
	! since 0.7 || await has_read_all_files
	await finds_newest_message
}

has_read_all_files() { [ "$(p pool file-reading status --json | jq .waiting)" = 0 ]; }
finds_newest_message() { [ -n "$(p message get Lobby --filter test --json)" ]; }

# ask ARGUMENT... records an answer. The name of a token is that of a file in the fixture.
ask() {
	local answer
	if answer=$(cd fixture && parley "$@" --dir ../pool --quiet --json 2>/dev/null); then
		jq -sc --arg release "0.$release" --arg at "$(date -u +%FT%TZ)" \
			'{release: $release, at: $at, command: $ARGS.positional, answer: .}' --args -- "$@" <<<"$answer" >&3
	else
		echo "0.$release does not answer: $*" >&2
	fi
}

# ask_each "LIST" FIELD ARGUMENT... asks about each object of a list. FIELD is the last argument.
ask_each() {
	local name
	# shellcheck disable=SC2086 # the list is a command of several words
	while read -r name; do
		ask "${@:3}" "$name"
	done < <(p $1 --json 2>/dev/null | jq -r ".$2")
}

ask_all() {
	local end noun officer=(--credentials officer.token)
	end=$(jq -rs '.[-1].at' fixture/dump.jsonl)
	for noun in room category addin user group ou policy config endpoint compliance admin hold retention wall \
		content-policy supervision notice; do
		ask "$noun" get
	done
	ask admin token get
	ask user bot-tokens
	ask user invitations
	ask user duplicates
	ask bot list
	ask second-factor status
	ask device-password status
	ask approval status
	ask approval list
	ask wall crossings
	ask pool key list
	ask pool file-reading status
	ask review list "${officer[@]}"
	ask review list --status closed "${officer[@]}"
	ask_each 'room get' id message get
	ask_each 'hold get' hold hold matter
	ask_each 'content-policy get' name content-policy get
	ask_each 'feed list' 'feed | select(. != "lyncxml")' feed status # the feed of the configuration file still runs
	ask feed deliveries to-csv
	ask room why Lobby --user alice
	ask room past Lobby --at "$end"
	ask log state --at 40
	ask message get Lobby --filter price
	ask message context Lobby
	ask message search price
	ask message find --filter 'price OR falcon'
	ask message find --filter 'price OR peregrine' --file-contents
	ask message find --user zoe --with-rooms
	ask message readers Lobby --id 1 --until "$end"
	ask wall insiders Operations --until "$end"
}

start_mail_server
for bin in "${@:3}"; do
	use_release "$bin"
	open_fixture "$1"
	ask_all
	stop_node
done 3> >(zstd -12 >"$2")
