# What a reader of the guides does outside their blocks of commands: in a browser, in an editor, or by copying a value
# from the output of a command. guides_linux_test.go says when. It runs after reader.sh and the installation guide.
set -E # a command that fails inside a function fails the test too

# curl fails if the server refuses a request.
printf '%s\n' fail-with-body silent show-error >~/.curlrc

# eventually COMMAND... repeats a command until it succeeds, for up to a minute.
eventually() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || return 1
    sleep 0.2
  done
}

# connect_outside_systems starts the servers of outside_linux_test.go, and gives the node the settings for them.
connect_outside_systems() {
  SERVE_OUTSIDE_SYSTEMS=yes "$TEST_PROGRAM" -test.run '^TestCommandsOfTheGuides$' >outside.log 2>&1 &
  await_line $! outside.log 'the outside systems run'
  source outside.env
  echo '127.0.0.1 siem.example.com' >>/etc/hosts
  install -D -m 644 siem-ca.pem /etc/ssl/certs/ca-certificates.crt
  install -o parley -m 600 <(echo secret) /etc/parley/s3.secret
  install -o parley -m 600 oidc.secret /etc/parley
  cat >>/etc/parley/parley.yaml <<END
oidc: {issuer: "$ISSUER", name: Example, client_id: parley, client_secret_file: oidc.secret}
mail_servers: [{name: relay, address: "$MAIL_SERVER", no_tls: true}]
locked_buckets: [{endpoint: "$S3_URL", bucket: $BUCKET, access_key: key, secret_key_file: s3.secret}]
syslog_servers: [{name: siem, address: "siem.example.com:6514"}]
END
  systemctl stop parley
  systemctl start parley
}

# in_browser USER PATH [OPTION]... sends a request of the web client.
in_browser() {
  curl --cacert /etc/parley/ca.pem -b "$1.cookies" -c "$1.cookies" "https://chat.example.com/chat/v1/$2" "${@:3}"
}

# sign_in USER chooses a password with a link, which also signs the user in.
sign_in() {
  local link
  link=$(parley user password-link "$1" | sed -n 's/.*#password=//p')
  in_browser "$1" session/link --json '{"link": "'"$link"'", "password": "correct horse 7 staple"}'
}

# room_path ROOM prints the path of a room for in_browser.
room_path() {
  parley room get "$1" --json | jq -r '"rooms/" + (.room | split("/") | last)'
}

# post USER ROOM TEXT [QUERY] writes a message.
post() {
  in_browser "$1" "$(room_path "$2")/posts?$4" --json '{"key": "'"$SRANDOM"'", "text": "'"$3"'"}'
}

has_delivered() {
  parley feed status "$1" --json | jq -e '.state == "waiting" and .offset > 0'
}

write_new_password() {
  echo 'battery 9 horse correct' >password.txt
}

sign_in_alice_and_bob() {
  sign_in alice
  sign_in bob
}

id_of_browser() {
  parley user sign-ins "$1" | awk '$2 == "page" {print $1}'
}

code_of_held_back_sync() {
  local refusal
  refusal=$(parley directory sync corp 2>&1 || true)
  grep -oP -m 1 -e '--confirm \K\w+' <<<"$refusal"
}

sign_in_at_provider() {
  in_browser alice provider --location
}

enrol_authenticator_app() {
  local begun code
  sign_in "$1"
  begun=$(in_browser "$1" me/factors/begin --json '{"type": "totp"}')
  code=$(one_time_code "$(jq -r .app.key <<<"$begun")")
  in_browser "$1" me/factors --json "$(jq --arg code "$code" '{token, $code}' <<<"$begun")"
}

# one_time_code SECRET prints the present code of an authenticator app (RFC 6238).
one_time_code() {
  local key hash start
  key=$(base32 --decode <<<"$1" | basenc --base16)
  hash=$(printf %016X $((EPOCHSECONDS / 30)) | basenc --base16 --decode |
    openssl mac -digest SHA1 -macopt "hexkey:$key" HMAC)
  start=$((2 * 0x${hash: -1}))
  printf %06d $(((0x${hash:start:8} & 0x7fffffff) % 1000000))
}

# copy_token_of_bot takes the last token that the previous block has printed.
copy_token_of_bot() {
  TOKEN=$(awk '$1 == "token" {print $2}' "$SCRATCH/out/$((block - 1))" | tail -n 1)
}

adapt_dump_to_domain() {
  sed -i 's/contoso\.test/example.com/g' dump/*.csv
}

# accept_notice USER accepts the notice of monitoring, which an earlier guide has set.
accept_notice() {
  in_browser "$1" me/notice --request PUT --json "$(in_browser "$1" me/notice | jq '{version}')"
}

write_example_messages() {
  sign_in_alice_and_bob
  accept_notice alice
  accept_notice bob
  post alice 'Project Oak' 'The offer for Fabrikam is 42 a share.'
  in_browser bob "$(room_path 'Project Oak')/history"
  post bob Markets 'Any view on Fabrikam?'
  post bob Desk 'The card is 4000123412341234'
  post bob Desk 'A second message'
}

mount_archive_share() {
  install -d -o parley -g parley /mnt/archive
}

await_journal() {
  eventually has_delivered journal
}

await_refused_mails() {
  eventually has_delivered mail
}

count_refused_mails() {
  parley feed status mail --json | jq -r .refused | grep -oP -e '--mails \K\d+'
}

await_vault() {
  eventually has_delivered vault
}

# issue_token USER stands in for "My tokens" in the console.
issue_token() {
  parley admin token new "$1@example.com" --token-file "$1.token"
}

send_despite_warning() {
  post bob Desk 'I guarantee it' send_anyway=true
  eventually find_item_to_review
}

find_item_to_review() {
  ITEM=$(parley review list --credentials connie.token --json | jq -r .item)
  [ -n "$ITEM" ]
}

number_of_request() {
  parley approval list | awk 'NR == 2 {print $1}'
}

receive_public_key() {
  cp /etc/parley/pool.vkey .
}

export_since_checkpoint() {
  parley log checkpoint >kept.checkpoint
  parley case export --room Markets --selected-only=false --since-checkpoint kept.checkpoint --out request-117.zip
}
