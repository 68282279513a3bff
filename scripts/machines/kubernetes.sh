#!/usr/bin/env bash
# Runs every command of docs/operate/kubernetes.md. One pool is installed and tested. A second pool is too old for a
# rolling upgrade. A third pool begins with the previous release, is upgraded, and loses volumes, while a bot posts.
#
#   scripts/machines/kubernetes.sh TOOLS DIST
#
# cluster.sh describes TOOLS. DIST/new has parley, its image and its chart. DIST/old has the previous release's parley,
# image and manifest, and DIST/outdated has those of the release before it.
source "$(dirname "$0")/cluster.sh"
dist=$2
guide=$project/docs/operate/kubernetes.md
CHART=$(echo "$dist"/new/*.chart.tgz)
PATH=$dist/new:$PATH

# block LANGUAGE HEADING [NUMBER] prints a block of code of the guide, and notes that it was used.
block() {
  echo "$1 $2 ${3:-1}" >>"$work/used-blocks"
  awk -v fence='```'"$1" -v heading="## $2" -v number="${3:-1}" '
    /^## / { in_section = $0 == heading }
    $0 == "```" { in_block = 0 }
    in_block { print; found = 1 }
    in_section && $0 == fence && ++seen == number { in_block = 1 }
    END { exit !found }' "$guide"
}

# follow HEADING [NUMBER] runs commands of the guide in this shell.
follow() {
  local commands
  commands=$(block sh "$@")
  eval "$commands"
}

check_all_blocks_were_used() {
  diff <(sort -u "$work/used-blocks") <(awk '
    /^## / { heading = substr($0, 4) }
    sub(/^```/, "") && $0 { print $0, heading, ++seen[$0, heading] }' "$guide" | sort)
}

# new_data_volumes NUMBER offers empty volumes to the claims of pods.
new_data_volumes() {
  for _ in $(seq "$1"); do
    new_volume "data-$(openssl rand -hex 4)"
  done
}

# begin_pool NAMESPACE makes a namespace with volumes, and a directory with the guide's values.
begin_pool() {
  unset PARLEY_DIR PARLEY_SERVER
  mkdir "$work/$1"
  cd "$work/$1"
  kubectl create namespace "$1"
  kubectl config set-context --current --namespace "$1"
  new_data_volumes 3
  block yaml Install >values.yaml
  printf '%s\n' 'spreadBy: ""' 'resources: {requests: {cpu: 100m, memory: 256Mi}}' >>values.yaml # one small machine
}

# all_ready [VOTERS] succeeds if Kubernetes and parley find all nodes ready, and at least VOTERS (3) of them vote.
all_ready() {
  kubectl get statefulset parley --output json | jq -e '.status.readyReplicas == .spec.replicas' &&
    kubectl get pods --output json | jq -e 'all(.items[]; .metadata.deletionTimestamp == null)' &&
    parley --dir pool --server https://chat.example.com:15012 pool status --all-ready --json |
    jq -se --argjson voters "${1:-3}" 'map(select(.state == "leader" or .state == "voter")) | length >= $voters'
}

create_room_and_users() {
  local user
  for user in alice bob; do
    (umask 077 && echo correct-horse >$user.secret)
    parley user new $user --password-file $user.secret
  done
  parley category new General --allowed-members-add '*'
  parley room new Lobby --category General --privacy public
  token=$(https --user bob:correct-horse -X POST https://chat.example.com:15012/bots/v1/rooms/Lobby/token |
    jq -r .token)
} >/dev/null

https() {
  curl --fail --silent --show-error --max-time 20 --cacert pool/ca.pem "$@"
}

# post TEXT [PORT] may be repeated, because the text is also the key of the request.
post() {
  https --header "Authorization: Bearer $token" --header "Idempotency-Key: $1" --data "$1" \
    "https://chat.example.com:${2:-15012}/bots/v1/messages" >/dev/null && echo "$1" >>acknowledged
}

# start_posting NAME posts until stop_posting. It repeats a post until the pool acknowledges it, as a bot should.
start_posting() {
  touch posting
  (
    for ((number = 1; ; number++)); do
      eventually post "post-$1-$number."
      [ -e posting ] || break
      sleep 0.3
    done
  ) &
  poster=$!
}

stop_posting() {
  rm posting
  wait $poster
}

# has_each_post_once COMMAND... compares the texts that a command prints with the acknowledged posts.
has_each_post_once() {
  [ -s acknowledged ] && diff <(sort acknowledged) <("$@" | grep -o 'post-[a-z]*-[0-9]*\.' | sort)
}

archived_texts() {
  find "$work/volumes/archive" -name '*.jsonl' -exec cat {} + | jq -r '.text // empty'
}

# watch_pods writes a line into the file "pods" for each change of a pod: its name, and "True" if it serves.
watch_pods() {
  local ready='{.status.conditions[?(@.type=="Ready")].status}'
  kubectl get pods --watch --output jsonpath="{.metadata.name} {.metadata.deletionTimestamp}$ready"'{"\n"}' >pods &
  watcher=$!
  eventually grep parley-3 pods
}

check_pods_went_down_one_by_one() {
  kill $watcher
  prints '^3 pods went down, at most 1 at once$' awk '
    { now += ($2 != "True") - is_down[$1]; is_down[$1] = $2 != "True" }
    is_down[$1] && !was_down[$1]++ { pods++ }
    now > most { most = now }
    END { print pods " pods went down, at most " most " at once" }' pods
}

# lose_volume POD destroys the data of a node, and follows the guide. The pod then waits for a new volume.
lose_volume() {
  local volume commands
  volume=$(kubectl get pvc "data-$1" --output jsonpath='{.spec.volumeName}')
  commands=$(block sh "Replace a lost volume")
  eventually rm -rf "$work/volumes/$volume/data"
  eval "${commands//parley-3/$1}"
}

# lose_two_volumes NAME leaves only parley-1. A recovery would lose the posts that only the other two nodes had. There
# are none: once the pool has acknowledged a post without parley-2, parley-1 has all earlier posts and each later one.
lose_two_volumes() {
  lose_volume parley-2
  eventually post "post-$1-0."
  lose_volume parley-3
}

all_pods_run() {
  kubectl wait --timeout 0 --for jsonpath='{.status.containerStatuses[0].started}=true' pod/parley-{1,2,3}
}

scraped_nodes() {
  curl --silent --get http://127.0.0.1:9090/api/v1/query --data-urlencode 'query=count(parley_raft_is_leader)' |
    jq -r '.data.result[].value[1]'
}

install_and_test_a_pool() {
  say "install"
  begin_pool first
  follow Install
  publish parley
  eventually all_ready
  follow Install 2
  create_room_and_users
  eventually post post-first-1. 443
  has_each_post_once parley message get Lobby --json

  say "test message, drills and support bundles"
  follow "Test the pool"
  follow "Report a bug"
  prints '"n3"' unzip -p pool.zip status.json
  prints '"level"' unzip -p n1.zip server-log.jsonl
  prints parley/raftnode unzip -p n1.zip n1/goroutines.txt

  say "uninstall"
  helm uninstall parley
  eventually prints 'No resources' kubectl get pods
  kubectl get pvc data-parley-{1,2,3} >/dev/null # the data stays
}

# install_release old|outdated NAMESPACE installs an earlier release with its own manifest.
install_release() {
  local commands
  say "install the $1 release"
  begin_pool "$2"
  commands=$(block sh Install | grep -v '^helm')
  PATH=$dist/$1:$PATH eval "$commands"
  sed "s|image: .*|image: localhost/parley:$1|; s|topologyKey: .*|topologyKey: none|
    s|{[^{]*cpu[^}]*}|{cpu: 100m, memory: 256Mi}|" "$dist/$1/kubernetes.yaml" | kubectl apply -f -
  publish parley
  PATH=$dist/$1:$PATH eventually all_ready
  PATH=$dist/$1:$PATH follow Install 2
  PATH=$dist/$1:$PATH create_room_and_users
}

pod_ids() {
  kubectl get pods --output jsonpath='{.items[*].metadata.uid} {.items[*].metadata.deletionTimestamp}'
}

upgrade_an_outdated_pool() {
  local pods replacer
  say "replace all pods at once"
  start_posting outdated
  kubectl patch statefulset parley --patch \
    '{"spec": {"updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}}}}' # as in release 0.3
  eval "$(grep -o 'kubectl patch statefulset[^`]*' "$guide")"
  follow Upgrade
  pods=$(pod_ids)
  refuses 'a rolling upgrade to .* needs format' follow "Replace the pods"
  [ "$(pod_ids)" = "$pods" ]
  follow "Replace all pods at once" >replacement 2>&1 &
  replacer=$!
  eventually test ! -e /proc/$replacer
  wait $replacer
  eventually all_ready
  parley pool upgrade finish --force
  stop_posting
  has_each_post_once parley message get Lobby --json
  helm uninstall parley
  eventually prints 'No resources' kubectl get pods
}

upgrade() {
  local evictor
  say "upgrade, with an archive, metrics and a changed setting"
  start_posting upgrade
  (umask 077 && openssl rand -hex 16 >backup.secret)
  parley backup create --passphrase-file backup.secret backup
  parley pool canary --passphrase-file backup.secret backup
  watch_pods
  kubectl apply --dry-run=server -f "$project/cmd/packaging/kubernetes.yaml" # the way without Helm
  openssl rand -hex 32 >metrics.token
  echo "metrics: {tokenSha256: '$(sha256sum metrics.token | cut -d' ' -f1)'}" >>values.yaml
  echo 'archive: {claim: archive}' >>values.yaml
  echo 'https: {max_connections: 4321}' | tee -a pool/n?/parley.yaml >/dev/null
  follow "Change a value or a setting" 2
  echo 'storage: {size: 5Gi}' >>values.yaml
  refuses 'updates to statefulset spec .* are forbidden' follow Upgrade
  sed -i '/^storage:/d' values.yaml
  follow Upgrade

  # The archive's claim is still missing, so the first new pod cannot start. The other pods must stay.
  follow "Replace the pods" >evictions 2>&1 &
  evictor=$!
  eventually prints '^Pending$' kubectl get pod parley-1 --output jsonpath='{.status.phase}'
  eventually prints '(disruption budget.*){4}' cat evictions
  eventually post post-stalled-1.
  new_volume archive ReadWriteMany
  kubectl create -f - <<<'{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "archive"},
    "spec": {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}}'
  eventually test ! -e /proc/$evictor
  wait $evictor
  eventually all_ready
  check_pods_went_down_one_by_one
  parley pool upgrade finish
  stop_posting
  follow "Report a bug"
  prints '"max_connections": 4321' unzip -p n1.zip n1/settings.json

  follow "Keep an archive"
  block yaml "Collect metrics" >prometheus.yaml
  cp pool/ca.pem .
  daemon prometheus --config.file prometheus.yaml --web.listen-address 127.0.0.1:9090 --storage.tsdb.path metrics
  eventually prints '^3$' scraped_nodes
}

# Helm must be able to change what kubectl had set, such as the number of pods.
add_and_remove_a_node() {
  say "add and remove a node"
  start_posting nodes
  follow "Add or remove a node"
  new_data_volumes 1
  echo 'nodes: 4' >>values.yaml
  follow "Change a value or a setting"
  eventually all_ready
  eventually prints 'n4 +standby' parley pool status
  follow "Add or remove a node" 2
  sed -i '/^nodes:/d' values.yaml
  follow "Change a value or a setting"
  eventually all_ready
  eventually refuses NotFound kubectl get pod parley-4
  stop_posting
}

lose_one_volume() {
  say "lose a volume"
  start_posting volume
  lose_volume parley-3
  new_data_volumes 1
  eventually all_ready
  stop_posting
}

recover_with_one_pod() {
  say "lose the majority, and recover with one pod"
  start_posting alone
  lose_two_volumes alone
  eventually refuses 'connection refused' parley pool status
  follow "Reach a pool without a majority" >/dev/null 2>&1 & # it ends with the cluster
  eventually refuses 'n1 +voter.*n2 +down.*n3 +down' follow "Reach a pool without a majority" 2
  follow "Recover from a lost majority"
  eventually post post-continued-1.
  new_data_volumes 2
  eventually all_pods_run
  follow "Recover from a lost majority" 2
  eventually all_ready
  parley pool resume
  stop_posting
}

recover_with_all_pods() {
  say "lose the majority, and recover with all pods"
  start_posting all
  lose_two_volumes all
  kubectl delete pod parley-1 # a node that kept running would let the pool continue without a recovery
  new_data_volumes 2
  eventually all_pods_run
  follow "Recover from a lost majority" 3
  eventually all_ready 1
  follow "Recover from a lost majority" 4
  eventually all_ready
  parley pool resume
  stop_posting
}

load_image "$dist"/old/*.image.tar localhost/parley:old
load_image "$dist"/outdated/*.image.tar localhost/parley:outdated
load_image "$dist"/new/*.image.tar \
  "registry.example.com/parley:$(helm show chart "$CHART" | sed -n 's/^appVersion: //p')"
install_and_test_a_pool
install_release outdated second
upgrade_an_outdated_pool
install_release old chat
upgrade
add_and_remove_a_node
lose_one_volume
recover_with_one_pod
recover_with_all_pods

say "look for $(wc -l <acknowledged) acknowledged posts"
has_each_post_once eval 'parley log dump --kind posted --json | jq -r .body'
eventually has_each_post_once archived_texts
prints '^2$' eval 'parley log dump --kind pool_recovered --json | jq -s length'
parley log verify
check_all_blocks_were_used
