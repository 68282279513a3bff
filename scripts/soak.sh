#!/usr/bin/env bash
# Runs that take hours together: the tests with many more cases than CI tries.
#
#   scripts/soak.sh [STEP...]
source "$(dirname "$0")/steps.sh"
test_flags+=(-timeout 120m)

step_compliance() {
  run_tests ./compliance 'TestCrashMatrix|TestSeeds' -compliance.matrix=1000 -compliance.seeds=500 -v
  run_tests ./compliance TestAlterations -compliance.alterations=10000 -v
  run_tests ./app/internal/node/archives TestTakeOverCost -takeover.events=100000 -v
}

step_log() {
  run_tests ./log TestTamper -tamper.n=12000 -v
  run_tests ./log 'TestConformance/(Flips|Faults)' -logtest.all -v
}

step_browser() {
  run_tests ./webfront/realbrowser 'TestKilledNodes|TestUploads' -killed.for=10m -killed.uploads=1000 -v
  run_tests ./webfront/realbrowser TestOwnRooms -unread.rounds=150 -v
  run_tests ./webfront/realbrowser TestReadState/model -read.steps=78 -read.seed=2 -v
}

step_walls() {
  run_tests ./app/e2e/whole/access TestEveryEndpoint/random_barriers -barriers.steps=3000 -v
}

step_prepared() {
  run_tests ./app/e2e/whole/prepared TestKillAtEachChange -prepared.kills=100000
}

step_race() {
  planned slow-with-race race_test
  race_test -count=1 -run TestSeeds ./raftnode/sim -sim.seeds=200 -v
}

step_search() {
  run_tests ./search TestSearchEqualsScan -scan.queries=10000
}

step_pool() {
  run_tests ./raftnode TestRightDisks -rightdisks.seeds=200
  run_tests ./raftnode/sim TestSeeds -sim.seeds=5000 -v
  run_tests ./raftnode/sim TestSites -sim.sites=1000 -v
}

run_steps "compliance log browser walls prepared race search pool" "$@"
