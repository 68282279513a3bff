#!/usr/bin/env bash
# proofs.sh BIN OUT lets the programs in BIN write a proof of each kind into the folder OUT, with their key pool.vkey.
# It wrote cmd/parley-verify/testdata/proof5. After a release, write into a new folder instead of replacing these.
set -euo pipefail
# shellcheck source=internal/testutil/released/common.sh
source "$(dirname "$0")/common.sh"
isolate "$1" "$2"
use_release "$1"

parley pool init --dir pool --nodes 1 --demo >/dev/null
start_node
mkdir archive proofs
p feed set archive --adapter csv --option dir=/srv/archive --every 0s
for name in una yan; do
	p user new "$name" --password 'correct horse'
done
p group new Banking --members-add yan
p group new Research --members-add bob
p room new Deals --category General --members-add una,yan
p wall new Deals --between Banking --and Research --exempt Lobby --force
p supervision set Desk --user yan --sample 100% --every 2s
deals=$(p room get Deals --json | jq -r .id)
sign_in una
post "$deals" 'the falcon has landed, @yan'
post "$deals" 'counsel advises to wait'
post "$deals" 'lunch at noon'
share "$deals" falcon.txt 'the price of falcon is 17'
sign_in yan
post "$deals" "noted: https://chat.test/#$deals/4 https://chat.test/#$deals/99"
p supervision rm Desk --force
until [[ $(p log dump --json --kind review_period_closed) = *'"final":true'* ]]; do sleep 0.2; done
item=$(p review list --supervision Desk --json | jq -r .item)
p review get "$item"
p review close "$item" --verdict violation --note 'Warned in writing'
await delivered

p feed prove --feed archive --out feed
(cd feed && python3 -m zipfile -c ../proofs/feed.zip ./*)
p case export --room Deals --selected-only=false --filter falcon --around 0 --withhold-message 'Deals/2=Privileged' \
	--out proofs/export.zip
p message rm Deals --id 3 --replace-message 'ask the desk' --force
p case export --group Banking --format rsmf --out proofs/selection.zip
p wall prove Deals --all-events --out proofs/barrier.zip
p wall prove Deals --out proofs/short_barrier.zip
p supervision prove Desk --out proofs/supervision.zip
stop_node
mkdir -p "$2"
cp proofs/*.zip pool/pool.vkey "$2"
