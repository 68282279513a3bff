# What the scripts in this folder share. A script sources this file, defines a function step_NAME for each of its
# steps, and ends with run_steps.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

GO=${GO:-go}
source scripts/goenv.sh
RACE=${RACE--race}
bin=${BIN:-bin}
[[ $bin = /* ]] || bin=$PWD/$bin

# run_steps "ALL STEPS" [STEP...] runs the given steps, or all. A step ends at its first failed command, and the next
# one still runs. The last lines have the result and the time of each.
run_steps() {
  local all=$1 step began result summary='' code=0
  shift
  for step; do
    if [[ " $all " != *" $step "* ]]; then
      echo "there is no step $step, only: $all" >&2
      exit 2
    fi
  done
  for step in ${*:-$all}; do
    echo "== $step"
    began=$SECONDS
    set +e # in a condition, bash would ignore the set -e of the step
    (set -e; "step_${step//-/_}")
    case $? in
      0) result=ok ;;
      "$not_tried_code") result="not tried" ;;
      *) result=FAILED code=1 ;;
    esac
    set -e
    summary+=$(printf '\n  %-9s %4d s  %s' "$result" $((SECONDS - began)) "$step")
  done
  echo "$summary"
  exit $code
}

# not_tried WHY ends a step that this machine cannot run. That is no failure, and no success either.
not_tried_code=200 # no tool of a step fails with it; the usual 77 is what curl says of a bad CA file
not_tried() {
  echo "not tried: $1"
  exit $not_tried_code
}

# not_checked WHY lets a step pass without a program that it needs, except in CI.
not_checked() {
  echo "$1"
  [ -z "${CI:-}" ]
}

# have PROGRAM... succeeds if all are installed.
have() {
  local program
  for program; do
    command -v "$program" >/dev/null || return 1
  done
}

# have_node succeeds if npm is installed, with the Node.js that webfront/page/package.json asks for.
have_node() {
  have node npm && [ "$(node -p 'parseInt(process.versions.node)')" -ge 26 ]
}

# apt_install [OPTION...] PACKAGE... installs Debian packages. It needs root.
apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$@" >/dev/null
}

# The compiler is faster with more memory. Unlike a flag, this does not make Go compile anything again.
compile_faster() {
  export GOGC=400 GOMEMLIMIT=2GiB
}

# Nodes in tests do not warn of the host's disk, and a test can set their clock. internal/testutil/binaries has the same
# flags.
link_flags=-ldflags=-X=parley/app/internal/node/health.HostDiskIgnored=yes
link_flags+=" -X=parley/app/internal/node.testClockVariable=TEST_CLOCK_FILE"

# No flag may change how packages are compiled: the tests share them with the programs. See goenv.sh.
# Many tests wait, so more packages run than there are processors. Compiler and linker yield to the tests.
processors=$(getconf _NPROCESSORS_ONLN)
test_flags=(-vet=off -timeout 60m "$link_flags" -p $((processors + 2)) -parallel 3 -toolexec nice)

go_test() {
  "$GO" test "${test_flags[@]}" "$@"
}

# The race detector needs cgo. The tag keeps Pebble from compiling a C library that the programs do not contain.
# The detector would also turn on the checks of unsafe pointers, which cost time in the libraries and find no races.
race_test() {
  # shellcheck disable=SC2086 # RACE may be empty
  CGO_ENABLED=1 go_test -tags pebblegozstd -gcflags="all=-dwarf=false -d=checkptr=0" \
    -exec "env CGO_ENABLED=0" $RACE "$@"
}

# planned KIND COMMAND... runs go_test or race_test with each line of arguments that internal/testutil/testplan prints.
planned() {
  local plan arguments code=0
  plan=$("$GO" run ./internal/testutil/testplan "$1") || return
  while read -ra arguments; do
    [ ${#arguments[@]} = 0 ] || "${@:2}" "${arguments[@]}" </dev/null || code=1
  done <<<"$plan"
  return $code
}

# run_tests PACKAGE PATTERN [FLAG...] runs some tests of one package. TestEveryTestRuns reads these calls.
run_tests() {
  go_test -count=1 -run "$2" "$1" "${@:3}"
}

# The commits of the releases 0.1 to 0.6.
read -ra releases <<<"${RELEASES:-740ecda 11f3d513 f4cee6fd 408614a8 81fb2404 fcbe8b29}"
previous_release=${releases[${#releases[@]} - 1]}

# build_release COMMIT builds the program of a release from git into $bin/released, unless it is there. It shares
# its compiled libraries with the tests.
build_release() (
  [ ! -x "$bin/released/$1" ] || exit 0
  source_dir=$(mktemp -d)
  trap 'rm -rf "$source_dir"' EXIT
  git archive "$1" | tar -x -C "$source_dir"
  cd "$source_dir"
  "$GO" build -o "$bin/released/$1" ./cmd/parley
)
