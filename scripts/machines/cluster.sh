# A Kubernetes cluster of one machine, with a real kubelet. A script sources this file, and is called as root:
#
#   SCRIPT TOOLS ARGUMENT...
#
# TOOLS has Kubernetes, etcd, CoreDNS and Helm in bin, and the unpacked Debian packages that scripts/peers.sh names.
#
# The script runs as process 1 of its own namespaces, so all processes, mounts and links end with it. The cluster has no
# route out, pulls no image, and sees nothing of the caller's environment. A kubelet tunes the kernel of its machine, so
# /proc/sys, /sys and the cgroups are read-only. Pods therefore have no cgroups, and their limits are not enforced.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"
source scripts/machines/expect.sh
patience=600
project=$PWD tools=$1
machine=192.0.2.1 pod_network=198.51.100.0/24 service_network=203.0.113.0/25 balancer=203.0.113.200

if [ $$ != 1 ] || [ -z "${CLUSTER_DIR:-}" ]; then
  [[ ! $project:$tools:${TMPDIR:-}/ =~ (^|:)/(var/lib|var/log|run)/ ]] ||
    not_tried "the cluster hides /var/lib, /var/log and /run, so the source, BIN and TMPDIR must be elsewhere"
  isolated=(unshare --net --mount --pid --uts --ipc --fork --kill-child --mount-proc)
  "${isolated[@]}" true || not_tried "this machine allows no namespaces"
  work=$(mktemp -d "${TMPDIR:-/var/tmp}/parley-cluster-XXXXXX")
  trap 'rm -rf --one-file-system "$work"' EXIT
  "${isolated[@]}" env -i CLUSTER_DIR="$work" HOME="$work" KUBECONFIG="$work/kubeconfig" \
    PATH="$tools/bin:$tools/usr/bin:$tools/usr/sbin:/usr/sbin:/usr/bin" "$0" "$@" </dev/null
  exit
fi
work=$CLUSTER_DIR
cd "$work"
trap 'exit 1' INT TERM # process 1 gets only the signals that it handles

# protect_machine makes the machine's settings read-only, and hides the directories that the cluster writes.
protect_machine() {
  local mount setting file
  mkdir cgroup lib
  mount --rbind /sys/fs/cgroup cgroup
  mount -t sysfs -o ro sysfs /sys
  mount --rbind cgroup /sys/fs/cgroup
  umount --recursive cgroup
  for mount in /sys/fs/cgroup/*/ /sys/fs/cgroup; do
    ! mountpoint -q "$mount" || mount -o remount,bind,ro "$mount"
  done
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net # these settings belong to the cluster's own network
  mount -o remount,bind,ro /proc/sys
  for file in /proc/sys/vm/overcommit_memory /sys/kernel /sys/fs/cgroup/{,*/}cgroup.procs; do
    [ ! -w "$file" ] || not_tried "the machine cannot be protected: $file is still writable"
  done

  # The kubelet starts only with these values, so it is shown plain files.
  for setting in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1 vm/panic_on_oom=0 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p .)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  mount --bind /dev/null /dev/kmsg
  mount --bind lib /var/lib
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /var/log
}

create_network() {
  hostname machine
  printf '%s\n' '127.0.0.1 localhost' "$machine machine" "$balancer chat.example.com" >hosts
  mount --bind hosts /etc/hosts
  echo "nameserver $machine" >resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
  ip link set lo up
  ip link add eth0 up type bridge || not_tried "the kernel has no network bridges"
  ip address add $machine/32 dev eth0
  ip route add $service_network dev eth0
  ip route add $balancer dev eth0
}

# daemon COMMAND... runs a program until the script ends.
daemon() {
  "$@" >"$work/$1.log" 2>&1 &
  disown
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens.csv
  openssl genrsa -out accounts.key 2048 2>/dev/null
  cat >kubeconfig <<EOF
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: admin}}]
users: [{name: admin, user: {token: "$token"}}]
clusters: [{name: test, cluster: {server: "https://$machine:6443", certificate-authority: $work/tls/apiserver.crt}}]
EOF
  chmod 600 kubeconfig
  daemon etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
  # conda-forge's etcd is too old for the watch cache.
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --cert-dir tls \
    --bind-address $machine --advertise-address $machine --token-auth-file tokens.csv \
    --service-cluster-ip-range $service_network --kubelet-preferred-address-types InternalIP \
    --service-account-issuer https://machine --service-account-key-file accounts.key \
    --service-account-signing-key-file accounts.key
  eventually kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false \
    --root-ca-file tls/apiserver.crt --flex-volume-plugin-dir /var/lib/plugins
  daemon kube-scheduler --kubeconfig kubeconfig --secure-port 0 --leader-elect=false
}

start_container_runtime() {
  printf '#!/bin/sh\nexec "%s" --rootless=true "$@"\n' "$tools/usr/sbin/runc" >runc # then it needs no cgroups
  chmod +x runc
  cat >containerd.toml <<EOF
version = 2
disabled_plugins = [
  "io.containerd.internal.v1.opt", "io.containerd.internal.v1.tracing", "io.containerd.tracing.processor.v1.otlp"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "$tools/usr/lib/cni", conf_dir = "$work/cni"}
containerd.runtimes.runc = {runtime_type = "io.containerd.runc.v2", options = {BinaryName = "$work/runc"}}
EOF
  mkdir cni
  cat >cni/pods.conflist <<EOF
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "isDefaultGateway": true,
 "ipam": {"type": "host-local", "subnet": "$pod_network"}}]}
EOF
  daemon containerd --config containerd.toml
  eventually ctr version
}

# load_pause_image builds the image that holds the namespaces of each pod.
load_pause_image() {
  gcc -static -x c -o pause - <<<'int pause(void); int main(void) { for (;;) pause(); }'
  tar -cf pause.layer pause
  umoci init --layout oci
  umoci new --image oci:1
  umoci raw add-layer --image oci:1 pause.layer
  umoci config --image oci:1 --config.entrypoint /pause
  tar -C oci -cf pause.tar .
  ctr --namespace k8s.io images import --base-name localhost/pause pause.tar >/dev/null
}

start_node() {
  cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $machine
healthzPort: 0
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
volumePluginDir: /var/lib/plugins
clusterDNS: [$machine]
clusterDomain: cluster.local
resolvConf: ""
makeIPTablesUtilChains: false
# The kubelet leaves the machine alone, and the machine's full disk does not concern it.
protectKernelDefaults: true
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 100Mi}
EOF
  # DNS answers are cached as long as in a cluster of kubeadm.
  cat >Corefile <<EOF
. {
  bind $machine
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG
    ttl 30
  }
  cache 30
}
EOF
  daemon kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip $machine
  daemon kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --cluster-cidr $pod_network --oom-score-adj 0 \
    --healthz-bind-address $machine:10256 --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 \
    --conntrack-tcp-timeout-close-wait 0
  daemon coredns -conf Corefile
  eventually kubectl wait --for=condition=Ready node/machine
}

# load_image FILE NAME gives the cluster an image of `make image` under a name, in place of a registry.
load_image() {
  ctr --namespace k8s.io images import "$1" >/dev/null
  ctr --namespace k8s.io images tag docker.io/library/parley:latest "$2" >/dev/null
}

# new_volume NAME [ACCESS_MODE] offers the directory $work/volumes/NAME to one claim, in place of a storage class.
new_volume() {
  mkdir -p "$work/volumes/$1"
  kubectl create -f - >/dev/null <<EOF
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec:
  capacity: {storage: 100Gi}
  accessModes: [${2:-ReadWriteOnce}]
  local: {path: $work/volumes/$1}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
EOF
}

# publish SERVICE gives a service the address of chat.example.com, in place of a cloud's load balancer.
publish() {
  kubectl patch service "$1" --subresource status \
    --patch '{"status": {"loadBalancer": {"ingress": [{"ip": "'$balancer'"}]}}}' >/dev/null
}

# show_cluster_if_failed runs when the script ends.
show_cluster_if_failed() {
  local code=$? pod
  if [ $code != 0 ] && [ $code != "$not_tried_code" ]; then
    set +e
    tail --lines 3 "$work"/*.log | cut -c-300
    kubectl get pods,pvc
    kubectl get events --sort-by lastTimestamp | tail --lines 15
    for pod in $(kubectl get pods --output name); do
      kubectl logs --prefix --tail 15 "$pod"
    done
  fi
  exit $code
}

say "start Kubernetes"
protect_machine
create_network
mount --make-rshared / # only among the cluster's mounts, which unshare has cut off from the machine's
trap show_cluster_if_failed EXIT
start_container_runtime
load_pause_image
start_control_plane
start_node
