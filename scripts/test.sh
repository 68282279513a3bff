#!/usr/bin/env bash
# The tests that CI runs. internal/testutil/suite says how a test chooses its place.
#
#   scripts/test.sh quick|core|short|long|ci|stress [STEP...]
source "$(dirname "$0")/steps.sh"
compile_faster

rotation="race long benchmarks simulation planted" # its steps
part=${PART:-} # of the rotation; empty for all

# build_programs builds the programs for all tests of the current step. See internal/testutil/binaries.
build_programs() {
  TEST_PROGRAMS=$(mktemp -d)
  export TEST_PROGRAMS
  trap 'rm -rf "$TEST_PROGRAMS"' EXIT
  "$GO" build "$link_flags" -o "$TEST_PROGRAMS" ./cmd/parley ./cmd/parley-verify
}

# Unlike the planned steps, this one takes the results of unchanged packages from Go's cache.
step_quick() {
  local packages
  packages=$(testplan quick)
  # shellcheck disable=SC2086 # a list
  go_test -short $packages
}

step_core() {
  build_programs
  planned core go_test -short
}

step_other() {
  build_programs
  planned "other $part" go_test -short
}

step_page() {
  if have_node; then
    printf '%s\n' webfront/page/test/*.test.js | xargs -n 4 -P "$processors" node --test
  else
    not_checked "the logic of the web client is not tested without Node.js 26"
  fi
}

# The long tests of upgrades and of stored data.
step_upgrade() {
  use_previous_release
  build_programs
  planned upgrade go_test
}

step_race() {
  if [ -n "$RACE" ]; then
    build_programs
    planned "race $part" race_test -short
  else
    not_checked "RACE is empty, so the tests for the race detector do not run"
  fi
}

step_long() {
  use_previous_release
  build_programs
  planned "long $part" go_test
}

# Each benchmark runs once, on little data, to show that it still works.
step_benchmarks() {
  planned benchmarks go_test -short -run '^$' -bench . -benchtime 1x | sed -E '/^(goos|goarch|cpu):/d'
}

# More seeds than the long tests try, and the planted bugs of the simulation, for which much is compiled again.
step_simulation() {
  run_tests ./raftnode/sim 'TestSeeds|TestPlantedBugs' -sim.seeds=50 -sim.planted
}

# The planted bugs of the whole-product test.
step_planted() {
  use_previous_release
  run_tests ./app/e2e/whole TestPlantedBugs -whole.planted
}

# keep_busy PID uses what the tests leave of one processor, until that process has ended.
keep_busy() {
  renice -n 10 -p $BASHPID >/dev/null
  while kill -0 "$1" 2>/dev/null; do :; done
}

# The tests that are new or changed since a commit run again and again on busy processors. Most of them wait more than
# they compute, so several packages run side by side, and are each other's load. Building counts against the time.
step_stress() {
  local since=${SINCE:-$previous_release} minutes=${MINUTES:-10} step=$BASHPID
  use_previous_release
  build_programs
  mkdir "$TEST_PROGRAMS/earlier"
  git archive "$since" | tar -x -C "$TEST_PROGRAMS/earlier"
  testplan changed "$TEST_PROGRAMS/earlier" >"$TEST_PROGRAMS/plan"
  "$GO" build -o "$TEST_PROGRAMS" ./internal/testutil/testplan/stress
  for _ in $(seq "$processors"); do
    keep_busy "$step" &
  done
  echo "For $minutes minutes: the tests that are new or changed since $since"
  "$TEST_PROGRAMS/stress" -for $((60 * minutes - SECONDS))s -count "${COUNT:-20}" -workers $((3 * processors)) \
    -go "$GO" -dir "$TEST_PROGRAMS/tests" -- -vet=off "$link_flags -s -w" <"$TEST_PROGRAMS/plan"
}

# run_ci [STEP...] runs short tests that `make test` leaves out, and one part of the rotation. The rotation moves on
# only after a whole run has passed with the part whose turn it is.
run_ci() {
  local steps
  part=${PART:-$(next_part)}
  steps="other upgrade $(testplan steps "$part")"
  echo "This is part $part of 10 of the rotation. To repeat it, run: make test-ci PART=$part"
  (run_steps "$steps" "$@")
  if [ -z "${PART:-}" ] && [ $# = 0 ]; then
    remember_passed_part "$part"
  fi
}

run_long() {
  local steps="other upgrade $rotation"
  if [ -n "$part" ]; then
    steps=$(testplan steps "$part")
  fi
  run_steps "$steps" "$@"
}

case ${1:-} in
  quick) run_steps "quick" "${@:2}" ;;
  core) run_steps "core page" "${@:2}" ;;
  short) part='' run_steps "core other page" "${@:2}" ;;
  long) run_long "${@:2}" ;;
  ci) run_ci "${@:2}" ;;
  stress) run_steps "stress" ;;
  *) echo "usage: $0 quick|core|short|long|ci|stress [STEP...]" >&2; exit 2 ;;
esac
