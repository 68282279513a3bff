#!/usr/bin/env bash
# store.sh BIN OUT.tar.gz lets the programs of a release in BIN store one of everything, as a fixture for later
# versions:
#
#   always    a data directory, an export, archives with their proofs
#   from 0.2  a backup, eDiscovery exports, the token of a bot
#   from 0.3  a reaction, a minimum retention, an information barrier with its proof
#   from 0.4  a thread, a saved message, a second factor, a compliance officer, a hold on a group with its
#             conversations, an encrypted backup
#   from 0.5  supervisions with a signed report, a content policy, open and closed review items, a hold on what a
#             person received, a profile, a device password, a bot account, an archived room, a refusal by a barrier,
#             RSMF, and proofs that rest on the verifiable index
#
# It needs root, because it works in namespaces of its own, and curl, jq and openssl.
set -euo pipefail
[ -n "${INSIDE:-}" ] || INSIDE=1 exec unshare --net --mount --uts "$0" "$(realpath "$1")" "$(realpath "$2")"
PATH=$1:$PATH out=$2
hostname localhost && ip link set lo up && mount -t tmpfs none /srv && cd /srv
p() { parley "$@" --dir pool --quiet; }
has() { parley --help | grep -q "^  $1 "; }
web() { curl -sS --fail-with-body --cacert pool/ca.pem -b jar -c jar -X "$1" "https://127.0.0.1:15012$2" "${@:3}"; }
json() { web "$1" "/chat/v1$2" -H 'Content-Type: application/json' -d "$3"; }
# totp SECRET prints the present one-time code (RFC 6238).
totp() {
	local key mac
	key=$(base32 -di <<<"$1" | basenc --base16 -w0)
	mac=$(printf %016X $(($(date +%s) / 30)) | basenc -d --base16 | openssl mac -digest SHA1 -macopt "hexkey:$key" HMAC)
	printf %06d $(((0x${mac:2*0x${mac:39}:8} & 0x7fffffff) % 1000000))
}

parley pool init --dir pool --nodes 1 --demo >/dev/null
parley serve --config pool/n1/parley.yaml >/dev/null 2>&1 &
trap 'kill $! 2>/dev/null || true' EXIT
until curl -sf http://127.0.0.1:15014/readyz >/dev/null; do sleep 0.2; done
adapters='lyncxml jsonl csv eml actiance'
p test message
p room set Lobby --description 'Where everybody meets'
p hold set 'case 17' --reason 'letter of 3 March' --rooms Operations
p user new zoe --password 'correct horse' --display-name 'Zoë Müller'
if has backup; then
	lobby=$(p room get Lobby --json | jq -r .id)
	p room set Lobby --topic 'Tides & <currents>'
	json POST /session '{"address":"zoe","password":"correct horse"}'
	file=$(web POST "/chat/v1/rooms/$lobby/files/0123456789abcdef?name=terms.txt&size=8" -d 'price 17' | jq -c .file)
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa1","text":"=1+1 see the terms","files":['"$file"']}'
	id=$(json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa2","text":"the price is 71"}' | jq .id)
	json PUT "/rooms/$lobby/posts/$id" '{"key":"aaaaaaaaaaaaaaa3","text":"the price is 17\nsecond line"}'
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa4","text":"PIN 4711"}'
	web GET "/chat/v1/files/$(jq -r .id <<<"$file")/terms.txt"
	p message rm Lobby --filter PIN --replace-message 'removed by compliance' --force
	web POST "/bots/v1/rooms/$lobby/token" -u 'zoe:correct horse' | jq -r .token >bot.token
	! has wall || web PUT "/chat/v1/rooms/$lobby/posts/$id/reactions/%F0%9F%91%8D"
	rm jar
fi
if has wall; then
	p group new Banking --members-add alice
	p group new Research --members-add bob
	p wall new Deals --between Banking --and Research --exempt Lobby --force
	p category new Records --keep-at-least 7 --force
fi
if has manual; then
	p group new Traders --members-add zoe
	p hold set 'case 18' --reason 'letter of 4 March' --user group:Traders --with-conversations
	p admin token new olga --roles compliance-officer --token-file officer.token
	json POST /session '{"address":"zoe","password":"correct horse"}'
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa5","text":"a reply in the thread","reply_to":'"$id"'}'
	json PATCH /me/preferences '{"save":{"room":"'"$lobby"'","message":'"$id"'}}'
	direct=$(json POST /direct '{"with":["carol"]}' | jq -r .id)
	json POST "/rooms/$direct/posts" '{"key":"aaaaaaaaaaaaaaa6","text":"between us"}'
	begun=$(json POST /me/factors/begin '{"type":"totp"}')
	code=$(totp "$(jq -r .app.key <<<"$begun")")
	json POST /me/factors "$(jq -c --arg code "$code" '{token, code: $code, name: "Phone"}' <<<"$begun")"
	rm jar
fi
if has supervision; then
	p user new yan --password 'correct horse'
	p group set Banking --members-add yan --force
	p supervision set Desk --user yan --sample 100% --every 2s
	echo 'guaranteed return' >terms
	p content-policy set Promises --action flag --terms-file terms
	json POST /session '{"address":"yan","password":"correct horse"}'
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa7","text":"for the sample"}'
	p supervision rm Desk --force
	until [[ $(p log dump --json --kind review_period_closed) = *'"final":true'* ]]; do sleep 0.2; done
	item=$(p review list --supervision Desk --json | jq -r .item)
	p review get "$item"
	p review close "$item" --verdict violation --note 'Warned in writing'
	p supervision set Floor --user group:Traders --sample 10%
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa8","text":"a guaranteed return"}'
	json POST /reports '{"room":"'"$lobby"'","message":'"$id"',"reason":"other","note":"an odd price"}'
	json PUT "/rooms/$lobby/posts/$id/thread" '{"following":true}'
	json PATCH /me/profile '{"title":"Clerk","status":"Back on Monday"}'
	json POST /me/device-passwords '{"name":"Desk phone"}'
	if json POST /direct '{"with":["bob"]}'; then exit 1; fi # the barrier refuses this, and records the attempt
	p user new helpdesk --password 'correct horse'
	web POST /bots/v1/token -u 'helpdesk:correct horse' | jq -r .token >bot-account.token
	p hold set 'case 19' --reason 'letter of 5 March' --user yan --with-rooms
	p room new Attic --category General
	p room set Attic --read-only
	rm jar terms
fi
for a in $adapters; do
	mkdir -p "archives/$a"
	p feed set "to-$a" --adapter "$a" --option "dir=/srv/archives/$a" --every 0s $(! has backup || echo --option files=true)
done
p test message
until [ "$(p feed list --json | jq -s 'map(.backlog) | add')" = 0 ]; do sleep 0.2; done
mkdir proofs
for a in $adapters; do
	p feed pause "to-$a" # a later version must not write to /srv
	p feed prove --feed "to-$a" --out "proofs/feed-$a"
	! has case || p case export --room Lobby --format "$a" --option files=true --out "proofs/case-$a"
done
! has case || p case export --user zoe --since "$(p log dump --json --kind hold_set | jq -rs '.[0].at')" \
	--out proofs/case-since
! has wall || p wall prove Deals --out proofs/wall.zip
! has manual || p case export --group Traders --with-conversations --out proofs/traders.zip
if has supervision; then
	p supervision prove Desk --out proofs/supervision.zip
	p case export --room Lobby --selected-only --out proofs/selection.zip
	p case export --user yan --with-rooms --format rsmf --out proofs/received.zip
	p wall prove Deals --since "$(p log dump --json --kind supervision_set | jq -rs '.[0].at')" \
		--out proofs/wall-short.zip
fi
parley log checkpoint --dir pool >checkpoint
p data export export.jsonl
! has backup || p backup create backup
if has manual; then
	echo 'correct horse battery staple' >passphrase
	p backup create --passphrase-file passphrase encrypted
fi
kill -INT $! && wait $!
parley log dump --json --data pool/n1/data >dump.jsonl
mv pool/n1/data pool/pool.key pool/pool.vkey pool/ca.pem . && rm -r pool
rm -f data/reserve # it has only zeros, and a node makes it again
tar --owner=0 --group=0 --sort=name -czf "$out" -- *
