#!/usr/bin/env bash
# Builds the jars that the other scripts run, if they are missing or older than the sources.
#
# usage: scripts/dev/build.sh [--force]
#
# The log of the build is target/build.log. Tests are not run; "mvn -B verify" does that.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

force=no
case ${1:-} in
  "") ;;
  --force) force=yes ;;
  -h | --help) usage; exit 0 ;;
  *) die "unknown argument $1 (--help explains)" ;;
esac

cd "$ROOT"
# A stamp file, because an unchanged jar keeps its old time.
stamp=broker-node/target/.built

[[ $force == yes ]] || ! jars_are_current || exit 0
require_maven
mkdir -p target
if command -v flock >/dev/null; then
  exec 9>target/.build.lock
  flock -n 9 || { echo "another build is running; waiting for it"; flock 9; }
  [[ $force == yes ]] || ! jars_are_current || exit 0
fi

echo "building (log: target/build.log); the first time downloads the dependencies"
rm -f "$stamp"
# Maven would overwrite these jars in place, under the nodes that run from them. A deleted file stays whole for them.
rm -f broker-node/target/broker-node-*.jar broker-node/target/lib/{shared-model,metadata-quorum}-*.jar
started=$(mktemp target/.started.XXXXXX)
trap 'rm -f "$started"' EXIT
# Tests that were compiled once must follow the sources now, because a later run of Maven would take them for current.
tests=-DskipTests
[[ -d shared-model/target/maven-status/maven-compiler-plugin/testCompile ]] || tests=-Pwithout-tests
if ! mvn -B -Dstyle.color=never "$tests" package 2>&1 | tee target/build.log | awk '
    /^\[INFO\] Building (Tidemark|jar)/ { sub(/^\[INFO\] /, "  "); print; fflush() }
    /Downloaded from/ && ++downloads % 50 == 0 { print "  " downloads " files downloaded"; fflush() }
    /^\[ERROR\]/ && ++errors <= 20 { print; fflush() }'; then
  die "the build failed; see target/build.log (mvn clean removes what older sources left behind)"
fi
mkdir -p "$(dirname "$stamp")"
# The stamp has the start time of the build, so sources that changed during the build are newer.
touch -r "$started" "$stamp"
echo "built"

TIDEMARK_BUILT=yes "$ROOT/scripts/class-archives.sh"
