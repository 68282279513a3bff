#!/usr/bin/env bash
# The tests that CI runs. internal/testutil/suite says how a test chooses its place.
#
#   scripts/test.sh quick|short|long [STEP...]
source "$(dirname "$0")/steps.sh"
compile_faster

# Builds the programs for all tests of the current step. See internal/testutil/binaries.
build_programs() {
  TEST_PROGRAMS=$(mktemp -d)
  export TEST_PROGRAMS
  trap 'rm -rf "$TEST_PROGRAMS"' EXIT
  plain_go build -o "$TEST_PROGRAMS" ./cmd/parley ./cmd/parley-verify
}

step_quick() {
  planned quick go_test -short
}

step_go() {
  build_programs
  planned all go_test -short
}

step_adapters() {
  go_test -short -tags adapters01 ./internal/testutil/released
}

step_page() {
  if have node; then
    node --test webfront/page/test/*.test.js
  else
    not_checked "the logic of the web client is not tested without node (Debian: nodejs)"
  fi
}

step_race() {
  if [ -n "$RACE" ]; then
    planned race race_test -short
  fi
}

step_long() {
  if git cat-file -e "$previous_release" 2>/dev/null; then
    build_release "$previous_release"
  else
    not_checked "the upgrade from the previous release is not tested without the git history"
  fi
  build_programs
  RELEASED_PROGRAMS=$bin/released planned long go_test -count=1
}

# Each benchmark runs once, on little data, to show that it still works.
step_benchmarks() {
  local output
  if ! output=$(planned benchmarks go_test -short -run '^$' -bench . -benchtime 1x 2>&1); then
    echo "$output"
    return 1
  fi
  grep '^ok' <<<"$output"
}

case ${1:-} in
  quick) run_steps "quick" "${@:2}" ;;
  short) run_steps "go adapters page" "${@:2}" ;;
  long) run_steps "race long benchmarks" "${@:2}" ;;
  *) echo "usage: $0 quick|short|long [STEP...]" >&2; exit 2 ;;
esac
