#!/usr/bin/env bash
# Checks the source without running it.
#
#   scripts/lint.sh [STEP...]
source "$(dirname "$0")/steps.sh"
compile_faster

step_gofmt() {
  local unformatted
  unformatted=$(git ls-files -z '*.go' | xargs -0 gofmt -l)
  if [ -n "$unformatted" ]; then
    echo "gofmt these:"
    echo "$unformatted"
    return 1
  fi
}

step_tidy() {
  "$GO" mod tidy -diff
}

step_go() {
  GO=$GO scripts/lint-go.sh
}

# page_tool SCRIPT runs a script of webfront/page/package.json.
page_tool() {
  if have_node; then
    make -s webfront/page/node_modules/.package-lock.json
    npm run --prefix webfront/page "$1"
  else
    not_checked "the web client's scripts are not checked without Node.js 26 and npm"
  fi
}

step_tsc() {
  page_tool types
}

# ESLint and Prettier.
step_eslint() {
  page_tool lint
}

run_steps "gofmt tidy go tsc eslint" "$@"
