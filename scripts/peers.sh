#!/usr/bin/env bash
# Tests with the programs of others. On Debian as root, each step installs what it needs.
#
#   scripts/peers.sh [STEP...]
source "$(dirname "$0")/steps.sh"
mkdir -p "$bin"

# need PACKAGE... installs Debian packages, unless they are there.
need() {
  dpkg-query -W "$@" >/dev/null 2>&1 || apt_install --no-install-recommends --no-upgrade "$@"
}

# unpack PACKAGE DIR puts the files of a Debian package into $bin/DIR, without installing it.
unpack() (
  cd "$bin"
  rm -f "$1"_*.deb
  apt-get download -qq "$1" 2>/dev/null
  dpkg-deb -x "$1"_*.deb "$2"
)

need_softphones() {
  have baresip linphonec || apt_install baresip linphone-cli
}

# baresip and linphonec talk with pidgin-sipe, and all three with Chromium.
step_softphones() {
  need_softphones
  have chromium chromedriver || apt_install chromium chromium-driver
  run_tests ./sipfront/realclient 'TestPeers|TestClientTypes|TestPresenceOfSoftphones|TestClientsShowTheEnd' -peers -timeout 30m -v
}

# Four SIP clients behind HAProxy come back by themselves after a sleep, a drain and a kill. This mostly waits.
# Three of them also have a second device, are restarted, and answer in a renamed room.
step_interruptions() {
  need_softphones
  need haproxy twinkle-console
  run_tests ./sipfront/realclient TestLeftAlone -peers -timeout 30m -v
}

step_kamailio() {
  need_softphones
  dpkg-query -W kamailio-tls-modules >/dev/null 2>&1 || apt_install kamailio kamailio-tls-modules
  run_tests ./sipfront/realclient TestKamailio -kamailio -v
}

step_openldap() {
  have slapadd || apt_install --no-install-recommends slapd
  run_tests ./sipfront/realclient TestOpenLDAP -slapd -v
}

# Groups come from Samba's Active Directory.
step_samba() {
  run_tests ./sipfront/realclient TestDomainGroups -peers -v
}

step_rsyslog() {
  need rsyslog rsyslog-gnutls
  run_tests ./app/e2e/processes TestRsyslog -rsyslog /usr/sbin/rsyslogd -v
}

# Relativity's validator checks RSMF exports under Mono. It is not part of this project. RSMF_VALIDATOR names the
# sample program of github.com/relativitydev/rsmf-validator-samples, and RSMF_SCHEMA its rsmf_schema_2_0_0.json.
step_rsmf() {
  [[ -f ${RSMF_VALIDATOR:-} && -f ${RSMF_SCHEMA:-} ]] ||
    not_tried "set RSMF_VALIDATOR and RSMF_SCHEMA, as scripts/peers.sh describes"
  need mono-devel python3-jsonschema
  run_tests ./compliance 'TestRSMFValidator$' -rsmf.validator "$(realpath "$RSMF_VALIDATOR")" -v \
    -rsmf.schema "$(realpath "$RSMF_SCHEMA")"
}

step_ejabberd() {
  need ejabberd
  run_tests ./app/internal/bench TestPeer -ejabberd -v
}

# Prometheus reads the alerts, and Alertmanager posts one.
step_prometheus() {
  have promtool || apt_install prometheus
  run_tests ./cmd/packaging TestAlerts -v
  have prometheus-alertmanager || apt_install --no-install-recommends prometheus-alertmanager
  run_tests ./webfront/realbrowser TestAlertmanager -alertmanager prometheus-alertmanager -v
}

# Sign-ins follow what happens at LemonLDAP::NG.
step_lemonldap() {
  need starman liblemonldap-ng-handler-perl libclone-perl libtext-unidecode-perl libregexp-assemble-perl \
    liblist-moreutils-perl libemail-date-format-perl libio-string-perl libstring-random-perl libgd-securityimage-perl \
    libgd-perl libimage-magick-perl libjs-jquery libjs-jquery-ui libjs-jquery-cookie libjs-bootstrap4 fonts-font-awesome
  unpack liblemonldap-ng-portal-perl lemonldap # installed, it would bring a web server
  run_tests ./webfront/realbrowser 'TestProviderLemonldap$' -lemonldap "$bin/lemonldap" -v
}

# The same with npm's oidc-provider, which has back-channel logout and rotating refresh tokens.
step_oidc() {
  have_node || not_tried "it needs Node.js 26 and npm"
  npm install --silent --ignore-scripts --no-audit --no-fund --prefix "$bin/oidc-provider" oidc-provider@9.16.1
  run_tests ./webfront/realbrowser 'TestProviderFromNPM$' -oidc-provider "$bin/oidc-provider" -v
}

step_firefox() {
  have firefox-esr || apt_install firefox-esr
  run_tests ./webfront/realbrowser 'TestFirefox$' -firefox firefox-esr -v
  run_tests ./cmd/parley-verify/pagetest 'TestPageInFirefox$' -firefox firefox-esr
}

step_clamav() {
  # shellcheck disable=SC2046 # a list of packages
  apt_install --no-install-recommends $(apt-cache depends clamav-daemon | grep -o 'libclamav[0-9][0-9]*')
  unpack clamav-daemon clamav # installed, it would fetch signatures
  run_tests ./webfront/files 'TestClamd$' -clamd "$bin/clamav/usr/sbin/clamd" -v
}

# versitygw has the files, the backups and a locked archive with legal holds.
step_s3() {
  local gateway=${VERSITY:-github.com/versity/versitygw/cmd/versitygw@v1.8.0}
  [ -x "$bin/versitygw" ] || GOBIN=$bin "$GO" install -p 2 "$gateway"
  run_tests ./webfront/realbrowser TestS3 -s3gateway "$bin/versitygw" -v
}

# Legal holds reach SeaweedFS. Debian has no package of it.
step_seaweedfs() {
  PATH=$PATH:$bin/seaweedfs/bin
  if ! have weed; then
    have micromamba || not_tried "install SeaweedFS, or micromamba, which gets it from conda-forge"
    micromamba create -q -y -p "$bin/seaweedfs" -c conda-forge seaweedfs
  fi
  run_tests ./webfront/realbrowser 'TestSeaweedFS$' -seaweedfs weed -v
}

# A new team is invited through the mail server aiosmtpd.
step_mail() {
  need python3-aiosmtpd
  have chromium chromedriver || apt_install chromium chromium-driver
  run_tests ./webfront/realbrowser 'TestNewTeam$' -aiosmtpd -v
}

# notmuch indexes what a mail feed writes.
step_notmuch() {
  have notmuch || apt_install --no-install-recommends notmuch
  run_tests ./compliance 'TestNotmuch$' -notmuch -v
}

# PowerShell runs the module, and the script that dumps the database of a Persistent Chat Server. Debian has no package
# of it. Mono stands in for the .NET Framework of Windows PowerShell.
step_powershell() {
  PATH=$PATH:$bin/powershell/bin
  if ! have pwsh; then
    have micromamba || not_tried "install PowerShell, or micromamba, which gets it from conda-forge"
    micromamba create -q -y -p "$bin/powershell" -c conda-forge powershell
  fi
  run_tests ./app/internal/importer/mgc TestScriptLosesNothing -v
  need mono-devel
  run_tests ./app/internal/cli TestPowerShell -v
}

step_proxies() {
  have nginx haproxy apache2 || apt_install nginx haproxy apache2
  run_tests ./webfront/realbrowser TestRealProxies -proxies -v
}

# Certificates come from Pebble.
step_acme() {
  have pebble-challtestsrv || apt_install pebble
  run_tests ./app/internal/node 'TestPebble$' -pebble
}

# Two validators check the OpenAPI document, and a client that is generated from it makes a room and posts as a bot.
step_openapi() {
  have_node || not_tried "it needs Node.js 26 and npm"
  # The generator calls the compiler's API, which TypeScript 7 does not have.
  npm install --silent --ignore-scripts --no-audit --no-fund --prefix "$bin/openapi" \
    @readme/openapi-parser@12.0.3 @seriousme/openapi-schema-validator@2.12.0 \
    @hey-api/openapi-ts@0.99.0 typescript@6.0.3 tsx@4.23.18
  run_tests ./app/internal/cli 'TestOpenAPITools$' -openapi-tools "$bin/openapi" -v
}

# NSwag generates a client in C#, which calls every operation of the OpenAPI document. Debian has no package of .NET.
step_csharp() {
  have_node || not_tried "it needs Node.js 26 and npm"
  npm install --silent --ignore-scripts --no-audit --no-fund --prefix "$bin/nswag" nswag@14.8.0
  PATH=$PATH:$bin/dotnet/lib/dotnet
  if ! have dotnet; then
    have micromamba || not_tried "install .NET 10, or micromamba, which gets it from conda-forge"
    micromamba create -q -y -p "$bin/dotnet" -c conda-forge dotnet=10
  fi
  export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
  export DOTNET_GENERATE_ASPNET_CERTIFICATE=false
  run_tests ./app/internal/cli 'TestCSharpClient$' -v \
    -nswag "$bin/nswag/node_modules/nswag/bin/binaries/Net100/dotnet-nswag.dll"
}

step_image() {
  have umoci skopeo curl || apt_install umoci skopeo curl
  rm -rf "$bin/image"
  make --no-print-directory image DIST="$bin/image"
  run_tests ./cmd/packaging 'TestImage$' -image "$bin"/image/*.image.tar -v
}

# on_machines SCRIPT TARGET... builds packages, and runs a script of scripts/machines with them. The Debian tree of its
# machines takes minutes to build and 600 MB, and is kept for the next run.
on_machines() {
  local tree=$cache/debian
  [ "$(id -u)" = 0 ] || not_tried "booting test machines needs root"
  have debootstrap eatmydata systemd-nspawn ip pgrep umoci skopeo ||
    apt_install --no-install-recommends debootstrap eatmydata systemd-container iproute2 procps umoci skopeo ||
    not_tried "debootstrap, systemd-nspawn and the other tools cannot be installed here"
  scripts/machines/tree.sh "$tree" || not_tried "the Debian tree of the test machines cannot be built here"
  rm -rf "$bin/machines"
  make --no-print-directory "${@:2}" DIST="$bin/machines"
  "$PWD/scripts/machines/$1" "$tree" "$bin/machines"
}

# The .deb runs under systemd, gets a certificate from Pebble, reboots, and is restored on a second machine.
step_systemd() {
  on_machines systemd.sh package
}

# The timer of the .deb prepares a restore on a spare machine, which then takes over.
step_timer() {
  on_machines prepare.sh package
}

# Docker runs the Compose file.
step_compose() {
  on_machines compose.sh package image
}

need_helm() {
  PATH=$bin/helm/bin:$PATH
  if [[ $(helm version --short 2>/dev/null) != v4.* ]]; then
    have micromamba || not_tried "install Helm 4, or micromamba, which gets it from conda-forge"
    micromamba create -q -y -p "$bin/helm" -c conda-forge kubernetes-helm=4
    hash -r # the shell may remember an older Helm
  fi
}

# Helm renders the chart as the generator of kubernetes.yaml does.
step_helm() {
  need_helm
  run_tests ./cmd/packaging 'TestHelm$' -helm helm -v
}

# pack_release COMMIT DIRECTORY writes the program, the image and the manifest of an earlier release.
pack_release() {
  build_release "$1"
  cp -r "$bin/static" "$2"
  cp "$bin/released/$1" "$2/parley"
  VERSION=earlier cmd/packaging/image.sh "$2" "$2" "$GO"
  git show "$1:cmd/packaging/kubernetes.yaml" >"$2/kubernetes.yaml"
}

# The guide for Kubernetes runs on a cluster with a real kubelet. Debian has no package of Kubernetes.
step_kubernetes() {
  local tools=$bin/kubernetes package dist=$bin/kubernetes-dist
  [ "$(id -u)" = 0 ] || not_tried "a kubelet needs root"
  need_helm
  if [ ! -x "$tools/bin/kubelet" ]; then
    have micromamba || not_tried "install micromamba, which gets Kubernetes from conda-forge"
    micromamba create -q -y -p "$tools" -c conda-forge etcd coredns kubernetes-{server,node,client}=1.34
  fi
  need libnftables1 libedit2 libseccomp2 iproute2 umoci skopeo gcc libc6-dev curl jq openssl unzip
  for package in containerd runc containernetworking-plugins nftables prometheus; do
    unpack $package kubernetes # installed, they would bring services, or replace the programs of Docker
  done
  ln -sf "$(command -v helm)" "$tools/bin/"

  rm -rf "$dist"
  make --no-print-directory image DIST="$dist/new" BIN="$bin"
  cp "$bin/static/parley" "$dist/new/"
  VERSION=$(cmd/packaging/version.sh) cmd/packaging/chart.sh "$dist/new"
  pack_release "$previous_release" "$dist/old"
  pack_release "${releases[${#releases[@]} - 2]}" "$dist/outdated"
  "$PWD/scripts/machines/kubernetes.sh" "$tools" "$dist"
}

# Pools of the earlier releases are upgraded.
step_upgrade() {
  local release
  for release in "${releases[@]}"; do
    build_release "$release"
  done
  export RELEASED_PROGRAMS=$bin/released
  run_tests ./app/e2e/processes Upgrade -upgrade.from "$bin/released" -timeout 30m -v
}

run_steps "softphones interruptions kamailio openldap samba rsyslog ejabberd prometheus lemonldap oidc firefox \
clamav s3 seaweedfs proxies acme mail notmuch rsmf powershell openapi csharp image systemd timer compose helm \
kubernetes upgrade" "$@"
