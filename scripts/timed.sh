#!/usr/bin/env bash
# go test runs its tools and its test programs through this script, which appends their processor time to a file.
# `planned` in steps.sh sets that up.
#
#   timed.sh TIMES tool COMMAND...
#   timed.sh TIMES test PLAN ROOT COMMAND...    also selects the tests that the plan names for the current package
times=$1
if [ "$2" = tool ]; then
  TIMEFORMAT="%U %S ${3##*/} ${TOOLEXEC_IMPORTPATH:-}"
  set -- nice "${@:3}"
else
  dir=.${PWD#"$4"}
  TIMEFORMAT="%U %S run parley${dir#.}"
  tests=$(awk -v dir="$dir" -v OFS='|' '$1 == dir { $1 = ""; print substr($0, 2) }' "$3")
  set -- "${@:5}" ${tests:+"-test.run=^($tests)\$"}
fi
{ time "$@" 2>&3 3>&-; } 3>&2 2>>"$times"
