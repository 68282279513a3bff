#!/usr/bin/env bash
# Checks that CI does not run. Each has a target of the same name in the Makefile, or is part of `make faults`.
#
#   scripts/checks.sh [STEP...]
source "$(dirname "$0")/steps.sh"

# More seeds run than there are processors, because a run mostly waits. With MINUTES, new seeds begin until that time is
# over.
step_whole() {
  local side_by_side=$((processors + 1)) end=$((SECONDS + 60 * ${MINUTES:-0}))
  local flags=(-whole.steps="${STEPS:-300}" -parallel "$side_by_side" -timeout 0 -v)
  use_previous_release
  if [ -z "${MINUTES:-}" ]; then
    run_tests ./app/e2e/whole TestNewSeeds -whole.seeds="${SEEDS:-10}" -whole.seed="${SEED:-0}" \
      -whole.replay="${REPLAY:-}" "${flags[@]}"
    return
  fi
  while :; do
    run_tests ./app/e2e/whole TestNewSeeds -whole.seeds="$side_by_side" "${flags[@]}"
    [ $SECONDS -lt $end ] || break
  done
}

step_drill() {
  run_tests ./app/e2e/processes TestKillLeader -drill.rounds=20 -timeout 30m -v
  run_tests ./app/e2e/processes TestDrillsOnBusyPool -drill.posts=240 -v
}

# /readyz, pool status, doctor, the console and the alerts name each fault, and are clear after its repair.
step_faults() {
  local older_format=e1a2fc735 # release 0.7: the faults of upgrades need a release that lacks the newest format
  build_release "$older_format"
  run_tests ./app/internal/ops/drill TestFaults -faults.all -faults.previous "$bin/released/$older_format" \
    -timeout 90m -v
}

# With a dark site, doctor and pool status end within 15 s.
step_dark_site() {
  run_tests ./app/internal/ops/drill TestCommandsWithADarkSite -faults.all -v
}

# Eight nodes fail over and back with the commands of the guide, while people post.
step_two_sites() {
  run_tests ./app/internal/ops/drill 'TestTwoSitesByTheGuide|TestDrillSiteReturns' -faults.all -timeout 30m -v
}

# A healthy pool raises no alarm beside busy processes, or with a delay between its sites.
step_false_alarms() {
  run_tests ./app/internal/ops/drill TestNoFalseAlarm -faults.all -faults.healthy "${HEALTHY_FOR:-10m}" -timeout 0 -v
}

step_accessible() {
  mkdir -p "$bin"
  (cd "$bin" && npm pack --silent axe-core@4.14.1 >/dev/null && tar xzf axe-core-4.14.1.tgz package/axe.min.js)
  run_tests ./webfront/realbrowser 'TestAccessible|TestContentPolicyPages|TestWarnBlockAndReport|TestReviewersHour' \
    -axe "$bin/package/axe.min.js" -v
  run_tests ./webfront/realbrowser 'TestExaminersQuestion|TestTopicFeedsInTheBrowser|TestCalmSideBar' \
    -axe "$bin/package/axe.min.js" -v
  run_tests ./webfront/realbrowser 'TestDesksDay|TestSideBarSections' -day.messages 200 \
    -axe "$bin/package/axe.min.js" -v
  run_tests ./webfront/realbrowser 'TestNotesAndForwarding|TestReminders|TestViewers|TestStartWithoutNetwork' \
    -axe "$bin/package/axe.min.js" -v
  run_tests ./cmd/parley-verify/pagetest 'TestPageIsAccessible$' -axe "$bin/package/axe.min.js" -v
}

step_fuzz() {
  local dir name code=0
  while read -r dir; do
    for name in $(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*testing\.F).*/\1/p' "$dir"/*.go); do
      echo "$name in .${dir#"$PWD"}"
      "$GO" test -run '^$' -fuzz "^$name\$" -fuzztime "${FUZZTIME:-60s}" "$dir" </dev/null || code=1
    done
  done < <("$GO" list -f '{{.Dir}}' ./...)
  return $code
}

run_steps "whole drill faults dark-site two-sites false-alarms accessible fuzz" "$@"
