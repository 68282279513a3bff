# `make` lists the targets. Most call a script in scripts/, which goes on after a failed step and ends with the result
# and the time of each. STEP chooses steps: `make peers STEP=firefox`, `make lint STEP="go tsc"`.

GO       ?= go
RACE     ?= -race
BIN      ?= bin
DIST     ?= dist
PREFIX   ?= /usr/local
DESTDIR  ?=
FUZZTIME ?= 60s
VERSION  ?= $(shell cmd/packaging/version.sh)
export GO RACE BIN FUZZTIME
unexport STEP

NFPM       := github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0
PAGE_TOOLS := webfront/page/node_modules/.package-lock.json
STATIC     := $(BIN)/static
PROGRAMS   := $(STATIC)/parley $(STATIC)/parley-verify
PAGE       := parley-verify.html
# After `make build` or `make sandbox`, `sudo make install` takes its programs, so root needs no Go.
INSTALLED  := $(if $(wildcard $(BIN)/parley),$(BIN),$(STATIC))
SOURCES     = go.mod manual.go $(wildcard *.md .git/logs/HEAD) \
              $(shell find app cmd compliance docs internal log projections raftnode search sipfront webfront \
              '(' -name testdata -o -name node_modules ')' -prune -o -type f ! -name '*_test.go' -print)
BUILD       = scripts/build.sh "$(VERSION)"

.PHONY: $(shell sed -n 's/^\([a-z][a-z -]*\):.*/\1/p' Makefile)
.NOTPARALLEL: # the tests of a package use the same ports in each target

help: ## print the targets
	@awk -F':.*## ' '/^[a-z-]+:.*## /{printf "  make %-10s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

sandbox: ## build parley, and start four nodes with rooms and users. ARGS has the options of `parley sandbox`
	@$(BUILD) "$(BIN)" parley parley-verify
	@exec "$(BIN)/parley" sandbox $(ARGS)
build: ## build the programs and parley-verify.html into bin/
	@$(BUILD) "$(BIN)" parley parley-verify parley-bench
	@scripts/verifier.sh page "$(VERSION)" "$(BIN)"
install: $(INSTALLED)/parley $(INSTALLED)/parley-verify $(filter $(STATIC)/%,$(INSTALLED)/$(PAGE)) ## install below PREFIX (/usr/local): programs, manual, completions, systemd unit
	@DESTDIR="$(DESTDIR)" PREFIX="$(PREFIX)" cmd/packaging/install.sh "$(INSTALLED)"
	@$(MAKE) -sq "$(INSTALLED)/$(PAGE)" || \
		echo "make install: $(PAGE) is missing or out of date. To get it, run 'make build', and install again." >&2
package: $(PROGRAMS) $(STATIC)/$(PAGE) ## write a .deb, an .rpm and a .tar.gz into dist/
	@VERSION="$(VERSION)" cmd/packaging/package.sh "$(STATIC)" "$(DIST)" $(GO) $(NFPM)
image: $(PROGRAMS) $(STATIC)/$(PAGE) ## write a container image into dist/, with umoci and skopeo
	@VERSION="$(VERSION)" cmd/packaging/image.sh "$(STATIC)" "$(DIST)" $(GO)
release: ## write all files of a release into dist/parley-VERSION. SIGNING_KEY=ID signs the checksums with gpg
	@scripts/release.sh "$(VERSION)" "$(DIST)" $(NFPM)
verifier: ## write parley-verify.html, and parley-verify for Windows and macOS, with checksums into dist/
	@scripts/verifier.sh all "$(VERSION)" "$(DIST)"
man: $(BIN)/parley ## write the manual pages into bin/man
	"$(BIN)/parley" man bin/man
$(BIN)/parley $(BIN)/parley-verify $(PROGRAMS): $(SOURCES)
	@$(BUILD) "$(@D)" $(@F)
$(BIN)/$(PAGE) $(STATIC)/$(PAGE): $(SOURCES)
	@scripts/verifier.sh page "$(VERSION)" "$(@D)"

quick: ## the tests that need only Go and start no pools
	@scripts/test.sh quick
test: deps ## the core tests: stored data, the whole product, a real browser and SIP client
	@scripts/test.sh core $(STEP)
test-short: deps ## all tests in their short form
	@scripts/test.sh short $(STEP)
test-long: deps ## the whole rotation, or one PART: race detector, long tests, benchmarks, planted bugs
	@scripts/test.sh long $(STEP)
test-ci: deps ## what CI runs after test and lint: other short tests, and the next PART (1 to 10) of the rotation
	@scripts/test.sh ci $(STEP)
stress: deps ## for MINUTES (10), repeat under load the tests that are new or changed SINCE a commit (the last release)
	@scripts/test.sh stress
whole: ## the whole-product test with new SEEDS (10), or for MINUTES, of STEPS (300). SEED or REPLAY repeats a failure
	@scripts/checks.sh whole
test-page: ## the logic of the page, with Node and without a browser. SEEDS=5000 tries more runs of its models
	@scripts/test.sh core page
deps: ## install what the tests need (Debian, root); elsewhere say what is missing
	@scripts/deps.sh

lint: ## gofmt, tidy go.mod, golangci-lint with vet and staticcheck, tsc, ESLint, Prettier
	@scripts/lint.sh $(STEP)
lint-go: ## only golangci-lint, on all packages or on PACKAGES
	@scripts/lint-go.sh $(PACKAGES)
lint-page: ## only tsc, ESLint and Prettier
	@scripts/lint.sh tsc eslint
update: ## write what follows from the code: schemas, golden files, transcripts, tables of the pages. Review the diff
	@scripts/update.sh $(STEP)
format: $(PAGE_TOOLS) ## format the Go code and the page's scripts
	gofmt -w $$(git ls-files '*.go')
	npm run --prefix webfront/page format
$(PAGE_TOOLS): webfront/page/package-lock.json
	npm ci --prefix webfront/page --include=dev --ignore-scripts --no-audit --no-fund

peers: deps ## tests with the programs of others: phones, proxies, directories, S3 (installs them on Debian as root)
	@scripts/peers.sh $(STEP)
upgrade: ## pools of the earlier releases, built from git, are upgraded
	@scripts/peers.sh upgrade
soak: ## hours of simulated faults, crashes of feeds, and altered archives and logs
	@scripts/soak.sh $(STEP)
drill: ## kill -9 of the leader under load, 20 rounds, separate processes; then the drills at 240 posts a second
	@scripts/checks.sh drill
faults: deps ## faults in a pool of processes, which /readyz, pool status, doctor, the console and the alerts must name
	@scripts/checks.sh $(or $(STEP),faults dark-site two-sites false-alarms)
accessible: deps ## axe-core looks at the chat page and parley-verify.html (npm gets it)
	@scripts/checks.sh accessible
fuzz: ## fuzz each target that the tests have, for FUZZTIME (60s)
	@scripts/checks.sh fuzz
bench: build ## short benchmarks of the components, each beside its baseline; writes docs/develop/benchmarks.md's table
	"$(BIN)/parley-bench" commit fanout signing rejoin memory stall compliance backup newnode \
		--short --write docs/develop/benchmarks.md
vuln: ## known vulnerabilities in what we use (asks a database on the network)
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
