#!/bin/sh
# version.sh prints the version of this source tree. That is its tag v*, if it has one. Otherwise it is the number in
# the source, with the time and hash of the commit, so that later packages sort after earlier ones. Without a repository
# it is the number alone. The hash has a fixed length, because git would choose it by the size of the clone.
number=$(sed -n 's/^var Number = "\(.*\)"$/\1/p' internal/version/version.go)
if [ ! -e .git ] ||
	! commit=$(TZ=UTC0 git log -1 --abbrev=8 --date=format-local:%Y%m%d%H%M%S --format=%cd.g%h 2>/dev/null); then
	echo "$number"
elif tag=$(git describe --exact-match --tags --match 'v[0-9]*' 2>/dev/null); then
	echo "${tag#v}"
else
	echo "$number+$commit"
fi
