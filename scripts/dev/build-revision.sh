#!/usr/bin/env bash
# Builds the jars of an earlier revision, for tests of upgrades.
#
# usage: scripts/dev/build-revision.sh REVISION DIR
#
# Puts everything that a node needs into DIR; the class path is 'DIR/*', and the scripts are in DIR/scripts. Jars
# that exist are not built again, unless they differ from the checksums that their build has left. The exit status is 3 if this is not a git clone with the
# revision.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  -*) die "unknown option $1 (--help explains)" ;;
esac
[[ $# -eq 2 ]] || die "give a revision and a folder (--help explains)"
revision=$1
target=$(realpath -m "$2")

checksums() { (cd "$1" && echo "$revision" && cksum ./*.jar); }
is_built() { [[ -s $target/.built && $(checksums "$target" 2>/dev/null) == "$(<"$target/.built")" ]]; }

! is_built || exit 0
mkdir -p "$(dirname "$target")"
if command -v flock >/dev/null; then
  # Another test may be building the same revision.
  exec {lock}>"$target.lock"
  flock "$lock"
  ! is_built || exit 0
fi
require_maven
git -C "$ROOT" cat-file -e "$revision^{commit}" 2>/dev/null \
  || { echo "build-revision.sh: $ROOT is not a git clone with the revision $revision" >&2; exit 3; }
sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
git -C "$ROOT" archive "$revision" pom.xml .mvn shared-model metadata-quorum broker-node | tar -x -C "$sources"
# Neither its tests are compiled nor its code is checked: a revision that was committed has passed both.
# A later JDK has warnings that the revision's own did not have.
sed -i '/-Xplugin:ErrorProne/d; /-Werror/d' "$sources/pom.xml"
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}"
(cd "$sources" && mvn -B -q -Dmaven.test.skip=true -Dspotless.check.skip=true test-compile jar:jar \
  dependency:copy-dependencies@lib -DincludeScope=runtime -pl broker-node -am) || die "the build of revision $revision failed"
rm -rf "$target"
mkdir -p "$target"
cp "$sources"/broker-node/target/lib/*.jar "$target"
find "$sources/broker-node/target" -maxdepth 1 -name 'broker-node-*.jar' ! -name '*-tests.jar' -exec cp {} "$target" \;
git -C "$ROOT" archive "$revision" scripts config | tar -x -C "$target"
checksums "$target" >"$target/.built"
