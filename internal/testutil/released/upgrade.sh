#!/usr/bin/env bash
# upgrade.sh PROGRAMS OUT takes one pool through the releases 0.1 to 0.7, whose programs are in PROGRAMS/0.1 and so on.
# Each release finishes the upgrade, is used, adds to the archives and backups, and proves the whole log. It leaves
# open deliveries to the next release, and from 0.3 on a request that waits for approval.
#
# After the releases in $kept, the script writes OUT/upgraded-0.N.0.tar.zst. Beside what store.sh also writes, such a
# fixture has open-receipts.jsonl: the receipts with which that release would have ended the open deliveries.
set -euo pipefail
# shellcheck source=internal/testutil/released/common.sh
source "$(dirname "$0")/common.sh"
isolate "$1" "$2"
kept='2 4 6 7'
adapters='lyncxml jsonl csv eml actiance'
open_feeds='open-eml open-mail'

set_up() {
	parley pool init --dir pool --nodes 1 --demo >/dev/null
	configure_mail_server
	start_node
	p user new zoe --password 'correct horse' --display-name 'Zoë Müller'
	p hold set 'case 17' --reason 'letter of 3 March' --rooms Operations
	p test message
	p message rm Lobby --filter test --replace-message 'removed by compliance' --force # before a feed archives the text
	mkdir -p proofs archives/open-eml
	for a in $adapters; do
		mkdir "archives/$a"
		p feed set "to-$a" --adapter "$a" --option "dir=/srv/archives/$a" --every 0s
		p feed pause "to-$a"
	done
	p feed set open-eml --adapter eml --option dir=/srv/archives/open-eml --every 0s
	p feed set open-mail --adapter smtp --option server=mail --option to=archive@contoso.test --every 0s
	for feed in $open_feeds; do p feed pause "$feed"; done
}

take_over() {
	start_node
	! since 0.4 || p pool upgrade finish
	! since 0.3 || await has_format "0.$release"
	! since 0.4 || end_approvals
}

# The feeds are paused at other times: their receipts would be most of the log, and a test must not write to /srv.
archive() {
	local last
	last=$(last_offset)
	for feed in $open_feeds; do deliver "$feed" "$last"; done
	for a in $adapters; do deliver "to-$a" "$last"; done
}

# deliver FEED OFFSET
deliver() {
	p feed resume "$1"
	await has_delivered "$1" "$2"
	p feed pause "$1"
}

has_delivered() { (($(p feed status "$1" --json | jq .offset) >= $2)); }
last_offset() { p log dump --json | jq -s '.[-1].offset'; }

has_format() { [ "$(p pool get --json | jq -r .format)" = "$1" ]; }

# The request of the release before may have lapsed, so it is declined.
end_approvals() {
	p approval rm "$(p approval list --json | jq -r .approval)" --force
	if p approval off --reason 'for the next release' --force; then exit 1; fi # it waits for a second administrator
	p approval approve "$(p approval list --json | jq -r .approval)" --force --credentials second.token
}

leave_waiting_request() {
	[ -e second.token ] || p admin token new second --roles administrator --token-file second.token
	p approval on --force
	if p hold rm 'case 17' --reason 'case closed' --force; then exit 1; fi
}

chat() {
	local id
	sign_in zoe
	id=$(post "$lobby" "the price is 71 in release 0.$release")
	json PUT "/rooms/$lobby/posts/$id" '{"key":"aaaaaaaaaaaaaaa'"$release"'","text":"the price is 17\nsecond line"}'
	! since 0.3 || web PUT "/chat/v1/rooms/$lobby/posts/$id/reactions/%F0%9F%91%8D"
	if since 0.4; then
		json POST "/rooms/$lobby/posts" '{"key":"bbbbbbbbbbbbbbb'"$release"'","text":"a reply","reply_to":'"$id"'}'
	fi
	rm jar
}

# Format 0.5 records the acknowledgement as the event "delivered", and later formats as "received".
send_instant_message() {
	local phone
	p category set General --direct-conversations --force
	python3 "$here/phone.py" carol receive "to the phone in 0.$release" >phone.out &
	phone=$!
	await grep -q 'signed in' phone.out
	sign_in zoe
	post "$(json POST /direct '{"with":["carol"]}' | jq -r .id)" "to the phone in 0.$release"
	wait "$phone"
	rm jar phone.out
	await logged delivered
}

use_features() {
	p test message
	lobby=$(p room get Lobby --json | jq -r .id)
	! since 0.2 || chat
	! since 0.5 || send_instant_message
	case $release in
	3)
		p group new Banking --members-add alice
		p group new Research --members-add bob
		p wall new Deals --between Banking --and Research --exempt Lobby --force
		;;
	5) p pool key rotate "$(p pool key new --json | jq -r .key)" --reason 'yearly change' --force ;;
	esac
}

prove() {
	local prefix=proofs/0.$release
	p feed prove --feed to-csv --out "$prefix-feed"
	since 0.3 || return 0
	p case export --room Lobby --out "$prefix-case.zip"
	p case export --room Lobby --selected-only --out "$prefix-selection.zip"
	p wall prove Deals --out "$prefix-wall.zip"
	! since 0.4 || p case export --user zoe --with-conversations --selected-only --out "$prefix-custodian.zip"
}

is_open() {
	p log dump --json --kind feed_cut,feed_receipt |
		jq -se --arg feed "$1" 'map(select(.feed == $feed)) | last | .kind == "feed_cut"' >/dev/null
}

# The feeds begin to deliver a file and a topic, which later forms write differently, while their archives fail.
leave_open_deliveries() {
	p test message
	if since 0.2; then
		p room set Lobby --topic "Tides & <currents> of 0.$release"
		sign_in zoe
		share "$lobby" terms.txt "price 17 of 0.$release"
		rm jar
	fi
	stop_mail_server
	mount --bind -o ro archives/open-eml archives/open-eml
	for feed in $open_feeds; do
		p feed resume "$feed"
		await is_open "$feed"
		p feed pause "$feed"
	done
	umount archives/open-eml
	start_mail_server
}

back_up() {
	parley log checkpoint --dir pool >checkpoint
	rm -f export.jsonl
	p data export export.jsonl
	! since 0.2 || p backup create backup
	if since 0.3; then
		echo 'correct horse battery staple' >passphrase
		p backup create --passphrase-file passphrase encrypted
	fi
}

# receipt_after OFFSET FEED prints the first receipt of a feed after an event, or fails.
receipt_after() {
	p log dump --json --kind feed_receipt --from $(($1 + 1)) |
		jq -sce --arg feed "$2" 'map(select(.feed == $feed))[0] // empty'
}

# note_open_receipts lets the release end the open deliveries, and then undoes that.
note_open_receipts() {
	local before last
	before=$(mktemp -d)
	rm -f pool/n1/data/reserve open-receipts.jsonl
	cp -a pool archives "$before"
	start_node
	last=$(last_offset)
	for feed in $open_feeds; do
		p feed resume "$feed"
		await receipt_after "$last" "$feed" >>open-receipts.jsonl
	done
	stop_node
	rm -r pool archives
	mv "$before"/* .
	rmdir "$before"
}

start_mail_server
for number in 1 2 3 4 5 6 7; do
	use_release "$1/0.$number"
	if since 0.2; then take_over; else set_up; fi
	use_features
	archive
	prove
	leave_open_deliveries
	! since 0.3 || leave_waiting_request
	back_up
	stop_node
	if [[ " $kept " = *" $release "* ]]; then
		note_open_receipts
		pack "$2/upgraded-0.$release.0.tar.zst"
		rm -r proofs/* # each is in one fixture
	fi
done
