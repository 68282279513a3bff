#!/bin/sh
# version.sh prints the version of this source tree: the last tag v*, with the number of commits since. Without such a tag it is
# the number in the source with the time of the commit, and without a repository the number alone.
# The hash has a fixed length, because git would choose it by the size of the clone.
number=$(sed -n 's/^var Number = "\(.*\)"$/\1/p' internal/version/version.go)
if [ ! -e .git ] || ! commit=$(TZ=UTC0 git log -1 --abbrev=8 --date=format-local:%Y%m%d%H%M%S --format=%cd+%h 2>/dev/null); then
	echo "$number"
elif tag=$(git describe --abbrev=8 --tags --match 'v[0-9]*' 2>/dev/null); then
	echo "$tag" | sed 's/^v//; s/-\([0-9]*\)-\(g[0-9a-f]*\)$/+\1.\2/'
else
	echo "$number.$commit"
fi
