#!/usr/bin/env bash
# store.sh BIN OUT.tar.zst lets the programs of a release in BIN store one of everything, as a fixture for later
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
#   from 0.6  a topic feed, a section of the side bar, read markers, a SIP position, an erased person, a bot of an
#             administrator, groups from single sign-on, retired deliveries, covers with verdicts, an import, and most
#             other kinds of events
#   from 0.7  a guest, mailed invitations, the contents of files, a notice of monitoring, a legal hold with terms and
#             marks, a reminder, a policy of a group, a mail feed with a refusal, the settings of a SIP device, and
#             exports by terms and with withheld messages
#
# The version that the program prints decides what is stored, and a command that fails ends the script. A release that
# is not in $known_releases is refused, until somebody has added its features. features_test.go checks the result.
set -euo pipefail
# shellcheck source=internal/testutil/released/common.sh
source "$(dirname "$0")/common.sh"
isolate "$1" "$2"
use_release "$1"
known_releases='1 2 3 4 5 6 7' # 0.1 to 0.7
if [[ " $known_releases " != *" $release "* ]]; then
	echo "store.sh does not know the features of $(parley version): add them, and then the release" >&2
	exit 1
fi

# totp SECRET prints the present one-time code (RFC 6238).
totp() {
	local key mac
	key=$(base32 -di <<<"$1" | basenc --base16 -w0)
	mac=$(printf %016X $(($(date +%s) / 30)) | basenc -d --base16 | openssl mac -digest SHA1 -macopt "hexkey:$key" HMAC)
	printf %06d $(((0x${mac:2*0x${mac:39}:8} & 0x7fffffff) % 1000000))
}

enrol_app() {
	local begun code
	begun=$(json POST /me/factors/begin '{"type":"totp"}')
	code=$(totp "$(jq -r .app.key <<<"$begun")")
	json POST /me/factors "$(jq -c --arg code "$code" '{token, code: $code, name: "Phone"}' <<<"$begun")"
}

store_retired_deliveries() {
	mkdir -p archives/retired
	p feed set retired --adapter jsonl --option dir=/srv/archives/retired --every 0s
	p test message
	await delivered
	local files=(archives/retired/*.jsonl)
	p feed retire retired --until "$(date -u +%FT%T.%NZ)" --reason 'kept long enough' --force
	rm "${files[@]}"
}

store_web_client_of_06() {
	local seen undo tomorrow
	local one_pixel=iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==
	tomorrow=$(date -u -d tomorrow +%FT%TZ)
	p user new xena --password 'correct horse'
	sign_in xena
	json PUT "/rooms/$lobby/read" '{"id":1}'
	json PUT /me/sections/desk '{"name":"Rates desk","add":["'"$lobby"'"]}'
	json PUT /me/topic-feeds/coupons '{"name":"Coupons","query":"coupon","notify":true}'
	json PATCH /me/topic-feeds/words '{"notify":false}'
	json PATCH /me/topic-feeds/important '{"notify":true}'
	json PATCH /me/preferences '{"words":["gilt"],"compact":true,"collapse":"desk","client_language":"de"}'
	base64 -d >picture.png <<<"$one_pixel"
	web PUT /chat/v1/me/picture -H 'Content-Type: image/png' --data-binary @picture.png
	rm picture.png
	json PATCH /me/profile '{"status":"At lunch","status_until":"'"$tomorrow"'"}'
	sign_in yan
	seen=$(post "$lobby" '@all the coupon is due')
	sign_in xena
	json POST /me/topic-feeds/coupons/seen '{"up_to":'"$(p log dump --json | jq -s '.[-1].offset')"'}'
	undo=$(json POST /catch-up '{"rooms":{"'"$lobby"'":'"$seen"'}}')
	json POST /catch-up/undo "$undo"
	web GET "/chat/v1/rooms/$lobby/history" >/dev/null
	rm jar
}

store_bot_of_06() {
	p bot new Build --room Lobby --json | jq -r .token >bot-made.token
	local as_bot=(-H "Authorization: Bearer $(cat bot-made.token)") id token
	id=$(web POST "/bots/v1/rooms/$lobby/messages" "${as_bot[@]}" -d 'build 42 is green' | jq .id)
	web PUT "/bots/v1/rooms/$lobby/messages/$id/reactions/%E2%9C%85" "${as_bot[@]}"
	web GET "/bots/v1/rooms/$lobby/members" "${as_bot[@]}"
	web GET '/bots/v1/search?text=green+is:important' "${as_bot[@]}"
	sign_in yan
	id=$(post "$lobby" 'typed')
	rm jar
	token=$(web POST "/bots/v1/rooms/$lobby/token" -u 'yan:correct horse' | jq -r .token)
	web PUT "/bots/v1/messages/$id" -H "Authorization: Bearer $token" -d 'typed, and edited with a token'
}

# Legal holds cover Lobby, so the person writes elsewhere.
store_erased_person() {
	local canteen lunch
	p user new judy --password 'correct horse'
	p room new Canteen --category General --members-add judy,xena --managers-add xena
	canteen=$(p room get Canteen --json | jq -r .id)
	sign_in xena
	lunch=$(post "$canteen" 'soup today')
	web PUT "/chat/v1/rooms/$canteen/pins/$lunch"
	sign_in judy
	post "$canteen" 'my private matter'
	web PUT "/chat/v1/rooms/$canteen/posts/$lunch/reactions/%F0%9F%91%8D"
	json PATCH /me/profile '{"status":"my private status"}'
	rm jar
	p user disable judy
	p user erase judy --reason 'request 14' --force
	await logged texts_erased
}

start_provider() {
	openssl genrsa -out pool/provider.key 2048
	python3 "$here/provider.py" 15090 pool/provider.key 2>/dev/null &
	await curl -sf -o /dev/null http://127.0.0.1:15090/keys
	cat >>pool/n1/parley.yaml <<-END
		public_url: https://127.0.0.1:15012
		oidc: {issuer: "http://127.0.0.1:15090", client_id: parley, groups_claim: groups}
	END
}

# sign_on_with GROUPS signs sam in through the provider. GROUPS is a list in JSON.
sign_on_with() {
	echo '{"sub":"1","email":"sam@contoso.test","email_verified":true,"groups":'"$1"'}' >claims.json
	web GET /chat/v1/provider --location -o /dev/null
	web GET /chat/v1/me
	rm jar claims.json
}

store_single_sign_on() {
	p user new sam
	p group new Claimed --claim-value claimed
	p group new Watched --claim-value watched
	p supervision set Watch --user group:Watched --sample 1%
	sign_on_with '[]'
	p user unbind sam --force
	sign_on_with '["claimed","watched"]'
	sign_on_with '["claimed"]' # leaving a supervised group waits for an administrator
	p user accept-groups sam --force
}

store_import() {
	local room=0b0b0b0b-0b0b-4b0b-8b0b-0b0b0b0b0b0b category hash
	category=$(p category new Old --allowed-members-add '*' --json | jq -r .id)
	jq -c . >imported.jsonl <<-END
		{"row":"header","format":"parley-data","version":1,"domain":"old.test","level":"all"}
		{"row":"former_address","user":"sip:leaver@contoso.test","until":"2026-02-01T00:00:00Z",
		 "id":"7061726c-27ae-8532-911f-52638c51212d","display_name":"Lea Leaver"}
		{"row":"room","id":"$room","name":"Imported","category":"$category","type":"normal","privacy":"closed",
		 "imported_id":"0c0c0c0c-0c0c-4c0c-8c0c-0c0c0c0c0c0c"}
		{"row":"message","room":"$room","message_id":1,"author":"sip:carol@contoso.test",
		 "posted_at":"1990-01-02T03:04:05Z","text":"expired long ago"}
		{"row":"message","room":"$room","message_id":2,"author":"sip:carol@contoso.test",
		 "posted_at":"2026-01-02T03:04:05Z","text":"from the old pool","bot":true}
		{"row":"message","room":"$room","message_id":3,"author":"sip:leaver@contoso.test",
		 "posted_at":"2026-01-03T03:04:05Z","text":"hidden from users","hidden":true}
	END
	hash=$(sha256sum imported.jsonl | cut -c -64)
	echo '{"row":"end","counts":{"former_address":1,"room":1,"message":3},"sha256":"'"$hash"'"}' >>imported.jsonl
	p data import imported.jsonl --force
	rm imported.jsonl
	p category set Old --retention 30y --force
	await delivered # a purge waits for the feeds
	p category purge Old --force
	await logged messages_purged
}

store_refusals() {
	if json POST /session '{"address":"xena","password":"wrong"}'; then exit 1; fi
	if p user rm xena --force --credentials officer.token; then exit 1; fi
	rm jar
	await logged sign_ins_refused
	await logged admin_refused
}

waiting_request() { p approval list --json | jq -r .approval; }

store_approvals() {
	p admin token new second --roles administrator --token-file second.token
	p room new Oak --category General --members-add alice
	p wall cross Oak --user bob --reason 'a valuation' --until "$(date -u -d '+90 days' +%F)" --force
	p wall approve Oak --user bob --force --credentials officer.token
	p wall end Oak --user bob --force
	p approval on --force
	if p hold rm 'case 17' --reason 'too early' --force; then exit 1; fi # it waits for a second administrator
	p approval rm "$(waiting_request)" --force
	if p approval off --reason 'one administrator is left' --force; then exit 1; fi
	p approval approve "$(waiting_request)" --force --credentials second.token
	rm second.token
}

store_supervision_of_06() {
	local file
	if since 0.8; then # only a directory sync can remove a supervised group
		p supervision set Files --user xena --sample 1% --files
	else
		p group new Dissolved --members-add xena
		p supervision set Files --user group:Dissolved --sample 1% --files
		p group rm Dissolved --force
		p supervision set Files --user xena --force # this applies at once, because the group is gone
	fi
	sign_in xena
	file=$(web POST "/chat/v1/rooms/$lobby/files/0123456789abcde0?name=offer.txt&size=5" -d offer | jq -c .file)
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa9","text":"for review","files":['"$file"']}'
	rm jar
}

store_lost_second_factors() {
	p user new vera --password 'correct horse'
	sign_in vera
	enrol_app
	web DELETE "/chat/v1/me/factors/$(web GET /chat/v1/me/factors | jq -r '.factors[0].id')"
	enrol_app
	rm jar
	if sign_in vera; then exit 1; fi # it asks for the code
	if json POST /session/factor '{"code":"no code"}'; then exit 1; fi
	rm jar
	p second-factor reset vera --force
}

store_administration_of_06() {
	p content-policy set Exact --action flag --terms-file <(echo 'Oak AND merger') --operators --exact-case
	p addin new Board --url https://board.example.com --trusted
	p second-factor link xena
}

# Earlier releases have these features too, but their fixtures lack them.
store_changes_and_removals() {
	p addin set Board --url https://board.example.com/v2
	p addin new Gone --url https://gone.example.com
	p addin rm Gone --force
	p category new Gone
	p category set Gone --description 'for a moment'
	p room new Gone --category Gone
	p room rm Gone --force
	p category rm Gone --force
	p pool set --site Berlin
	p config new site:Berlin --max-file-size-kb 50000
	p config rm site:Berlin --force
	p endpoint new gone@contoso.test --display-name Gone
	p endpoint rm gone@contoso.test --force
	p ou new OU=Ulm
	p ou set OU=Ulm --description 'Office in Ulm'
	p ou rm OU=Ulm --force
	p group new Gone
	p wall new Gone --between Gone --and Claimed --force
	p wall rm Gone --force
	p group rm Gone --force
	p user new walter --password 'correct horse'
	p user password-link walter
	p user set walter --address walt@contoso.test --force
	p policy new user:NoChat --enable-persistent-chat=false
	p policy grant walt --policy NoChat
	p policy grant walt --policy ''
	p policy rm user:NoChat --force
	p user clear-profile walt --force
	p user rm walt --force
	p hold set 'case 20' --reason 'a mistake' --rooms Attic
	p hold rm 'case 20' --reason 'case closed' --force
	p content-policy set Gone --action flag --terms-file <(echo gone)
	p content-policy rm Gone --force
	p admin token new gone --roles operator
	p admin token rm "$(p admin token get --admin gone --json | jq -r .token)" --force
	p feed pause retired
	p feed resume retired
	p second-factor require --everybody --force
	p second-factor optional --force
	p device-password require --force
	p device-password optional --force
	p sip trace --user xena --for 1s --out pool/trace
	p compliance new site:Berlin --adapter-name Unused --adapter-output-directory /srv/pool/unused
	p compliance rm site:Berlin --force
	p feed set gone --adapter jsonl --option dir=/srv/pool/gone
	p feed rm gone --force
}

configure_mail_and_push() {
	configure_mail_server
	cat >>pool/n1/parley.yaml <<-END
		mail: {server: mail, from: chat@contoso.test}
		push: {services: ["https://127.0.0.1:15090"], contact: chat@contoso.test}
	END
}

# Legal holds would keep the file.
store_erased_file() {
	p room new Drafts --category General --members-add una
	sign_in una
	share "$(p room get Drafts --json | jq -r .id)" draft.txt 'an erased draft'
	rm jar
	await logged file_read
	p room clear Drafts --end-date "$(date -u +%FT%T.%NZ)" --force
	await logged files_unlinked
}

store_guests_and_invitations() {
	local link
	p category new Clients --guests --allowed-members-add '*' --file-upload
	p room new Acme --category Clients --members-add una --managers-add una
	link=$(p user invite --guest --room Acme --until 2099-06-30 --no-mail --force 'Gina Lee <gina@acme.test>' |
		grep -o '#password=[^ ]*')
	json POST /session/link '{"link":"'"${link#*=}"'","password":"correct horse"}'
	post "$(p room get Acme --json | jq -r .id)" 'a guest asks about the falcon'
	rm jar
	p user invite ines@contoso.test later@contoso.test
	if p user invite nobody@contoso.test; then exit 1; fi # the mail server refuses it
	await logged mailbox_noted
}

# finds_in_files TEXT searches as the user who is signed in.
finds_in_files() { [[ $(web GET "/chat/v1/messages?text=$1&file_contents=true") = *excerpt* ]]; }

store_contents_of_files() {
	p pool file-reading off --force
	p pool file-reading on --force
	p content-policy set Attachments --action flag --terms-file <(echo peregrine) --files --unreadable flag
	sign_in una
	share "$deals" plan.txt 'the peregrine lands in May'
	share "$deals" plan.bin $'\x01\x02\x03\xff'
	await finds_in_files peregrine
	rm jar
	p message find --filter peregrine --file-contents
}

store_matter() {
	local advice lunch
	sign_in una
	post "$deals" 'the falcon is for sale, @xena'
	advice=$(post "$deals" 'our counsel advises against the falcon')
	lunch=$(post "$deals" 'lunch at noon')
	post "$deals" 'nothing to do with it'
	rm jar
	p hold set 'case 21' --reason 'letter of 6 March' --room Deals,Acme
	p hold terms 'case 21' --filter falcon
	p hold mark 'case 21' --room Deals --id "$advice" --as withhold --reason 'Legal advice'
	p hold mark 'case 21' --room Deals --id "$lunch" --as produce
}

base64url() { basenc --base64url -w0 | tr -d =; }

subscribe_to_push() {
	local key secret
	key=$(openssl ecparam -name prime256v1 -genkey | openssl ec -pubout -outform DER | tail -c 65 | base64url)
	secret=$(openssl rand 16 | base64url)
	json PUT /me/push '{"endpoint":"https://127.0.0.1:15090/1","keys":{"p256dh":"'"$key"'","auth":"'"$secret"'"}}'
}

store_web_client_of_07() {
	local later
	later=$(date -u -d '+300 days' +%FT%TZ)
	sign_in xena
	json PATCH /me/preferences '{"remind":{"room":"'"$lobby"'","message":1,"at":"'"$later"'"}}'
	json PATCH /me/topic-feeds/important '{"notify":false}'
	post "$(json POST /direct '{"notes":true}' | jq -r .id)" 'a note to myself'
	rm jar
}

# The log records the stream of a browser only if that is in no room.
store_browser_without_rooms() {
	local stream
	p user new pia --password 'correct horse'
	sign_in pia
	curl -sS --cacert pool/ca.pem -b jar -o /dev/null https://127.0.0.1:15012/chat/v1/events &
	stream=$!
	await logged status_published
	kill "$stream"
	subscribe_to_push
	rm jar
}

store_sip_device() {
	p category new Inviting --allowed-members-add '*' --invitations
	p room new Invited --category Inviting --members-add dave
	python3 "$here/phone.py" dave settings
}

store_policy_of_group() {
	p user new otto --password 'correct horse'
	p group new Silent
	p policy new user:Silence --enable-persistent-chat=false
	p policy grant --group Silent --policy Silence
	sign_in otto
	rm jar
	p group set Silent --members-add otto --force
}

store_missing_claim_and_logout() {
	echo '{"sub":"1","email":"sam@contoso.test","email_verified":true}' >claims.json
	web GET /chat/v1/provider --location -o /dev/null
	web POST /chat/v1/provider/logout -d "logout_token=$(curl -sS http://127.0.0.1:15090/logout-token | jq -r .)"
	rm jar claims.json
	sign_on_with '["claimed"]'
}

store_mail_feed() {
	local spam
	p room new Spam --category General --members-add una
	spam=$(p room get Spam --json | jq -r .id)
	sign_in una
	post "$spam" UNWANTED
	rm jar
	p feed set mail --adapter smtp --option server=mail --option to=archive@contoso.test \
		--room Deals,Spam --every 0s
	await delivered
	p feed pause mail
	p feed release mail --mails 1 --reason 'given up' --force
}

store_notice() {
	p notice set --text 'Chats are recorded.' --force
	sign_in xena
	json PUT /me/notice "$(web GET /chat/v1/me/notice | jq -c '{version}')"
	rm jar
}

prove_with_07() {
	p case export --hold 'case 21' --out proofs/hold.zip
	p case export --room Deals --filter falcon --around 0 --withhold-message 'Deals/1=Privileged' --selected-only \
		--format rsmf --out proofs/terms.zip
	p case export --room Acme --selected-only --out proofs/guests.zip
}

# Release 0.7 is the last that writes the forms for earlier verifiers. Some of them are in no other fixture.
prove_for_earlier_verifiers() {
	local room=(--room Operations --selected-only) query='selected_only=true&version=4&user=xena&with_rooms=true'
	p case export "${room[@]}" --earlier-form --out proofs/selection-for-0.4.zip
	p case export --user alice --with-conversations --selected-only --earlier-form --out proofs/custodian-for-0.4.zip
	p case export "${room[@]}" --for-verifier 0.5 --out proofs/selection-for-0.5.zip
	p case export "${room[@]}" --for-verifier 0.6 --format rsmf --out proofs/selection-for-0.6.zip
	web GET "/api/v1/case/zip?$query" -H "Authorization: Bearer $(cat pool/admin.token)" \
		-o proofs/selection-without-index.zip
	rm -f jar
}

parley pool init --dir pool --nodes 1 --demo >/dev/null
! since 0.6 || start_provider
if since 0.7; then
	start_mail_server
	configure_mail_and_push
fi
start_node
adapters='lyncxml jsonl csv eml actiance'
p test message
if since 0.6; then # before any legal hold, which would prevent a retirement or a purge
	store_retired_deliveries
	store_import
fi
if since 0.7; then
	p user new una --password 'correct horse'
	store_erased_file
fi
p room set Lobby --description 'Where everybody meets'
p hold set 'case 17' --reason 'letter of 3 March' --rooms Operations
p user new zoe --password 'correct horse' --display-name 'Zoë Müller'
if since 0.2; then
	lobby=$(p room get Lobby --json | jq -r .id)
	p room set Lobby --topic 'Tides & <currents>'
	sign_in zoe
	file=$(web POST "/chat/v1/rooms/$lobby/files/0123456789abcdef?name=terms.txt&size=8" -d 'price 17' | jq -c .file)
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa1","text":"=1+1 see the terms","files":['"$file"']}'
	id=$(json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa2","text":"the price is 71"}' | jq .id)
	json PUT "/rooms/$lobby/posts/$id" '{"key":"aaaaaaaaaaaaaaa3","text":"the price is 17\nsecond line"}'
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa4","text":"PIN 4711"}'
	web GET "/chat/v1/files/$(jq -r .id <<<"$file")/terms.txt"
	p message rm Lobby --filter PIN --replace-message 'removed by compliance' --force
	web POST "/bots/v1/rooms/$lobby/token" -u 'zoe:correct horse' | jq -r .token >bot.token
	! since 0.3 || web PUT "/chat/v1/rooms/$lobby/posts/$id/reactions/%F0%9F%91%8D"
	rm jar
fi
if since 0.3; then
	p group new Banking --members-add alice
	p group new Research --members-add bob
	p wall new Deals --between Banking --and Research --exempt Lobby --force
	p category new Records --keep-at-least 7 --force
fi
if since 0.4; then
	p group new Traders --members-add zoe
	p hold set 'case 18' --reason 'letter of 4 March' --user group:Traders --with-conversations
	p admin token new olga --roles compliance-officer --token-file officer.token
	sign_in zoe
	json POST "/rooms/$lobby/posts" '{"key":"aaaaaaaaaaaaaaa5","text":"a reply in the thread","reply_to":'"$id"'}'
	json PATCH /me/preferences '{"save":{"room":"'"$lobby"'","message":'"$id"'}}'
	direct=$(json POST /direct '{"with":["carol"]}' | jq -r .id)
	json POST "/rooms/$direct/posts" '{"key":"aaaaaaaaaaaaaaa6","text":"between us"}'
	enrol_app
	rm jar
fi
if since 0.5; then
	p user new yan --password 'correct horse'
	p group set Banking --members-add yan --force
	p supervision set Desk --user yan --sample 100% --every 2s
	echo 'guaranteed return' >terms
	p content-policy set Promises --action flag --terms-file terms
	sign_in yan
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
if since 0.6; then
	store_web_client_of_06
	store_bot_of_06
	store_erased_person
	store_single_sign_on
	store_supervision_of_06
	store_lost_second_factors
	store_administration_of_06
	store_changes_and_removals
	store_refusals
	store_approvals
fi
if since 0.7; then
	p room new Deals --category General --members-add una,xena
	deals=$(p room get Deals --json | jq -r .id)
	store_guests_and_invitations
	store_contents_of_files
	store_matter
	store_web_client_of_07
	store_browser_without_rooms
	store_sip_device
	store_policy_of_group
	store_missing_claim_and_logout
	store_mail_feed
	store_notice
fi
for a in $adapters; do
	mkdir -p "archives/$a"
	p feed set "to-$a" --adapter "$a" --option "dir=/srv/archives/$a" --every 0s \
		$(! since 0.2 || echo --option files=true)
done
p test message
await delivered
mkdir proofs
if since 0.6; then
	await logged received
	p feed pause retired
	p feed prove --feed retired --out proofs/feed-retired
fi
for a in $adapters; do
	p feed pause "to-$a" # a later version must not write to /srv
	p feed prove --feed "to-$a" --out "proofs/feed-$a"
	! since 0.2 || p case export --room Lobby --format "$a" --option files=true --out "proofs/case-$a"
done
! since 0.2 || p case export --user zoe --since "$(p log dump --json --kind hold_set | jq -rs '.[0].at')" \
	--out proofs/case-since
! since 0.3 || p wall prove Deals --out proofs/wall.zip
! since 0.4 || p case export --group Traders --with-conversations --out proofs/traders.zip
if since 0.5; then
	p supervision prove Desk --out proofs/supervision.zip
	p case export --room Lobby --selected-only --out proofs/selection.zip
	p case export --user yan --with-rooms --format rsmf --out proofs/received.zip
	p wall prove Deals --since "$(p log dump --json --kind supervision_set | jq -rs '.[0].at')" \
		--out proofs/wall-short.zip
fi
! since 0.6 || p case export --user xena --format rsmf --without-policy-matches --out proofs/without-matches.zip
! since 0.7 || prove_with_07
((release != 7)) || prove_for_earlier_verifiers
parley log checkpoint --dir pool >checkpoint
p data export export.jsonl
! since 0.7 || p data export --files export-with-files.jsonl
! since 0.2 || p backup create backup
if since 0.4; then
	echo 'correct horse battery staple' >passphrase
	p backup create --passphrase-file passphrase encrypted
fi
stop_node
pack "$2"
