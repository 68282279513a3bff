# What the scripts in this folder share. A script sources this file, defines a function step_NAME for each of its
# steps, and ends with run_steps.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

GO=${GO:-go}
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
      *) result=FAILED code=1 ;;
    esac
    set -e
    summary+=$(printf '\n  %-6s %4d s  %s' $result $((SECONDS - began)) "$step")
  done
  echo "$summary"
  exit $code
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

# apt_install [OPTION...] PACKAGE... installs Debian packages. It needs root.
apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$@" >/dev/null
}

# Half of a first run is compiling. That is faster without information for debuggers, and with more memory.
compile_faster() {
  GOFLAGS="$("$GO" env GOFLAGS) -gcflags=all=-dwarf=false"
  export GOFLAGS GOGC=400 GOMEMLIMIT=2GiB
}

# plain_go COMMAND ARG... uses the flags of `make build`. With other flags, Go would compile all libraries again.
plain_go() {
  CGO_ENABLED=0 "$GO" "$1" -trimpath "${@:2}"
}

# Many tests wait for nodes, so there are more packages at a time than processors.
test_flags=(-vet=off -timeout 40m -p $((3 * $(getconf _NPROCESSORS_ONLN))))

go_test() {
  plain_go test "${test_flags[@]}" "$@"
}

race_test() {
  # shellcheck disable=SC2086 # RACE may be empty
  "$GO" test "${test_flags[@]}" $RACE "$@"
}

# planned KIND COMMAND... runs go_test or race_test on the tests that internal/testutil/testplan selects.
planned() {
  local plan arguments
  plan=$(plain_go run ./internal/testutil/testplan "$1")
  read -ra arguments <<<"$plan"
  "${@:2}" "${arguments[@]}"
}

# run_tests PACKAGE PATTERN [FLAG...] runs some tests of one package. TestEveryTestRuns reads these calls.
run_tests() {
  go_test -count=1 -run "$2" "$1" "${@:3}"
}

# The commits of the releases 0.1, 0.2 and 0.3.
read -ra releases <<<"${RELEASES:-740ecda 11f3d513 f4cee6fd}"
previous_release=${releases[${#releases[@]} - 1]}

# build_release COMMIT builds the program of a release from git into $bin/released, unless it is there.
build_release() (
  [ ! -x "$bin/released/$1" ] || exit 0
  source_dir=$(mktemp -d)
  trap 'rm -rf "$source_dir"' EXIT
  git archive "$1" | tar -x -C "$source_dir"
  cd "$source_dir"
  plain_go build -o "$bin/released/$1" ./cmd/parley
)
