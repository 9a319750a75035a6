#!/usr/bin/env bash
# Packs Tidemark into one tarball: bin, lib, config and docs. The tarball needs only bash and a JDK of 17 or later.
#
# usage: scripts/dist.sh [--out FILE]
#
#   --out FILE   where the tarball goes (default target/tidemark-VERSION.tar.gz)
#
# Prints the tarball's path. With GNU tar, the same jars always give the same bytes.
#
# Environment: JAVA_HOME; TIDEMARK_CLASSPATH to pack other classes than the built jars.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"

out=
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --out) [[ $# -ge 2 ]] || die "$1 needs a value"; out=$2; shift 2 ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
# Only the scripts that operate and drill a cluster; the others need the sources or are for tests.
SCRIPTS=(class-archives.sh cluster.sh commands.sh lib.sh hosts.sh deploy.sh roll.sh secure.sh metadata-log.sh log.sh
  tidemark.sh drill.sh)

version=$(sed -n 's#^  <version>\(.*\)</version>$#\1#p' "$ROOT/pom.xml" | head -n 1)
[[ -n $version ]] || die "cannot find the version in $ROOT/pom.xml"
out=${out:-$ROOT/target/tidemark-$version.tar.gz}
require_java
require_class_path
mkdir -p "$(dirname "$out")"
work=$(mktemp -d "$(dirname "$out")/.dist.XXXXXX")
trap 'rm -rf "$work"' EXIT
top=$work/tidemark-$version
mkdir -p "$top/bin/drill" "$top/lib" "$top/config"

for script in "${SCRIPTS[@]}"; do
  cp -p "$ROOT/scripts/$script" "$top/bin/"
done
cp -p "$ROOT"/scripts/drill/*.py "$top/bin/drill/"
cp -R "$ROOT"/config/drills "$ROOT"/config/*.conf "$ROOT"/config/*.properties "$ROOT"/config/*.xml "$ROOT"/config/*.yml \
  "$top/config/"
# The scripts are in bin in the tarball.
moved=()
for script in "${SCRIPTS[@]}"; do
  moved+=(-e "s#scripts/${script//./\\.}#bin/$script#g")
done
# Every page keeps its path, so that the links between pages and the paths in messages resolve.
cp -R "$ROOT/docs" "$top/"
(cd "$ROOT" && find ./*.md docs broker-node/*.md metadata-quorum/*.md -name '*.md') | while IFS= read -r page; do
  mkdir -p "$(dirname "$top/$page")"
  sed "${moved[@]}" "$ROOT/$page" >"$top/$page"
done
cp "$ROOT/LICENSE" "$top/"
# The README's first steps need the sources, so the tarball has its own.
cat >"$work/first-steps" <<STEPS

This is the package of Tidemark $version. It needs a JDK of 17 or later and bash.

    bin/cluster.sh format && bin/cluster.sh up      # three controllers and three brokers on this machine
    bin/cluster.sh status
    bin/cluster.sh bootstrap                        # the address for Kafka's clients and tools, which are not in here
    bin/cluster.sh down
    bin/drill.sh run leader-killed                  # kills a leader under load, and counts what was lost

Each script in bin answers --help. If a page names a script that is not in bin, the script is in the source tree.

STEPS
awk 'NR == FNR { steps = steps $0 "\n"; next }
  /^## / { replaced = $0 == "## Install, run and test" }
  /^## / || !replaced { print }
  /^## / && replaced { printf "%s", steps }' "$work/first-steps" "$top/README.md" >"$work/README.md"
mv "$work/README.md" "$top/"

# Copies one entry of the class path to lib: a jar, a folder of jars (DIR/*), or a folder of classes, which becomes a
# jar.
pack_entry() {
  local entry=$1 jar
  if [[ $entry == */'*' ]]; then
    for jar in "${entry%'*'}"*.jar; do
      cp "$jar" "$top/lib/"
    done
  elif [[ -d $entry ]]; then
    # Named after the module, because every folder is called target/classes.
    jar=$top/lib/classes-$number-$(basename "$(dirname "$(dirname "$(cd "$entry" && pwd)")")").jar
    "$(dirname "$(readlink -f "$JAVA")")/jar" --create --file "$jar" --date=2026-01-01T00:00:00Z -C "$entry" .
  elif [[ $entry == *.jar ]]; then
    cp "$entry" "$top/lib/"
  fi
}
number=0
IFS=: read -r -a entries <<<"$CLASS_PATH"
for entry in "${entries[@]}"; do
  number=$((number + 1))
  pack_entry "$entry"
done
find "$top" -exec touch -d 2026-01-01T00:00:00Z {} + 2>/dev/null || true

options=()
if tar --version 2>/dev/null | grep -q GNU; then
  options=(--sort=name --owner=0 --group=0 --numeric-owner)
fi
# Fast compression, because jars are compressed already.
tar "${options[@]}" -cf - -C "$work" "tidemark-$version" | gzip -n -1 >"$work/tarball"
mv "$work/tarball" "$out"
echo "$out"
