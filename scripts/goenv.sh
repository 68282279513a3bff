# How every target compiles. Go reuses a compiled package only for the same settings, so the sandbox, the tests and the
# packages all take them from here. To share their packages with your own go commands, run: source scripts/goenv.sh
# shellcheck shell=sh

# The programs need no C library, and contain neither paths of this machine nor data for debuggers.
export CGO_ENABLED=0
GOFLAGS=$(GOTOOLCHAIN=local "${GO:-go}" env GOFLAGS 2>/dev/null || true)
shared_flags="-trimpath -gcflags=all=-dwarf=false"
export GOFLAGS="$shared_flags $GOFLAGS"
