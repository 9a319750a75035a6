#!/usr/bin/env bash
# Packs Tidemark with Kafka's tools, the drills and the manual. The plain tarball needs only bash and Java 25 or later.
#
# usage: scripts/dist.sh [--runtime [--jdk DIR]] [--deb | --junit | --image [--base BASE] | --chart] [--out FILE]
#        scripts/dist.sh --release [--jdk DIR] [--base BASE] [--out FOLDER]
#
#   --runtime    adds a Java of its own, and keeps only the native libraries of this platform
#   --jdk DIR    the JDK that it is made from (default the newest of this Java and those in /usr/lib/jvm)
#   --deb        makes a Debian package in place of the tarball
#   --junit      makes the jar for tests with JUnit 5 or 6, and its POM beside it; "mvn install" installs both
#   --image      builds the Dockerfile with Buildah, into an OCI archive of localhost/tidemark:VERSION; implies --runtime
#   --base BASE  the Debian below the image: another image, or a folder such as debootstrap makes, which needs no registry
#   --chart      packs the Helm chart
#   --release    builds all of these from a new clone of this commit into one folder, with a CycloneDX list of the
#                components of each, and SHA256SUMS
#   --out FILE   where the package goes (default target/tidemark-VERSION.tar.gz, or the like)
#
# Prints the package's path. With GNU tar and one JDK, a commit always gives the same tarballs, JUnit library and chart.
#
# Environment: JAVA_HOME; TIDEMARK_CLASSPATH to pack other classes than the built jars; DEBFULLNAME and DEBEMAIL for the
# maintainer of a Debian package (default git's user.email).
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"

out=
form=tarball
runtime=no
jdk=
base=
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --out) [[ $# -ge 2 ]] || die "$1 needs a value"; out=$2; shift 2 ;;
    --runtime) runtime=yes; shift ;;
    --jdk) [[ -x ${2:-}/bin/jlink ]] || die "$1 needs the folder of a JDK"; jdk=$2; runtime=yes; shift 2 ;;
    --base) [[ -n ${2:-} ]] || die "$1 needs an image or a folder"; base=$2; shift 2 ;;
    --deb | --junit | --image | --chart | --release) [[ $form == tarball ]] || die "--$form and $1 exclude each other"; form=${1#--}; shift ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
# shellcheck source-path=SCRIPTDIR source=package/forms.sh
source "$(dirname "$0")/package/forms.sh"
# Only the scripts that operate and drill a cluster; the others need the sources or are for tests.
SCRIPTS=(class-archives.sh cluster.sh commands.sh console.sh lib.sh hosts.sh deploy.sh roll.sh secure.sh metadata-log.sh log.sh
  disks.sh tidemark.sh drill.sh tidemark kafka.sh quickstart.sh inventory.sh kafka-variables.sh completion.sh completion.txt)

version=$(own_version)
[[ -n $version ]] || die "cannot find the version in $ROOT/pom.xml"
[[ $form$runtime != junityes ]] || die "--junit uses the Java of the tests, and takes no --runtime"
[[ ! $form =~ deb|release ]] || command -v dpkg-deb >/dev/null || die "--$form needs dpkg-deb; on Debian it is in the package dpkg"
[[ $form$runtime != chartyes ]] || die "--chart holds no Java, and takes no --runtime"
[[ $form =~ image|release || -z $base ]] || die "--base needs --image or --release"
[[ ! $form =~ image|release ]] || command -v buildah >/dev/null || die "--$form needs Buildah; on Debian it is in the package buildah"
[[ $form != image ]] || runtime=yes
out=${out:-$ROOT/target/$(package_name)}
mkdir -p "$(dirname "$out")"
work=$(mktemp -d "$(dirname "$out")/.dist.XXXXXX")
trap 'rm -rf "$work"' EXIT
if [[ $form =~ chart|release ]]; then
  "pack_$form"
  echo "$out"
  exit
fi
require_java
require_class_path
top=$work/tidemark-$version
mkdir -p "$top/bin/drill" "$top/lib" "$top/config"

for script in "${SCRIPTS[@]}"; do
  cp -p "$ROOT/scripts/$script" "$top/bin/"
done
cp -p "$ROOT"/scripts/drill/*.py "$top/bin/drill/"
cp -R "$ROOT"/config/drills "$ROOT"/config/*.conf "$ROOT"/config/*.properties "$ROOT"/config/*.xml "$ROOT"/config/*.yml \
  "$ROOT"/config/*.json "$ROOT"/config/helm "$top/config/"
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
cp "$ROOT/LICENSE" "$ROOT/NOTICE" "$top/"
rm -rf "$top"/docs/examples/*/target
echo "$version" >"$top/VERSION"
own_commit >"$top/COMMIT"
# The README's first steps need the sources, so the tarball has its own.
cat >"$work/first-steps" <<STEPS

This is the package of Tidemark $version. It needs bash$([[ $runtime == yes ]] || echo " and Java 25 or later").
This runs one node until Ctrl-C:

    bin/tidemark standalone

Once it prints \`TIDEMARK READY\`, write and read a record in a second terminal:

    export PATH=\$PWD/bin:\$PATH
    echo hello | tidemark produce greetings
    tidemark consume greetings --until end

Your own clients need only \`bootstrap.servers=127.0.0.1:9092\`. The node has no login, and is open to everyone on this machine.

    tidemark cache         # once: makes nodes and commands start faster
    tidemark quickstart    # starts six nodes, kills a leader under load, and checks every record

Next, take the [tutorial](docs/start.md) of fifteen minutes.
Each command answers --help. If a page names a script that is not in bin, the script is in the source tree.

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
    [[ $form == junit || ! -d ${entry%'*'}s3 ]] || cp -R "${entry%'*'}s3" "$top/lib/"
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
if [[ $form == junit ]]; then
  pack_junit
  echo "$out"
  exit
fi
add_kafka_tools
(cd "$top/lib" && LC_ALL=C && cksum ./*.jar >digest)
[[ $runtime == no ]] || add_runtime
level_files "$top"
if [[ $form == deb ]]; then
  pack_deb
  echo "$out"
  exit
fi

# Fast compression, because jars are compressed already; those beside a runtime are not.
level=-1
[[ $runtime == no || $form == image ]] || level=-9
pack_tarball "tidemark-$version" "$level" >"$work/tarball"
if [[ $form == image ]]; then pack_image; else mv "$work/tarball" "$out"; fi
echo "$out"
