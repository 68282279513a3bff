#!/usr/bin/env bash
# Writes what follows from the code.
#
#   scripts/update.sh [STEP...]
source "$(dirname "$0")/steps.sh"
compile_faster

step_codecs() {
  "$GO" generate ./internal/tools/wiregen
}

step_aliases() {
  "$GO" generate ./internal/tools/aliasgen
}

step_goldens() {
  go_test -run TestBotAPIDescriptionIsCurrent ./webfront/browser -update # openapi.yaml includes the result
  go_test -run 'Golden|Schema|Page|Transcripts|Shapes|Lines|Types|DescriptionIsCurrent' \
    ./log/event ./projections/chat ./sipfront/xccos ./webfront/admin ./webfront/browser ./internal/admin/dump \
    ./internal/export/exportformat -update
}

# These pages are made from openapi.yaml, which the step before writes.
step_pages() {
  run_tests ./compliance 'Page$' -update
  run_tests ./internal/text/textkinds 'Page$' -update
  run_tests ./app/e2e/archtest 'Page$' -update
  run_tests ./app/internal/cli 'Page$' -update
  run_tests ./app/internal/cli/frombackup 'Page$' -update
  run_tests ./app/internal/manual 'Page$' -update
  run_tests ./app/internal/node 'TestMetricsPage$|TestJobsPage$' -update
}

# kubernetes.yaml comes from the Helm chart.
step_manifest() {
  run_tests ./cmd/packaging TestManifestFollowsTheChart -update
}

run_steps "codecs aliases goldens pages manifest" "$@"
