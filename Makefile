# parley: what can be done here. `make` prints this list.
# Every target is one honest command; CI runs `make test` and nothing else.

GO       ?= go
RACE     ?= -race
APT      := pidgin-sipe libpurple0 libpurple-dev libglib2.0-dev libxml2-dev libxml2-utils gcc make pkg-config \
            samba-ad-dc samba winbind krb5-user iproute2 systemd rpm sqlite3 \
            chromium chromium-driver node-typescript
# What LemonLDAP::NG needs. Its portal is only unpacked, because its package wants to install a web server.
LEMON    := starman liblemonldap-ng-handler-perl libclone-perl libtext-unidecode-perl libregexp-assemble-perl liblist-moreutils-perl libemail-date-format-perl \
            libio-string-perl libstring-random-perl libgd-securityimage-perl libgd-perl libimage-magick-perl libjs-jquery libjs-jquery-ui libjs-jquery-cookie \
            libjs-bootstrap4 fonts-font-awesome
VERSITY  := github.com/versity/versitygw/cmd/versitygw@v1.8.0
NFPM     := github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0

BIN      ?= bin
DIST     ?= dist
PREFIX   ?= /usr/local
DESTDIR  ?=
VERSION  ?= $(shell cmd/packaging/version.sh)
SOURCES   = go.mod $(wildcard .git/logs/HEAD) $(shell find app cmd compliance internal log projections raftnode search sipfront webfront \
            '(' -name testdata -o -name node_modules ')' -prune -o -type f ! -name '*_test.go' -print)
GO_BUILD  = CGO_ENABLED=0 $(GO) build -trimpath -buildvcs=auto -ldflags "-s -w -X parley/internal/version.Number=$(VERSION)"

.PHONY: help
help: ## print the targets
	@awk -F':.*## ' '/^[a-z-]+:.*## /{printf "  make %-10s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: build
build: ## build the programs into bin/
	$(GO_BUILD) -o "$(BIN)/" ./cmd/parley ./cmd/parley-verify ./cmd/parley-bench

$(BIN)/parley $(BIN)/parley-verify: $(SOURCES)
	$(GO_BUILD) -o "$(BIN)/" ./cmd/$(@F)

.PHONY: install
install: $(BIN)/parley $(BIN)/parley-verify ## install below PREFIX (/usr/local): programs, manual, completions, systemd unit
	@DESTDIR="$(DESTDIR)" PREFIX="$(PREFIX)" cmd/packaging/install.sh "$(BIN)"

.PHONY: package
package: $(BIN)/parley $(BIN)/parley-verify ## write a .deb, an .rpm and a .tar.gz into dist/
	@VERSION="$(VERSION)" cmd/packaging/package.sh "$(BIN)" "$(DIST)" $(GO) $(NFPM)

.PHONY: image
image: $(BIN)/parley $(BIN)/parley-verify ## write a container image into dist/, with umoci and skopeo
	@VERSION="$(VERSION)" cmd/packaging/image.sh "$(BIN)" "$(DIST)" $(GO)

.PHONY: man
man: ## write the manual pages into bin/man
	$(GO) run ./cmd/parley man bin/man

# Packages whose goroutines share memory. Only their tests run with the race detector, which makes everything several times slower.
RACED := ./app/internal/heap ./internal/destination ./internal/locked ./raftnode ./raftnode/internal/store ./app/internal/node ./compliance ./log ./projections ./raftnode/router ./raftnode/sequencer ./sipfront ./sipfront/flow \
         ./internal/admission ./internal/delivery ./internal/httpd ./internal/httpd/proxies ./internal/walls ./webfront/admin ./webfront/browser ./webfront/files ./webfront/internal/hub ./webfront/internal/notify ./webfront/ops ./webfront/transfer
# Their tests that try many cases or much data. These run without the detector, and with it in `make soak`.
MANY  := ^Test(Alterations|Tamper|Cost|SharedState|ErasePurgeModel|RightDisksComeBackTogether|OneOfTwoRecoveredNodesLeads|AllNodesNameTheOneThatIsAstray|OnlyAStandbyHasTheData|RepeatedAfterBreak|LargeFiles|EveryDoor)$$|^TestConformance$$/Faults|^TestConformance$$/Flips
# Their tests that cannot run with it.
UNRACED := TestMovedNodesAreFound|TestWholePoolMoves|TestDamagedStable|TestDamagedFiles|TestGarbage$$
# Tests of whole programs. Go does not see all that they depend on, so their results are not cached. The longest is the first.
BUILT := ./webfront/realbrowser ./app/internal/cli ./raftnode/sim ./cmd/packaging ./sipfront/realclient ./app/internal/ops/drill
# Many tests wait for nodes, so there are more of them at a time than processors.
TEST  := $(GO) test -vet=off -timeout 25m -p $(shell expr 2 '*' $$(getconf _NPROCESSORS_ONLN))

# The commits of the releases 0.1, 0.2 and 0.3. `make test` upgrades a pool of the last one, if git has its commit.
RELEASES := 740ecda 11f3d513 f4cee6fd
PREVIOUS := $(BIN)/released/$(lastword $(RELEASES))

# Half of a first run is compiling. That is faster without information for debuggers, and with more memory.
test quick lint update: export GOFLAGS := $(shell $(GO) env GOFLAGS 2>/dev/null) -gcflags=all=-dwarf=false
test quick lint update: export GOGC := 400
test quick lint update: export GOMEMLIMIT := 2GiB

.PHONY: test test-raced test-many test-plain
test: deps ## what CI runs: lint, race tests, the real client (installs its packages on Debian as root)
	@$(MAKE) --no-print-directory -j2 lint test-raced test-many test-plain test-page
	@if git cat-file -e $(notdir $(PREVIOUS)) 2>/dev/null; then $(MAKE) --no-print-directory $(PREVIOUS); \
	else echo "the upgrade from the previous release is not tested without the git history"; [ -z "$$CI" ]; fi
	RELEASED_PROGRAMS="$(abspath $(BIN))/released" CGO_ENABLED=0 $(TEST) -trimpath -count=1 $(BUILT)
test-raced:
	$(TEST) $(RACE) -skip '$(MANY)' $(RACED)
test-plain:
	CGO_ENABLED=0 $(TEST) -trimpath $$($(GO) list ./... | grep -v -x -F "$$($(GO) list $(RACED) $(BUILT))")
	CGO_ENABLED=0 $(TEST) -trimpath -tags adapters01 ./internal/testutil/released
test-many: test-raced # after it, because the tests of a package share a range of ports
	CGO_ENABLED=0 $(TEST) -trimpath -run '$(MANY)|$(UNRACED)' ./raftnode ./sipfront ./log ./compliance ./webfront/transfer ./app/internal/node

.PHONY: test-page
test-page: ## the logic of the page, with Node and without a browser. SEEDS=5000 tries more runs of its models
	@if command -v node >/dev/null; then node --test webfront/page/test/*.test.js; \
	else echo "the logic of the web client is not tested without node (Debian: nodejs)"; [ -z "$$CI" ]; fi

.PHONY: quick
quick: ## the short tests, which need only Go and no root; not those of whole programs and pools
	CGO_ENABLED=0 $(TEST) -trimpath -short $$($(GO) list ./... | grep -v -x -F "$$($(GO) list $(BUILT) ./raftnode ./app/internal/node)")

.PHONY: update
update: ## write what follows from the code: schemas, golden files, transcripts, tables of the pages. Review the diff
	CGO_ENABLED=0 $(GO) test -vet=off -trimpath -run 'Golden|Schema|Page|Transcripts|Shapes|Lines|Types|DescriptionIsCurrent' \
	  ./log/event ./projections/chat ./sipfront/xccos ./webfront/admin ./webfront/browser ./internal/dump ./webfront/transfer -update
	CGO_ENABLED=0 $(GO) test -vet=off -trimpath -run 'Page$$' ./compliance ./app/internal/cli -update # after the others: it reads openapi.yaml

.PHONY: lint
lint: ## gofmt, vet, staticcheck, golangci-lint, tsc, ESLint, Prettier, tidy go.mod, exported names of the releases
	@unformatted=$$(gofmt -l $$(git ls-files '*.go')); if [ -n "$$unformatted" ]; then echo "gofmt these:"; echo "$$unformatted"; exit 1; fi
	CGO_ENABLED=0 $(GO) vet -trimpath ./...
	CGO_ENABLED=0 GOFLAGS="$$($(GO) env GOFLAGS) -trimpath" $(GO) tool staticcheck ./...
	@$(MAKE) --no-print-directory lint-new
	@$(MAKE) --no-print-directory lint-page
	$(GO) mod tidy -diff
	@$(MAKE) --no-print-directory lint-api

.PHONY: lint-new
lint-new: ## golangci-lint on the Go lines that are new since release 0.3
	GO="$(GO)" scripts/lint-new.sh

# A file *.api has the exported names of a release: `go tool apidiff -m -w FILE parley` in its tree, then `zip -d FILE 'parley/cmd/*' '*/internal/*'`.
.PHONY: lint-api
lint-api:
	@set -e; for api in internal/testutil/released/testdata/*.api; do \
	  echo "apidiff $$api"; \
	  said=$$(CGO_ENABLED=0 GOFLAGS="$$($(GO) env GOFLAGS) -trimpath" $(GO) tool apidiff -m -incompatible $$api parley 2>&1) || { echo "$$said"; exit 1; }; \
	  if echo "$$said" | grep -v -e '^Ignoring internal package' -e '^$$'; then echo "programs of this release use these names: keep them, and add new ones"; exit 1; fi; \
	done

# The tools for the page's scripts come from npm, in the versions of the lock file.
PAGE_TOOLS := webfront/page/node_modules/.package-lock.json
$(PAGE_TOOLS): webfront/page/package-lock.json
	npm ci --prefix webfront/page --include=dev --ignore-scripts --no-audit --no-fund

.PHONY: lint-page
lint-page: ## only tsc, ESLint and Prettier
	@if command -v tsc >/dev/null; then echo "tsc -p webfront/page/jsconfig.json"; tsc -p webfront/page/jsconfig.json; \
	else echo "the types of the web client's scripts are not checked without tsc (Debian: node-typescript)"; [ -z "$$CI" ]; fi
	@if command -v node >/dev/null && command -v npm >/dev/null; then $(MAKE) -s $(PAGE_TOOLS) && npm run --prefix webfront/page lint; \
	else echo "ESLint and Prettier do not check the web client's scripts without node and npm (Debian: nodejs npm)"; [ -z "$$CI" ]; fi

.PHONY: format
format: $(PAGE_TOOLS) ## format the Go code and the page's scripts
	gofmt -w $$(git ls-files '*.go')
	npm run --prefix webfront/page format

.PHONY: deps
deps: ## install what the tests with real clients and of XML need (Debian, root); elsewhere say what is missing
	@if pkg-config --exists purple glib-2.0 libxml-2.0 2>/dev/null && command -v gcc >/dev/null && command -v xmllint >/dev/null && command -v samba-tool >/dev/null && command -v kinit >/dev/null && command -v ip >/dev/null && command -v systemd-analyze >/dev/null && command -v rpm >/dev/null && command -v sqlite3 >/dev/null && command -v chromedriver >/dev/null && command -v tsc >/dev/null && ls /usr/lib/purple-2/libsipe.so >/dev/null 2>&1; then :; \
	elif [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
	  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq $(APT) >/dev/null; \
	else echo "the tests with real clients and of XML need these Debian packages: $(APT)"; [ -z "$$CI" ] || exit 1; fi
	@missing=$$(command -v node >/dev/null || echo nodejs; command -v npm >/dev/null || echo npm; \
	  command -v promtool >/dev/null || echo prometheus); \
	if [ -n "$$missing" ] && [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
	  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-remove $$missing >/dev/null; fi

.PHONY: bench
bench: ## short benchmarks, each with its baseline in the same run; writes the table of docs/performance.md
	$(GO) run ./cmd/parley-bench all --short --write docs/performance.md

.PHONY: drill
drill: ## kill -9 of the leader under load, 20 rounds, separate processes
	$(GO) test -count=1 -timeout 30m -run TestKillLeader ./app/internal/cli/... -drill.rounds=20 -v

.PHONY: faults
faults: deps $(PREVIOUS) ## faults in a pool of processes: /readyz, pool status, doctor, the console and the alerts name each, and are clear after its repair
	$(GO) test -count=1 -timeout 45m -run TestFaults ./app/internal/ops/drill -faults.all -faults.previous "$(abspath $(PREVIOUS))" -v

.PHONY: peers
peers: deps ## programs of others: baresip and linphonec talk with pidgin-sipe, people come from OpenLDAP, rsyslog gets the security events, Prometheus reads the alerts, Alertmanager posts one, a user signs in through LemonLDAP::NG, versitygw has the files and a locked archive, a user of Firefox chats, nginx, HAProxy and Kamailio stand in front; pools of the releases are upgraded (installs them on Debian as root)
	@command -v baresip >/dev/null && command -v linphonec >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq baresip linphone-cli >/dev/null
	$(GO) test -count=1 -timeout 15m -run TestPeers ./sipfront/realclient -peers -v
	@dpkg-query -W kamailio-tls-modules >/dev/null 2>&1 || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq kamailio kamailio-tls-modules >/dev/null
	$(GO) test -count=1 -timeout 15m -run TestKamailio ./sipfront/realclient -kamailio -v
	@command -v slapadd >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends slapd >/dev/null
	$(GO) test -count=1 -timeout 15m -run TestOpenLDAP ./sipfront/realclient -slapd -v
	$(GO) test -count=1 -timeout 15m -run TestDomainGroups ./sipfront/realclient -peers -v
	@dpkg-query -W rsyslog-gnutls >/dev/null 2>&1 || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends rsyslog rsyslog-gnutls >/dev/null
	$(GO) test -count=1 -timeout 15m -run TestRsyslog ./app/internal/cli -rsyslog /usr/sbin/rsyslogd -v
	@dpkg-query -W ejabberd >/dev/null 2>&1 || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ejabberd >/dev/null
	$(GO) test -count=1 -run TestPeer ./app/internal/bench -ejabberd -v
	@command -v promtool >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq prometheus >/dev/null
	$(GO) test -count=1 -run TestAlerts ./cmd/packaging -v
	@command -v prometheus-alertmanager >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends prometheus-alertmanager >/dev/null
	$(GO) test -count=1 -run TestAlertmanager ./webfront/realbrowser -alertmanager prometheus-alertmanager -v
	@dpkg-query -W $(LEMON) >/dev/null 2>&1 || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $(LEMON) >/dev/null
	@mkdir -p "$(BIN)" && cd "$(BIN)" && rm -f liblemonldap-ng-portal-perl_*.deb && apt-get download -qq liblemonldap-ng-portal-perl 2>/dev/null && dpkg-deb -x liblemonldap-ng-portal-perl_*.deb lemonldap
	$(GO) test -count=1 -timeout 15m -run 'TestProvider$$' ./webfront/realbrowser -lemonldap "$(abspath $(BIN))/lemonldap" -v
	@command -v firefox-esr >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq firefox-esr >/dev/null
	$(GO) test -count=1 -timeout 15m -run 'TestFirefox$$' ./webfront/realbrowser -firefox firefox-esr -v
	@DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $$(apt-cache depends clamav-daemon | grep -o 'libclamav[0-9][0-9]*') >/dev/null
	@cd "$(BIN)" && rm -f clamav-daemon_*.deb && apt-get download -qq clamav-daemon 2>/dev/null && dpkg-deb -x clamav-daemon_*.deb clamav # installed, it would fetch signatures
	$(GO) test -count=1 -run 'TestClamd$$' ./webfront/files -clamd "$(abspath $(BIN))/clamav/usr/sbin/clamd" -v
	@[ -x "$(BIN)/versitygw" ] || CGO_ENABLED=0 GOBIN="$(abspath $(BIN))" $(GO) install -p 2 $(VERSITY)
	$(GO) test -count=1 -timeout 15m -run TestS3 ./webfront/realbrowser -s3gateway "$(abspath $(BIN))/versitygw" -v
	@command -v nginx >/dev/null && command -v haproxy >/dev/null && command -v apache2 >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq nginx haproxy apache2 >/dev/null
	$(GO) test -count=1 -timeout 25m -run 'TestRealProxies' ./webfront/realbrowser -proxies -v
	@command -v pebble-challtestsrv >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq pebble >/dev/null
	$(GO) test -count=1 -timeout 15m -run 'TestPebble$$' ./app/internal/node -pebble
	@command -v umoci >/dev/null && command -v skopeo >/dev/null && command -v curl >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq umoci skopeo curl >/dev/null
	@rm -rf "$(BIN)/image" && $(MAKE) --no-print-directory image DIST="$(BIN)/image"
	$(GO) test -count=1 -timeout 15m -run 'TestImage$$' ./cmd/packaging -image "$(abspath $(BIN))"/image/*.image.tar -v
	@$(MAKE) --no-print-directory upgrade

.PHONY: upgrade
upgrade: $(RELEASES:%=$(BIN)/released/%) ## a pool of each release, built from git, is upgraded node by node while clients post
	$(GO) test -count=1 -timeout 30m -run 'TestUpgrade$$|TestUpgradeFrom03' ./app/internal/cli -upgrade.from "$(abspath $(BIN))/released" -v

$(BIN)/released/%:
	@mkdir -p "$(@D)"
	src=$$(mktemp -d) && trap 'rm -rf "$$src"' EXIT && git archive $* | tar -x -C "$$src" && \
	  CGO_ENABLED=0 $(GO) build -C "$$src" -trimpath -o "$(abspath $@)" ./cmd/parley

.PHONY: accessible
accessible: deps ## axe-core looks at the chat page (npm gets it)
	@mkdir -p "$(BIN)" && cd "$(BIN)" && npm pack --silent axe-core@4.14.1 >/dev/null && tar xzf axe-core-4.14.1.tgz package/axe.min.js
	$(GO) test -count=1 -timeout 15m -run TestAccessible ./webfront/realbrowser -axe "$(abspath $(BIN))/package/axe.min.js" -v

.PHONY: soak
soak: ## long simulations of the pool with faults and wrong disks; the crash matrix of compliance, 1,000 runs and more; 10,000 alterations of archives, 12,000 of a log, each bit of its files
	$(GO) test -count=1 -timeout 30m -run 'TestCrashMatrix|TestSeeds' ./compliance -compliance.matrix=1000 -compliance.seeds=500 -v
	$(GO) test -count=1 -timeout 30m -run TestAlterations ./compliance -compliance.alterations=10000 -v
	$(GO) test -count=1 -timeout 30m -run TestTamper ./log -tamper.n=12000 -v
	$(GO) test -count=1 -timeout 60m -run 'TestConformance/(Flips|Faults)' ./log -logtest.all -v
	$(GO) test -count=1 -timeout 30m -run "TestKilledNodes|TestUploads" ./webfront/realbrowser -killed.for=10m -killed.uploads=1000 -v
	$(GO) test -count=1 -timeout 30m -run TestOwnRooms ./webfront/realbrowser -unread.rounds=150 -v
	$(GO) test -count=1 -timeout 30m -run TestReadState/model ./webfront/realbrowser -read.steps=78 -read.seed=2 -v
	$(GO) test -count=1 -timeout 30m -run TestEveryDoor/random_walls ./app/internal/node -walls.steps=3000 -v
	$(GO) test -count=1 -timeout 30m $(RACE) -run '$(MANY)' $(RACED)
	$(GO) test -count=1 -timeout 30m -run TestSearchEqualsScan ./search -scan.queries=10000
	$(GO) test -count=1 -timeout 30m -run TestRightDisks ./raftnode -rightdisks.seeds=200
	$(GO) test -count=1 -timeout 60m $(RACE) -run TestSeeds ./raftnode/sim -sim.seeds=200 -v
	$(GO) test -count=1 -timeout 120m -run TestSeeds ./raftnode/sim -sim.seeds=5000 -v
	$(GO) test -count=1 -timeout 60m -run TestSites ./raftnode/sim -sim.sites=1000 -v

FUZZTIME ?= 60s

.PHONY: fuzz
fuzz: ## fuzz each target that the tests have, for FUZZTIME (60s)
	@set -e; for dir in $$($(GO) list -f '{{.Dir}}' ./...); do \
	  for name in $$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*testing\.F).*/\1/p' "$$dir"/*.go); do \
	    echo "$$name in .$${dir#$(CURDIR)}"; $(GO) test -run '^$$' -fuzz "^$$name\$$" -fuzztime $(FUZZTIME) "$$dir"; \
	  done; \
	done

.PHONY: vuln
vuln: ## known vulnerabilities in what we use (asks a database on the network)
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.1.4 ./...
