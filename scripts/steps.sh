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
cache=${XDG_CACHE_HOME:-${HOME:-$bin}/.cache}/parley # what all clones on this machine share

# run_steps "ALL STEPS" [STEP...] runs the given steps, or all. A step ends at its first failed command, and the next
# one still runs. The last lines have the result of each, its time, and the processor time of its processes.
run_steps() {
  local all=$1 step times result code=0 row='\n  %-9s %9s %9s  %s' summary
  shift
  for step; do
    if [[ " $all " != *" $step "* ]]; then
      echo "there is no step $step, only: $all" >&2
      exit 2
    fi
  done
  # shellcheck disable=SC2059
  summary=$(printf "$row" result elapsed processor step)
  times=$(mktemp)
  for step in ${*:-$all}; do
    echo "== $step"
    set +e # in a condition, bash would ignore the set -e of the step
    run_timed "$times" "step_${step//-/_}"
    case $? in
      0) result=ok ;;
      "$not_tried_code") result="not tried" ;;
      *) result=FAILED code=1 ;;
    esac
    set -e
    summary+=$(tail -n 1 "$times" | LC_ALL=C awk -v row="$row" -v result="$result" -v step="$step" \
      '{ gsub(/,/, "."); printf row, result, int($1 + 0.5) " s", int($2 + $3 + 0.5) " s", step }')
  done
  rm "$times"
  echo "$summary"
  exit $code
}

# run_timed FILE FUNCTION runs a function until its first failed command, and writes its seconds into the file: elapsed,
# user and system.
run_timed() {
  local TIMEFORMAT='%R %U %S'
  { time { (set -e; "$2") 2>&3 3>&-; }; } 3>&2 2>"$1"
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

testplan() {
  "$GO" run ./internal/testutil/testplan "$@"
}

# planned "KIND [PART]" COMMAND... runs go_test or race_test on the tests that internal/testutil/testplan names. Then it
# prints the processor time of each package. Because of -exec, no result comes from Go's cache.
planned() (
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  # shellcheck disable=SC2086 # two words
  testplan $1 >"$work/plan" || exit
  [ -s "$work/plan" ] || exit 0
  : >"$work/times"
  timed="'$PWD/scripts/timed.sh' '$work/times'"
  code=0
  # shellcheck disable=SC2046 # folders of Go packages have no spaces
  "${@:2}" -toolexec "$timed tool" -exec "env CGO_ENABLED=0 $timed test '$work/plan' '$PWD'" \
    $(cut -d ' ' -f 1 "$work/plan") </dev/null || code=$?
  print_times <"$work/times"
  exit $code
)

# print_times turns the lines of timed.sh into a table.
print_times() {
  printf '\nSeconds of processor time:\n%8s %8s %8s %8s  %s\n' all compile link run package
  LC_ALL=C awk -f scripts/times.awk | LC_ALL=C sort -k 1,1rn -k 5
}

# next_part prints the part of the rotation that follows the last one that has passed on this machine. Other machines
# share only the history, so a new machine begins at the number of commits.
next_part() {
  local last
  last=$(cat "$cache/passed-part" 2>/dev/null || git rev-list --count HEAD 2>/dev/null || echo 0)
  echo $((last % 10 + 1))
}

remember_passed_part() {
  mkdir -p "$cache"
  echo "$1" >"$cache/passed-part"
}

# run_tests PACKAGE PATTERN [FLAG...] runs some tests of one package. TestEveryTestRuns reads these calls.
run_tests() {
  go_test -count=1 -run "$2" "$1" "${@:3}"
}

# The commits of the releases 0.1 to 0.7.
read -ra releases <<<"${RELEASES:-740ecda 11f3d513 f4cee6fd 408614a8 81fb2404 fcbe8b29 e1a2fc735}"
previous_release=${releases[${#releases[@]} - 1]}

# build_release COMMIT builds the program of a release from git into $bin/released, unless it is there. It shares
# its compiled libraries with the tests.
build_release() (
  [ ! -x "$bin/released/$1" ] || exit 0
  source_dir=$(mktemp -d)
  trap 'rm -rf "$source_dir"' EXIT
  git archive "$1" | tar -x -C "$source_dir"
  cd "$source_dir"
  "$GO" build "$link_flags" -o "$bin/released/$1" ./cmd/parley
)

# use_previous_release builds the previous release for the tests that upgrade a pool.
use_previous_release() {
  if git cat-file -e "$previous_release" 2>/dev/null; then
    build_release "$previous_release"
    export RELEASED_PROGRAMS=$bin/released
  else
    not_checked "the upgrade from the previous release is not tested without the git history"
  fi
}
