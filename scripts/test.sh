#!/usr/bin/env bash
# The tests that CI runs. internal/testutil/suite says how a test chooses its place.
#
#   scripts/test.sh quick|short|long|ci|stress [STEP...]
source "$(dirname "$0")/steps.sh"
compile_faster

# build_programs builds the programs for all tests of the current step. See internal/testutil/binaries.
build_programs() {
  TEST_PROGRAMS=$(mktemp -d)
  export TEST_PROGRAMS
  trap 'rm -rf "$TEST_PROGRAMS"' EXIT
  "$GO" build "$link_flags" -o "$TEST_PROGRAMS" ./cmd/parley ./cmd/parley-verify
}

step_quick() {
  planned quick go_test -short
}

step_go() {
  build_programs
  planned all go_test -short
}

step_page() {
  if have_node; then
    printf '%s\n' webfront/page/test/*.test.js | xargs -n 4 -P "$processors" node --test
  else
    not_checked "the logic of the web client is not tested without Node.js 26"
  fi
}

# race_tests KIND runs the short tests that internal/testutil/testplan selects with the race detector.
race_tests() {
  if [ -n "$RACE" ]; then
    planned "$1" race_test -short
  fi
}

step_race() {
  race_tests race
}

step_race_in_ci() {
  race_tests race-in-ci
}

# long_tests KIND runs the long tests that internal/testutil/testplan selects.
long_tests() {
  if git cat-file -e "$previous_release" 2>/dev/null; then
    build_release "$previous_release"
  else
    not_checked "the upgrade from the previous release is not tested without the git history"
  fi
  build_programs
  RELEASED_PROGRAMS=$bin/released planned "$1" go_test -count=1
}

step_long() {
  long_tests long
}

step_long_in_ci() {
  long_tests long-in-ci
}

# More seeds than the long tests try, and the planted bugs of the simulation and of the whole-product test, for which
# much is compiled again.
step_simulation() {
  run_tests ./raftnode/sim 'TestSeeds|TestPlantedBugs' -sim.seeds=50 -sim.planted
  run_tests ./app/e2e/whole TestPlantedBugs -whole.planted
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

# keep_busy PID uses what the tests leave of one processor, until that process has ended.
keep_busy() {
  renice -n 10 -p $BASHPID >/dev/null
  while kill -0 "$1" 2>/dev/null; do :; done
}

# The tests that are new or changed since a commit run many times on busy processors. Most of them wait more than they
# compute, so several packages run side by side, and are each other's load.
step_stress() {
  local since=${SINCE:-$previous_release} count=${COUNT:-20} step=$BASHPID
  build_release "$previous_release"
  build_programs
  mkdir "$TEST_PROGRAMS/earlier"
  git archive "$since" | tar -x -C "$TEST_PROGRAMS/earlier"
  for _ in $(seq "$processors"); do
    keep_busy "$step" &
  done
  echo "$count runs of each test that is new or changed since $since"
  "$GO" run ./internal/testutil/testplan changed "$TEST_PROGRAMS/earlier" |
    RELEASED_PROGRAMS=$bin/released xargs -r -L 1 -P $((3 * processors)) \
      "$GO" test "${test_flags[@]}" -count="$count" -timeout 0
}

case ${1:-} in
  quick) run_steps "quick" "${@:2}" ;;
  short) run_steps "go page" "${@:2}" ;;
  long) run_steps "race long simulation benchmarks" "${@:2}" ;;
  ci) run_steps "race-in-ci long-in-ci" "${@:2}" ;;
  stress) run_steps "stress" ;;
  *) echo "usage: $0 quick|short|long|ci|stress [STEP...]" >&2; exit 2 ;;
esac
